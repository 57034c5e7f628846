package io.tenon.runtime.host.slot;

import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.contract.Contract;
import io.tenon.api.contract.Contract.DuringUpdate;
import io.tenon.runtime.host.slot.ProxySlot.ProvidedService;
import io.tenon.runtime.host.slot.ProxySlot.RunningCall;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the calls of one proxy to its {@link ProxySlot}, as {@link io.tenon.api.contract.Contracts} describes. Only the caller refers to it. Thread-safe. */
final class ProxyCalls implements InvocationHandler {
    /** A rollback stops two versions in a row, and the third attempt reaches the version that stays. */
    static final int MAX_ATTEMPTS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(ProxyCalls.class);

    private final Class<?> contract;
    private final ProxySlot slot;
    private final Map<Method, Operation> operations = new ConcurrentHashMap<>();

    /** @param replyIndex the position of the method's {@code Reply}, or -1 if the method blocks */
    private record Operation(Method method, String signature, int replyIndex, DuringUpdate duringUpdate, Refusal absent) {
    }

    private ProxyCalls(Class<?> contract, ProxySlot slot) {
        this.contract = contract;
        this.slot = slot;
    }

    static <T> T proxy(Class<T> contract, ProxySlot slot) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, new ProxyCalls(contract, slot)));
    }

    /** @throws IllegalArgumentException a provider with its own copy of this interface could not be called */
    static void check(Class<?> contract, Predicate<Class<?>> isShared) {
        require(contract.isInterface() && Modifier.isPublic(contract.getModifiers()), contract.getName(), "is not a public interface");
        for (Method method : Stream.of(contract.getMethods()).filter(method -> !Modifier.isStatic(method.getModifiers())).toList()) {
            String name = contract.getName() + "." + method.getName();
            Stream.of(method.getGenericParameterTypes(), method.getGenericExceptionTypes(), new Type[] {method.getGenericReturnType(), method.getReturnType()})
                    .flatMap(Stream::of).flatMap(ProxyCalls::classes).forEach(type -> require(isShared.test(type), name, "uses " + type.getName()
                            + ", which is private to its bundle; use types of the JDK, of kernel/api, of kernel/wire or of a library bundle"));
            List<Class<?>> replies = Stream.of(method.getParameterTypes()).filter(Reply.class::isAssignableFrom).toList();
            require(replies.isEmpty() || replies.equals(List.of(Reply.class)) && method.getReturnType() == void.class, name,
                    "must have only one reply, of the type Reply, and return void");
            boolean hasEmptyValue = method.getReturnType() == Optional.class || method.getReturnType() == boolean.class;
            require(hasEmptyValue || !method.isAnnotationPresent(Contract.EmptyIfAbsent.class), name, "must return Optional or boolean to be EmptyIfAbsent");
        }
    }

    private static void require(boolean holds, String subject, String problem) {
        if (!holds) {
            throw new IllegalArgumentException("no slot can be made: " + subject + " " + problem);
        }
    }

    private static Stream<Class<?>> classes(Type type) {
        return switch (type) {
            case Class<?> plain -> plain.isArray() ? classes(plain.getComponentType()) : Stream.of(plain);
            case ParameterizedType generic -> Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .flatMap(ProxyCalls::classes);
            case WildcardType wildcard -> Stream.of(wildcard.getUpperBounds(), wildcard.getLowerBounds()).flatMap(Stream::of).flatMap(ProxyCalls::classes);
            case GenericArrayType array -> classes(array.getGenericComponentType());
            default -> Stream.empty(); // A type variable stands for a type that the caller chooses.
        };
    }

    /** The same text for the same method in every copy of a contract. */
    static String signature(Method method) {
        return Stream.of(method.getGenericParameterTypes()).map(Type::getTypeName)
                .collect(Collectors.joining(", ", method.getGenericReturnType().getTypeName() + " " + method.getName() + "(", ")"));
    }

    private Operation operation(Method method) {
        Optional<Contract> rules = Optional.ofNullable(contract.getAnnotation(Contract.class));
        String absent = rules.map(Contract::absent).filter(text -> !text.isEmpty())
                .orElse("no running bundle provides " + contract.getName() + "; deploy or start the bundle that does");
        return new Operation(method, signature(method), List.of(method.getParameterTypes()).indexOf(Reply.class),
                rules.map(Contract::duringUpdate).orElse(DuringUpdate.WAIT), Refusal.of(StatusCode.UNAVAILABLE, absent));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> "slot of " + contract.getName();
            };
        }
        Operation operation = operations.computeIfAbsent(method, this::operation);
        if (operation.replyIndex < 0) {
            return callAndWait(proxy, operation, arguments);
        }
        new ReplyCall(proxy, operation, arguments).submit();
        return null;
    }

    private Object callAndWait(Object proxy, Operation operation, Object[] arguments) throws Throwable {
        RunningCall call = new RunningCall() { };
        for (int failures = 0; failures < MAX_ATTEMPTS; ) {
            Optional<ProvidedService> provider = operation.duringUpdate == DuringUpdate.REFUSE ? slot.queue.provider() : slot.await();
            if (provider.isEmpty()) {
                break;
            }
            if (operation.duringUpdate == DuringUpdate.WAIT && !provider.get().begin(call)) {
                continue;
            }
            try {
                return run(provider.get(), proxy, operation, arguments);
            } catch (RuntimeException | LinkageError failure) {
                if (operation.duringUpdate != DuringUpdate.REPEAT || provider.equals(slot.queue.provider())) {
                    throw failure;
                }
                failures++;
                LOG.debug("a call is repeated because its bundle has stopped reason=\"{}\"", failure.toString());
            } finally {
                provider.get().end(call);
            }
        }
        if (operation.method.isAnnotationPresent(Contract.EmptyIfAbsent.class)) {
            return operation.method.getReturnType() == boolean.class ? false : Optional.empty();
        }
        throw operation.absent.asException();
    }

    private Object run(ProvidedService provider, Object proxy, Operation operation, Object[] arguments) throws Throwable {
        Optional<Method> target = provider.method(operation.signature);
        if (target.isEmpty() && operation.method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, operation.method, arguments);
        }
        try {
            return target.orElseThrow(() -> Refusal.of(StatusCode.UNIMPLEMENTED, "the provider of " + contract.getName() + " lacks the method "
                    + operation.signature + "; update its bundle").asException()).invoke(provider.service, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    /** A call with a reply. The provider gets this object in the place of the caller's reply, which is answered once. */
    private final class ReplyCall implements Reply<Object>, RunningCall {
        private final Object proxy;
        private final Operation operation;
        private final Object[] arguments;
        private final Reply<Object> caller;
        private final AtomicBoolean answered = new AtomicBoolean();
        private volatile Optional<ProvidedService> provider = Optional.empty();

        @SuppressWarnings("unchecked") // The signatures of caller and provider name the same type of answer.
        ReplyCall(Object proxy, Operation operation, Object[] arguments) {
            this.proxy = proxy;
            this.operation = operation;
            this.arguments = arguments;
            caller = (Reply<Object>) arguments[operation.replyIndex];
            arguments[operation.replyIndex] = this;
        }

        void submit() {
            Optional<ProvidedService> now = slot.queue.provider();
            if (now.isPresent()) {
                begin(now.get());
            } else if (operation.duringUpdate != DuringUpdate.REFUSE && slot.isBeingReplaced()) {
                slot.queue.call(this::begin, step(this::accept, refusal -> refuse(refusal.code() == StatusCode.UNAVAILABLE ? operation.absent : refusal)));
            } else {
                refuse(operation.absent);
            }
        }

        /** Throws nothing, because a call that has waited runs on the thread that starts the provider's bundle. */
        private void begin(ProvidedService next) {
            provider = Optional.of(next);
            try {
                if (next.begin(this)) {
                    run(next, proxy, operation, arguments);
                } else {
                    submit();
                }
            } catch (RefusedException refused) {
                slot.queue.refuse(this, refused.refusal());
            } catch (Throwable bug) {
                LOG.error("a provider failed contract={} method={}", contract.getName(), operation.method.getName(), bug);
                slot.queue.refuse(this, Refusal.of(StatusCode.INTERNAL, "the provider of " + contract.getName() + " failed; the log has the cause"));
            }
        }

        private void answer(Runnable delivery) {
            if (!answered.getAndSet(true)) {
                provider.ifPresent(running -> running.end(this));
                delivery.run();
            }
        }

        @Override
        public void accept(Object answer) {
            answer(() -> caller.accept(answer));
        }

        @Override
        public void refuse(Refusal refusal) {
            answer(() -> caller.refuse(refusal));
        }

        @Override
        public boolean isWanted() {
            return !answered.get() && caller.isWanted();
        }

        @Override
        public Optional<Reply<?>> reply() {
            return Optional.of(this);
        }
    }
}
