package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.api.config.Flags;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.loop.LoopHost;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.OfflineMember;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.wal.WalStore;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A member with a random life: restarts, requests of all kinds, snapshots, and perhaps a restore at its beginning.
 *
 * @param directory   its data directory at the end
 * @param olderCopies of that directory, from before each restart
 * @param truth       the state that its clients were promised
 * @param snapshots   the revision of each scheduled snapshot of its own, by the file's name
 * @param ofEtcd      the directory has none of Tenon's own files
 */
record MemberHistory(Path directory, List<Path> olderCopies, State truth, Map<String, Long> snapshots, boolean ofEtcd) {
    private static final List<String> ENGINES = List.of("mvstore", "mvstore", "bolt", "rocksdb", "memory");
    private static final int SEGMENT_BYTES = 32 << 10;
    private static final int KEYS = 40;
    private static final long LEASE = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /** The newest version of each key, and the names of leases and roles. */
    record State(long revision, SortedMap<String, ByteString> rows) {

        /** Scans a bucket. */
        interface Scan {
            void rows(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor);
        }

        static State of(Scan scan) {
            SortedMap<String, ByteString> found = new TreeMap<>();
            long[] revision = {1};
            scan.rows(Bucket.KEY, new byte[0], new byte[0], (row, value) -> {
                revision[0] = RowKeys.main(row);
                String key = "key " + StoreFindings.escaped(StoredKeyValue.parse(value).keyBytes());
                found.compute(key, (_, _) -> RowKeys.isTombstone(row) || value.length == 0 ? null : ByteString.copyFrom(value));
                return true;
            });
            for (Bucket bucket : List.of(Bucket.LEASE, Bucket.AUTH_ROLES)) {
                scan.rows(bucket, new byte[0], new byte[0], (name, _) -> found.put(bucket + " " + StoreFindings.escaped(name), ByteString.EMPTY) == null);
            }
            return new State(revision[0], found);
        }

        @Override
        public String toString() {
            return "revision " + revision + ", " + rows.size() + " rows, hash " + rows.hashCode();
        }
    }

    static MemberHistory make(Path folder, long seed) throws IOException {
        Random random = new Random(seed);
        Path live = folder.resolve("live");
        boolean ofEtcd = random.nextInt(8) == 0;
        String engine = ofEtcd ? "bolt" : ENGINES.get(random.nextInt(ENGINES.size()));
        Map<String, String> flags = Map.of("tenon-storage-engine", engine, "snapshot-count", random.nextBoolean() ? "25" : "100000",
                "experimental-snapshot-catchup-entries", "5", "backend-batch-interval", "1h", "backend-batch-limit", random.nextBoolean() ? "20" : "10000");
        if (random.nextInt(3) == 0) {
            beginWithRestore(live, flags, random);
        }
        List<Path> copies = new ArrayList<>();
        Map<String, Long> snapshots = new TreeMap<>();
        for (int run = 2 + random.nextInt(2); run > 0; run--) {
            long revision = run(live, flags, random).revision();
            if (random.nextInt(3) == 0) {
                snapshots.put(saveSnapshot(live, "own" + snapshots.size()).getFileName().toString(), revision);
            }
            copies.add(copy(live, folder.resolve("copy" + run)));
        }
        Path last = folder.resolve("last");
        boolean killed = !ofEtcd && random.nextBoolean();
        State truth;
        try (OfflineMember member = start(live, flags)) {
            truth = work(member, live, random);
            if (killed) {
                member.halt();
                copy(live, last);
            } else {
                member.flush();
            }
        }
        if (!killed) {
            copy(live, last);
        }
        for (Path directory : ofEtcd ? Stream.concat(copies.stream(), Stream.of(last)).toList() : List.<Path>of()) {
            DurableFiles.deleteTree(directory.resolve("member/tenon"));
            Files.delete(directory.resolve("member/wal/SYNCED"));
        }
        return new MemberHistory(last, copies, truth, snapshots, ofEtcd);
    }

    /** The snapshots from before the restore stay, and one of them has a higher revision than the restored one. */
    private static void beginWithRestore(Path live, Map<String, String> flags, Random random) throws IOException {
        run(live, flags, random);
        Path restored = saveSnapshot(live, "before0");
        run(live, flags, random);
        saveSnapshot(live, "before1");
        DurableFiles.deleteTree(live.resolve("member"));
        assertEquals(0, UtilResult.of("snapshot", "restore", restored, "--data-dir", live).exit());
    }

    /** Starts the member, sends it requests, and stops it. */
    static State run(Path live, Map<String, String> flags, Random random) throws IOException {
        try (OfflineMember member = start(live, flags)) {
            State state = work(member, live, random);
            member.flush();
            return state;
        }
    }

    static Path saveSnapshot(Path live, String name) throws IOException {
        Path file = Files.createDirectories(live.resolve("snapshots")).resolve(name + ".db");
        assertEquals(0, UtilResult.of("snapshot", "save", file, "--data-dir", live).exit());
        return file;
    }

    private static State work(OfflineMember member, Path live, Random random) throws IOException {
        long firstIndex = awaitLeader(member);
        propose(member, InternalRaftRequest.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600)));
        for (int count = 10 + random.nextInt(60); count > 0; count--) {
            propose(member, request(random, member));
        }
        // The compaction of a last deletion would lower the revision that the rows show.
        propose(member, InternalRaftRequest.newBuilder().setPut(put(random)));
        await(member, () -> LogFingerprint.read(live.resolve("member/tenon")).orElseThrow().entry().index() > firstIndex,
                () -> propose(member, InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.getDefaultInstance())));
        return stateOf(member);
    }

    private static InternalRaftRequest.Builder request(Random random, OfflineMember member) throws IOException {
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        return switch (random.nextInt(20)) {
            case 0, 1, 2 -> request.setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(random)));
            case 3, 4, 5 -> request.setTxn(TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(key(random)).setVersion(0))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(random))).addFailure(RequestOp.newBuilder().setRequestPut(put(random))));
            case 6 -> request.setPut(put(random).setLease(LEASE));
            case 7 -> request.setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("role" + random.nextInt(1000)));
            case 8 -> random.nextInt(3) > 0 ? request.setPut(put(random))
                    : request.setCompaction(CompactionRequest.newBuilder().setRevision(Math.max(1, stateOf(member).revision() - random.nextInt(20))));
            default -> request.setPut(put(random));
        };
    }

    private static ByteString key(Random random) {
        return ByteString.copyFromUtf8("k" + random.nextInt(KEYS));
    }

    private static PutRequest.Builder put(Random random) {
        byte[] value = new byte[8 + random.nextInt(random.nextBoolean() ? 100 : 3000)];
        random.nextBytes(value);
        return PutRequest.newBuilder().setKey(key(random)).setValue(ByteString.copyFrom(value));
    }

    /** A refusal, such as of a role that exists, is an answer too. */
    static void propose(OfflineMember member, InternalRaftRequest.Builder request) throws IOException {
        CompletableFuture<Object> answered = new CompletableFuture<>();
        member.parts().pipeline().propose(request.build(), Reply.of(answered::complete, answered::complete));
        member.await(answered);
    }

    /** Starts a member whose log has small segments, and keeps few of them. */
    static OfflineMember start(Path directory, Map<String, String> flags) throws IOException {
        return start(directory, flags, new Keyring());
    }

    static OfflineMember start(Path directory, Map<String, String> flags, Keyring keys) throws IOException {
        Map<String, String> all = new HashMap<>(flags);
        all.putAll(Map.of("data-dir", directory.toString(), "heartbeat-interval", "10", "election-timeout", "1000"));
        return OfflineMember.start(Flags.parse(all), new SmallSegments(new WalStore()), keys);
    }

    private record SmallSegments(LogStore log) implements LogStore {

        private static LogLocation small(LogLocation location) {
            return new LogLocation(location.walDirectory(), location.snapshotDirectory(), SEGMENT_BYTES, true, new LogLocation.Retention(2, 1), location.keys());
        }

        @Override
        public boolean supportsEncryption() {
            return log.supportsEncryption();
        }

        @Override
        public Optional<LogIdentity> identify(LogLocation location) throws LogException {
            return log.identify(location);
        }

        @Override
        public LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
            return log.create(small(location), beginning, loops);
        }

        @Override
        public LogSession createRestored(LogLocation location, LogBeginning beginning, Snapshot snapshot, LoopHost loops) throws LogException {
            return log.createRestored(small(location), beginning, snapshot, loops);
        }

        @Override
        public LogSession open(LogLocation location, LoopHost loops) throws LogException {
            return log.open(small(location), loops);
        }

        @Override
        public InspectedLog inspect(LogLocation location, LoopHost loops) throws LogException {
            return log.inspect(small(location), loops);
        }

        @Override
        public Optional<LogSession> takeOver(LogLocation location, Handover state, LoopHost loops) {
            return Optional.empty();
        }
    }

    /** The state that a member serves on a directory. */
    static State served(Path directory) throws IOException {
        return served(directory, Map.of());
    }

    static State served(Path directory, Map<String, String> flags) throws IOException {
        try (OfflineMember member = start(directory, flags)) {
            awaitLeader(member);
            State state = stateOf(member);
            member.flush();
            return state;
        }
    }

    /** Waits until the member has applied the first entry of its own term, and returns the index that it has applied. */
    static long awaitLeader(OfflineMember member) throws IOException {
        await(member, () -> member.parts().consensus().get().map(Consensus::status)
                .filter(status -> status.isLeader() && member.parts().applyLoop().applied().term() == status.term()).isPresent(), () -> { });
        return member.parts().applyLoop().applied().index();
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private interface Action {
        void run() throws IOException;
    }

    private static void await(OfflineMember member, Condition condition, Action meanwhile) throws IOException {
        long startNanos = System.nanoTime();
        for (int round = 1; !condition.holds(); round++) {
            assertTrue(System.nanoTime() - startNanos < TIMEOUT.toNanos(), "the member makes no progress");
            member.await(new CompletableFuture<>().completeOnTimeout(round, 2, TimeUnit.MILLISECONDS));
            if (round % 50 == 0) {
                meanwhile.run();
            }
        }
    }

    static State stateOf(OfflineMember member) throws IOException {
        CompletableFuture<State> state = new CompletableFuture<>();
        member.parts().applyLoop().mustRun(() -> state.complete(State.of(member.parts().storage().rows()::scan)));
        return member.await(state);
    }

    static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }
}
