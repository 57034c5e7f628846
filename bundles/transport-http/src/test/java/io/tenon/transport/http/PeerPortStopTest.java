package io.tenon.transport.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.testkit.state.FailingNodeControl;
import io.tenon.testkit.transport.RecordingInbox;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that stops while its peers dial it, as they do when it has just closed their streams. */
class PeerPortStopTest {

    private static final int STOPS = 40;
    private static final int MAX_CONNECTIONS = 40;

    @TempDir
    private Path folder;

    /** A connection that is left open blocks the test. The deadline comes before the port's idle timeout could close it. */
    @Test
    @Timeout(90)
    void socketFileIsRemovedAndEveryConnectionIsClosed() throws Exception {
        TestNetwork network = new TestNetwork(List.of(1L), folder);
        Path file = folder.resolve("m1");
        RecordingInbox inbox = new RecordingInbox();
        for (int stop = 0; stop < STOPS; stop++) {
            CompletableFuture<List<SocketChannel>> dialed;
            try (TestNetwork.Member _ = network.start(1, inbox, FailingNodeControl.INSTANCE)) {
                inbox.await("the port is open", _ -> Files.exists(file));
                dialed = CompletableFuture.supplyAsync(() -> dialUntilRefused(file));
            }
            assertFalse(Files.exists(file), "The file was left at stop " + stop);
            for (SocketChannel connection : dialed.get()) {
                try (connection) {
                    awaitEnd(connection);
                }
            }
        }
    }

    private static List<SocketChannel> dialUntilRefused(Path file) {
        List<SocketChannel> connections = new ArrayList<>();
        try {
            while (connections.size() < MAX_CONNECTIONS) {
                connections.add(SocketChannel.open(UnixDomainSocketAddress.of(file)));
            }
            return connections;
        } catch (IOException refused) {
            return connections;
        }
    }

    private static void awaitEnd(SocketChannel connection) throws IOException {
        try {
            assertEquals(-1, connection.read(ByteBuffer.allocate(1)));
        } catch (SocketException reset) {
            // The connection was still in the system's queue.
        }
    }
}
