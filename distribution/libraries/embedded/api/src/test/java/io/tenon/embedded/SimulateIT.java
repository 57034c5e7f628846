package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.tenon.servers.Await;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class SimulateIT {
    private static Tenon.KeptProcess process;

    @BeforeAll
    static void keepProcess() {
        process = Tenon.keepProcess();
    }

    @AfterAll
    static void endProcess() {
        process.close();
    }

    private static boolean tryPut(TextClient client, String key) {
        return client.beginPut(key).orTimeout(500, TimeUnit.MILLISECONDS).handle((_, failure) -> failure == null).join();
    }

    @Test
    void acknowledgedWritesOutlastTheFaults() {
        List<String> acknowledged = new ArrayList<>();
        Tenon.simulate(7, etcd -> {
            try (var client = new TextClient(Client.builder().endpoints(etcd.endpoints()).loadBalancerPolicy("round_robin"))) {
                Instant end = Instant.now().plusSeconds(6);
                for (int number = 0; Instant.now().isBefore(end) || acknowledged.isEmpty(); number++) {
                    if (tryPut(client, "k" + number)) {
                        acknowledged.add("k" + number);
                    }
                }
            }
        }, etcd -> etcd.members().forEach(member -> {
            try (var client = new TextClient(member.endpoint())) {
                assertTrue(Set.copyOf(client.keys()).containsAll(acknowledged), member.toString());
            }
        }));
    }

    @Test
    void failedAssumptionIsNoFailure() {
        assertThrows(TestAbortedException.class, () -> Tenon.builder().simulate(1, _ -> Assumptions.abort()));
    }

    /** Code that takes every member for granted. */
    private static String failure(long seed) {
        return assertThrows(AssertionError.class, () -> Tenon.simulate(seed, etcd -> {
            Await.until("a killed member", () -> !etcd.members().stream().allMatch(TenonMember::isRunning));
            throw new IOException("a member is gone");
        })).getMessage();
    }

    @Test
    void failureNamesItsSeedWhichRepeatsTheFaults() {
        String message = failure(3);
        assertTrue(message.startsWith("failed with seed 3 (-Dtenon.seed=3): java.io.IOException: a member is gone") && message.contains("  kill "), message);
        assertEquals(message, failure(3));
    }
}
