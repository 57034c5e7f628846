package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The process is killed, or stopped by SIGTERM, while clients write. After each restart, every acknowledged write must exist with its revision, and revisions
 * must not go back. The long form is {@code -Dtenon.kill.rounds=100}.
 */
@Tag("smoke")
class ProcessKillIT {
    private static final int KILLS = Integer.getInteger("tenon.kill.rounds", 5);
    private static final int STOPS = TestEffort.of(1, 5);
    private static final int WRITERS = 32;
    private static final long SHORTEST_MILLIS = 100;
    private static final int SPREAD_MILLIS = 900;
    private static final long SEED = Long.getLong("tenon.test.seed", 42);
    private static final int TERMINATED = 143;

    @TempDir
    private Path directory;
    /** Revision of every acknowledged put, by key; each key is used once. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong nextKey = new AtomicLong();
    /** Errors of puts that reached the server. */
    private final Set<String> errors = ConcurrentHashMap.newKeySet();
    private final Set<String> acknowledgedV2 = ConcurrentHashMap.newKeySet();
    private long highest;

    @Test
    void acknowledgedWritesSurviveSigkill() throws Exception {
        Random random = new Random(SEED);
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), "--snapshot-count", "2000")) {
            for (int round = 0; round < KILLS; round++) {
                writeUntil(server, SHORTEST_MILLIS + random.nextInt(SPREAD_MILLIS), server::kill);
                restartAndCheck(server);
                System.err.printf("kill -9 round %d of %d: %,d acknowledged writes, revision %,d%n", round + 1, KILLS, acknowledged.size(), highest);
            }
            assertTrue(acknowledged.size() > KILLS, "hardly anything was written: " + acknowledged.size());
        }
    }

    @Test
    void sigtermAnswersEveryPutThatWasSent() throws Exception {
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), "--profile", "full", "--enable-v2")) {
            for (int round = 0; round < STOPS; round++) {
                // Tools start last and stop first; their services must not end the member before its clients are answered.
                server.shell().run("status");
                try (ExecutorService http = Executors.newVirtualThreadPerTaskExecutor()) {
                    List<Future<?>> writers = List.of(http.submit(() -> writeJson(server)), http.submit(() -> writeV2(server)));
                    // The writers end only with the server.
                    try {
                        int json = acknowledged.size();
                        int v2 = acknowledgedV2.size();
                        Await.until("writes by JSON and v2", () -> acknowledged.size() > json && acknowledgedV2.size() > v2
                                || writers.stream().anyMatch(Future::isDone));
                        writeUntil(server, 1000, () -> assertEquals(TERMINATED, server.stop()));
                    } finally {
                        server.kill();
                    }
                    for (Future<?> writer : writers) {
                        writer.get();
                    }
                }
                assertEquals(Set.of(), errors, server::log);
                assertEquals(acknowledged.keySet(), restartAndCheck(server), "a put was applied without an answer");
                try (V2Client v2 = new V2Client(server.endpoint())) {
                    String body = v2.send(V2Client.Call.get("/v2/keys/d")).body();
                    assertEquals(acknowledgedV2.size(), GatewayClient.json(body).getAsJsonObject("node").getAsJsonArray("nodes").size());
                }
            }
        }
    }

    /** Writes until the connection is closed or refused; any answer but OK fails the test. */
    private Void writeJson(TenonServer server) throws InterruptedException {
        try (GatewayClient client = new GatewayClient(server)) {
            while (true) {
                String key = "key/" + nextKey.getAndIncrement();
                acknowledged.put(key, client.put(key, key));
            }
        } catch (IOException closed) {
            return null;
        }
    }

    private Void writeV2(TenonServer server) throws InterruptedException {
        try (GatewayClient client = new GatewayClient(server)) {
            while (true) {
                String path = "/v2/keys/d/" + nextKey.getAndIncrement();
                HttpRequest put = HttpRequest.newBuilder(client.uri("http", path + "?value=v")).PUT(HttpRequest.BodyPublishers.noBody()).build();
                HttpResponse<String> answer = client.http().send(put, HttpResponse.BodyHandlers.ofString());
                assertEquals(201, answer.statusCode(), answer.body());
                acknowledgedV2.add(path);
            }
        } catch (IOException closed) {
            return null;
        }
    }

    private void writeUntil(TenonServer server, long millis, Runnable end) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            // The time counts from when a cold client and server have connected and written.
            client.get("key/");
            int before = acknowledged.size();
            List<Thread> writers = new ArrayList<>();
            for (int number = 0; number < WRITERS; number++) {
                writers.add(Thread.ofVirtual().start(() -> write(client, server)));
            }
            Await.until("the first writes", () -> acknowledged.size() > before + WRITERS);
            TimeUnit.MILLISECONDS.sleep(millis);
            end.run();
            for (Thread writer : writers) {
                writer.join();
            }
        }
    }

    private void write(EtcdClient client, TenonServer server) {
        while (server.isAlive()) {
            String key = "key/" + nextKey.getAndIncrement();
            RawCalls.Reply outcome = client.put(key, EtcdClient.bytes(key));
            if (outcome.isOk()) {
                try {
                    acknowledged.put(key, PutResponse.parseFrom(outcome.first()).getHeader().getRevision());
                } catch (InvalidProtocolBufferException bad) {
                    throw new AssertionError(bad);
                }
            } else if (outcome.status().getCause() instanceof ConnectException) {
                return;
            } else {
                errors.add(outcome.verdict());
            }
        }
    }

    /** Returns the keys that exist. */
    private Set<String> restartAndCheck(TenonServer server) throws Exception {
        server.start();
        try (EtcdClient client = new EtcdClient(server)) {
            RangeResponse all = client.all();
            Map<String, Long> found = new HashMap<>();
            for (KeyValue kv : all.getKvsList()) {
                assertEquals(kv.getKey(), kv.getValue());
                found.put(kv.getKey().toStringUtf8(), kv.getModRevision());
            }
            acknowledged.forEach((key, revision) -> assertEquals(revision, found.get(key), key));
            long revision = all.getHeader().getRevision();
            assertTrue(revision >= highest, "revision went back from " + highest + " to " + revision);
            long newest = acknowledged.values().stream().mapToLong(Long::longValue).max().orElse(0);
            assertTrue(revision >= newest, "revision " + revision + " is below an acknowledged one: " + newest);
            highest = revision;
            return found.keySet();
        }
    }
}
