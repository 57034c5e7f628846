package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.OptionStatus;
import io.tenon.api.status.StorageStatus;
import io.tenon.spi.election.ElectionRule;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StatusCommandTest {

    @Test
    void runningNodeIsReported() {
        var rules = EnumSet.of(ElectionRule.RESIGN_WITHOUT_QUORUM, ElectionRule.POLL_BEFORE_CAMPAIGN);
        var consensus = new ConsensusStatus(0x8e9e05c52164694dL, ConsensusStatus.Role.PRE_CANDIDATE, 0, 3, 17, 18, false, rules, 0);
        var running = new NodeStatus.Running(new NodeIdentity(0x8e9e05c52164694dL, 0xcdf818194e3a8c32L), Optional.of(consensus), 17, 5,
                new StorageStatus("mvstore", StorageStatus.State.DETACHED, 5L << 20, 1_000, 2L << 20));
        var status = new NodeStatus("one", "3.5.30", Optional.of("3.5.0"), Optional.of(running),
                List.of(new OptionStatus("checkquorum", EnumSet.of(ElectionRule.RESIGN_WITHOUT_QUORUM), "Steps down " + "when nobody answers ".repeat(5)),
                        new OptionStatus("prevote", Set.of(), "Switched off.")), List.of("local", "http"), Optional.empty());
        assertEquals("""
                member              one
                id                  8e9e05c52164694d
                version             3.5.30
                cluster version     3.5.0
                cluster             cdf818194e3a8c32
                role                pre-candidate
                leader              none
                term                3
                commit index        17
                last index          18
                rules in force      POLL_BEFORE_CAMPAIGN, RESIGN_WITHOUT_QUORUM
                applied index       17
                revision            5
                storage             mvstore, its bundle is away
                storage size        1000 B in use of 5.0 MiB, compressed to 2.0 MiB on disk
                option checkquorum  RESIGN_WITHOUT_QUORUM
                                    Steps down when nobody answers when nobody answers when nobody answers when
                                    nobody answers when nobody answers
                option prevote      none
                                    Switched off.
                transports          local, http""", StatusCommand.report(status).text());
        assertEquals("{\"member\":\"one\",\"id\":\"8e9e05c52164694d\",\"version\":\"3.5.30\","
                + "\"clusterVersion\":\"3.5.0\",\"cluster\":\"cdf818194e3a8c32\",\"role\":\"pre-candidate\",\"leader\":null,\"term\":3,"
                + "\"commitIndex\":17,\"lastIndex\":18,\"rulesInForce\":[\"POLL_BEFORE_CAMPAIGN\",\"RESIGN_WITHOUT_QUORUM\"],\"appliedIndex\":17,"
                + "\"revision\":5,\"storage\":\"mvstore\",\"storageBytes\":1000,\"optionCheckquorum\":[\"RESIGN_WITHOUT_QUORUM\"],"
                + "\"optionPrevote\":[],\"transports\":[\"local\",\"http\"]}", StatusCommand.report(status).json());
    }

    @Test
    void patchReleaseIsReportedAsTheRelease() {
        assertEquals("1.2.0", StatusCommand.release("1.2.0", Optional.empty()).text());
        assertEquals("1.2.0", StatusCommand.release("1.2.0", Optional.of("1.2.0")).text());
        assertEquals("1.2.1, rolled out over the installed 1.2.0", StatusCommand.release("1.2.0", Optional.of("1.2.1")).text());
        assertEquals("1.2.1", StatusCommand.release("1.2.0", Optional.of("1.2.1")).json().getAsString());
    }

    @Test
    void unbootedNodeIsReported() {
        assertEquals("""
                member           one, not booted
                version          3.5.30
                cluster version  not decided
                options          none
                transports       none""",
                StatusCommand.report(new NodeStatus("one", "3.5.30", Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty())).text());
    }
}
