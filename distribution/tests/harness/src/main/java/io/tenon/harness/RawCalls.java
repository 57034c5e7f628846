package io.tenon.harness;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.servers.RawMethods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** gRPC calls to one server, with messages as bytes. Methods are named as in {@link RawMethods#of}. Thread-safe. */
public final class RawCalls implements AutoCloseable {
    private static final long WAIT_SECONDS = 90;

    private final ManagedChannel channel;
    private final Optional<Duration> deadline;

    /** @param endpoint HOST:PORT; connected to when it is first used */
    public RawCalls(String endpoint) {
        this(connectionTo(endpoint), Optional.empty());
    }

    /** @param deadline time after which {@link #call} ends with {@code DEADLINE_EXCEEDED} */
    public RawCalls(String endpoint, Duration deadline) {
        this(connectionTo(endpoint), Optional.of(deadline));
    }

    /** @param channel closed with this object */
    public RawCalls(ManagedChannel channel) {
        this(channel, Optional.empty());
    }

    /** With a channel and a deadline, as above. */
    public RawCalls(ManagedChannel channel, Duration deadline) {
        this(channel, Optional.of(deadline));
    }

    private RawCalls(ManagedChannel channel, Optional<Duration> deadline) {
        this.channel = channel;
        this.deadline = deadline;
    }

    private static ManagedChannel connectionTo(String endpoint) {
        return NettyChannelBuilder.forTarget(endpoint).usePlaintext().maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    /** The status of a call, and its messages. */
    public record Reply(Status status, List<byte[]> messages) {
        public boolean isOk() {
            return status.isOk();
        }

        public Status.Code code() {
            return status.getCode();
        }

        /** The status as text, without causes. */
        public String verdict() {
            return code() + " " + (status.getDescription() == null ? "" : status.getDescription());
        }

        /** The first message; empty if there was none. */
        public byte[] first() {
            return messages.isEmpty() ? new byte[0] : messages.getFirst();
        }
    }

    public Reply unary(String method, byte[] request) {
        return unary(method, request, Map.of());
    }

    /** @param headers metadata of the call */
    public Reply unary(String method, byte[] request, Map<String, String> headers) {
        return call(MethodType.UNARY, method, request, headers);
    }

    /**
     * Sends one message and waits for the end of the call, or for the first answer of a bidirectional stream.
     *
     * @param token authentication token; empty for none
     */
    public Reply call(MethodType type, String method, MessageLite request, String token) {
        return call(type, method, request.toByteArray(), token);
    }

    /** The same for a unary method. */
    public Reply call(String method, MessageLite request, String token) {
        return call(MethodType.UNARY, method, request, token);
    }

    /** The same with a message that need not be well-formed. */
    public Reply call(MethodType type, String method, byte[] request, String token) {
        return call(type, method, request, token.isEmpty() ? Map.of() : Map.of("token", token));
    }

    private Reply call(MethodType type, String method, byte[] request, Map<String, String> headers) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        List<byte[]> messages = new ArrayList<>();
        CallOptions options = deadline.map(limit -> CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS))
                .orElse(CallOptions.DEFAULT);
        ClientCall<byte[], byte[]> call = channel.newCall(RawMethods.of(type, method), options);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                messages.add(message);
                if (type == MethodType.BIDI_STREAMING) {
                    reply.complete(new Reply(Status.OK, List.of(message)));
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                reply.complete(new Reply(status, List.copyOf(messages)));
            }
        }, metadata(headers));
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (type != MethodType.BIDI_STREAMING) {
            call.halfClose();
        }
        try {
            Reply answer = reply.get(WAIT_SECONDS, TimeUnit.SECONDS);
            if (answer.code() == Status.Code.UNAVAILABLE) {
                // A restarted server is back soon; the channel would wait for a minute or two before it reconnects.
                channel.resetConnectBackoff();
            }
            return answer;
        } catch (Exception failure) {
            throw new AssertionError(method + " was not answered: " + failure, failure);
        } finally {
            call.cancel("the answer is known", null);
        }
    }

    /** Starts a call whose end is awaited later; its messages are dropped. */
    public Pending begin(String method, byte[] request) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = channel.newCall(RawMethods.of(MethodType.UNARY, method), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status);
            }
        }, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        call.halfClose();
        return new Pending(end);
    }

    /** A call that may not have ended yet. */
    public record Pending(CompletableFuture<Status> status) {
        public Status end() throws Exception {
            return status.get(WAIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Opens a stream. */
    public Stream stream(String method) {
        return stream(method, Map.of());
    }

    /** @param headers metadata of the stream */
    public Stream stream(String method, Map<String, String> headers) {
        Stream stream = new Stream(channel.newCall(RawMethods.of(MethodType.BIDI_STREAMING, method), CallOptions.DEFAULT), metadata(headers));
        stream.listen();
        return stream;
    }

    /** Opens a stream that reads no message until {@link Stream#listen}. */
    public Stream unreadStream(String method) {
        return new Stream(channel.newCall(RawMethods.of(MethodType.BIDI_STREAMING, method), CallOptions.DEFAULT), new Metadata());
    }

    private static Metadata metadata(Map<String, String> headers) {
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return metadata;
    }

    /** One bidirectional stream. */
    public static final class Stream {
        private final ClientCall<byte[], byte[]> call;
        private final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> end = new CompletableFuture<>();

        private Stream(ClientCall<byte[], byte[]> call, Metadata headers) {
            this.call = call;
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onMessage(byte[] message) {
                    messages.add(message);
                    call.request(1);
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    end.complete(status);
                }
            }, headers);
        }

        /** Reads messages from now on. */
        public void listen() {
            call.request(1);
        }

        public void send(byte[] message) {
            call.sendMessage(message);
        }

        public void halfClose() {
            call.halfClose();
        }

        public void cancel() {
            call.cancel("test is over", null);
        }

        /** The next message. */
        public byte[] next() throws InterruptedException {
            byte[] message = messages.poll(WAIT_SECONDS, TimeUnit.SECONDS);
            if (message == null) {
                throw new AssertionError("no message within " + WAIT_SECONDS + " s" + (end.isDone() ? ", stream ended " + end.join() : ""));
            }
            return message;
        }

        /** All messages that have arrived, or arrive within this time. */
        public List<byte[]> within(long millis) throws InterruptedException {
            List<byte[]> got = new ArrayList<>();
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            for (byte[] message = messages.poll(millis, TimeUnit.MILLISECONDS); message != null;
                    message = messages.poll(Math.max(0, until - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                got.add(message);
            }
            return got;
        }

        public Status end() throws Exception {
            return end.get(WAIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
