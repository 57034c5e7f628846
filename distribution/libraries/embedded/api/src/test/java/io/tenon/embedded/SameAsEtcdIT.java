package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One scenario against etcd, where time has to pass, and against Tenon, where it is skipped. */
@TenonTest
class SameAsEtcdIT {

    private static List<Object> transcript(String endpoint, Consumer<Duration> pass) {
        List<Object> seen = new ArrayList<>();
        try (var client = new TextClient(endpoint)) {
            BlockingQueue<String> events = client.watchAfter(client.put("plain"));
            seen.add(TextClient.await(client.jetcd.getLeaseClient().grant(1)).getTTL());
            long longer = client.putFor("long", 600);
            long holder = client.putFor("short", 6);
            TextClient.await(client.jetcd.getLockClient().lock(TextClient.bytes("lock"), holder));
            var waiter = client.jetcd.getLockClient().lock(TextClient.bytes("lock"), longer);
            seen.addAll(TextClient.take(events, 4));
            long brief = TextClient.await(client.jetcd.getLeaseClient().grant(2)).getID();
            var late = client.jetcd.getLockClient().lock(TextClient.bytes("lock"), brief);
            seen.addAll(TextClient.take(events, 1));
            seen.add(waiter.isDone());
            pass.accept(Duration.ofSeconds(7));
            TextClient.await(waiter);
            seen.addAll(TextClient.take(events, 3).stream().map(event -> event.replace(Long.toHexString(brief), "LATE"))
                    .map(event -> event.replace(Long.toHexString(holder), "HOLDER")).sorted().toList());
            seen.add(late.isDone());
            seen.addAll(List.of(client.ttl(holder), client.ttl(longer) < 595, TextClient.refusal(() -> client.renew(holder)), client.keys()));
            return List.of(seen.toString().replace(Long.toHexString(holder), "HOLDER").replace(Long.toHexString(longer), "WAITER")
                    .replace(Long.toHexString(brief), "LATE"));
        }
    }

    @Test
    void leasesLocksAndWatchesGiveTheSameResults(Tenon tenon, @TempDir Path folder) {
        Path program = TestPrograms.find("etcd").orElseGet(() -> Assumptions.abort(TestPrograms.missing()));
        var addresses = ServerAddresses.loopback();
        try (var etcd = new ServerProcess(List.of(program.toString()), Map.of(), folder.resolve("log"))) {
            etcd.launch(addresses.soleMemberFlags(folder.resolve("go.etcd")));
            etcd.awaitReady();
            assertEquals(transcript(addresses.clientUrl(), time -> new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS).join()), transcript(tenon.endpoint(), tenon.clock()::advance));
        }
    }
}
