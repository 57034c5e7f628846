package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fair queues in a real member, beside a client that keeps many writes and long lists open. */
class FairnessIT {
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> LANES = List.of("write", "list", "piece");
    private static final byte[] PUT = EtcdClient.putOf("/heavy/key", EtcdClient.bytes("value")).toByteArray();
    private static final byte[] LIST = RangeRequest.newBuilder().setKey(EtcdClient.bytes("/pods/")).setRangeEnd(EtcdClient.bytes("/pods0")).build()
            .toByteArray();

    @TempDir
    private Path folder;

    @Test
    void noRequestFailsWhileBundleIsUpdatedAndRemoved() throws Exception {
        ImageCopy image = ImageCopy.withShortPoll(folder);
        image.leaveOut("fairness");
        image.deploy("fair.jar", ImageCopy.jar("fairness"));
        try (TenonServer server = TenonServer.startFrom(image.home(), folder.resolve("a.etcd"));
                EtcdClient heavy = new EtcdClient(server);
                EtcdClient quiet = new EtcdClient(server)) {
            for (int pod = 0; pod < 20; pod++) {
                heavy.putOk("/pods/" + pod, ByteString.copyFrom(new byte[20_000]));
            }
            try (BackgroundLoad load = new BackgroundLoad()) {
                load.repeat("the heavy client", () -> listAndPut(heavy.calls()));
                awaitDelays(server, quiet);
                image.deploy("fair.jar", ImageCopy.version(ImageCopy.jar("fairness"), "0.1.1"));
                server.awaitPrinted("fairness 0.1.1 runs");
                awaitDelays(server, quiet);
                Files.delete(image.deployed("fair.jar"));
                server.awaitPrinted("\"msg\":\"bundle removed from the deploy folder\",\"bundle\":\"io.tenon.fairness\"");
                quiet.assertServed();
            }
            assertEquals(List.of(), server.log().lines().filter(line -> line.contains("\"level\":\"error\"")).toList());
        }
    }

    private static void listAndPut(RawCalls calls) throws Exception {
        List<RawCalls.Pending> open = Stream.concat(Stream.generate(() -> calls.begin("KV/Range", LIST)).limit(16),
                Stream.generate(() -> calls.begin("KV/Put", PUT)).limit(400)).toList();
        for (RawCalls.Pending call : open) {
            assertTrue(call.end().isOk(), call.end().toString());
        }
    }

    /** Sends the quiet client's requests until calls have waited in each lane. */
    private static void awaitDelays(TenonServer server, EtcdClient quiet) throws Exception {
        long startNanos = System.nanoTime();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + "/metrics")).build();
            String metrics;
            do {
                assertTrue(System.nanoTime() - startNanos < QUEUE_TIMEOUT.toNanos(), "a lane has delayed no call");
                quiet.assertServed();
                metrics = http.send(scrape, HttpResponse.BodyHandlers.ofString()).body();
            } while (!hasDelays(metrics));
        }
    }

    private static boolean hasDelays(String metrics) {
        return LANES.stream().map(lane -> "tenon_fairness_wait_seconds_count{lane=\"" + lane + "\"} ")
                .allMatch(series -> metrics.contains(series) && !metrics.contains(series + "0"));
    }
}
