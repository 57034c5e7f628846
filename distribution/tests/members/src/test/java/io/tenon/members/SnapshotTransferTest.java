package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.status.Lack;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.snapshot.SnapshotTexts;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.servers.FileTree;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.TestKey;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
class SnapshotTransferTest {
    @TempDir
    Path folder;

    private ManualCluster cluster;

    private ManualCluster start(StorageEngine engine) throws Exception {
        cluster = new ManualCluster(folder, engine);
        return cluster;
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    static Stream<Arguments> enginesAndForms() {
        return Stream.of(new MemoryEngine(), new MvStoreEngine())
                .flatMap(engine -> Stream.of(SnapshotForm.values()).map(form -> Arguments.of(engine, form)));
    }

    private OutgoingSnapshot nextHeld() {
        cluster.until("a snapshot is sent", () -> !cluster.snapshots.isEmpty());
        return cluster.snapshots.remove();
    }

    /** The follower comes back, and the snapshot for it waits to be delivered. */
    private OutgoingSnapshot held() {
        cluster.snapshotsHeld = true;
        cluster.heal("c");
        return nextHeld();
    }

    @ParameterizedTest
    @MethodSource("enginesAndForms")
    void laggingFollowerGetsSnapshotAndContinues(StorageEngine engine, SnapshotForm form) throws Exception {
        start(engine).form = form;
        InProcessMember behind = cluster.fallBehind("c");
        cluster.heal("c");
        cluster.until("a snapshot", () -> !cluster.snapshotIndexes.isEmpty());
        cluster.fill("after", 5);
        cluster.converge();
        assertEquals(1, cluster.snapshotIndexes.size());
        assertEquals(1, behind.read("after4", true).answer().count());
        assertEquals(List.of("2-" + engine.id()), behind.folders());
        assertEquals(List.of(), behind.receivedDatabases());
    }

    @Test
    void largeV2TextIsInMemoryForOneSnapshotAtATime() throws Exception {
        start(new MemoryEngine()).until("a leader", cluster::hasLeader);
        for (int key = 0; key <= SnapshotTexts.MAX_FREE_BYTES / 1_200_000; key++) {
            Request put = Request.newBuilder().setMethod("PUT").setPath("/1/" + key).setVal("<".repeat(200_000)).build();
            cluster.until("the v2 key is put", cluster.leader().propose(InternalRaftRequest.newBuilder().setV2(put).build())::done);
        }
        cluster.fallBehind("c");
        OutgoingSnapshot snapshot = held();
        assertTrue(snapshot.message().snapshot().data().size() > SnapshotTexts.MAX_FREE_BYTES);
        InProcessMember leader = cluster.leader();
        assertFalse(leader.parts.snapshots().sender().texts().admitsAnother());
        cluster.snapshotsHeld = false;
        cluster.deliver(snapshot);
        cluster.converge();
        cluster.until("the text is released", leader.parts.snapshots().sender().texts()::admitsAnother);
    }

    @Test
    void swapToEtcdsFormatNeedsTheV2KeysInTheSnapshot() throws Exception {
        start(new MemoryEngine()).until("a leader", cluster::hasLeader);
        Request put = Request.newBuilder().setMethod("PUT").setPath("/1/k").build();
        cluster.until("the v2 key is put", cluster.leader().propose(InternalRaftRequest.newBuilder().setV2(put).build())::done);
        NodeParts parts = cluster.leader().parts;
        SwapRunner swaps = new SwapRunner(parts);
        swaps.check(new BoltEngine(), SwapPlan.to("bolt"));
        parts.snapshots().noteNewest(new Snapshot(1, 1, ConfState.EMPTY, parts.machines().membership().snapshotDataWithoutV2Keys()));
        String refusal = assertThrows(SwapRefusedException.class, () -> swaps.check(new BoltEngine(), SwapPlan.to("bolt"))).getMessage();
        assertTrue(refusal.contains("lacks keys of the v2 API"), refusal);
        swaps.check(new MvStoreEngine(), SwapPlan.to("mvstore"));
    }

    @Test
    void installedSnapshotWithoutV2KeysIsSavedAgainWithThem() throws Exception {
        start(new MvStoreEngine()).until("a leader", cluster::hasLeader);
        Request put = Request.newBuilder().setMethod("PUT").setPath("/1/k").setVal("value of v2").build();
        cluster.until("the v2 key is put", cluster.leader().propose(InternalRaftRequest.newBuilder().setV2(put).build())::done);
        InProcessMember behind = cluster.fallBehind("c");
        ByteString withoutKeys = cluster.leader().parts.machines().membership().snapshotDataWithoutV2Keys();
        assertTrue(OmittedV2Keys.isMarkedIn(withoutKeys));
        cluster.announcement = sent -> SnapshotForm.withSnapshot(sent,
                new Snapshot(sent.snapshot().index(), sent.snapshot().term(), sent.snapshot().confState(), withoutKeys));
        cluster.deliver(held());
        // No entry follows, so the second snapshot has the index of the first.
        cluster.cut("c");
        cluster.advanceSlowly(Duration.ofSeconds(1));
        cluster.heal("c");
        cluster.fill("after", 2);
        cluster.converge();
        behind.stop();
        try (var files = Files.list(behind.data.resolve("member/snap"))) {
            Path newest = files.filter(file -> file.toString().endsWith(".snap")).max(Comparator.naturalOrder()).orElseThrow();
            assertTrue(Files.readString(newest, StandardCharsets.ISO_8859_1).contains("value of v2"));
        }
        assertEquals(behind.parts.snapshots().installedIndex(), cluster.start("c", behind.data).parts.log().recovery().snapshot().index());
        cluster.converge();
    }

    @Test
    void snapshotGivesAnOldStoreTheNewestFormat() throws Exception {
        Path engines = Files.createDirectories(folder.resolve("c/member/tenon"));
        start(new MvStoreEngine());
        cluster.member("c").stop();
        cluster.kill("c");
        FileTree.remove(engines.resolve("1-mvstore"));
        Files.copy(Path.of("../../../bundles/storage-mvstore/src/test/resources/format-1/data.mv"),
                Files.createDirectory(engines.resolve("1-mvstore")).resolve("data.mv"));
        new Manifest("mvstore", 1, 1).write(engines);
        cluster.start("c", folder.resolve("c"));
        cluster.fallBehind("c");
        cluster.heal("c");
        cluster.converge();
        assertEquals(Optional.of(new Manifest("mvstore", 2, 2)), Manifest.read(engines));
        assertTrue(savedBytesAfterLargePut(cluster.member("c")) > 0);
    }

    private long savedBytesAfterLargePut(InProcessMember member) {
        cluster.until("it is put", cluster.leader().put("large", "x".repeat(10_000))::done);
        cluster.converge();
        for (int round = 0; round < 200; round++) {
            cluster.round();
        }
        return member.parts.storage().size().savedBytes();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void damagedDatabaseIsRefusedAndRemoved(MemberKey key) throws Exception {
        key.prepare(folder);
        start(new MemoryEngine()).form = SnapshotForm.DATABASE;
        InProcessMember behind = cluster.fallBehind("c");
        AtomicInteger broken = new AtomicInteger(3);
        cluster.wire = stream -> switch (broken.getAndDecrement()) {
            case 3 -> new ByteArrayInputStream(read(stream, 5_000));
            case 2 -> new ByteArrayInputStream(new byte[20_000]);
            case 1 -> otherKindOfPage(stream);
            default -> stream;
        };
        cluster.heal("c");
        cluster.until("three were refused", () -> cluster.refusals.size() == 3);
        assertEquals(List.of("1-memory"), behind.folders());
        assertEquals(List.of(), behind.receivedDatabases());
        assertTrue(cluster.refusals.stream().allMatch(text -> text.contains("page")), cluster.refusals.toString());
        cluster.converge();
        assertEquals(List.of(), behind.failures);
    }

    /** The file is inspected when it is complete, as a kill at that moment would leave it. */
    @Test
    void receivedDatabaseIsUnreadableWithAKey() throws Exception {
        start(new MemoryEngine()).form = SnapshotForm.DATABASE;
        InProcessMember behind = cluster.fallBehind("c");
        cluster.fill("planted", 3);
        behind.parts.generations().keys().set(Optional.of(new TestKey(1)), List.of());
        List<String> stored = new ArrayList<>();
        behind.databaseFiles.form(Optional.of((DatabaseForm) Proxy.newProxyInstance(DatabaseForm.class.getClassLoader(), new Class<?>[] {DatabaseForm.class},
                (_, method, arguments) -> {
                    stored.add(Files.readString(((EncryptableFile) arguments[0]).path(), StandardCharsets.ISO_8859_1));
                    return method.invoke(new EtcdDatabase(), arguments);
                })));
        cluster.heal("c");
        cluster.converge();
        assertEquals(1, behind.read("planted2", true).answer().count());
        assertFalse(stored.isEmpty() || stored.getFirst().contains("planted"));
        assertEquals(List.of(), behind.receivedDatabases());
    }

    private static InputStream otherKindOfPage(InputStream stream) {
        byte[] bytes = read(stream, Integer.MAX_VALUE);
        bytes[2 * 4096 + 8] ^= 4;
        return new ByteArrayInputStream(bytes);
    }

    @Test
    void databaseNeedsBundleWithDatabaseForm() throws Exception {
        start(new MemoryEngine()).form = SnapshotForm.DATABASE;
        InProcessMember behind = cluster.fallBehind("c");
        behind.databaseFiles.form(Optional.empty());
        cluster.heal("c");
        cluster.until("it is refused", () -> !cluster.refusals.isEmpty());
        assertEquals("no deployed bundle supports etcd's database file", cluster.refusals.getFirst());
        behind.databaseFiles.form(Optional.of(new EtcdDatabase()));
        cluster.converge();
    }

    @Test
    void newestStateIsSentInsteadOfLastSnapshot() throws Exception {
        start(new MemoryEngine()).fallBehind("c");
        cluster.fill("newest", 3);
        long applied = cluster.leader().applied();
        OutgoingSnapshot sent = held();
        assertTrue(sent.message().snapshot().index() >= applied, sent.message().snapshot().index() + " of " + applied);
        assertEquals(3, sent.message().snapshot().confState().voters().size());
        assertTrue(sent.message().snapshot().data().toStringUtf8().contains("http://localhost:3"));
        cluster.deliver(sent);
    }

    @Test
    void leaderWaitsLongerAfterEachRefusedSnapshot() throws Exception {
        start(new MemoryEngine()).fallBehind("c");
        cluster.wire = _ -> InputStream.nullInputStream();
        cluster.heal("c");
        cluster.until("one was refused", () -> !cluster.refusals.isEmpty());
        cluster.rest(Duration.ofSeconds(50));
        assertTrue(cluster.refusals.size() >= 8 && cluster.refusals.size() <= 12, cluster.refusals.size() + " attempts");
        cluster.wire = stream -> stream;
        cluster.converge();
    }

    @Test
    void receiverWithoutSpaceNamesTheCause() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        for (int key = 0; key < 17; key++) {
            cluster.until("it is put", cluster.leader().put("large" + key, "x".repeat(1 << 20))::done);
        }
        behind.disk.free = OptionalLong.of(105 << 20);
        cluster.heal("c");
        cluster.until("it is refused", () -> !cluster.refusals.isEmpty());
        assertEquals(Optional.of(cluster.refusals.getFirst()), behind.parts.snapshots().lack().map(Lack::reason));
        behind.disk.free = OptionalLong.empty();
        cluster.converge();
        assertEquals(Optional.empty(), behind.parts.snapshots().lack());
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void damagedStreamIsRefusedAndRemoved(MemberKey key) throws Exception {
        key.prepare(folder);
        start(new MemoryEngine()).fallBehind("c");
        AtomicInteger broken = new AtomicInteger(3);
        cluster.wire = stream -> switch (broken.getAndDecrement()) {
            case 3 -> new ByteArrayInputStream(read(stream, 5_000));
            case 2 -> flipped(stream);
            case 1 -> new SequenceInputStream(stream, new ByteArrayInputStream(new byte[1]));
            default -> stream;
        };
        cluster.heal("c");
        cluster.until("three were refused", () -> cluster.refusals.size() == 3);
        assertEquals(List.of("1-memory"), cluster.member("c").folders());
        assertTrue(cluster.refusals.stream().allMatch(text -> text.contains("arrived incomplete")), cluster.refusals.toString());
        cluster.converge();
        assertEquals(List.of(), cluster.member("c").failures);
    }

    private static byte[] read(InputStream stream, int bytes) {
        try {
            return stream.readNBytes(bytes);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static InputStream flipped(InputStream stream) {
        byte[] bytes = read(stream, Integer.MAX_VALUE);
        bytes[bytes.length / 2] ^= 4;
        return new ByteArrayInputStream(bytes);
    }

    @ParameterizedTest
    @EnumSource(SnapshotForm.class)
    void stateWithOtherIndexThanMessageIsRefused(SnapshotForm form) throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot first = held();
        InputStream stateOfFirst = form.state(first);
        first.ended(SnapshotOutcome.FAILED);
        cluster.fill("between", 2);
        OutgoingSnapshot second = nextHeld();
        String refusal = assertThrows(IOException.class,
                () -> form.receive(behind.parts.snapshots().inbox(), second.message(), stateOfFirst)).getMessage();
        assertTrue(refusal.contains("the message before it says"), refusal);
        assertEquals(List.of("1-memory"), behind.folders());
        assertEquals(List.of(), behind.receivedDatabases());
        cluster.deliver(second);
        cluster.converge();
    }

    @Test
    void databaseAheadOfMessageIsInstalledAtItsOwnIndex() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine(), Compat.V3_8);
        cluster.awaitClusterVersion();
        cluster.form = SnapshotForm.DATABASE;
        cluster.announcement = SnapshotForm::beforeItsDatabase;
        InProcessMember behind = cluster.fallBehind("c");
        cluster.heal("c");
        cluster.converge();
        assertEquals(List.of(behind.parts.snapshots().installedIndex()), cluster.snapshotIndexes);
        assertEquals(cluster.leader().parts.machines().membership().confState(), behind.parts.machines().membership().confState());
        cluster.fill("after", 5);
        cluster.converge();
        assertEquals(List.of(), cluster.refusals);
    }

    @Test
    void databaseOf35AheadOfMessageIsRefused() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot sent = held();
        assertRefused(behind, SnapshotForm.beforeItsDatabase(sent.message()), sent);
    }

    @Test
    void databaseOf38BehindMessageIsRefused() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine(), Compat.V3_8);
        cluster.awaitClusterVersion();
        InProcessMember behind = cluster.fallBehind("c");
        OutgoingSnapshot sent = held();
        Snapshot state = sent.message().snapshot();
        assertRefused(behind, SnapshotForm.withSnapshot(sent.message(), new Snapshot(state.index() + 1, state.term(), state.confState(), ByteString.EMPTY)), sent);
    }

    private void assertRefused(InProcessMember receiver, Message message, OutgoingSnapshot state) {
        String refusal = assertThrows(IOException.class,
                () -> receiver.parts.snapshots().inbox().receiveDatabase(message, SnapshotForm.DATABASE.state(state))).getMessage();
        assertTrue(refusal.contains("the message before it says"), refusal);
        assertEquals(List.of("1-memory"), receiver.folders());
        state.ended(SnapshotOutcome.FAILED);
    }

    @Test
    void secondSnapshotIsRefusedDuringReceive() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot sent = held();
        Message message = sent.message();
        InputStream export = SnapshotForm.EXPORT.state(sent);
        @SuppressWarnings("InputStreamSlowMultibyteRead") // The export is small.
        InputStream meeting = new InputStream() {
            private boolean met;

            @Override
            public int read() throws IOException {
                if (!met) {
                    met = true;
                    String refusal = assertThrows(IOException.class,
                            () -> behind.parts.snapshots().inbox().receiveSnapshot(message, InputStream.nullInputStream())).getMessage();
                    assertTrue(refusal.contains("another snapshot"), refusal);
                }
                return export.read();
            }
        };
        behind.parts.snapshots().inbox().receiveSnapshot(message, meeting);
        String refusal = assertThrows(IOException.class,
                () -> behind.parts.snapshots().inbox().receiveSnapshot(message, InputStream.nullInputStream())).getMessage();
        assertTrue(refusal.contains("another snapshot"), "it is not installed yet: " + refusal);
        sent.ended(SnapshotOutcome.DELIVERED);
        cluster.converge();
        assertEquals(List.of("2-memory"), behind.folders());
    }

    @Test
    void snapshotOfDeposedLeaderIsDiscarded() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot old = held();
        String deposed = cluster.leader().name;
        cluster.cut(deposed);
        cluster.until("another leader", cluster::hasLeader);
        cluster.until("the follower knows it", () -> behind.status().leader() == cluster.leader().id());
        OutgoingSnapshot next = nextHeld();
        behind.parts.snapshots().inbox().receiveSnapshot(old.message(), SnapshotForm.EXPORT.state(old));
        assertEquals(2, behind.folders().size());
        cluster.until("it is thrown away", () -> behind.folders().size() == 1);
        assertTrue(behind.applied() < old.message().snapshot().index());
        old.ended(SnapshotOutcome.DELIVERED);
        cluster.snapshotsHeld = false;
        cluster.deliver(next);
        cluster.heal(deposed);
        cluster.converge();
        assertEquals(1, behind.folders().size());
    }

    private static void detach(InProcessMember member) {
        InProcessMember.close(member.parts.storage().detach().orElseThrow());
    }

    private static void attach(InProcessMember member) throws Exception {
        member.parts.storage().attach(member.node.reopen(member.engine));
        member.parts.snapshots().proceed();
    }

    @Test
    void leaderWithoutEngineSendsSnapshotLater() throws Exception {
        start(new MemoryEngine()).fallBehind("c");
        detach(cluster.member("a"));
        detach(cluster.member("b"));
        cluster.heal("c");
        for (int round = 0; round < 1000; round++) {
            cluster.round();
        }
        assertEquals(List.of(), cluster.snapshotIndexes);
        attach(cluster.member("a"));
        attach(cluster.member("b"));
        cluster.converge();
        assertEquals(1, cluster.snapshotIndexes.size());
    }

    @Test
    void stoppedEngineEndsOutgoingSnapshot() throws Exception {
        start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot sent = held();
        InProcessMember leader = cluster.leader();
        detach(leader);
        // Its view was closed with the engine.
        assertThrows(IOException.class, () -> sent.writeTo(OutputStream.nullOutputStream()));
        sent.ended(SnapshotOutcome.FAILED);
        attach(leader);
        cluster.snapshotsHeld = false;
        cluster.converge();
    }

    @Test
    void snapshotWaitsForReplacedMachine() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        StateMachine away = behind.parts.machines().inOrder().getLast();
        behind.parts.applyLoop().pause(true);
        behind.parts.machines().remove(away);
        cluster.heal("c");
        cluster.until("a snapshot", () -> !cluster.snapshotIndexes.isEmpty());
        for (int round = 0; round < 100; round++) {
            cluster.round();
        }
        assertTrue(behind.parts.applyLoop().isReplacing());
        assertEquals(List.of("1-memory", "2-memory"), behind.folders());
        behind.parts.machines().add(away);
        behind.parts.applyLoop().pause(false);
        behind.parts.snapshots().proceed();
        cluster.converge();
        assertEquals(List.of("2-memory"), behind.folders());
    }

    @Test
    void receivedSnapshotWaitsForStoppedEngine() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        long applied = behind.applied();
        OutgoingSnapshot sent = held();
        cluster.deliver(sent);
        behind.parts.applyLoop().mustRun(() -> {
            behind.parts.generations().engine(Optional.empty());
            behind.parts.snapshots().letGo().orElseThrow().run();
            detach(behind);
        });
        for (int round = 0; round < 100; round++) {
            cluster.round();
        }
        assertTrue(behind.parts.applyLoop().isReplacing());
        assertEquals(applied, behind.applied());
        attach(behind);
        cluster.snapshotsHeld = false;
        cluster.converge();
        assertEquals(List.of("2-memory"), behind.folders());
        assertEquals(1, cluster.snapshotIndexes.size());
    }

    @Test
    void logIsKeptForOutgoingSnapshot() throws Exception {
        start(new MemoryEngine()).fallBehind("c");
        OutgoingSnapshot sent = held();
        long index = sent.message().snapshot().index();
        cluster.fill("meanwhile", 150);
        InProcessMember leader = cluster.leader();
        assertTrue(leader.parts.log().firstIndex() <= index, leader.parts.log().firstIndex() + " while " + index + " is on its way");
        cluster.snapshotsHeld = false;
        cluster.deliver(sent);
        cluster.converge();
        assertEquals(List.of(index), cluster.snapshotIndexes, "it follows the log from there");
        cluster.advance(Duration.ofMinutes(5));
        cluster.fill("later", 60);
        assertTrue(cluster.leader().parts.log().firstIndex() > index, "the log is cut when the member has had time to catch up");
    }

    @Test
    void readsContinueWhileStateIsReplaced() throws Exception {
        start(new MemoryEngine());
        cluster.fill("first", 1);
        String lost = cluster.leader().name.equals("c") ? "b" : "c";
        InProcessMember behind = cluster.fallBehind(lost);
        RecordedReply<RangeResult> serializable = behind.read("first0", true);
        assertEquals(1, serializable.answer().count(), "the old state is served until the new one is there");
        cluster.heal(lost);
        RecordedReply<RangeResult> read = behind.read("more29", false);
        cluster.until("a snapshot", () -> !cluster.snapshotIndexes.isEmpty());
        cluster.until("the read is answered", read::done);
        assertEquals(1, read.answer().count());
    }

    @Test
    void proposalContainedInSnapshotTimesOut() throws Exception {
        start(new MemoryEngine());
        cluster.fill("first", 1);
        String lost = cluster.leader().name.equals("c") ? "b" : "c";
        InProcessMember behind = cluster.member(lost);
        RecordedReply<Object> proposal = behind.put("proposed", "by the follower");
        cluster.roundWithoutAnswersTo(lost);
        cluster.fallBehindNow(lost);
        cluster.heal(lost);
        cluster.converge();
        assertEquals(1, behind.read("proposed", true).answer().count(), "it was committed");
        cluster.until("its time is up", proposal::done);
        assertEquals(Refusals.REQUEST_TIMED_OUT, proposal.refusal());
    }

    @Test
    void memberWithSnapshotCanLeadAndExpiresLeases() throws Exception {
        InProcessMember behind = start(new MemoryEngine()).fallBehind("c");
        InProcessMember leader = cluster.leader();
        RecordedReply<Object> granted = leader.propose(InternalRaftRequest.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(77).setTTL(60)).build());
        cluster.until("granted", granted::done);
        RecordedReply<Object> put = leader.propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("leased")).setLease(77)).build());
        cluster.until("put", put::done);
        cluster.heal("c");
        cluster.converge();
        assertEquals(1, cluster.snapshotIndexes.size());
        cluster.leader().parts.consensus().get().orElseThrow().transferLeadership(behind.id());
        cluster.until("it leads", () -> behind.status().isLeader());
        assertEquals(1, behind.read("leased", true).answer().count());
        for (int second = 0; second < 70; second++) {
            cluster.advanceSlowly(Duration.ofSeconds(1));
        }
        cluster.until("the key is gone", () -> behind.read("leased", true).answer().count() == 0);
        cluster.converge();
    }
}
