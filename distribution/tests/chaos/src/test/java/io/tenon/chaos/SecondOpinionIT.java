package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.RawCalls;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.testkit.process.TestPrograms;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A learner of Tenon beside members of etcd finds those whose data is wrong. */
class SecondOpinionIT {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(20);
    private static final long WRITE_PAUSE_MILLIS = 10;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final ByteString FROM_FIRST_TO_LAST = ByteString.copyFrom(new byte[1]);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private static byte[] sure(RawCalls member, String method, MessageLite request) {
        RawCalls.Reply answer = member.call(method, request, "");
        assertEquals("OK ", answer.verdict(), method);
        return answer.first();
    }

    private static PutRequest put(String value) {
        return PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build();
    }

    private static String compare(MemberProcess learner) {
        CommandResult answer = new OperatorShell(learner.data()).run("compare", "--now", "--json");
        assertEquals(answer.output().contains("\"finding\":\"agreement\"") ? 0 : 1, answer.exitCode(), answer.output());
        return answer.output();
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> part + " is missing in " + text);
    }

    /** One member refuses such a transaction, and the others make its changes: so its data differs from then on. */
    @Test
    void memberWithOtherDataIsNamed() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, List.of(MixedCluster.RARE_ELECTIONS), ETCD, ETCD, ETCD); RawCalls etcd = mixed.calls(0)) {
            MemberProcess learner = mixed.cluster().add(TENON, ProcessCluster.Role.LEARNER);
            sure(etcd, "KV/Put", put("first"));
            assertContains(compare(learner), "\"finding\":\"agreement\"");
            etcd.call("KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put("second")))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(KEY).setRevision(1_000))).build(), "");
            String wanted = "\"next\":\"etcdctl member remove " + Long.toHexString(mixed.cluster().id(mixed.member(0))) + "\"";
            // Its revision is one behind for good, so it has a hash to compare only while others write.
            try (ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
                PutRequest other = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).build();
                ScheduledFuture<?> writes = writer.scheduleWithFixedDelay(() -> etcd.call("KV/Put", other, ""), 0, WRITE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                ProcessCluster.await(wanted, () -> compare(learner).contains(wanted));
                writes.cancel(false);
            }
            assertContains(new OperatorShell(learner.data()).run("compare").output(), " " + KEY.toStringUtf8() + " ");
            assertContains(new OperatorShell(learner.data()).run("status").output(), "learner");
        }
    }

    /**
     * Compaction of etcd loses the value of a key that was deleted and put again in the compacted revision (etcd-io/etcd#22376). Its members agree with one
     * another, answer reads by crashing, and are empty and healthy afterwards.
     */
    @Test
    void lostKeysOfAllEtcdMembersAreFound() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, List.of(MixedCluster.RARE_ELECTIONS), ETCD, ETCD, ETCD); RawCalls etcd = mixed.calls(0)) {
            MemberProcess learner = mixed.cluster().add(TENON, ProcessCluster.Role.LEARNER);
            sure(etcd, "KV/Put", put("first"));
            TxnResponse rewritten = TxnResponse.parseFrom(sure(etcd, "KV/Txn", TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(FROM_FIRST_TO_LAST)
                            .setRangeEnd(FROM_FIRST_TO_LAST)))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put("second"))).build()));
            assertContains(compare(learner), "\"finding\":\"agreement\"");
            CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(rewritten.getHeader().getRevision()).setPhysical(true).build();
            sure(etcd, "KV/Compact", compaction);
            for (int index = 1; index <= 2; index++) {
                try (RawCalls other = mixed.calls(index)) {
                    // etcd refuses the repeated request only when its own compaction has ended.
                    other.call("KV/Compact", compaction, "");
                }
            }
            awaitCompaction(learner, rewritten.getHeader().getRevision());
            String found = compare(learner);
            assertContains(found, "\"finding\":\"lost keys\"");
            assertEquals(4, found.split("\"verdict\":\"lost keys\"", -1).length, found);
            assertContains(found, "\"next\":\"ETCDCTL_ENDPOINTS=http://" + learner.endpoint() + " etcdctl snapshot save keys.db\"");
            try (RawCalls kept = new RawCalls(learner.endpoint(), CALL_LIMIT)) {
                RangeResponse value = RangeResponse.parseFrom(sure(kept, "KV/Range", RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build()));
                assertEquals("second", value.getKvs(0).getValue().toStringUtf8());
            }
            assertEquals("second", valueInRestoredEtcd(learner.endpoint()));
        }
    }

    /** Until the learner has applied the compaction, it asks for the hash of that revision, and etcd answers with its hash from before the compaction. */
    private static void awaitCompaction(MemberProcess learner, long revision) {
        RangeRequest older = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).setRevision(revision - 1).build();
        try (RawCalls calls = new RawCalls(learner.endpoint(), CALL_LIMIT)) {
            ProcessCluster.await("the compaction on the learner", () -> calls.call("KV/Range", older, "").verdict().endsWith("has been compacted"));
        }
    }

    /** Does what {@code compare} says, and starts a new etcd on the snapshot. */
    private String valueInRestoredEtcd(String endpoint) {
        String etcdctl = TestPrograms.find("etcdctl").orElseThrow().toString();
        String snapshot = folder.resolve("keys.db").toString();
        String data = folder.resolve("restored").toString();
        CommandResult.of(etcdctl, "--endpoints", endpoint, "snapshot", "save", snapshot).ok();
        CommandResult.of(TestPrograms.find("etcdutl").orElseThrow().toString(), "snapshot", "restore", snapshot, "--data-dir", data).ok();
        ServerAddresses addresses = ServerAddresses.loopback();
        try (ServerProcess restored = new ServerProcess(List.of(ETCD.requireProgram().toString(), "--data-dir", data), Map.of(), folder.resolve("restored.log"))) {
            restored.launch(addresses.flags());
            restored.awaitReady();
            return CommandResult.of(etcdctl, "--endpoints", addresses.endpoint(), "get", KEY.toStringUtf8(), "--print-value-only").ok();
        }
    }
}
