package io.tenon.chaos.load;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.tenon.chaos.history.ClientAction;
import io.tenon.chaos.history.Outcome;
import io.tenon.chaos.member.MemberClient;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** The outcomes of writes without an answer. */
class KvCallsTest {
    private static final ClientAction WRITE = new ClientAction.Put("key", "value");

    @Test
    void refusedConnectionMeansNoEffect() throws IOException {
        try (MemberClient nobody = new MemberClient("127.0.0.1:" + FreePorts.next())) {
            assertInstanceOf(Outcome.Failed.class, KvCalls.act(nobody, WRITE));
        }
    }

    @Test
    void closedConnectionMeansUnknownEffect() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
             MemberClient client = new MemberClient("127.0.0.1:" + listening.getLocalPort())) {
            Thread.ofVirtual().start(() -> takeAndClose(listening));
            assertInstanceOf(Outcome.Unknown.class, KvCalls.act(client, WRITE));
        }
    }

    private static void takeAndClose(ServerSocket listening) {
        try {
            listening.accept().close();
        } catch (IOException closed) {
            // The test is over.
        }
    }
}
