package io.tenon.listener.added;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.call.EncodedMessages;
import io.tenon.grpc.call.MessagePieces;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.http.RequestExecutor;
import io.tenon.spi.http.ClientKeys;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * Calls the node's gRPC service of keys with the credentials of a client, as the JSON gateway does. That service authenticates, filters and audits the
 * calls, so this class decides nothing about them. Thread-safe.
 */
public final class GrpcClientKeys implements ClientKeys {
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /** An answer exists as bytes, as a message, and as the body of the response. */
    private static final long ANSWER_COPIES = 3;
    private static final Refusal NO_MEMORY = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the request was carried out, but there is no memory for its answer");

    private final NodeCalls methods;
    private final Caller caller;
    private final RequestExecutor loop;
    private final RequestMemory.Share memory;
    private final Set<KeyCall> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * The client in whose name the calls are made.
     *
     * @param eventLoop of its connection
     * @param token     empty if it has sent none
     */
    public record Caller(EventExecutor eventLoop, String token, Attributes attributes) {
    }

    /** @param memory grows with the largest answer; the caller releases it after {@link #close} */
    public GrpcClientKeys(NodeCalls methods, Caller caller, RequestMemory.Share memory) {
        this.methods = methods;
        this.caller = caller;
        this.memory = memory;
        loop = new RequestExecutor(caller.eventLoop);
    }

    @Override
    public RangeResponse range(RangeRequest request) {
        return call("Range", request, RangeResponse.parser());
    }

    @Override
    public PutResponse put(PutRequest request) {
        return call("Put", request, PutResponse.parser());
    }

    @Override
    public DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
        return call("DeleteRange", request, DeleteRangeResponse.parser());
    }

    @Override
    public TxnResponse txn(TxnRequest request) {
        return call("Txn", request, TxnResponse.parser());
    }

    /** Cancels the open calls and refuses further ones, so that an API cannot serve other clients with this one's credentials. */
    public synchronized void close() {
        closed = true;
        open.forEach(call -> loop.execute(() -> call.cancel(Refusals.REQUEST_CANCELED.asException())));
    }

    private synchronized boolean takeMemory(int answerBytes) {
        return answerBytes <= RequestMemory.FREE_BYTES || !closed && memory.take(ANSWER_COPIES * answerBytes);
    }

    private <A> A call(String method, MessageLite request, Parser<A> parser) {
        if (ThreadExecutorMap.currentExecutor() != null) {
            throw new IllegalStateException("a call of ClientKeys blocks, so it must not run on an event loop");
        }
        var call = new KeyCall("etcdserverpb.KV/" + method, request.toByteString());
        open.add(call);
        try {
            if (closed || Thread.currentThread().isInterrupted()) {
                throw Refusals.REQUEST_CANCELED.asException();
            }
            caller.eventLoop.execute(call::start);
            return parser.parseFrom(call.answer.get());
        } catch (InterruptedException clientLeft) {
            loop.execute(() -> call.cancel(Refusals.REQUEST_CANCELED.asException()));
            Thread.currentThread().interrupt();
            throw Refusals.REQUEST_CANCELED.asException();
        } catch (RejectedExecutionException portsClosed) {
            throw Refusals.SERVER_STOPPED.asException();
        } catch (ExecutionException | InvalidProtocolBufferException failure) {
            throw failure.getCause() instanceof RefusedException refused ? refused : new IllegalStateException("the call " + method + " has failed", failure);
        } finally {
            open.remove(call);
        }
    }

    /** One call. Owned by the event loop of the connection. It calls its listener in later tasks, because a method does not expect to be re-entered. */
    private final class KeyCall extends ServerCall<InputStream, InputStream> implements MessagePieces {
        private final CompletableFuture<ByteString> answer = new CompletableFuture<>();
        private final String method;
        private final ByteString encodedRequest;
        private Listener<InputStream> listener = new Listener<>() {
        };
        private ByteString received = ByteString.EMPTY;
        private boolean requested;
        private boolean cancelled;

        KeyCall(String method, ByteString encodedRequest) {
            this.method = method;
            this.encodedRequest = encodedRequest;
        }

        void start() {
            var headers = new Metadata();
            if (!caller.token.isEmpty()) {
                headers.put(AUTHORIZATION, caller.token);
            }
            whileOpen(() -> methods.begin(this, headers, served -> listener = served));
        }

        private void whileOpen(Runnable step) {
            try {
                if (!answer.isDone()) {
                    step.run();
                }
            } catch (RuntimeException | Error bug) {
                cancel(bug);
            }
        }

        void cancel(Throwable reason) {
            if (answer.completeExceptionally(reason)) {
                cancelled = true;
                loop.execute(() -> listener.onCancel());
            }
        }

        @Override
        public void request(int messages) {
            if (!requested) {
                requested = true;
                loop.execute(() -> {
                    whileOpen(() -> listener.onMessage(encodedRequest.newInput()));
                    whileOpen(() -> listener.onHalfClose());
                });
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // The API chooses the headers of its response.
        }

        @Override
        public void sendMessage(InputStream message) {
            try {
                begin(message.available());
                received = cancelled ? ByteString.EMPTY : ByteString.readFrom(message);
            } catch (IOException failure) {
                cancel(failure);
            }
        }

        @Override
        public void begin(int messageBytes) {
            if (!takeMemory(messageBytes)) {
                cancel(NO_MEMORY.asException());
            }
        }

        @Override
        public void write(ByteString bytes, Runnable taken) {
            if (!cancelled) {
                received = received.concat(bytes);
                loop.execute(taken);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            boolean first = status.isOk() ? answer.complete(received) : answer.completeExceptionally(
                    Refusal.of(StatusCode.valueOf(status.getCode().name()), Objects.requireNonNullElse(status.getDescription(), "")).asException());
            if (first) {
                loop.execute(() -> listener.onComplete());
            }
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public Attributes getAttributes() {
            return caller.attributes.toBuilder().set(MessagePieces.KEY, this).build();
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            return EncodedMessages.method(method);
        }
    }
}
