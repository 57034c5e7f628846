package io.tenon.edge.grpc.concurrency;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.edge.grpc.call.ObservedRequest;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.EncodedMessages;
import io.tenon.grpc.call.MessagePieces;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Calls the node's own methods for a client, as the same user. Owned by the event loop of the client's call; all answers arrive there. */
final class NodeClient {
    private static final Status LEFT = Status.CANCELLED.withDescription("context canceled");

    private final NodeCalls methods;
    private final Metadata headers;
    private final Attributes identity;
    private final EventLoopQueue loopQueue;
    private final BooleanSupplier ready;
    /** Watches, and the calls of {@link #callUntilLeft}. */
    private final Set<OwnCall<?>> endWithClient = new HashSet<>();
    /** Filters of calls read it on their threads. */
    private volatile boolean left;

    /** What tells who the client is: its token is in the headers, and its address and the name in its certificate among the attributes. */
    record Identity(Metadata headers, Attributes attributes) {
    }

    /** @param ready true if the client can take more; a watch waits until then */
    NodeClient(NodeCalls methods, Identity identity, EventLoopQueue loopQueue, BooleanSupplier ready) {
        this.methods = methods;
        this.headers = identity.headers;
        Attributes.Builder kept = Attributes.newBuilder();
        Optional.ofNullable(identity.attributes.get(CertificateName.KEY)).ifPresent(name -> kept.set(CertificateName.KEY, name));
        // The calls have no deadline, because the key of a lock is deleted after the client's deadline too.
        Optional.ofNullable(identity.attributes.get(CallOrigin.KEY))
                .ifPresent(origin -> kept.set(CallOrigin.KEY, origin.forCall(origin.protocol(), OptionalLong.empty())));
        this.identity = kept.build();
        this.loopQueue = loopQueue;
        this.ready = ready;
    }

    EventLoopQueue loopQueue() {
        return loopQueue;
    }

    /**
     * Calls a method that answers once. It is never aborted: the caller has to learn whether it took effect.
     *
     * @return fails with a {@code StatusRuntimeException}
     */
    <A extends MessageLite> CompletableFuture<A> call(String method, MessageLite request, Parser<A> parser) {
        return call(method, request, parser, Attributes.EMPTY);
    }

    /** As {@link #call}, but it is not made if the client leaves while a filter of calls delays it. */
    <A extends MessageLite> CompletableFuture<A> callUnlessLeft(String method, MessageLite request, Parser<A> parser) {
        return call(method, request, parser, Attributes.newBuilder().set(ObservedRequest.CLIENT_WAITS, () -> !left).build());
    }

    /** As {@link #call}, for a write that takes back an earlier one. No filter of calls delays or refuses it. */
    <A extends MessageLite> CompletableFuture<A> cleanUp(String method, MessageLite request, Parser<A> parser) {
        return call(method, request, parser, Attributes.newBuilder().set(ObservedRequest.CLEANUP, true).build());
    }

    private <A extends MessageLite> CompletableFuture<A> call(String method, MessageLite request, Parser<A> parser, Attributes further) {
        var answer = new CompletableFuture<A>();
        var call = new OwnCall<>("etcdserverpb." + method, parser, answer::complete);
        call.attributes = call.attributes.toBuilder().setAll(further).build();
        call.ended = status -> answer.completeExceptionally(status.asRuntimeException());
        call.start(request);
        return answer;
    }

    /** As {@link #call}, for a write that is the client's whole request: it is cancelled when the client leaves, and may have taken effect then. */
    <A extends MessageLite> CompletableFuture<A> callUntilLeft(String method, MessageLite request, Parser<A> parser) {
        if (left) {
            return CompletableFuture.failedFuture(LEFT.asRuntimeException());
        }
        var answer = new CompletableFuture<A>();
        var call = new OwnCall<>("etcdserverpb." + method, parser, answer::complete);
        call.ended = status -> {
            endWithClient.remove(call);
            if (answer.completeExceptionally(status.asRuntimeException())) {
                call.cancel();
            }
        };
        endWithClient.add(call);
        call.start(request);
        return answer;
    }

    /**
     * Watches until a response matches, or the client leaves. The last response may also say that history was compacted.
     *
     * @param find checks each response; a present result ends the watch
     */
    <T> CompletableFuture<T> watch(WatchCreateRequest create, Function<WatchResponse, Optional<T>> find) {
        var found = new CompletableFuture<T>();
        if (left) {
            found.completeExceptionally(LEFT.asRuntimeException());
            return found;
        }
        var call = new OwnCall<WatchResponse>("etcdserverpb.Watch/Watch", WatchResponse.parser(), response -> {
            if (response.getCanceled() && response.getCompactRevision() == 0) {
                found.completeExceptionally(Status.UNKNOWN.withDescription(response.getCancelReason()).asRuntimeException());
            } else if (!found.isDone()) {
                find.apply(response).ifPresent(found::complete);
            }
        });
        call.ended = status -> found.completeExceptionally(status.asRuntimeException());
        endWithClient.add(call);
        found.whenComplete((value, failure) -> {
            endWithClient.remove(call);
            call.cancel();
        });
        call.start(WatchRequest.newBuilder().setCreateRequest(create).build());
        return found;
    }

    /** Fails if the client has left meanwhile. */
    <T> CompletableFuture<T> unlessLeft(T value) {
        return left ? CompletableFuture.failedFuture(LEFT.asRuntimeException()) : CompletableFuture.completedFuture(value);
    }

    /** The client can take more again. */
    void ready() {
        Set.copyOf(endWithClient).forEach(OwnCall::ready);
    }

    /** The client has left: cancels all waiting calls. */
    void leave() {
        left = true;
        Set.copyOf(endWithClient).forEach(call -> call.ended.accept(LEFT));
    }

    /** A call with one request. */
    private final class OwnCall<A extends MessageLite> extends ServerCall<InputStream, InputStream> implements MessagePieces {
        private final MethodDescriptor<InputStream, InputStream> method;
        private final Parser<A> parser;
        private final Consumer<A> answers;
        private Attributes attributes = identity.toBuilder().set(MessagePieces.KEY, this).build();
        private Consumer<Status> ended = status -> { };
        private Optional<InputStream> request = Optional.empty();
        private Listener<InputStream> served;
        private ByteString pieces = ByteString.EMPTY;
        private int expectedBytes;
        private boolean over;

        OwnCall(String method, Parser<A> parser, Consumer<A> answers) {
            this.method = EncodedMessages.method(method);
            this.parser = parser;
            this.answers = answers;
        }

        void start(MessageLite message) {
            request = Optional.of(new ByteArrayInputStream(message.toByteArray()));
            methods.begin(this, headers, listener -> served = listener);
        }

        @Override
        public void request(int messages) {
            if (request.isPresent()) {
                InputStream message = request.get();
                request = Optional.empty();
                loopQueue.execute(() -> {
                    if (!over) {
                        served.onMessage(message);
                        served.onHalfClose();
                    }
                });
            }
        }

        @Override
        public void sendMessage(InputStream message) {
            try {
                answer(ByteString.readFrom(message));
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        /** Answers asynchronously, as over a network, so that the service is not called back from within its own call. */
        private void answer(ByteString bytes) {
            try {
                A message = parser.parseFrom(bytes);
                loopQueue.execute(() -> answers.accept(message));
            } catch (InvalidProtocolBufferException bug) {
                throw new IllegalStateException(bug);
            }
        }

        @Override
        public void begin(int messageBytes) {
            expectedBytes = messageBytes;
            pieces = ByteString.EMPTY;
        }

        /** Only a key with a long value makes a long answer, and the request with that value was small enough. */
        @Override
        public void write(ByteString bytes, Runnable taken) {
            pieces = pieces.concat(bytes);
            if (pieces.size() == expectedBytes) {
                answer(pieces);
            }
            loopQueue.execute(taken);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            loopQueue.execute(() -> {
                if (!over) {
                    over = true;
                    served.onComplete();
                    ended.accept(status);
                }
            });
        }

        void cancel() {
            if (!over) {
                over = true;
                served.onCancel();
            }
        }

        void ready() {
            served.onReady();
        }

        @Override
        public boolean isReady() {
            return ready.getAsBoolean();
        }

        @Override
        public boolean isCancelled() {
            return over;
        }

        /** Nothing here uses the headers. */
        @Override
        public void sendHeaders(Metadata answered) {
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return method;
        }
    }
}
