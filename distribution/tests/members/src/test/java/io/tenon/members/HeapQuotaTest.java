package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.consensus.Stall;
import io.tenon.runtime.member.apply.StateMemory;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One follower has little heap left for state, and the writes go through the leader (ADR 100). */
class HeapQuotaTest {
    private static final long FREE_BYTES = 100_000;
    private static final int KEY_BYTES = 10_000;

    @TempDir
    Path folder;

    private ManualCluster cluster;
    private InProcessMember small;
    private int keys;

    /** Takes the heap that a member with a smaller one would not have. */
    private record Ballast(String id, int order, Set<RequestKind> kinds, Set<Bucket> buckets, long heapBytes) implements StateMachine {
        @Override
        public void restore(EngineView view, Ports ports) {
            // It has no rows.
        }

        @Override
        public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
            throw new AssertionError(kind);
        }
    }

    @BeforeEach
    void start() throws Exception {
        startWith(new MvStoreEngine());
    }

    private void startWith(StorageEngine engine) throws Exception {
        cluster = new ManualCluster(Files.createDirectory(folder.resolve(engine.id())), engine);
        cluster.fill("first", 1);
        cluster.converge();
        small = cluster.member(cluster.leader().name.equals("c") ? "b" : "c");
        assertEquals(Optional.empty(), small.parts.stateMemory().warning());
        small.parts.machines().add(new Ballast("ballast", 99, Set.of(), Set.of(), small.parts.stateMemory().freeBytes() - FREE_BYTES));
        cluster.rest(Duration.ofSeconds(2));
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private RecordedReply<Object> settled(RecordedReply<Object> reply) {
        cluster.until("the answer", reply::done);
        cluster.rest(Duration.ofMillis(600));
        return reply;
    }

    private RecordedReply<Object> put(InProcessMember through) {
        return settled(through.put("long" + keys++ + "k".repeat(KEY_BYTES), "v"));
    }

    private void apply(InternalRaftRequest.Builder request) {
        settled(cluster.leader().propose(request.build())).answer();
    }

    private void fillUntilAlarm() {
        while (alarms().isEmpty() && keys < 2 * FREE_BYTES / KEY_BYTES) {
            put(cluster.leader()).answer();
        }
        assertEquals(List.of(small.id()), alarms());
    }

    private List<Long> alarms() {
        return cluster.leader().cluster.alarms().stream().filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE).map(AlarmMember::getMemberID).toList();
    }

    private void disarm() {
        apply(disarming());
    }

    private InternalRaftRequest.Builder disarming() {
        return InternalRaftRequest.newBuilder()
                .setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setAlarm(AlarmType.NOSPACE).setMemberID(small.id()));
    }

    @Test
    void writesThroughAnotherMemberRaiseTheAlarm() {
        fillUntilAlarm();
        assertEquals(Refusals.NO_SPACE, put(cluster.leader()).refusal());
        assertTrue(small.parts.stateMemory().warning().orElseThrow().contains("TENON_HEAP="));
        cluster.converge();
    }

    @Test
    void disarmedAlarmReturnsWithTheNextWrite() {
        fillUntilAlarm();
        disarm();
        assertEquals(List.of(), alarms());
        put(cluster.leader()).answer();
        assertEquals(List.of(small.id()), alarms());
        disarm();
        assertEquals(Refusals.NO_SPACE, put(small).refusal());
        assertEquals(List.of(small.id()), alarms());
    }

    @Test
    void deletionAndCompactionEndTheCondition() {
        fillUntilAlarm();
        long fullBytes = small.parts.stateMemory().usedBytes();
        deleteLongKeys();
        assertTrue(small.parts.stateMemory().usedBytes() <= fullBytes, "the tombstones were reserved");
        apply(InternalRaftRequest.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("first0"))));
        apply(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(small.parts.machines().keyspace().revision())));
        cluster.rest(Duration.ofSeconds(2));
        disarm();
        put(small).answer();
        assertEquals(List.of(), alarms());
    }

    /** Takes heap from the small member until its state has this part of the limit. */
    private void growTo(int percent) {
        StateMemory memory = small.parts.stateMemory();
        small.parts.machines().add(new Ballast("more", 98, Set.of(), Set.of(), memory.limitBytes() * percent / 100 - memory.usedBytes()));
    }

    private void deleteLongKeys() {
        apply(InternalRaftRequest.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("long")).setRangeEnd(ByteString.copyFromUtf8("m"))));
    }

    private void compactAll() {
        cluster.compact(cluster.leader().revision());
        cluster.rest(Duration.ofSeconds(2));
    }

    @Test
    void smallPutLetsACompactionRemoveTheLastDeletion() {
        // One entry, so that the state exceeds the limit by more than the deletion and the first compaction free.
        settled(cluster.leader().put("long" + "k".repeat(1_000_000), "v")).answer();
        assertEquals(List.of(small.id()), alarms());
        deleteLongKeys();
        compactAll();
        disarm();
        assertTrue(small.parts.stateMemory().freeBytes() < 0, "the compaction has kept the deleted key");
        settled(small.put("any", "")).answer();
        compactAll();
        disarm();
        put(small).answer();
        assertEquals(List.of(), alarms());
    }

    @Test
    void smallPutsRaiseTheAlarm() {
        growTo(105);
        cluster.rest(Duration.ofSeconds(2));
        disarm();
        assertEquals(List.of(), alarms());
        settled(small.put("any", "")).answer();
        assertEquals(Refusals.NO_SPACE, settled(small.put("other", "")).refusal());
    }

    @Test
    void followerThatReplaysAFullStateRaisesNoAlarm() {
        assertReplayRaisesNoAlarm();
    }

    private void assertReplayRaisesNoAlarm() {
        cluster.cut(small.name);
        // The follower gets these entries in several messages.
        for (int at = 0; at < 6; at++) {
            settled(cluster.leader().put("long" + at + "k".repeat(600_000), "v")).answer();
        }
        deleteLongKeys();
        settled(cluster.leader().put("any", "")).answer();
        compactAll();
        cluster.heal(small.name);
        cluster.rest(Duration.ofSeconds(5));
        cluster.converge();
        assertEquals(List.of(), cluster.snapshotIndexes);
        assertEquals(List.of(), alarms());
    }

    @Test
    void rowsThatACompactionWillRemoveRaiseNoAlarm() {
        fillUntilAlarm();
        deleteLongKeys();
        apply(InternalRaftRequest.newBuilder().setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("first0"))));
        cluster.leader().propose(InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(cluster.leader().revision())).build());
        cluster.leader().propose(disarming().build());
        cluster.until("the alarm is disarmed", () -> small.cluster.alarms().isEmpty());
        assertTrue(small.parts.stateMemory().freeBytes() < KEY_BYTES, "the rows are not removed yet");
        RecordedReply<Object> smallPut = small.put("any", "");
        assertEquals(Refusals.TOO_MANY_REQUESTS, put(small).refusal());
        assertEquals(Refusals.TOO_MANY_REQUESTS, smallPut.refusal(), "no alarm would stop such puts before the maximum");
        assertEquals(2, small.parts.pipeline().refusedAsTooMany());
        cluster.until("the compaction", () -> !small.parts.stateMemory().isCompacting());
        put(small).answer();
        assertEquals(List.of(), alarms());
    }

    private List<Stall.Cause> stalls() {
        return small.parts.stalls().stalls().stream().map(Stall::cause).toList();
    }

    /** Gives the small member a state above its maximum, without an alarm, as a learner may have it. */
    private void exceedMaximum() {
        small.parts.delayAlarmUntil(() -> false);
        growTo(115);
        cluster.rest(Duration.ofSeconds(2));
    }

    @Test
    void memberAboveItsMaximumStopsBeforeAPut() {
        exceedMaximum();
        long revision = small.revision();
        put(cluster.leader()).answer();
        cluster.until("the stall", () -> stalls().equals(List.of(Stall.Cause.HEAP)));
        assertEquals(revision, small.revision());
        assertTrue(small.parts.stateMemory().shortage().orElseThrow().contains("TENON_HEAP="));
        assertEquals(Refusals.TOO_MANY_REQUESTS, small.put("any", "").refusal());
        assertEquals(Optional.empty(), small.parts.stalls().hang());

        small.parts.machines().remove(small.parts.machines().inOrder().stream().filter(machine -> machine.id().equals("more")).findAny().orElseThrow());
        cluster.converge();
        assertEquals(List.of(), stalls());
        put(cluster.leader()).answer();
    }

    @Test
    void memberAboveItsMaximumAppliesEntriesThatAddNothing() {
        put(cluster.leader()).answer();
        exceedMaximum();
        assertEquals(Refusals.NO_SPACE, small.put("any", "").refusal());
        deleteLongKeys();
        compactAll();
        apply(disarming().setAlarm(disarming().getAlarm().toBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE)));
        assertEquals(Refusals.NO_SPACE, put(cluster.leader()).refusal());
        cluster.converge();
    }

    @Test
    void followerThatReplaysFasterThanItCompactsRaisesNoAlarm() {
        cluster.cut(small.name);
        int keyBytes = 500_000;
        for (int round = 0; round < 5; round++) {
            settled(cluster.leader().put("long" + round + "k".repeat(keyBytes), "v")).answer();
            deleteLongKeys();
            settled(cluster.leader().put("any", "")).answer();
            cluster.compact(cluster.leader().revision());
        }
        long revision = cluster.leader().revision();
        cluster.heal(small.name);
        cluster.until("the replay", () -> small.parts.machines().keyspace().revision() == revision);
        cluster.rest(Duration.ofSeconds(5));
        assertEquals(List.of(), cluster.snapshotIndexes);
        assertEquals(List.of(), alarms());
    }

    @Test
    void valuesCountWithTheEngineMemory() throws Exception {
        cluster.stop();
        startWith(new MemoryEngine());
        settled(cluster.leader().put("key", "v".repeat((int) FREE_BYTES))).answer();
        cluster.until("the alarm", () -> alarms().equals(List.of(small.id())));
    }

    /** No write waits when the next one comes, so only the rows that the engine has not saved show how full the heap will be. */
    @Test
    void unsavedRowsOfTheEngineMemoryStopASingleWriter() throws Exception {
        cluster.stop();
        startWith(new MemoryEngine());
        StateMemory memory = small.parts.stateMemory();
        small.parts.machines().add(new Ballast("more", 98, Set.of(), Set.of(), memory.limitBytes() / 8 - FREE_BYTES));
        cluster.rest(Duration.ofSeconds(2));
        disarm();
        RecordedReply<Object> large = cluster.leader().put("key", "v".repeat(2 * (int) FREE_BYTES));
        long revision = small.revision();
        cluster.until("the put on the small member", () -> large.done() && small.revision() > revision);
        assertEquals(Refusals.TOO_MANY_REQUESTS, small.put("any", "").refusal());
    }

    @Test
    void replayWithTheEngineMemoryRaisesNoAlarm() throws Exception {
        cluster.stop();
        startWith(new MemoryEngine());
        assertReplayRaisesNoAlarm();
    }

    @Test
    void keysOfTheV2ApiCountAndAreRefused() {
        Request.Builder write = Request.newBuilder().setMethod("PUT").setPath("/1/key").setVal("v".repeat((int) FREE_BYTES / 4));
        long before = small.parts.machines().neededHeapBytes();
        apply(InternalRaftRequest.newBuilder().setV2(write));
        assertTrue(small.parts.machines().neededHeapBytes() > before + FREE_BYTES / 4);
        write.setVal("v".repeat((int) FREE_BYTES));
        assertEquals(Refusals.NO_SPACE, settled(small.propose(InternalRaftRequest.newBuilder().setV2(write).build())).refusal());
    }

    /** Together the values are larger than this member's part of the margin below the maximum. */
    @Test
    void waitingValuesDoNotCountAsState() {
        String value = "v".repeat(1 << 20);
        List<RecordedReply<Object>> puts = LongStream.range(0, (small.parts.stateMemory().maxWaitingBytes(3) >> 20) + 2)
                .mapToObj(number -> small.put("key" + number, value)).toList();
        puts.forEach(put -> settled(put).answer());
    }

    @Test
    void leasesCount() {
        long before = small.parts.stateMemory().usedBytes();
        for (int id = 1; id <= 40; id++) {
            apply(InternalRaftRequest.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(1_000)));
        }
        assertTrue(small.parts.stateMemory().usedBytes() >= before + 40 * 100);
    }
}
