package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.testkit.transport.FakeOutgoingSnapshot;
import io.tenon.testkit.transport.RandomMessages;
import io.tenon.testkit.transport.RecordingInbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How streams follow the book of members, and members that disagree about it. */
class HttpTransportTest {
    private static final URI NOBODY = URI.create("http://127.0.0.1:1");

    private final TestNetwork network = new TestNetwork(List.of(1L, 2L));
    private final RecordingNodeControl control = new RecordingNodeControl();
    private final RecordingInbox firstInbox = new RecordingInbox();
    private final RecordingInbox secondInbox = new RecordingInbox();

    private void awaitConnected(TestNetwork.Member first, TestNetwork.Member second) {
        firstInbox.await("streams both ways", _ -> first.transport().isConnected(2) && second.transport().isConnected(1));
    }

    private static Message heartbeat(long from, long to) {
        return Message.of(MessageType.HEARTBEAT, to, from, 3);
    }

    @Test
    void removedMemberFinishesOrderly() throws IOException {
        RecordingNodeControl ofRemoved = new RecordingNodeControl();
        try (TestNetwork.Member first = network.start(1, firstInbox, ofRemoved); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            awaitConnected(first, second);
            second.book().write(List.of(network.addresses().getLast()), 1L);
            firstInbox.await("the removed member ends", _ -> !ofRemoved.told().isEmpty());
            assertEquals("finish: the member has been permanently removed from the cluster", ofRemoved.told().getFirst());
            assertFalse(second.transport().reaches(1));
            assertEquals(List.of(), control.told());
        }
    }

    @Test
    void memberIsIdentifiedAtTheFirstContact() throws IOException {
        try (TestNetwork.Member first = network.start(1, firstInbox, control)) {
            firstInbox.await("the other member is known", _ -> first.transport().reaches(2));
            assertFalse(first.transport().hasIdentified(2));
            try (TestNetwork.Member second = network.start(2, secondInbox, control)) {
                awaitConnected(first, second);
                assertTrue(first.transport().hasIdentified(2) && first.transport().acceptsProposalTerms(2));
            }
        }
    }

    @Test
    void hostNamesMayHaveUnderscores() throws IOException {
        FakePeerBook names = new FakePeerBook(network.addresses().getFirst(),
                new PeerAddress(2, List.of(URI.create("http://etcd_2" + HandNames.HERE + ":" + network.url(2).getPort()))));
        try (TestNetwork.Member first = network.start(1, firstInbox, control, names); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            awaitConnected(first, second);
        }
    }

    @Test
    void unknownMemberReceivesSingleMessages() throws IOException {
        FakePeerBook behind = new FakePeerBook(network.addresses().getFirst());
        try (TestNetwork.Member first = network.start(1, firstInbox, control, behind); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            firstInbox.await("the unknown member is learned", _ -> first.transport().reaches(2));
            assertFalse(first.transport().isConnected(2));
            first.transport().send(List.of(heartbeat(1, 2)));
            secondInbox.await("a single message", inbox -> inbox.messages().equals(List.of(heartbeat(1, 2))));
            // It asked for streams, and said how it wants snapshots.
            assertEquals("canonical", snapshotFrom(first));
            behind.write(network.addresses());
            awaitConnected(first, second);
            assertEquals("canonical", snapshotFrom(first));
        }
        assertEquals(List.of(), control.told());
    }

    /** A member that leaves takes the answer to this read as the proof that its proposals have arrived. */
    @Test
    void readRequestStaysBehindProposalsWithoutAStream() throws IOException {
        FakePeerBook behind = new FakePeerBook(network.addresses().getFirst());
        try (TestNetwork.Member first = network.start(1, firstInbox, control, behind); TestNetwork.Member _ = network.start(2, secondInbox, control)) {
            firstInbox.await("the unknown member is learned", _ -> first.transport().reaches(2));
            List<Message> sent = List.of(request(MessageType.PROPOSE, "a"), request(MessageType.PROPOSE, "b"), request(MessageType.READ_INDEX, "c"));

            first.transport().send(sent);

            secondInbox.await("all messages", inbox -> inbox.messages().size() == sent.size());
            assertEquals(sent, secondInbox.messages());
        }
    }

    private static Message request(MessageType type, String data) {
        return new Message(type, 2, 1, 0, 0, 0, List.of(new Entry(0, 0, EntryType.NORMAL, ByteString.copyFromUtf8(data))), 0, Snapshot.EMPTY, false, 0,
                ByteString.EMPTY);
    }

    /** Its state names the form. */
    private static FakeOutgoingSnapshot snapshot() {
        return FakeOutgoingSnapshot.inBothForms(new RandomMessages(1).snapshot(1, 2), "canonical".getBytes(StandardCharsets.UTF_8),
                "database".getBytes(StandardCharsets.UTF_8));
    }

    /** The state that the second member gets with a snapshot of the first. */
    private String snapshotFrom(TestNetwork.Member first) {
        FakeOutgoingSnapshot snapshot = snapshot();
        first.transport().sendSnapshot(snapshot);
        assertEquals(List.of(SnapshotOutcome.DELIVERED), snapshot.awaitOutcomes());
        return new String(secondInbox.snapshots().getLast().export(), StandardCharsets.UTF_8);
    }

    @Test
    void singleMessageStatesSnapshotFormat() throws IOException {
        try (TestNetwork.Member first = network.start(1, firstInbox, control);
                TestNetwork.Member second = network.start(2, secondInbox, control, new FakePeerBook())) {
            secondInbox.await("the first member has asked for streams", _ -> second.transport().reaches(1));
            assertEquals("database", snapshotFrom(first));
            second.transport().send(List.of(heartbeat(2, 1)));
            firstInbox.await("a single message", inbox -> inbox.messages().equals(List.of(heartbeat(2, 1))));
            assertEquals("canonical", snapshotFrom(first));
        }
    }

    @Test
    void databaseIsPreparedBeforeConnecting() throws IOException {
        FakePeerBook book = new FakePeerBook(network.addresses().getFirst(), new PeerAddress(2, List.of(NOBODY)));
        try (TestNetwork.Member first = network.start(1, firstInbox, control, book)) {
            FakeOutgoingSnapshot snapshot = snapshot();
            first.transport().sendSnapshot(snapshot);
            assertEquals(List.of(SnapshotOutcome.FAILED), snapshot.awaitOutcomes());
            assertTrue(snapshot.isPrepared());
        }
    }

    @Test
    void nextUrlIsTriedAfterFailure() throws IOException {
        FakePeerBook book = new FakePeerBook(network.addresses().getFirst(), new PeerAddress(2, List.of(NOBODY, network.url(2))));
        try (TestNetwork.Member first = network.start(1, firstInbox, control, book); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            awaitConnected(first, second);
            assertTrue(first.transport().connectedForNanos(2).orElse(-1) >= 0);
        }
    }

    @Test
    void sentAndReceivedBytesAreCounted() throws IOException {
        try (TestNetwork.Member first = network.start(1, firstInbox, control); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            awaitConnected(first, second);
            PeerTraffic toSecond = first.transport().traffic(2).orElseThrow();
            PeerTraffic fromFirst = second.transport().traffic(1).orElseThrow();
            long sent = toSecond.sentBytes();
            long received = fromFirst.receivedBytes();
            int frame = Long.BYTES + PeerMessages.encode(heartbeat(1, 2), Compat.V3_5).length;
            first.transport().send(List.of(heartbeat(1, 2)));
            secondInbox.await("the message", inbox -> inbox.messages().size() == 1);
            // The link's own heartbeats count too.
            secondInbox.await("it is counted", _ -> fromFirst.receivedBytes() >= received + frame && toSecond.sentBytes() >= sent + frame);
        }
    }

    @Test
    void peerIsReachedAtItsNewUrl() throws IOException {
        FakePeerBook book = new FakePeerBook(network.addresses().getFirst(), new PeerAddress(2, List.of(NOBODY)));
        try (TestNetwork.Member first = network.start(1, firstInbox, control, book); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            assertTrue(first.transport().reaches(2));
            assertTrue(first.transport().connectedForNanos(2).isEmpty());
            book.write(network.addresses());
            awaitConnected(first, second);
        }
    }

    @Test
    void urlOfWrongMemberStopsNeitherMember() throws IOException {
        FakePeerBook book = new FakePeerBook(network.addresses().getFirst(), new PeerAddress(3, network.addresses().getLast().urls()));
        try (TestNetwork.Member first = network.start(1, firstInbox, control, book); TestNetwork.Member _ = network.start(2, secondInbox, control)) {
            int before = firstInbox.unreachableReports(3);
            first.transport().send(List.of(heartbeat(1, 3)));
            firstInbox.await("the message is refused", inbox -> inbox.unreachableReports(3) > before);
            assertEquals(List.of(), secondInbox.messages());
            assertEquals(List.of(), control.told());
        }
    }

    @Test
    void memberRemovedFromBookIsUnreachable() throws IOException {
        try (TestNetwork.Member first = network.start(1, firstInbox, control); TestNetwork.Member second = network.start(2, secondInbox, control)) {
            awaitConnected(first, second);
            first.book().write(List.of(network.addresses().getFirst()), 2L);
            firstInbox.await("the member is forgotten", _ -> !first.transport().reaches(2));
            first.transport().send(List.of(heartbeat(1, 2)));
            firstInbox.await("and reported", inbox -> inbox.unreachableReports(2) > 0);
        }
    }

    /** A follower sends its leader nothing by which it would notice. */
    @Test
    void stoppedPeerIsReportedWithoutTraffic() throws IOException {
        try (TestNetwork.Member first = network.start(1, firstInbox, control)) {
            try (TestNetwork.Member second = network.start(2, secondInbox, control)) {
                awaitConnected(first, second);
                assertEquals(0, firstInbox.unreachableReports(2));
            }
            firstInbox.await("its end", inbox -> inbox.unreachableReports(2) > 0);
        }
    }

    @Test
    void portInUseStopsTheNode() throws IOException {
        try (ServerSocket taken = new ServerSocket(network.url(1).getPort(), 1, InetAddress.getLoopbackAddress());
                TestNetwork.Member _ = network.start(1, firstInbox, control)) {
            firstInbox.await("the node is stopped", _ -> !control.told().isEmpty());
            assertEquals(List.of("fail: listen tcp 127.0.0.1:" + taken.getLocalPort() + ": bind: address already in use"), control.told());
        }
    }
}
