package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.options.GetOption;
import io.tenon.servers.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clock of a cluster that {@link TenonTest} shares between tests. */
@TenonTest(flags = {"--auto-compaction-retention=1h", "--auth-token-ttl=300"})
class ClockIT {
    private static final String ROOT = "{\"name\": \"root\", \"password\": \"secret\"}";

    private final Tenon etcd;
    private final TextClient client;

    ClockIT(Tenon etcd) {
        this.etcd = etcd;
        client = new TextClient(System.getProperty("tenon.endpoints"));
    }

    @AfterEach
    void close() {
        client.close();
    }

    @RepeatedTest(10)
    void leaseOfAnHourEndsAfterExactlyAnHour() {
        assertEquals(List.of(), client.keys());
        long lease = client.putFor("a", 3600);
        etcd.clock().advance(Duration.ofHours(1).minusMillis(1));
        assertEquals(List.of("a"), client.keys());
        etcd.clock().advance(Duration.ofMillis(1));
        assertEquals(List.of(), client.keys());
        assertEquals(-1, client.ttl(lease));
        client.putFor("left for the next reset", 5);
    }

    @Test
    void leasesEndInTheOrderOfTheirEndsAndGrants() {
        BlockingQueue<String> events = client.watchAfter(client.put("first"));
        List<Integer> numbers = IntStream.range(0, 60).boxed().toList();
        numbers.forEach(number -> client.putFor("k" + number, 30 - number % 3 * 10));
        TextClient.take(events, numbers.size());
        etcd.clock().advance(Duration.ofDays(1));
        assertEquals(numbers.stream().sorted(Comparator.comparingInt(number -> -number % 3)).map(number -> "DELETE k" + number).toList(),
                TextClient.take(events, numbers.size()));
    }

    @Test
    void moreLeasesThanOneSearchFindsEndInOneAdvance() {
        IntStream.range(0, 12).forEach(_ -> IntStream.range(0, 100).mapToObj(_ -> client.jetcd.getLeaseClient().grant(10)).toList().forEach(TextClient::await));
        client.putFor("last", 10);
        etcd.clock().advance(Duration.ofSeconds(10));
        assertEquals(List.of(), client.keys());
    }

    @Test
    void renewalCountsFromTheAdvancedTime() {
        long lease = client.putFor("a", 60);
        etcd.clock().advance(Duration.ofSeconds(50));
        assertEquals(9, client.ttl(lease));
        TextClient.renewOnce(etcd.endpoint(), lease);
        etcd.clock().advance(Duration.ofSeconds(50));
        assertEquals(9, client.ttl(lease));
    }

    @Test
    void renewedLeaseEndsAfterOneThatItHasOvertaken() {
        long renewed = client.putFor("renewed", 60);
        client.putFor("left", 70);
        BlockingQueue<String> events = client.watchAfter(client.put("last"));
        etcd.clock().advance(Duration.ofSeconds(50));
        TextClient.renewOnce(etcd.endpoint(), renewed);
        etcd.clock().advance(Duration.ofHours(1));
        assertEquals(List.of("DELETE left", "DELETE renewed"), TextClient.take(events, 2));
    }

    /** The first renewal comes after 20 s of real time. */
    @Test
    void serverRenewsTheLeaseThatItGrantsAWaitingClient() {
        TextClient.await(client.jetcd.getLockClient().lock(TextClient.bytes("lock"), client.putFor("holder", 3600)));
        BlockingQueue<String> events = client.watchAfter(client.put("last"));
        client.jetcd.getLockClient().lock(TextClient.bytes("lock"), 0);
        long granted = Long.parseUnsignedLong(TextClient.take(events, 1).getFirst().replace("PUT lock/", ""), 16);
        etcd.clock().advance(Duration.ofSeconds(50));
        Await.until("the renewal", () -> client.ttl(granted) > 50);
    }

    @Test
    void pausedClockStandsUntilItIsResumed() {
        Instant before = etcd.clock().now();
        client.putFor("a", 2);
        etcd.clock().advance(Duration.ofMillis(1900));
        assertEquals(before.plusMillis(1900), etcd.clock().now());
        etcd.clock().resume();
        Await.until("the end of the lease", () -> client.keys().isEmpty());
    }

    @Test
    void clockDoesNotGoBack() {
        assertThrows(IllegalArgumentException.class, () -> etcd.clock().advance(Duration.ofNanos(-1)));
        etcd.clock().advance(Duration.ofDays(1));
        Instant advanced = etcd.clock().now();
        etcd.reset();
        assertFalse(etcd.clock().now().isBefore(advanced));
    }

    /** Together they are more than a long has nanoseconds. */
    @RepeatedTest(4)
    void eachTestMaySkipACentury() {
        Instant before = etcd.clock().now();
        client.put("plain");
        client.putFor("a", 60);
        etcd.clock().advance(Duration.ofDays(36_525));
        assertEquals(36_525, Duration.between(before, etcd.clock().now()).toDays());
        assertEquals(List.of("plain"), client.keys());
        assertThrows(TenonException.class, () -> etcd.clock().advance(Duration.ofDays(36_525)));
    }

    @Test
    void revisionsOlderThanTheRetentionAreCompacted() {
        long old = client.put("a");
        client.put("a");
        etcd.clock().advance(Duration.ofMinutes(59));
        assertEquals(List.of("a"), client.keys(GetOption.builder().withRevision(old)));
        IntStream.range(0, 7).forEach(_ -> etcd.clock().advance(Duration.ofMinutes(10)));
        assertTrue(TextClient.refusal(() -> client.keys(GetOption.builder().withRevision(old))).contains("has been compacted"));
    }

    private static String logIn(Tenon etcd) throws Exception {
        return post(etcd, "auth/authenticate", "", ROOT).body().replaceAll("(?s).*\"token\":\\s*\"([^\"]+)\".*", "$1");
    }

    private static HttpResponse<String> post(Tenon etcd, String path, String token, String json) throws Exception {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request = HttpRequest.newBuilder(URI.create(etcd.endpoint() + "/v3/" + path)).POST(HttpRequest.BodyPublishers.ofString(json));
            return http.send((token.isEmpty() ? request : request.header("Authorization", token)).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    /** jetcd would log in again by itself. */
    @Test
    void tokenExpiresAndResetRemovesItsUser() throws Exception {
        post(etcd, "auth/user/add", "", ROOT);
        post(etcd, "auth/user/grant", "", "{\"user\": \"root\", \"role\": \"root\"}");
        post(etcd, "auth/enable", "", "{}");
        String token = logIn(etcd);
        etcd.clock().advance(Duration.ofSeconds(299));
        assertEquals(200, post(etcd, "auth/user/list", token, "{}").statusCode());
        etcd.clock().advance(Duration.ofSeconds(300));
        assertTrue(post(etcd, "auth/user/list", token, "{}").body().contains("invalid auth token"));
        etcd.reset();
        assertEquals(List.of(), TextClient.await(client.jetcd.getAuthClient().userList()).getUsers());
    }

    @Test
    void signedTokenExpires(@TempDir Path folder) throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "a secret of more than thirty-two bytes");
        try (Tenon signed = Tenon.builder().pausedClock().user("root", "secret").flags("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key).start()) {
            String token = logIn(signed);
            signed.clock().advance(Duration.ofMinutes(59));
            assertEquals(200, post(signed, "auth/user/list", token, "{}").statusCode());
            signed.clock().advance(Duration.ofMinutes(2));
            assertTrue(post(signed, "auth/user/list", token, "{}").body().contains("invalid auth token"));
            assertEquals(200, post(signed, "auth/user/list", logIn(signed), "{}").statusCode());
        }
    }

    @Nested
    class Inner {
        @Test
        void nestedClassHasTheSameCluster(Tenon inner) {
            assertEquals(etcd, inner);
        }
    }
}
