package io.tenon.runtime.member.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.apply.ApplyLoop;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.apply.StateMemory;
import io.tenon.runtime.member.peer.MessageRouter;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.proposal.TestPipeline;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.testkit.ManualLoopHost;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotInboxTest {
    private static final long STRANGER = 7;

    private final ManualLoopHost host = new ManualLoopHost();
    private final List<Message> received = new ArrayList<>();
    private final StorageCoordinator storage = new StorageCoordinator(host, new StorageCoordinator.BatchLimits(1, 1, 1, 1), Runnable::run,
            ChangeBuffer.off());
    private final ProposalPipeline pipeline = TestPipeline.of(1, 1, 1, host::nowNanos);
    private final ApplyLoop applyLoop = new ApplyLoop(new StateMachines(), storage, pipeline,
            new ApplyLoop.Environment(LogMark.ZERO, 1, host, revision -> ResponseHeader.getDefaultInstance(), members -> { }, snapshot -> { }));
    private final SnapshotInbox inbox = new SnapshotInbox(new Snapshots.Dependencies(host, _ -> { }, storage, new StateMachines(), applyLoop,
            new MessageRouter(snapshot -> { }, (append, entry) -> { }, member -> { }, member -> member != STRANGER), pipeline.consensus(),
            EtcdDatabaseFiles.none(), new EngineGenerations(fake(EngineDirectory.class), new EngineOptions(0, true)), new StateMemory(1 << 20), reason -> { }));

    @BeforeEach
    void start() {
        pipeline.consensus().started(fake(Consensus.class));
    }

    /** Takes messages; other calls are not expected. */
    private <T> T fake(Class<T> contract) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, (_, method, arguments) -> {
            assertEquals("receive", method.getName());
            return received.add((Message) arguments[0]);
        }));
    }

    @Test
    void messagesArePassedToConsensus() {
        assertTrue(inbox.receive(Message.of(MessageType.VOTE, 1, 2, 3)));
        assertEquals(1, received.size());
    }

    @Test
    void memberThatIsNotAdmittedIsNotHeard() {
        Snapshot snapshot = new Snapshot(50, 3, ConfState.ofVoters(List.of(1L, 2L)), ByteString.EMPTY);
        Message message = new Message(MessageType.SNAPSHOT, STRANGER, STRANGER, 3, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY);
        assertThrows(IOException.class, () -> inbox.receiveSnapshot(message, InputStream.nullInputStream()));
        assertFalse(inbox.receive(Message.of(MessageType.VOTE, STRANGER, STRANGER, 3)));
        assertEquals(List.of(), received);
    }

    /** The log would name a state that this node does not have: it could not go on, nor start again. */
    @Test
    void snapshotWithoutStateIsDropped() {
        Snapshot snapshot = new Snapshot(50, 3, ConfState.ofVoters(List.of(1L, 2L)), ByteString.EMPTY);
        assertFalse(inbox.receive(new Message(MessageType.SNAPSHOT, 1, 2, 3, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY)));
        assertEquals(List.of(), received);
    }
}
