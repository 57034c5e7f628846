package io.tenon.chaos.shape;

import io.tenon.servers.ServerAddresses;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** The JSON gateway and the v2 API over HTTP/1.1, with a connection for each open call. */
final class Http1Clients implements ClientGroup {
    private static final int PIECE_BYTES = 256 << 10;
    private static final Duration PIECE_TIME = Duration.ofMillis(30);

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ServerAddresses member;
    private final LoadShape shape;
    private final Reading reading;
    private final LongAdder receivedBytes = new LongAdder();

    Http1Clients(ServerAddresses member, LoadShape shape, Reading reading) {
        this.member = member;
        this.shape = shape;
        this.reading = reading;
    }

    @Override
    public CompletableFuture<Answer> start(Call call) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(member.clientUrl() + call.path()))
                .method(call.method(), publisherOf(call.body()))
                .header("Content-Type", shape.protocol() == LoadShape.Protocol.V2 ? "application/x-www-form-urlencoded" : "application/json")
                .expectContinue(shape.has(LoadShape.Trait.EXPECT_CONTINUE) && call.body().length > 0);
        if (!call.token().isEmpty()) {
            request.header("Authorization", call.token());
        }
        return client.sendAsync(request.build(), this::answerOf).thenApply(HttpResponse::body).exceptionally(failure -> Answer.broken(failure.getCause()));
    }

    /** A long body takes some time, as it does on a real network. Otherwise uploads would hardly overlap. */
    private static HttpRequest.BodyPublisher publisherOf(byte[] body) {
        if (body.length <= PIECE_BYTES) {
            return HttpRequest.BodyPublishers.ofByteArray(body);
        }
        return HttpRequest.BodyPublishers.fromPublisher(subscriber -> Thread.startVirtualThread(() -> sendPieces(body, subscriber)), body.length);
    }

    /** Runs on a thread of its own: a pause on the client's thread would hold up all other uploads. */
    private static void sendPieces(byte[] body, Flow.Subscriber<? super ByteBuffer> subscriber) {
        try (SubmissionPublisher<ByteBuffer> pieces = new SubmissionPublisher<>()) {
            pieces.subscribe(subscriber);
            for (int from = 0; from < body.length; from += PIECE_BYTES) {
                LockSupport.parkNanos(PIECE_TIME.toNanos());
                pieces.submit(ByteBuffer.wrap(body, from, Math.min(PIECE_BYTES, body.length - from)));
            }
        }
    }

    private HttpResponse.BodySubscriber<Answer> answerOf(HttpResponse.ResponseInfo response) {
        int status = response.statusCode();
        if (status < HttpURLConnection.HTTP_MULT_CHOICE) {
            return BodySubscribers.fromSubscriber(new CountingSubscriber(), _ -> Answer.OK);
        }
        return BodySubscribers.mapping(BodySubscribers.ofString(StandardCharsets.UTF_8), text -> {
            // As in etcd, "too many requests" and the refusals of the v2 API have this status too.
            boolean isInternal = status == HttpURLConnection.HTTP_INTERNAL_ERROR && !text.contains("etcdserver: ") && !text.contains("TENON_HEAP");
            return new Answer(isInternal ? Answer.Kind.BROKEN : Answer.Kind.REFUSED, status + " " + text.strip());
        });
    }

    @Override
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    @Override
    public void close() {
        client.shutdownNow();
    }

    /** Counts the bytes of a body, or asks for none. */
    private final class CountingSubscriber implements Flow.Subscriber<List<ByteBuffer>> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            if (reading == Reading.ALL) {
                subscription.request(Long.MAX_VALUE);
            }
        }

        @Override
        public void onNext(List<ByteBuffer> pieces) {
            pieces.forEach(piece -> receivedBytes.add(piece.remaining()));
        }

        /** The result of the call has the failure too. */
        @Override
        public void onError(Throwable failure) {
        }

        @Override
        public void onComplete() {
        }
    }
}
