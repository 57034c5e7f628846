package io.tenon.listener.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.MessagePieces;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Tracks open calls, to end them when their service goes or the ports close. A service whose bundle was stopped cannot load classes any more, so none of
 * its calls may reach it from then on.
 */
final class CallTracker {
    private static final long LOOK_MILLIS = 1;
    private static final ServerCall.Listener<?> NO_LISTENER = new ServerCall.Listener<>() {
    };
    /** These methods are declared as streams, but answer once and wait for no other client. */
    private static final Set<String> SHORT_STREAMS = Set.of("v3lockpb.Lock/Unlock", "v3electionpb.Election/Proclaim", "v3electionpb.Election/Leader",
            "v3electionpb.Election/Resign");

    /** Calls stay here until their service was notified of their end. */
    private final Set<TrackedCall<?, ?>> open = ConcurrentHashMap.newKeySet();
    private final CallStreamFinder calls;

    /** @param calls finds the stream of a call that begins */
    CallTracker(CallStreamFinder calls) {
        this.calls = calls;
    }

    /**
     * @param owner  the service of the method
     * @param counts counts the calls
     */
    <Q, A> ServerMethodDefinition<Q, A> guard(Object owner, ServerMethodDefinition<Q, A> method, CallCounts.MethodCounts counts) {
        ServerCallHandler<Q, A> handler = method.getServerCallHandler();
        return ServerMethodDefinition.create(withoutWaitForHalfClose(method.getMethodDescriptor()), (call, headers) -> {
            var gated = new TrackedCall<>(owner, call, method.getMethodDescriptor(), counts);
            open.add(gated);
            try {
                gated.listener.next = handler.startCall(gated, headers);
                return gated.listener;
            } catch (RuntimeException | Error failure) {
                open.remove(gated);
                gated.over(Status.Code.UNKNOWN);
                BundleFaults.report(failure);
                throw failure;
            }
        });
    }

    /**
     * Declares to gRPC that the client may send several requests. Otherwise gRPC holds the request back until the client half-closes the call, and a client
     * that first waits for its answer would never get one.
     */
    private static <Q, A> MethodDescriptor<Q, A> withoutWaitForHalfClose(MethodDescriptor<Q, A> method) {
        return switch (method.getType()) {
            case UNARY -> method.toBuilder().setType(MethodDescriptor.MethodType.CLIENT_STREAMING).build();
            case SERVER_STREAMING -> method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
            case CLIENT_STREAMING, BIDI_STREAMING, UNKNOWN -> method;
        };
    }

    /** Ends each call with this status, streams after their last complete answer. */
    void endAll(Status status) {
        open.forEach(call -> call.endSoon(status));
    }

    /** As {@link #endAll}, except for the calls that get their only answer within the request timeout. */
    void endLongCalls(Status status) {
        open.stream().filter(call -> !call.ending && !call.isShort()).forEach(call -> call.endSoon(status));
    }

    /** A client that withholds its request or does not read its answer does not count, or it could delay the calls of all others in an update. */
    boolean hasShortCalls() {
        return open.stream().anyMatch(call -> call.awaitsAnswer && call.isShort());
    }

    /**
     * Waits until all calls of an owner have ended and the owner was notified. Must not be called on an event loop.
     *
     * @param untilNanos by {@link System#nanoTime}
     * @return false if some are still open then
     */
    boolean awaitNone(Object owner, long untilNanos) throws InterruptedException {
        while (open.stream().anyMatch(call -> call.owner == owner)) {
            if (System.nanoTime() - untilNanos > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        return true;
    }

    /** The listener ignores all messages, so their type does not matter. */
    @SuppressWarnings("unchecked")
    private static <Q> ServerCall.Listener<Q> noListener() {
        return (ServerCall.Listener<Q>) NO_LISTENER;
    }

    /** Messages know their size before they are read or written. */
    private static int sizeBytes(Object message) {
        try {
            return switch (message) {
                case MessageLite whole -> whole.getSerializedSize();
                case InputStream encoded -> encoded.available();
                default -> 0;
            };
        } catch (IOException unknown) {
            return 0;
        }
    }

    /** The call as its service sees it: once the gate has closed it, anything the service still sends is dropped. Used only on the event loop. */
    private final class TrackedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> implements MessagePieces {
        private final Object owner;
        /** As the service declares it; gRPC and a call from within the process have descriptors of their own. */
        private final MethodDescriptor<Q, A> method;
        private final Executor loop = ThreadExecutorMap.currentExecutor();
        private final CallCounts.MethodCounts counts;
        private final long startNanos;
        private final Optional<CallStreamFinder.CallStream> stream = calls.stream();
        private final TrackedListener<Q> listener = new TrackedListener<>(this);
        private boolean closed;
        /** If true, the client's messages no longer reach the service. Set by the thread that ends the call. */
        private volatile boolean ending;
        /** True from the end of the request until the service has closed the call. Read by the thread that drains. */
        private volatile boolean awaitsAnswer;

        TrackedCall(Object owner, ServerCall<Q, A> call, MethodDescriptor<Q, A> method, CallCounts.MethodCounts counts) {
            super(call);
            this.method = method;
            this.owner = owner;
            this.counts = counts;
            startNanos = counts.begin(stream.isPresent() ? stream.get().client() : calls.counts().unknown());
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }

        @Override
        public Attributes getAttributes() {
            return stream.isEmpty() ? super.getAttributes() : super.getAttributes().toBuilder().set(MessagePieces.KEY, this).build();
        }

        @Override
        public void request(int messages) {
            stream.ifPresent(CallStreamFinder.CallStream::onDemand);
            super.request(messages);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(A message) {
            if (!closed) {
                sent(sizeBytes(message));
                super.sendMessage(message);
            }
        }

        private void sent(int bytes) {
            counts.sent();
            calls.counts().sent(bytes);
        }

        /** A message in pieces bypasses {@link #sendMessage}. */
        @Override
        public void begin(int messageBytes) {
            sent(messageBytes);
            stream.orElseThrow().begin(messageBytes);
        }

        @Override
        public void write(ByteString bytes, Runnable taken) {
            stream.orElseThrow().write(bytes, taken);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!closed) {
                over(status.getCode());
                super.close(status, trailers);
            }
        }

        private void over(Status.Code code) {
            if (!closed) {
                closed = true;
                awaitsAnswer = false;
                counts.handled(code, startNanos);
            }
        }

        /** Thread-safe. */
        boolean isShort() {
            return switch (method.getType()) {
                case UNARY, UNKNOWN -> true;
                case CLIENT_STREAMING, SERVER_STREAMING, BIDI_STREAMING -> SHORT_STREAMS.contains(method.getFullMethodName());
            };
        }

        /** Thread-safe. */
        void endSoon(Status status) {
            ending = true;
            loop.execute(() -> end(status));
        }

        /** The service is notified at once, not when the client has read its last answer. */
        void end(Status status) {
            close(status, new Metadata());
            listener.onCancel();
        }
    }

    /** Passes the client's events on, until the call is over. Used only on the event loop. */
    private final class TrackedListener<Q> extends ServerCall.Listener<Q> {
        private final TrackedCall<Q, ?> call;
        /** The service's listener, once the service has started the call. */
        private ServerCall.Listener<Q> next = noListener();
        private boolean over;

        TrackedListener(TrackedCall<Q, ?> call) {
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            call.counts.received();
            calls.counts().received(sizeBytes(message));
            if (!call.ending) {
                try {
                    next.onMessage(message);
                } catch (RuntimeException | Error failure) {
                    BundleFaults.report(failure);
                    throw failure;
                }
            }
        }

        @Override
        public void onHalfClose() {
            call.awaitsAnswer = !call.closed;
            if (!call.ending) {
                try {
                    next.onHalfClose();
                } catch (RuntimeException | Error failure) {
                    BundleFaults.report(failure);
                    throw failure;
                }
            }
        }

        @Override
        public void onReady() {
            if (!call.ending) {
                try {
                    next.onReady();
                } catch (RuntimeException | Error failure) {
                    BundleFaults.report(failure);
                    throw failure;
                }
            }
        }

        @Override
        public void onCancel() {
            if (!over) {
                over = true;
                call.over(Status.Code.CANCELLED);
                try {
                    next.onCancel();
                } finally {
                    open.remove(call);
                }
            }
        }

        @Override
        public void onComplete() {
            if (!over) {
                over = true;
                try {
                    next.onComplete();
                } finally {
                    open.remove(call);
                }
            }
        }
    }
}
