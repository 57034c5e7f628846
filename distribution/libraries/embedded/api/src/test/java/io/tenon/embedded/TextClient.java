package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.tenon.servers.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** jetcd, with text for keys and values, and calls that wait for their answers. */
final class TextClient implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    final Client jetcd;

    TextClient(String endpoint) {
        this(Client.builder().endpoints(endpoint));
    }

    TextClient(ClientBuilder builder) {
        jetcd = builder.build();
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    static <T> T await(CompletableFuture<T> call) {
        return call.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    /** @return the new revision */
    long put(String key) {
        return await(beginPut(key));
    }

    CompletableFuture<Long> beginPut(String key) {
        return jetcd.getKVClient().put(bytes(key), bytes("v")).thenApply(answer -> answer.getHeader().getRevision());
    }

    /** @return the id of a new lease that has the key */
    long putFor(String key, long ttlSeconds) {
        long lease = await(jetcd.getLeaseClient().grant(ttlSeconds)).getID();
        await(jetcd.getKVClient().put(bytes(key), bytes("v"), PutOption.builder().withLeaseId(lease).build()));
        return lease;
    }

    long ttl(long lease) {
        return await(jetcd.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT)).getTTL();
    }

    /** jetcd sends a second renewal after this has returned, which may arrive after the clock was advanced. See {@link #renewOnce}. */
    void renew(long lease) {
        await(jetcd.getLeaseClient().keepAliveOnce(lease));
    }

    /** Sends exactly one renewal, by the JSON API. */
    static void renewOnce(String endpoint, long lease) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint + "/v3/lease/keepalive")).version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"ID\": \"" + lease + "\"}")).build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            String answer = await(http.sendAsync(request, HttpResponse.BodyHandlers.ofString())).body();
            assertTrue(answer.contains("\"TTL\""), answer);
        }
    }

    List<String> keys() {
        return keys(GetOption.builder());
    }

    List<String> keys(GetOption.Builder option) {
        ByteSequence zero = ByteSequence.from(new byte[1]);
        return await(jetcd.getKVClient().get(zero, option.withRange(zero).build())).getKvs().stream().map(pair -> pair.getKey().toString()).toList();
    }

    /** Gets a line such as {@code DELETE a} for each event after this revision. */
    BlockingQueue<String> watchAfter(long revision) {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        ByteSequence zero = ByteSequence.from(new byte[1]);
        // A watcher that is created after the clock was advanced may find its revision compacted.
        CompletableFuture<Object> created = new CompletableFuture<>();
        jetcd.getWatchClient().watch(zero, WatchOption.builder().withRange(zero).withRevision(revision + 1).withCreateNotify(true).build(), answer -> {
            created.complete(answer);
            answer.getEvents().forEach(event -> events.add(event.getEventType() + " " + event.getKeyValue().getKey()));
        }, created::completeExceptionally);
        await(created);
        return events;
    }

    static List<String> take(BlockingQueue<String> events, int count) {
        Await.until(count + " events", () -> events.size() >= count);
        return IntStream.range(0, count).mapToObj(_ -> events.remove()).toList();
    }

    /** The message of a call that must fail. */
    static String refusal(Runnable call) {
        return assertThrows(CompletionException.class, call::run).getMessage();
    }

    @Override
    public void close() {
        jetcd.close();
    }
}
