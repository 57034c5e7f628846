package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.kv.KeyValues;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of a member that is behind the others, and the snapshots that it gets (ADR 57). */
class LaggingMemberTest {
    private static final CallContext CALL = new CallContext(Runnable::run, "");
    private static final ByteString KEY = ByteString.copyFromUtf8("owner");
    private static final RangeRequest LOCAL_READ = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

    @TempDir
    Path folder;

    private ManualCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        cluster.until("a leader", cluster::hasLeader);
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private static <T> T machine(InProcessMember member, Class<T> contract) {
        return member.parts.machines().inOrder().stream().filter(contract::isInstance).map(contract::cast).findFirst().orElseThrow();
    }

    private static RecordedReply<TxnResponse> txn(InProcessMember member, TxnRequest request) {
        return RecordedReply.of(reply -> machine(member, KeyValues.class).txn(request, CALL, reply));
    }

    private void apply(InternalRaftRequest.Builder request) {
        RecordedReply<Object> reply = cluster.leader().propose(request.build());
        cluster.until("the entry is applied", reply::done);
        reply.answer();
    }

    private InProcessMember follower() {
        return cluster.member(cluster.leader().name.equals("c") ? "b" : "c");
    }

    private static Message snapshotMessage(InProcessMember from, InProcessMember to, long term, Snapshot snapshot) {
        return new Message(MessageType.SNAPSHOT, to.id(), from.id(), term, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY);
    }

    /** Asks for a snapshot as consensus does, and returns the snapshots that reach the transport. */
    private List<OutgoingSnapshot> sendSnapshot(InProcessMember from, InProcessMember to, long term) {
        cluster.snapshotsHeld = true;
        from.parts.snapshots().sender().send(snapshotMessage(from, to, term, Snapshot.EMPTY));
        cluster.fill("later", 5);
        return List.copyOf(cluster.snapshots);
    }

    @Test
    void transactionThatOnlyComparesIsLinearizable() {
        cluster.until("the first put", cluster.leader().put("owner", "alice")::done);
        cluster.converge();
        InProcessMember behind = follower();
        cluster.cut(behind.name);
        cluster.until("the second put", cluster.leader().put("owner", "bob")::done);
        TxnRequest isAlice = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(KEY).setTarget(Compare.CompareTarget.VALUE).setValue(ByteString.copyFromUtf8("alice"))).build();

        TxnRequest serializable = isAlice.toBuilder().addFailure(RequestOp.newBuilder().setRequestRange(LOCAL_READ)).build();
        assertTrue(txn(behind, serializable).answer().getSucceeded(), "a serializable range allows old data");
        RecordedReply<TxnResponse> compared = txn(behind, isAlice);
        RecordedReply<TxnResponse> empty = txn(behind, TxnRequest.getDefaultInstance());
        assertFalse(compared.done() || empty.done());

        cluster.heal(behind.name);
        cluster.until("both are answered", () -> compared.done() && empty.done());
        assertFalse(compared.answer().getSucceeded());
        assertEquals(3, empty.answer().getHeader().getRevision());
    }

    /** The apply loop adds the state to the message, and may do so long after consensus has made the message. */
    @Test
    void deposedLeaderSendsNoSnapshotInItsOldTerm() {
        cluster.converge();
        InProcessMember deposed = cluster.leader();
        InProcessMember receiver = follower();
        long oldTerm = deposed.status().term();
        cluster.cut(deposed.name);
        cluster.fill("new term", 1);
        cluster.heal(deposed.name);
        cluster.converge();
        assertEquals(List.of(), sendSnapshot(deposed, receiver, oldTerm));
    }

    @Test
    void snapshotNewerThanTermOfItsMessageIsRefused() throws IOException {
        cluster.converge();
        InProcessMember leader = cluster.leader();
        InProcessMember receiver = follower();
        OutgoingSnapshot sent = sendSnapshot(leader, receiver, leader.status().term()).getFirst();
        Snapshot snapshot = sent.message().snapshot();
        Message stale = snapshotMessage(leader, receiver, snapshot.term() - 1, snapshot);
        InputStream state = SnapshotForm.EXPORT.state(sent);
        sent.ended(SnapshotOutcome.FAILED);
        String refusal = assertThrows(IOException.class, () -> receiver.parts.snapshots().inbox().receiveSnapshot(stale, state)).getMessage();
        assertTrue(refusal.contains("earlier term"), refusal);
    }

    /** The quota is compared with this size. */
    @Test
    void sizeAndAlarmsAreThoseOfInstalledSnapshot() {
        InProcessMember behind = cluster.fallBehind("c");
        long beforeBytes = behind.parts.storage().size().uncompressed().inUseBytes();
        apply(InternalRaftRequest.newBuilder()
                .setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE).setMemberID(behind.id())));
        cluster.heal("c");
        cluster.converge();
        assertEquals(1, cluster.snapshotIndexes.size());
        assertTrue(behind.parts.storage().size().uncompressed().inUseBytes() > 2 * beforeBytes);
        assertTrue(behind.cluster.active(AlarmType.NOSPACE));
    }

    @Test
    void callersAreCheckedWhileSnapshotIsInstalled() {
        apply(InternalRaftRequest.newBuilder()
                .setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("root").setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
        apply(InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
        apply(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        cluster.converge();
        InProcessMember behind = cluster.fallBehind("c");
        Gate gate = machine(behind, Gate.class);
        cluster.heal("c");
        cluster.until("the member has caught up", () -> {
            assertEquals(Refusals.USER_NAME_IS_EMPTY, RecordedReply.<Admission>of(reply -> gate.admit(Demand.of(LOCAL_READ), CALL, reply)).refusal());
            return cluster.hasLeader() && behind.applied() == cluster.leader().applied();
        });
        assertEquals(1, cluster.snapshotIndexes.size());
    }
}
