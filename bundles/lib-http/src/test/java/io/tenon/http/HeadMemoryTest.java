package io.tenon.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Asks about a real connection, whose server begins its answer only after the body. There is no memory, so each byte that counts as a head is refused. */
@Timeout(60)
class HeadMemoryTest {
    private static final String POST = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n";

    private final HeadMemory memory = new HeadMemory(_ -> false, () -> { });
    private final Server server = JettySetup.newServer("test", 8, 1);
    private final ServerConnector connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(JettySetup.configuration()));
    private Socket client;
    private BufferedReader answers;

    @BeforeEach
    void connect() throws Exception {
        connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        server.addConnector(connector);
        server.setHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                Content.Source.consumeAll(request, callback);
                return true;
            }
        });
        server.start();
        client = new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort());
        answers = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.stop();
    }

    private void exchange(String sent, String status) throws IOException {
        client.getOutputStream().write(sent.getBytes(US_ASCII));
        assertEquals("HTTP/1.1 " + status, answers.readLine());
        for (String line = answers.readLine(); !"".equals(line); line = answers.readLine()) {
            assertNotNull(line);
        }
    }

    private Connection connection() {
        return SlowHeads.http(connector.getConnectedEndPoints().iterator().next());
    }

    private boolean mayWaitAfter(int bytes) {
        memory.read(bytes);
        return memory.mayWait(connection());
    }

    /** The client may have the answer before the server has noted its end. */
    private void finishRequest() throws IOException, InterruptedException {
        exchange("x", "200 OK");
        while (!SlowHeads.waitsForRequest(connection())) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    @Test
    void bodyAfterAnInterimAnswerIsNoHead() throws Exception {
        for (int request = 0; request < 2; request++) {
            exchange(POST, "100 Continue");
            assertTrue(mayWaitAfter(POST.length()));
            assertTrue(mayWaitAfter(1 << 20));
            finishRequest();
        }
    }

    @Test
    void onlyBytesAfterTheAnswerCountAsTheNextHead() throws Exception {
        exchange(POST, "100 Continue");
        assertTrue(mayWaitAfter(POST.length()));
        finishRequest();
        assertTrue(mayWaitAfter(1 << 20), "the end of the body");
        assertFalse(mayWaitAfter(1), "the next head");
    }
}
