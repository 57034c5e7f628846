package io.tenon.chaos.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.chaos.RequiredPrograms;
import io.tenon.harness.ServerKind;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code distribution/tests/chaos/chaos compare}: the same requests each time, and none that depend on when they come. */
class ComparisonIT {
    private static final long SEED = Long.getLong("tenon.chaos.seed", 1);
    private static final int SCRIPTS = TestEffort.of(4, 250);
    private static final Set<Subject> TIMED = EnumSet.of(Subject.EXPIRY, Subject.SPACE, Subject.PROCESSES, Subject.DOWNGRADE);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void randomScriptsHaveSameEffectAsOnEtcd() throws Exception {
        ComparisonRun.Report report = run(List.of(ServerKind.ETCD, ServerKind.ETCD, ServerKind.TENON), SCRIPTS,
                seed -> Script.of(seed, EnumSet.complementOf(EnumSet.copyOf(TIMED))));
        assertEquals(Optional.empty(), report.finding());
        assertTrue(report.requestCounts().refused() < report.requestCounts().requests() / 2, () -> "hardly anything was done: " + report.requestCounts());
    }

    /** The member of etcd that gets this request applies nothing of it, and the other one does: see {@link KnownDifference}. */
    @Test
    @Tag("long")
    void differenceIsReducedToItsCause() throws Exception {
        TxnRequest harmful = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put("harmful")))
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(bytes("a")).setRevision(1_000))).build();
        // After this compaction HashKV always returns the same hash to a request without a revision.
        List<Script.Step> steps = List.of(step(1, "KV/Compact", CompactionRequest.getDefaultInstance()), step(2, "KV/Put", put("a")),
                step(3, "KV/Put", put("b")), step(4, "KV/Txn", harmful), step(5, "KV/Put", put("c")));
        ComparisonRun.Report report = run(List.of(ServerKind.ETCD, ServerKind.ETCD), 1, seed -> new Script(seed, steps, Duration.ZERO));
        assertEquals("4", report.finding().orElseThrow().numbers());
    }

    private ComparisonRun.Report run(List<ServerKind> members, int scripts, LongFunction<Script> by) throws InterruptedException {
        RequiredPrograms.require(members);
        System.err.println("again: -Dtenon.chaos.seed=" + SEED);
        ComparisonRun.Plan plan = new ComparisonRun.Plan(members, List.of(), SEED, SEED + scripts, Duration.ofHours(1), Duration.ofMinutes(5),
                ComparisonRun.Plan.Verbosity.PROGRESS);
        ComparisonRun.Report report = new ComparisonRun(plan, by, folder, System.err).run();
        report.print(System.err);
        return report;
    }

    private static Script.Step step(int number, String method, Message request) {
        return new Script.Step(number, 0, number, 0, new Script.Send(RequestUser.NOBODY, clusterValues -> new MethodCall(method, request), Optional.empty()));
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
