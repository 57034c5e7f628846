package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.Stall;
import io.tenon.api.consensus.Stall.Cause;
import io.tenon.api.loop.LoopRole;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members, of which one or all make no progress, in virtual time. */
class StalledMemberTest {
    /** Longer than any timeout of a stall. */
    private static final Duration LONG = Duration.ofSeconds(45);

    @TempDir
    private Path folder;
    private ManualCluster cluster;
    private InProcessMember first;

    @BeforeEach
    void start() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        cluster.fill("key", 2);
        cluster.converge();
        first = cluster.leader();
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private static List<Cause> causes(InProcessMember member) {
        return member.parts.stalls().stalls().stream().map(Stall::cause).toList();
    }

    private static Optional<Cause> hang(InProcessMember member) {
        return member.parts.stalls().hang().map(Stall::cause);
    }

    private void assertRecovers() {
        cluster.fill("after", 1);
        cluster.converge();
        assertEquals(List.of(), causes(first));
        assertEquals(Optional.empty(), hang(first));
        cluster.leader().parts.consensus().get().orElseThrow().transferLeadership(first.id());
        cluster.until("the member leads again", first::leads);
    }

    @Test
    void idleOrPausedProcessHasNoStall() {
        cluster.rest(LONG);
        cluster.advance(LONG);
        assertEquals(List.of(), causes(first));
        cluster.rest(LONG);
        assertTrue(first.leads());
    }

    @Test
    void leaderWithHungApplyLoopHandsOverAndIsNotLive() {
        first.host.busy = Optional.of(LoopRole.APPLY);
        cluster.rest(Duration.ofSeconds(10));
        assertFalse(first.leads());
        assertEquals(List.of(Cause.APPLY_LOOP), causes(first));
        assertEquals(Optional.empty(), hang(first));
        cluster.leader().parts.consensus().get().orElseThrow().transferLeadership(first.id());
        long term = first.status().term();
        cluster.rest(LONG);
        assertEquals(term, first.status().term());
        assertEquals(Optional.of(Cause.APPLY_LOOP), hang(first));
        first.host.busy = Optional.empty();
        assertRecovers();
    }

    @Test
    void leaderWithHungCommitHandsOverAndStaysLive() {
        first.host.busy = Optional.of(LoopRole.ENGINE);
        cluster.fill("unsaved", 1);
        cluster.rest(LONG);
        assertFalse(first.leads());
        assertEquals(List.of(Cause.STORE_WRITE), causes(first));
        assertEquals(Optional.empty(), hang(first));
        first.host.busy = Optional.empty();
        assertRecovers();
    }

    @Test
    void leaderWithoutABundleHandsOverAndStaysLive() {
        first.parts.applyLoop().mustRun(() -> first.parts.applyLoop().pause(true));
        cluster.rest(LONG);
        assertFalse(first.leads());
        assertEquals(List.of(Cause.MISSING_BUNDLE), causes(first));
        assertEquals(Optional.empty(), hang(first));
        first.parts.applyLoop().mustRun(() -> first.parts.applyLoop().pause(false));
        assertRecovers();
    }

    @Test
    void entryThatNoMemberCanApplyMovesNoLeadership() {
        var body = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8("of a later version")).build();
        ByteString data = InternalRaftRequest.newBuilder().setUnknownFields(UnknownFieldSet.newBuilder().addField(4_000, body).build()).build().toByteString();
        long term = first.status().term();
        first.parts.consensus().get().orElseThrow().propose(new RawProposal(data));
        cluster.rest(LONG);
        assertTrue(first.leads());
        assertEquals(term, first.status().term());
        assertEquals(List.of(Cause.UNKNOWN_ENTRY), causes(first));
        assertEquals(Optional.empty(), hang(first));
    }

    @Test
    void firstMemberThatRecoversTakesLeadership() {
        cluster.members.values().forEach(member -> member.host.busy = Optional.of(LoopRole.APPLY));
        cluster.rest(LONG);
        assertTrue(first.leads());
        InProcessMember other = cluster.members.values().stream().filter(member -> member != first).toList().getLast();
        other.host.busy = Optional.empty();
        cluster.rest(Duration.ofSeconds(6));
        assertTrue(other.leads());
    }

    /** An entry that the pipeline of this version would not write. */
    private record RawProposal(ByteString data) implements Proposal {

        @Override
        public EntryType type() {
            return EntryType.NORMAL;
        }

        @Override
        public void accepted(LogMark mark) {
            // The test waits for the effect of the entry.
        }

        @Override
        public void dropped(DropReason reason) {
            throw new AssertionError(reason);
        }
    }
}
