package io.tenon.chaos;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.tenon.harness.ServerKind.ETCD;
import static io.tenon.harness.ServerKind.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tenon.chaos.DeletionWatcher.Seen;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.HashComparison;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members with heaps of 128 MiB are filled until they refuse writes, lose all keys in one revision while watchers look on, and go on serving (ADR 100). One
 * of them is killed while it saves that revision.
 */
class FullHeapIT {
    private static final EtcdMethod<LeaseRevokeRequest, LeaseRevokeResponse> REVOKE = EtcdMethod.of("Lease/LeaseRevoke",
            LeaseRevokeRequest.getDefaultInstance(), LeaseRevokeResponse.getDefaultInstance());
    private static final ByteString FIRST = copyFromUtf8("k/");
    private static final ByteString END = copyFromUtf8("k0");
    /** It lies between the deleted keys, and is not one of them. */
    private static final ByteString BETWEEN = copyFromUtf8("k/8-");
    private static final String ROLLED_BACK = "removed the rows of an interrupted commit";
    private static final long CALL_MILLIS = 90_000;
    /** The timeout that the manual gives. A compaction may wait for watchers for half of it. */
    private static final long COMPACTION_MILLIS = 600_000;
    private static final int WRITERS = 4;
    private static final int TXN_PUTS = 128;
    /** Long enough for a member to save all its rows, or to begin the removal of compacted ones. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<DeletionWatcher> opened = new ArrayList<>();
    private MixedCluster mixed;
    /** A member of Tenon that is never killed. */
    private MemberProcess survivor;
    private MemberProcess victim;

    @AfterEach
    void stop() {
        opened.forEach(DeletionWatcher::close);
        Optional.ofNullable(mixed).ifPresent(MixedCluster::close);
    }

    @Test
    void fullMembersLoseLongKeysAndServe() throws Exception {
        loseAllKeysTwice(TENON, 2000);
    }

    @Test
    void followersOfEtcdLoseLongKeysAndServe() throws Exception {
        loseAllKeysTwice(ETCD, 2000);
    }

    @Test
    @Tag("long")
    void fullMembersLoseShortKeysAndServe() throws Exception {
        loseAllKeysTwice(TENON, 100);
    }

    @Test
    @Tag("long")
    void followersOfEtcdLoseShortKeysAndServe() throws Exception {
        loseAllKeysTwice(ETCD, 100);
    }

    private void loseAllKeysTwice(ServerKind leader, int keyBytes) throws Exception {
        mixed = MixedCluster.start(folder, List.of(MixedCluster.RARE_ELECTIONS), Map.of("TENON_HEAP", "128m"), leader, TENON, TENON);
        survivor = mixed.member(1);
        victim = mixed.member(2);
        fill(keyBytes, 0);
        loseAllKeys(() -> call(EtcdMethod.DELETE, DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build()));
        long lease = call(EtcdMethod.GRANT, LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
        fill(keyBytes, lease);
        loseAllKeys(() -> call(REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build()));
    }

    private void fill(int keyBytes, long lease) throws Exception {
        mixed.cluster().lead(mixed.member(0));
        AtomicLong numbers = new AtomicLong();
        List<Future<?>> writers = IntStream.range(0, WRITERS).<Future<?>>mapToObj(writer -> threads.submit(() -> {
            MemberProcess member = mixed.member(writer % mixed.cluster().members().size());
            boolean hasSpace = true;
            while (hasSpace) {
                try {
                    hasSpace = write(member, puts(numbers.getAndAdd(TXN_PUTS), keyBytes, lease));
                } catch (StatusRuntimeException refused) {
                    // Near its limit, a member lets few writes wait at once.
                    if (!refused.getMessage().endsWith("too many requests")) {
                        throw refused;
                    }
                }
            }
        })).toList();
        for (Future<?> writer : writers) {
            writer.get();
        }
        ProcessCluster.await("the alarm", () -> !alarms().isEmpty());
        assertTrue(alarms().stream().allMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE));
    }

    /** The keys come in no order, and share no long prefix. */
    private static TxnRequest puts(long firstNumber, int keyBytes, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (long number = firstNumber; number < firstNumber + TXN_PUTS; number++) {
            String name = "k/%016x".formatted(Long.reverse(number));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(copyFromUtf8(name + "x".repeat(keyBytes - name.length())))
                    .setValue(copyFromUtf8("value")).setLease(lease)));
        }
        return txn.build();
    }

    /** False if the write was refused for lack of space. */
    private static boolean write(MemberProcess member, TxnRequest txn) {
        try {
            member.client().call(EtcdMethod.TXN, txn, CALL_MILLIS);
            return true;
        } catch (StatusRuntimeException refused) {
            if (refused.getMessage().endsWith("database space exceeded")) {
                return false;
            }
            throw refused;
        }
    }

    private void loseAllKeys(Runnable deletion) throws Exception {
        mixed.cluster().lead(mixed.member(0));
        Thread.sleep(SETTLING);
        RangeResponse before = count(survivor);
        Seen all = new Seen(before.getHeader().getRevision() + 1, before.getCount(), 1);
        List<DeletionWatcher> reading = new ArrayList<>();
        List<DeletionWatcher> paused = new ArrayList<>();
        List<DeletionWatcher> between = new ArrayList<>();
        for (MemberProcess member : mixed.cluster().members()) {
            if (member.kind() == TENON && member != victim) {
                reading.add(watch(member, allKeys()).read());
                paused.add(watch(member, allKeys().setPrevKv(true).setFragment(true)));
                between.add(watch(member, WatchCreateRequest.newBuilder().setKey(BETWEEN)).read());
            }
        }
        watch(victim, allKeys()).read();

        killDuring(deletion);
        DeletionWatcher resumed = watch(victim, allKeys().setPrevKv(true).setStartRevision(all.revision())).read();
        resumed.assertGets(new Seen(all.revision(), all.deletions(), 0));
        assertHashesAgree(all.revision());

        endAlarm(() -> paused.forEach(DeletionWatcher::read));
        reading.add(resumed);
        reading.addAll(paused);
        reading.forEach(watcher -> watcher.assertGets(all));
        between.forEach(watcher -> watcher.assertGets(new Seen(0, 0, 1)));
        opened.forEach(DeletionWatcher::close);
        assertServing();
    }

    private void killDuring(Runnable deletion) throws Exception {
        long rollbacks = MixedCluster.logged(victim, ROLLED_BACK);
        long commits = commits(victim);
        Future<?> deleting = threads.submit(deletion);
        // The first commit may be that of an earlier batch.
        ProcessCluster.await("the first commits of the deletion", () -> commits(victim) >= commits + 2);
        assertNoneEnded();
        victim.kill();
        deleting.get();
        victim.launch();
        mixed.cluster().awaitServing();
        MixedCluster.assertLogged(victim, ROLLED_BACK, rollbacks);
    }

    /** Follows "NOSPACE" in {@code docs/troubleshooting.md}. */
    private void endAlarm(Runnable onCompacted) throws Exception {
        disarm();
        long revision = call(EtcdMethod.PUT, PutRequest.newBuilder().setKey(BETWEEN).setValue(BETWEEN).build()).getHeader().getRevision();
        CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
        Future<?> compaction = threads.submit(() -> survivor.client().call(EtcdMethod.COMPACT, request, COMPACTION_MILLIS));
        ProcessCluster.await("the compaction", () -> isCompacted(revision - 1));
        Thread.sleep(SETTLING);
        assertHashesAgree(revision);
        onCompacted.run();
        compaction.get();
        mixed.cluster().members().forEach(member -> member.client().call(EtcdMethod.DEFRAGMENT, DefragmentRequest.getDefaultInstance(), CALL_MILLIS));
        disarm();
    }

    private boolean isCompacted(long revision) {
        try {
            call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(BETWEEN).setRevision(revision).build());
            return false;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode() == Status.Code.OUT_OF_RANGE;
        }
    }

    private void assertServing() throws InterruptedException {
        for (MemberProcess member : mixed.cluster().members()) {
            assertEquals(1, count(member).getCount());
        }
        for (MemberProcess member : mixed.cluster().members()) {
            assertTrue(write(member, puts(0, 1000, 0)), member.name() + " refuses writes");
        }
        assertHashesAgree(call(EtcdMethod.DELETE, DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build()).getHeader().getRevision() - 1);
        assertEquals(List.of(), alarms());
        assertNoneEnded();
    }

    private void assertNoneEnded() {
        mixed.cluster().members().forEach(member -> assertFalse(member.hasCrashed(), () -> member.name() + " has ended; see " + member.logFile()));
    }

    private void assertHashesAgree(long revision) throws InterruptedException {
        assertEquals(Optional.empty(), HashComparison.differ(mixed.cluster(), revision));
    }

    private List<AlarmMember> alarms() {
        return call(EtcdMethod.ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList();
    }

    private void disarm() {
        alarms().forEach(alarm -> call(EtcdMethod.ALARM,
                AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setMemberID(alarm.getMemberID()).setAlarm(alarm.getAlarm()).build()));
    }

    private static WatchCreateRequest.Builder allKeys() {
        return WatchCreateRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
    }

    private DeletionWatcher watch(MemberProcess member, WatchCreateRequest.Builder request) {
        opened.add(new DeletionWatcher(member, request));
        return opened.getLast();
    }

    private static RangeResponse count(MemberProcess member) {
        return member.client().call(EtcdMethod.RANGE, RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setCountOnly(true).build(), CALL_MILLIS);
    }

    private <Q extends MessageLite, A extends MessageLite> A call(EtcdMethod<Q, A> method, Q request) {
        return survivor.client().call(method, request, CALL_MILLIS);
    }

    /** The number of commits of a member's storage engine. */
    private static long commits(MemberProcess member) {
        String name = "etcd_disk_backend_commit_duration_seconds_count ";
        try (InputStream metrics = URI.create("http://" + member.endpoint() + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> line.startsWith(name))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length()))).findFirst().orElseThrow();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
