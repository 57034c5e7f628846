package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.DeletedPage;
import io.tenon.api.kv.KeyHistory.KeyRevision;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.api.proposal.Proposals;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryKeepersTest {

    /** Records what it is told, and saves for as long as the test wants. */
    private static final class RecordingKeeper implements HistoryKeeper {
        final List<News> news = new ArrayList<>();
        final List<Long> compactions = new ArrayList<>();
        final CompletableFuture<Void> saved = new CompletableFuture<>();
        boolean followsDeletions = true;
        /** A large revision that it has yet to read, or 0. */
        long unreadRevision;

        @Override
        public boolean needsRevisions(long from, long to) {
            return unreadRevision > 0 && from <= unreadRevision && unreadRevision < to;
        }

        @Override
        public boolean followsDeletions() {
            return followsDeletions;
        }

        @Override
        public void advanced(News now) {
            news.add(now);
        }

        @Override
        public CompletionStage<?> compacting(long revision) {
            compactions.add(revision);
            return saved;
        }

        List<Deletion> deletions() {
            return news.stream().flatMap(one -> one.deletions().stream()).toList();
        }
    }

    private static MvccNode node(HistoryKeeper keeper) {
        MvccNode node = MvccNode.start(new MemoryTables(), Map.of());
        node.mvcc.bindKeeper(keeper);
        return node;
    }

    private static void tickFor(MvccNode node, int seconds) {
        for (int tick = 0; tick < seconds * 10; tick++) {
            node.workers.runAll();
            node.state.tick(MvccNode.TICK_NANOS);
        }
    }

    private static List<String> values(DeletedPage page) {
        return page.keys().stream().map(DeletedKey::kv).map(StoredKeyValue::message)
                .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8()).toList();
    }

    @Test
    void keeperGetsDeletionsOnceASecondAndNothingWhenIdle() {
        RecordingKeeper keeper = new RecordingKeeper();
        MvccNode node = node(keeper);
        for (String key : List.of("a/1", "a/2", "a/3", "b")) {
            node.put(key, "value");
        }
        node.delete(DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes("a/")).setRangeEnd(MvccNode.bytes("a0")).build()).answer();
        node.delete("b");
        tickFor(node, 3);
        assertEquals(List.of(6L, 7L), keeper.deletions().stream().map(HistoryKeeper.Deletion::revision).toList());
        HistoryKeeper.Deletion range = keeper.deletions().getFirst();
        assertEquals(List.of(3L, "a/1", "a/3", HistoryKeeper.Request.RANGE),
                List.of(range.keys(), range.first().toStringUtf8(), range.last().toStringUtf8(), range.request()));
        assertEquals(HistoryKeeper.Request.KEY, keeper.deletions().getLast().request());
        assertEquals(7, keeper.news.getLast().revision());
        int told = keeper.news.size();
        tickFor(node, 5);
        assertEquals(told, keeper.news.size());
    }

    @Test
    void writeAfterNewsIsToldWithinASecond() {
        RecordingKeeper keeper = new RecordingKeeper();
        MvccNode node = node(keeper);
        tickFor(node, 3);
        node.put("a", "1");
        node.state.tick(MvccNode.TICK_NANOS);
        assertEquals(2, keeper.news.getLast().revision());
        node.put("a", "2");
        for (int tick = 0; tick < 9; tick++) {
            node.state.tick(MvccNode.TICK_NANOS);
        }
        assertEquals(3, keeper.news.getLast().revision());
    }

    @Test
    void rowsStayUntilTheKeeperHasSavedThem() {
        RecordingKeeper keeper = new RecordingKeeper();
        MvccNode node = node(keeper);
        node.put("a", "1");
        node.put("a", "2");
        node.delete("a");
        node.put("b", "1");
        node.compact(CompactionRequest.newBuilder().setRevision(5).build()).answer();
        tickFor(node, 2);
        assertEquals(List.of(5L), keeper.compactions);
        assertEquals(1, keeper.deletions().size());
        assertEquals(List.of("a=2"), values(node.past.deleted(Place.of(2), 5)));
        keeper.saved.complete(null);
        tickFor(node, 2);
        assertThrows(RefusedException.class, () -> node.past.deleted(Place.of(2), 5));
        assertEquals(List.of(), values(node.past.deleted(Place.of(6), 9)));
    }

    /** The revision 3 deletes the only key. */
    private static MvccNode compactedAt(long revision, RecordingKeeper consumer) {
        consumer.saved.complete(null);
        consumer.unreadRevision = 3;
        MvccNode node = node(consumer);
        node.put("a", "1");
        node.delete("a");
        node.put("b", "1");
        node.delete("b");
        node.compact(CompactionRequest.newBuilder().setRevision(revision).build()).answer();
        tickFor(node, 2);
        return node;
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void rowsStayUntilTheConsumerHasReadThem(long revision) {
        RecordingKeeper consumer = new RecordingKeeper();
        MvccNode node = compactedAt(revision, consumer);
        assertThrows(RefusedException.class, () -> node.past.read(Place.of(2), 1, 1));
        assertEquals(2, node.past.readRetained(Place.of(2), 1, 1).revisions().getFirst().revision());
        assertTrue(node.past.retainedBefore(MvccNode.bytes("a"), 3).isPresent());
        consumer.unreadRevision = 0;
        tickFor(node, 2);
        assertTrue(node.mvcc.isAtRest());
        assertThrows(RefusedException.class, () -> node.past.readRetained(Place.of(2), 1, 1));
    }

    @Test
    void consumerThatDoesNotReadDelaysOneCompaction() {
        MvccNode node = compactedAt(4, new RecordingKeeper());
        tickFor(node, (int) HistoryKeepers.LONGEST_SAVING.toSeconds());
        assertTrue(node.mvcc.isAtRest());
        node.compact(CompactionRequest.newBuilder().setRevision(5).build()).answer();
        tickFor(node, 2);
        assertTrue(node.mvcc.isAtRest());
    }

    @Test
    void earlierCompactionEndsWhileALaterOneWaits() {
        RecordingKeeper consumer = new RecordingKeeper();
        consumer.saved.complete(null);
        consumer.unreadRevision = 450;
        MvccNode node = MvccNode.start(new MemoryTables(), Map.of("compaction-batch-limit", "1"));
        node.mvcc.bindKeeper(consumer);
        LongStream.range(0, 500).forEach(_ -> node.put("a", ""));
        var earlier = node.compact(CompactionRequest.newBuilder().setRevision(400).setPhysical(true).build());
        tickFor(node, 1);
        node.compact(CompactionRequest.newBuilder().setRevision(500).build()).answer();
        tickFor(node, 20);
        earlier.answer();
        assertEquals(400, node.past.readRetained(Place.of(400), 1, 1).revisions().getFirst().revision());
    }

    @Test
    void stalledConsumerDoesNotUseUpTheWaitOfALaterCompaction() {
        MvccNode node = compactedAt(4, new RecordingKeeper());
        RecordingKeeper backup = keeperOfRevisions();
        backup.unreadRevision = 5;
        node.mvcc.bindKeeper(backup);
        tickFor(node, (int) HistoryKeepers.LONGEST_SAVING.toSeconds() - 4);
        node.put("c", "1");
        node.compact(CompactionRequest.newBuilder().setRevision(6).build()).answer();
        tickFor(node, (int) HistoryKeepers.LONGEST_SAVING.toSeconds() - 4);
        assertEquals(4, node.past.retainedRevision());
        assertTrue(node.past.retainedBefore(MvccNode.bytes("a"), 3).isEmpty(), "the first compaction is carried out");
        assertTrue(node.past.retainedBefore(MvccNode.bytes("b"), 5).isPresent());
        tickFor(node, 10);
        assertTrue(node.mvcc.isAtRest());
    }

    @Test
    void compactionsInEveryTickProgressIfAnswersTakeATick() {
        Set<List<Long>> questions = new HashSet<>();
        MvccNode node = node(new HistoryKeeper() {
            @Override
            public boolean needsRevisions(long from, long to) {
                return questions.add(List.of(from, to));
            }

            @Override
            public void advanced(News news) {
            }

            @Override
            public CompletionStage<?> compacting(long revision) {
                return CompletableFuture.completedStage(revision);
            }
        });
        for (int revision = 2; revision < 50; revision++) {
            node.put("a", "1");
            node.compact(CompactionRequest.newBuilder().setRevision(revision).build()).answer();
            node.workers.runAll();
            node.state.tick(MvccNode.TICK_NANOS);
        }
        assertTrue(node.past.retainedBefore(MvccNode.bytes("a"), 40).isEmpty());
    }

    @Test
    void readsExtendTheWaitUpToItsLimit() {
        MvccNode node = compactedAt(4, new RecordingKeeper());
        for (int second = 0; second < HistoryKeepers.MAX_WAIT.toSeconds(); second += 10) {
            node.past.readRetained(Place.of(3), 1, 1);
            tickFor(node, 10);
        }
        assertTrue(node.mvcc.isAtRest());
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5})
    void hashOfAnEmptyKeyspaceIgnoresTheWait(long revision) {
        RecordingKeeper consumer = new RecordingKeeper();
        MvccNode node = compactedAt(revision, consumer);
        int waiting = node.hashKv(5).answer().getHash();
        consumer.unreadRevision = 0;
        tickFor(node, 2);
        assertEquals(node.hashKv(5).answer().getHash(), waiting);
    }

    /** A snapshot may come from a member that has removed a part of them. */
    @Test
    void restoredStoreRetainsNoCompactedRows() {
        MvccNode restored = compactedAt(4, new RecordingKeeper()).restarted();
        assertThrows(RefusedException.class, () -> restored.past.readRetained(Place.of(3), 1, 1));
    }

    @Test
    void keeperThatHangsDelaysRemovalForALimitedTime() {
        RecordingKeeper keeper = new RecordingKeeper();
        MvccNode node = node(keeper);
        node.put("a", "1");
        node.delete("a");
        node.compact(CompactionRequest.newBuilder().setRevision(3).build()).answer();
        tickFor(node, (int) HistoryKeepers.LONGEST_SAVING.toSeconds() - 2);
        assertEquals(0, node.past.deletedFrom());
        tickFor(node, 4);
        assertEquals(4, node.past.deletedFrom());
        assertTrue(node.mvcc.isAtRest());
    }

    @Test
    void keeperThatReadsDeletedValuesGetsMoreTime() {
        MvccNode node = node(new RecordingKeeper());
        node.put("a", "1");
        node.delete("a");
        node.compact(CompactionRequest.newBuilder().setRevision(3).build()).answer();
        for (int round = 0; round < 3; round++) {
            tickFor(node, (int) HistoryKeepers.LONGEST_SAVING.toSeconds() - 2);
            node.past.deleted(Place.of(3), 3);
        }
        assertEquals(0, node.past.deletedFrom());
    }

    @Test
    void keeperThatThrowsIsCalledAgainAndHoldsNoCompaction() {
        List<String> calls = new ArrayList<>();
        MvccNode node = node(new HistoryKeeper() {
            @Override
            public void advanced(News news) {
                calls.add("news up to " + news.revision());
                throw new IllegalStateException("planned");
            }

            @Override
            public CompletionStage<?> compacting(long revision) {
                calls.add("compaction " + revision);
                throw new IllegalStateException("planned");
            }
        });
        node.put("a", "1");
        tickFor(node, 2);
        node.put("a", "2");
        node.compactNow(3);
        assertEquals(List.of("news up to 2", "news up to 3", "compaction 3"), calls.stream().distinct().toList());
        assertTrue(node.mvcc.isAtRest());
    }

    @Test
    void droppedNotesAreAnnouncedAsIncomplete() {
        MvccNode node = MvccNode.start(new MemoryTables(), Map.of());
        String longKey = "k".repeat(100_000);
        for (int round = 0; round < 8; round++) {
            node.put(longKey, "value");
            node.delete(longKey);
        }
        RecordingKeeper keeper = new RecordingKeeper();
        node.mvcc.bindKeeper(keeper);
        tickFor(node, 2);
        long completeAfter = keeper.news.getFirst().completeAfter();
        assertTrue(completeAfter > 2, "nothing was dropped");
        assertEquals(completeAfter + 2, keeper.deletions().getFirst().revision());
        assertEquals(17, keeper.deletions().getLast().revision());
    }

    @Test
    void deletedKeysAreReadInPages() {
        MvccNode node = MvccNode.start(new MemoryTables(), Map.of());
        for (int key = 0; key < 1500; key++) {
            node.put("k%04d".formatted(key), "v" + key);
        }
        long revision = node.mvcc.revision() + 1;
        node.delete(DeleteRangeRequest.newBuilder().setKey(MvccNode.bytes("k")).setRangeEnd(MvccNode.bytes("l")).build()).answer();
        DeletedPage first = node.past.deleted(Place.of(0), revision);
        List<String> all = new ArrayList<>(values(first));
        DeletedPage second = node.past.deleted(first.next().orElseThrow(), revision);
        all.addAll(values(second));
        assertTrue(second.next().isEmpty());
        assertEquals(1500, all.size());
        assertEquals(List.of("k0000=v0", "k1499=v1499"), List.of(all.getFirst(), all.getLast()));
    }

    @Test
    void revisionsOfAKeyEndAtTheCompaction() {
        MvccNode node = MvccNode.start();
        node.put("a", "1");
        node.put("a", "2");
        node.delete("a");
        node.put("a", "3");
        assertEquals(List.of(new KeyRevision(5, false), new KeyRevision(4, true), new KeyRevision(3, false), new KeyRevision(2, false)),
                node.past.revisions(MvccNode.bytes("a")));
        node.compactNow(3);
        assertEquals(List.of(new KeyRevision(5, false), new KeyRevision(4, true), new KeyRevision(3, false)), node.past.revisions(MvccNode.bytes("a")));
    }

    @Test
    void frequentCompactionsDoNotExtendTheWait() {
        RecordingKeeper keeper = new RecordingKeeper();
        MvccNode node = node(keeper);
        node.put("a", "1");
        node.delete("a");
        for (int revision = 3; revision < 8; revision++) {
            node.put("b", "1");
            node.compact(CompactionRequest.newBuilder().setRevision(revision).build()).answer();
            tickFor(node, 8);
        }
        assertTrue(node.past.deletedFrom() > 3, () -> "rows are left from revision " + node.past.deletedFrom() + " on");
    }

    /** A node whose keepers have not started yet. */
    private static MvccNode started(Path data) {
        MvccNode node = MvccNode.start(new MemoryTables(), Map.of("data-dir", data.toString()));
        node.put("a", "1");
        node.delete("a");
        node.compact(CompactionRequest.newBuilder().setRevision(3).build()).answer();
        tickFor(node, 5);
        return node;
    }

    @Test
    void compactionsAtAStartWaitForAKnownKeeper(@TempDir Path data) throws IOException {
        assertEquals(4, started(data).past.deletedFrom());
        Files.createDirectories(data.resolve("member/tenon/history"));
        MvccNode node = started(data);
        assertEquals(0, node.past.deletedFrom());
        RecordingKeeper keeper = new RecordingKeeper();
        node.mvcc.bindKeeper(keeper);
        tickFor(node, 1);
        assertEquals(List.of(3L), keeper.compactions);
        keeper.saved.complete(null);
        tickFor(node, 1);
        assertEquals(4, node.past.deletedFrom());

        MvccNode without = started(data);
        tickFor(without, (int) HistoryKeepers.LONGEST_START.toSeconds());
        assertEquals(4, without.past.deletedFrom());
    }

    /** Like the continuous backup. */
    private static RecordingKeeper keeperOfRevisions() {
        RecordingKeeper keeper = new RecordingKeeper();
        keeper.followsDeletions = false;
        keeper.saved.complete(null);
        return keeper;
    }

    @Test
    void keeperThatStartsSecondIsToldWithoutAWrite() {
        MvccNode node = node(new RecordingKeeper());
        node.put("a", "1");
        node.delete("a");
        tickFor(node, 3);
        RecordingKeeper second = new RecordingKeeper();
        node.mvcc.bindKeeper(second);
        tickFor(node, 3);
        assertEquals(List.of(new HistoryKeeper.News(3, 3, List.of(), Timing.LIVE)), second.news.stream().filter(news -> news.timing() == Timing.LIVE).toList());
    }

    @Test
    void deletionsWaitBesideAKeeperOfRevisions() {
        ClusterMemberFake member = new ClusterMemberFake();
        RecordingKeeper first = keeperOfRevisions();
        member.keepers.add(first);
        member.catchUpAt(1);
        member.deleteAt(2);
        member.keepers.add(member.keeper);
        member.tickAt(3);
        assertEquals(List.of(Timing.LIVE), member.timingsOfDeletions());
        assertEquals(List.of(new HistoryKeeper.News(2, 2, List.of(), Timing.LIVE)), first.news);
    }

    @Test
    void keeperOfRevisionsThatStartsSecondLearnsOfLateOnes() {
        ClusterMemberFake member = memberWithKeeper();
        member.deleteAt(1);
        member.catchUpAt(2);
        member.deleteAt(3);
        RecordingKeeper second = keeperOfRevisions();
        member.keepers.add(second);
        member.tickAt(4);
        assertEquals(List.of("2 UNKNOWN", "3 LIVE"), second.news.stream().map(news -> news.revision() + " " + news.timing()).toList());
    }

    @Test
    void keeperOfRevisionsDoesNotEndTheWaitAtAStart(@TempDir Path data) throws IOException {
        Files.createDirectories(data.resolve(HistoryKeeper.FOLDER));
        MvccNode node = started(data);
        node.mvcc.bindKeeper(keeperOfRevisions());
        tickFor(node, 3);
        assertEquals(0, node.past.deletedFrom());
    }

    /** A member of a larger cluster, whose linearizable reads the test answers. Each step makes one deletion. */
    private static final class ClusterMemberFake implements Proposals {
        final RecordingKeeper keeper = new RecordingKeeper();
        final HistoryKeepers keepers = new HistoryKeepers(Path.of("no records"), this);
        final List<Reply<Long>> reads = new ArrayList<>();
        boolean learner;
        private long revision = 1;

        void deleteAt(long second) {
            keepers.note(new HistoryKeeper.Deletion(++revision, 1, MvccNode.bytes("a"), MvccNode.bytes("a"), HistoryKeeper.Request.KEY, ""));
            tickAt(second);
        }

        void tickAt(long second) {
            keepers.tick(Duration.ofSeconds(second).toNanos(), revision, () -> learner);
        }

        void catchUpAt(long second) {
            tickAt(second);
            reads.removeLast().accept(0L);
            tickAt(second);
        }

        List<Timing> timingsOfDeletions() {
            return keeper.news.stream().flatMap(news -> news.deletions().stream().map(_ -> news.timing())).toList();
        }

        @Override
        public void awaitLinearizable(Reply<Long> reply) {
            reads.add(reply);
        }

        @Override
        public long leader() {
            return 1;
        }

        @Override
        public <T> void propose(InternalRaftRequest request, Reply<T> reply) {
            throw new AssertionError("nothing is logged");
        }

        @Override
        public <T> void proposeWhileLeading(InternalRaftRequest request, Reply<T> reply) {
            throw new AssertionError("nothing is logged");
        }

        @Override
        public boolean onApplyLoop(Runnable work) {
            throw new AssertionError("the caller is the apply loop");
        }

        @Override
        public ResponseHeader header(long of) {
            throw new AssertionError("nothing is answered");
        }

        @Override
        public long nextId() {
            throw new AssertionError("nothing is logged");
        }
    }

    private static ClusterMemberFake memberWithKeeper() {
        ClusterMemberFake member = new ClusterMemberFake();
        member.keepers.add(member.keeper);
        return member;
    }

    @Test
    void deletionsHaveNoTimeUntilTheMemberHasCaughtUp() {
        ClusterMemberFake member = memberWithKeeper();
        member.deleteAt(1);
        member.deleteAt(2);
        member.catchUpAt(3);
        member.deleteAt(4);
        assertEquals(List.of(Timing.UNKNOWN, Timing.UNKNOWN, Timing.LIVE), member.timingsOfDeletions());
        assertEquals(List.of(), member.reads);
    }

    @Test
    void deletionsAfterAnAbsenceHaveNoTime() {
        ClusterMemberFake member = memberWithKeeper();
        member.catchUpAt(1);
        // An election lies before second 4, and a pause before second 60.
        for (long second : new long[] {4, 60, 61}) {
            member.deleteAt(second);
        }
        member.catchUpAt(62);
        member.tickAt(63);
        assertEquals(new HistoryKeeper.News(4, 4, List.of(), Timing.LIVE), member.keeper.news.getLast());
        member.deleteAt(64);
        assertEquals(List.of(Timing.LIVE, Timing.UNKNOWN, Timing.UNKNOWN, Timing.LIVE), member.timingsOfDeletions());
    }

    @Test
    void learnerThatIsCutOffKeepsItsLeaderAndLosesTheTime() {
        ClusterMemberFake member = memberWithKeeper();
        member.learner = true;
        for (long second = 1; second < 10; second += 2) {
            member.catchUpAt(second);
        }
        member.deleteAt(10);
        LongStream.range(11, 30).forEach(member::tickAt);
        member.deleteAt(30);
        assertEquals(List.of(Timing.LIVE, Timing.UNKNOWN), member.timingsOfDeletions());
    }

    @Test
    void deletionsThatWaitedForAKeeperHaveNoTime() {
        ClusterMemberFake member = memberWithKeeper();
        member.catchUpAt(1);
        member.keepers.remove(member.keeper);
        member.deleteAt(2);
        LongStream.range(3, 30).forEach(member::tickAt);
        member.deleteAt(30);
        member.keepers.add(member.keeper);
        member.tickAt(31);
        assertEquals(List.of(Timing.UNKNOWN, Timing.LIVE), member.timingsOfDeletions());
    }
}
