package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.storage.memory.MemoryEngine;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outcomes in {@code docs/extending.md} and the Javadoc for a transport that loses or repeats messages. */
@Tag("full")
class FaultyTransportTest {
    private ManualCluster cluster;
    private long appliedBefore;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        cluster.awaitClusterVersion();
        cluster.rest(Duration.ofSeconds(5));
        cluster.converge();
        appliedBefore = cluster.leader().applied();
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private InProcessMember follower() {
        return cluster.members.values().stream().filter(member -> !member.leads()).findFirst().orElseThrow();
    }

    private long appliedEntries() {
        cluster.converge();
        return cluster.leader().applied() - appliedBefore;
    }

    @Test
    void lostEntryIsSentAgain() {
        cluster.deliveries = _ -> 0;
        var reply = cluster.leader().put("key", "value");
        cluster.advanceSlowly(Duration.ofMillis(100));
        assertFalse(reply.done());
        cluster.deliveries = _ -> 1;
        cluster.until("the answer", reply::done);
        assertEquals(1, appliedEntries());
    }

    @Test
    void lostProposalEndsWithoutAnEntry() {
        cluster.deliveries = _ -> 0;
        var reply = follower().put("key", "value");
        cluster.advanceSlowly(Duration.ofMillis(100));
        cluster.deliveries = _ -> 1;
        cluster.until("the timeout", reply::done);
        assertEquals(0, appliedEntries());
    }

    @Test
    void repeatedEntryIsAppliedOnce() {
        cluster.deliveries = _ -> 2;
        cluster.until("the answer", cluster.leader().put("key", "value")::done);
        assertEquals(1, appliedEntries());
    }

    @Test
    void repeatedProposalIsAppliedTwice() {
        cluster.deliveries = _ -> 2;
        cluster.until("the answer", follower().put("key", "value")::done);
        assertEquals(2, appliedEntries());
    }
}
