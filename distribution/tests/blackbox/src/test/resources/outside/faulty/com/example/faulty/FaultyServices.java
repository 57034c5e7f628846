package com.example.faulty;

import com.google.protobuf.MessageLite;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.ClientCall;
import io.tenon.api.consensus.Message;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.console.PageSource;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.spi.node.StartCheck;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/** A service of each kind. It makes a mistake while the folder that the variable MISTAKES names has a file such as "filter-exception". */
public final class FaultyServices implements BundleActivator {
    private BundleContext context;

    @Override
    public void start(BundleContext bundle) {
        context = bundle;
        if (context.getBundle().getVersion().getMajor() == 2) {
            option();
        }
        context.registerService(WriteCheck.class, new Checks(), null);
        context.registerService(DeleteCheck.class, new Checks(), null);
        context.registerService(CallFilter.class, new Filter(), null);
        context.registerService(MetricSource.class, sink -> answer("metrics", () -> sink.gauge("faulty_metric", "", 1)), null);
        context.registerService(PeerEndpoint.class, new Endpoint(), null);
        context.registerService(PeerTransport.class, new Transport(), null);
        context.registerService(PageSource.class, new Page(), null);
        context.registerService(ServerInterceptor.class, new Interceptor(), null);
        context.registerService(BindableService.class, new Grpc(), null);
        context.registerService(BackupTargetProvider.class, new Targets(), null);
        context.registerService(StorageEngine.class, new Engine(), null);
        context.registerService(StartCheck.class, () -> result("start", !isPlanted("start-silent")), null);
        context.registerService(Handler.class, new Http(), new Hashtable<>(Map.of("tenon.http.path", "/faulty")));
        context.registerService(Object.class, this,
                new Hashtable<>(Map.of("osgi.command.scope", "faulty", "osgi.command.function", new String[] {"command", "option", "thread"})));
    }

    @Override
    public void stop(BundleContext bundle) {
        // It forgets its thread.
        result("stop", "");
    }

    public String command() {
        return result("command", "done");
    }

    public void option() {
        context.registerService(ElectionOption.class, new Option(), null).unregister();
    }

    public void thread() {
        Thread thread = Thread.ofPlatform().daemon().name("forgotten").start(() -> result("thread", ""));
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static boolean isPlanted(String mistake) {
        return Files.exists(Path.of(System.getenv("MISTAKES"), mistake));
    }

    private static <T> T result(String service, T result) {
        if (isPlanted(service + "-exception")) {
            throw new IllegalStateException("planted " + service + "-exception");
        }
        if (isPlanted(service + "-error")) {
            throw new StackOverflowError("planted " + service + "-error");
        }
        while (isPlanted(service + "-block")) {
            LockSupport.parkNanos(100_000_000);
        }
        return result;
    }

    private static void answer(String service, Runnable answer) {
        int answers = result(service, isPlanted(service + "-silent") ? 0 : isPlanted(service + "-twice") ? 2 : 1);
        for (int count = 0; count < answers; count++) {
            answer.run();
        }
    }

    private static final class Filter implements CallFilter {
        @Override
        public String name() {
            return "rules";
        }

        @Override
        public Stage stage() {
            return Stage.LIMIT;
        }

        @Override
        public boolean isStrict() {
            return true;
        }

        @Override
        public void admit(ClientCall call, Reply<CallPermit> reply) {
            if (call.kind() == ClientCall.Kind.WRITE) {
                answer("filter", () -> reply.accept(CallPermit.NONE));
            } else {
                reply.accept(CallPermit.NONE);
            }
        }
    }

    private static final class Checks implements WriteCheck, DeleteCheck {
        @Override
        public Optional<String> checkPut(PutRequest put, CallContext call) {
            return result("write", Optional.empty());
        }

        @Override
        public boolean admits(MessageLite request, KeyCount keys, CallContext call, Consumer<Refusal> refuse) {
            return result("delete", !isPlanted("delete-silent"));
        }
    }

    private static final class Endpoint implements PeerEndpoint {
        @Override
        public List<String> paths() {
            return List.of("/faulty");
        }

        @Override
        public int mostBodyBytes() {
            return 100;
        }

        @Override
        public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
            answer("peer", () -> reply.accept(PeerAnswer.text(200, "done")));
        }
    }

    private static final class Transport implements PeerTransport {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public int order() {
            return 1;
        }

        @Override
        public boolean reaches(long member) {
            return true;
        }

        @Override
        public void send(List<Message> messages) {
            result("transport", "");
        }

        @Override
        public void sendSnapshot(OutgoingSnapshot snapshot) {
            // Its peers never answer, so none needs a snapshot.
        }
    }

    private static final class Page implements PageSource {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public String title() {
            return result("title", "Faulty");
        }

        @Override
        public String script() {
            return "";
        }

        @Override
        public Object data(Map<String, String> query) {
            return result("page", List.of());
        }
    }

    private static final class Interceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (isPlanted("interceptor-silent") || isPlanted("interceptor-twice")) {
                var statuses = List.of(Status.NOT_FOUND, Status.ABORTED).iterator();
                answer("interceptor", () -> call.close(statuses.next(), new Metadata()));
                return new ServerCall.Listener<>() {
                };
            }
            return result("interceptor", next).startCall(call, headers);
        }
    }

    private static final class Grpc implements BindableService, MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String message) {
            return InputStream.nullInputStream();
        }

        @Override
        public String parse(InputStream message) {
            return "";
        }

        @Override
        public ServerServiceDefinition bindService() {
            var method = MethodDescriptor.newBuilder(this, this).setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("faulty.Service/Ask").build();
            return ServerServiceDefinition.builder("faulty.Service").addMethod(method, (call, _) -> {
                call.request(2);
                return new ServerCall.Listener<String>() {
                    @Override
                    public void onHalfClose() {
                        answer("grpc", () -> call.close(Status.NOT_FOUND, new Metadata()));
                    }
                };
            }).build();
        }
    }

    private static final class Http extends Handler.Abstract {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            answer("http", callback::succeeded);
            return true;
        }
    }

    private static final class Targets implements BackupTargetProvider {
        @Override
        public String scheme() {
            return "faulty";
        }

        @Override
        public BackupTarget open(URI url) throws IOException {
            throw new IOException(result("backup", "this target is never reachable"));
        }
    }

    private static final class Option implements ElectionOption {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public Set<ElectionRule> rules() {
            while (isPlanted("option-wait") && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(100_000_000);
            }
            return result("option", Set.of());
        }

        @Override
        public String documentation() {
            return "";
        }
    }

    /** Keeps its rows in the default engine. */
    private final class Engine implements StorageEngine {
        @Override
        public String id() {
            return "faulty";
        }

        @Override
        public int formatVersion() {
            return 1;
        }

        /** Makes mistakes only in the reads of clients. */
        private Object viewOf(EngineView real) {
            return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {EngineView.class}, (_, method, arguments) -> {
                boolean isRead = method.getName().matches("get|scan") && Thread.currentThread().getName().matches("tenon-(client|read|disk).*");
                return (isRead ? result("read", method) : method).invoke(real, arguments);
            });
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            try {
                EngineSession real = context.getServiceReferences(StorageEngine.class, null).stream().map(context::getService)
                        .filter(engine -> engine.id().equals("mvstore")).findFirst().orElseThrow().open(folder, options);
                InvocationHandler calls = (_, method, arguments) -> method.getName().equals("view") ? viewOf(real.view())
                        : result(method.getName(), method).invoke(real, arguments);
                return (EngineSession) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {EngineSession.class}, calls);
            } catch (InvalidSyntaxException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }
}
