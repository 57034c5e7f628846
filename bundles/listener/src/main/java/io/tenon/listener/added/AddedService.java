package io.tenon.listener.added;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.LogPace;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.ClientToken;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.http.RequestExecutor;
import io.tenon.spi.http.ClientKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the gRPC service of an added bundle as an HTTP API is served (ADR 90): on virtual threads, within the same limits, and with the {@link ClientKeys} of
 * each caller. Thread-safe.
 */
public final class AddedService implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(AddedService.class);
    /** A call is not ready while so many of its messages wait for the event loop, whose flow control does not know them yet. */
    private static final int MAX_UNSENT_MESSAGES = 16;
    /** A request exists as bytes and as a message. */
    private static final long REQUEST_COPIES = 2;
    private static final Refusal TOO_MANY_REQUESTS = Refusal.of(StatusCode.RESOURCE_EXHAUSTED, Refusals.TOO_MANY_REQUESTS.text());
    private static final Status FAILED = Status.UNKNOWN.withDescription("the service has failed; the member's log names its bundle");

    private final LogPace pace = new LogPace();
    private final Object source;
    private final NodeCalls methods;
    private final ApiLimits limits;
    private final Semaphore permits;

    /** @param source the bundle's own object, for reports of faults */
    public AddedService(Object source, NodeCalls methods, ApiLimits limits) {
        this.source = source;
        this.methods = methods;
        this.limits = limits;
        permits = new Semaphore(limits.maxOpenRequests());
    }

    /** The same service, whose code never runs on an event loop. Its messages are parsed on its own threads too. */
    public ServerServiceDefinition wrap(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(ServerInterceptors.useMarshalledMessages(service, new CopiedRequests()), this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (isUnary(call) && !permits.tryAcquire()) {
            limits.refused().increment();
            call.close(statusOf(TOO_MANY_REQUESTS), new Metadata());
            return new ServerCall.Listener<>() {
            };
        }
        var added = new AddedCall<>(call, headers);
        added.submit(() -> added.service = next.startCall(added, headers));
        return added.new Events();
    }

    private static boolean isUnary(ServerCall<?, ?> call) {
        return call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    }

    private static Status statusOf(Refusal refusal) {
        return Status.fromCodeValue(refusal.code().number()).withDescription(refusal.text());
    }

    /** gRPC releases the bytes of a request when the event loop has delivered it. */
    private static final class CopiedRequests implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream response) {
            return response;
        }

        @Override
        public InputStream parse(InputStream request) {
            try {
                return new ByteArrayInputStream(request.readAllBytes());
            } catch (IOException unreadable) {
                throw Status.INTERNAL.withDescription("the request cannot be read").withCause(unreadable).asRuntimeException();
            }
        }
    }

    /**
     * The call as its service sees it. Any thread may use it, because it passes each action to the event loop. The events of the client reach the service one
     * after the other, on a virtual thread that exists while there are any.
     */
    private final class AddedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final EventExecutor loop = ThreadExecutorMap.currentExecutor();
        private final Context context = Context.current();
        private final RequestMemory.Share requestMemory = limits.memory().share(this::refuseForMemory);
        private final RequestMemory.Share answerMemory = limits.memory().share(this::refuseForMemory);
        private final AtomicInteger unsentMessages = new AtomicInteger();
        private final AtomicBoolean awaitsReady = new AtomicBoolean();
        private final GrpcClientKeys keys;
        private final Optional<Future<?>> blockReport;
        /** Guarded by this object, as is the next field. */
        private final Queue<Runnable> events = new ArrayDeque<>();
        private Optional<Thread> thread = Optional.empty();
        /** Used only by the events, as are the next fields. */
        private Listener<Q> service = new Listener<>() {
        };
        private boolean hasFailed;
        private boolean hasPermit = isUnary(this);

        AddedCall(ServerCall<Q, A> call, Metadata headers) {
            super(call);
            keys = new GrpcClientKeys(methods, new GrpcClientKeys.Caller(loop, ClientToken.of(headers), withDeadline(call.getAttributes())), answerMemory);
            // A stream may keep its thread for as long as it lasts.
            blockReport = isUnary(call) ? Optional.of(loop.schedule(this::reportIfBlocked, limits.timeout().toNanos(), TimeUnit.NANOSECONDS)) : Optional.empty();
        }

        private Attributes withDeadline(Attributes client) {
            CallOrigin origin = client.get(CallOrigin.KEY);
            return origin == null || context.getDeadline() == null ? client : client.toBuilder().set(CallOrigin.KEY,
                    origin.forCall(origin.protocol(), OptionalLong.of(System.nanoTime() + context.getDeadline().timeRemaining(TimeUnit.NANOSECONDS)))).build();
        }

        private void reportIfBlocked() {
            currentThread().ifPresent(running -> limits.reportIfBlocked(source, "the gRPC service", running));
        }

        private synchronized Optional<Thread> currentThread() {
            return thread;
        }

        private void refuseForMemory() {
            close(statusOf(TOO_MANY_REQUESTS), new Metadata());
        }

        synchronized void submit(Runnable event) {
            events.add(event);
            if (thread.isEmpty()) {
                thread = Optional.of(Thread.ofVirtual().name("tenon-grpc-service")
                        .start(context.wrap(() -> ScopedValue.where(ClientKeys.OF_GRPC_CALL, keys).run(this::runEvents))));
            }
        }

        private void runEvents() {
            for (Optional<Runnable> event = nextEvent(); event.isPresent(); event = nextEvent()) {
                try {
                    event.get().run();
                } catch (RuntimeException | Error failure) {
                    hasFailed = true;
                    close(statusOfFailure(failure), new Metadata());
                }
            }
        }

        private synchronized Optional<Runnable> nextEvent() {
            if (events.isEmpty()) {
                thread = Optional.empty();
                if (!isUnary(this)) {
                    // An idle stream must not keep the memory of its largest message.
                    releaseMemory();
                }
            }
            return Optional.ofNullable(events.poll());
        }

        private void releaseMemory() {
            requestMemory.release();
            answerMemory.release();
        }

        private Status statusOfFailure(Throwable failure) {
            if (failure instanceof RefusedException refused) {
                return statusOf(refused.refusal());
            }
            if (BundleFaults.report(failure).isEmpty()) {
                pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.error("a gRPC service has failed method={} left-out={}",
                        getMethodDescriptor().getFullMethodName(), leftOut, failure));
            }
            return FAILED;
        }

        private void onLoop(Runnable action) {
            new RequestExecutor(loop).execute(() -> {
                try {
                    action.run();
                } catch (RuntimeException | Error misuse) {
                    delegate().close(statusOfFailure(misuse), new Metadata());
                }
            });
        }

        @Override
        public void request(int messages) {
            onLoop(() -> super.request(messages));
        }

        @Override
        public void sendHeaders(Metadata headers) {
            onLoop(() -> super.sendHeaders(headers));
        }

        @Override
        public void sendMessage(A message) {
            unsentMessages.incrementAndGet();
            onLoop(() -> {
                super.sendMessage(message);
                if (unsentMessages.decrementAndGet() == 0 && awaitsReady.getAndSet(false) && super.isReady()) {
                    submitWhileSound(() -> service.onReady());
                }
            });
        }

        @Override
        public boolean isReady() {
            if (unsentMessages.get() >= MAX_UNSENT_MESSAGES) {
                awaitsReady.set(true);
            }
            // Read again, because the event loop may have sent the last message before it could see the flag.
            return !(awaitsReady.get() && unsentMessages.get() > 0) && super.isReady();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            Status sent = status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof RefusedException refused ? statusOf(refused.refusal()) : status;
            onLoop(() -> super.close(sent, trailers));
        }

        @Override
        public void setCompression(String compressor) {
            onLoop(() -> super.setCompression(compressor));
        }

        @Override
        public void setMessageCompression(boolean enabled) {
            onLoop(() -> super.setMessageCompression(enabled));
        }

        /** After a failure, the service learns only of the end. */
        private void submitWhileSound(Runnable event) {
            submit(() -> {
                if (!hasFailed) {
                    event.run();
                }
            });
        }

        /** The limits count a call until its service has returned, also if the client has left. */
        private void submitEnd(Runnable lastEvent) {
            submit(() -> {
                keys.close();
                try {
                    lastEvent.run();
                } finally {
                    releaseMemory();
                    blockReport.ifPresent(report -> report.cancel(false));
                    releasePermit();
                }
            });
        }

        /** A unary call counts until its method has returned. It may stay open for longer, as a long poll does. */
        private void releasePermit() {
            if (hasPermit) {
                hasPermit = false;
                permits.release();
            }
        }

        /** Called on the event loop. */
        private final class Events extends Listener<Q> {
            @Override
            public void onMessage(Q message) {
                int sizeBytes = ((ByteArrayInputStream) message).available();
                if (sizeBytes <= RequestMemory.FREE_BYTES || requestMemory.take(REQUEST_COPIES * sizeBytes)) {
                    submitWhileSound(() -> service.onMessage(message));
                } else {
                    submit(() -> {
                        throw TOO_MANY_REQUESTS.asException();
                    });
                }
            }

            @Override
            public void onHalfClose() {
                submitWhileSound(() -> service.onHalfClose());
                submit(AddedCall.this::releasePermit);
            }

            @Override
            public void onReady() {
                submitWhileSound(() -> service.onReady());
            }

            @Override
            public void onCancel() {
                keys.close();
                submitEnd(() -> service.onCancel());
            }

            @Override
            public void onComplete() {
                submitEnd(() -> service.onComplete());
            }
        }
    }
}
