package io.tenon.blackbox.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.SharedServer;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.V2Client.Call;
import io.tenon.servers.Await;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Many clients of the v2 API at once, and one that does not read. */
class V2ManyClientsIT {
    private static final int CLIENTS = TestEffort.of(2_000, 10_000);
    private static final int CHILDREN = TestEffort.of(2_500, 10_000);
    /** Concurrent puts share a sync of the log. */
    private static final int WRITERS = 25;
    private static final Call ALL = Call.get("/v2/keys/?recursive=true");

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer("--enable-v2");
    private static final TenonServer SERVER = SHARED.server();
    private static final V2Client CLIENT = new V2Client(SERVER.endpoint());

    @AfterAll
    static void disconnect() {
        CLIENT.close();
    }

    private static SocketChannel connect() throws IOException {
        return SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), SERVER.port()));
    }

    private static void send(SocketChannel channel, String method, String path) throws IOException {
        channel.write(ByteBuffer.wrap((method + " " + path + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.US_ASCII)));
    }

    private static SocketChannel ask(String path) throws IOException {
        SocketChannel channel = connect();
        send(channel, "GET", path);
        return channel;
    }

    private static String readUntil(SocketChannel channel, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
        int looked = 0;
        while (text.indexOf(end, looked) < 0 && channel.read(buffer) >= 0) {
            looked = Math.max(0, text.length() - end.length());
            text.append(StandardCharsets.US_ASCII.decode(buffer.flip()));
            buffer.clear();
        }
        return text.toString();
    }

    private static long watchers() throws InterruptedException {
        return Long.parseLong(CLIENT.send(Call.get("/v2/stats/store")).body().replaceFirst(".*\"watchers\":(\\d+).*", "$1"));
    }

    @Test
    void allWaitingClientsAreNotified() throws Exception {
        List<SocketChannel> crowd = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            crowd.add(ask("/v2/keys/key" + i % 10 + "?wait=true"));
        }
        for (SocketChannel each : crowd) {
            assertTrue(readUntil(each, "\r\n\r\n").startsWith("HTTP/1.1 200"));
        }
        assertEquals(CLIENTS, watchers());
        for (int i = 0; i < 10; i++) {
            assertEquals(201, CLIENT.send(Call.of("PUT", "/v2/keys/key" + i, "value=now")).status());
        }
        for (SocketChannel each : crowd) {
            assertTrue(readUntil(each, "0\r\n\r\n").contains("\"value\":\"now\""));
            each.close();
        }
        assertEquals(0, watchers());
    }

    @Test
    void slowAndDisconnectedClientsAreDropped() throws Exception {
        try (SocketChannel slow = ask("/v2/keys/big?wait=true&stream=true")) {
            readUntil(slow, "\r\n\r\n");
            try (SocketChannel leaver = ask("/v2/keys/none?wait=true")) {
                readUntil(leaver, "\r\n\r\n");
            }
            String value = "value=" + "x".repeat(100_000);
            String first = CLIENT.send(Call.of("PUT", "/v2/keys/big", value)).body();
            long index = Long.parseLong(first.replaceFirst("(?s).*\"modifiedIndex\":(\\d+).*", "$1"));
            for (int i = 1; i < 200 && watchers() > 0; i++) {
                CLIENT.send(Call.of("PUT", "/v2/keys/big", value));
            }
            Await.value("no watchers", V2ManyClientsIT::watchers, watchers -> watchers == 0);
            // The events that it has not missed are still available.
            assertTrue(readUntil(slow, "0\r\n\r\n").contains("\"modifiedIndex\":" + (index + 15) + ","));
        }
    }

    @Test
    void keysSurviveEngineSwapAndRestart() throws Exception {
        unusualKeysAreStoredOrRefused();
        assertEquals(201, CLIENT.send(Call.of("PUT", "/v2/keys/dir/key", "value=kept")).status());
        String before = CLIENT.send(ALL).body();
        SERVER.shell().run("storage swap rocksdb --wait").ok();
        assertEquals(before, CLIENT.send(ALL).body());
        SERVER.stop();
        SERVER.start();
        assertEquals(before, CLIENT.send(ALL).body());
        assertEquals(200, CLIENT.send(Call.get("/v2/keys/foo")).status());
    }

    private static void unusualKeysAreStoredOrRefused() throws Exception {
        // etcd treats such a path as a member's attributes, wherever it is.
        assertEquals(500, CLIENT.send(Call.of("PUT", "/v2/keys/0/members/1/attributes", "value=%7B%7D")).status());
        assertEquals(201, CLIENT.send(Call.of("PUT", "/v2/keys/foo", "value=1")).status());
        assertEquals(404, CLIENT.send(Call.of("DELETE", "/v2/keys/foo;bak", "")).status());
        assertEquals(500, CLIENT.send(Call.of("PUT", "/v2/keys" + "/x".repeat(200), "value=1")).status());
        assertEquals(500, CLIENT.send(Call.of("PUT", "/v2/keys/" + "x".repeat(5000), "value=1")).status());
        assertEquals(201, CLIENT.send(Call.of("PUT", "/v2/keys" + "/x".repeat(90), "value=1")).status());
        assertEquals(200, CLIENT.send(Call.get("/v2/keys/?recursive=true&quorum=true")).status());
        String longName = "x".repeat(70_000);
        assertEquals(400, CLIENT.send(Call.of("PUT", "/v2/auth/users/al", "{\"user\":\"" + longName + "\"}")).status());
    }

    @Test
    void keysOfClientsCannotCreateUsers() throws Exception {
        CLIENT.send(Call.of("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"p\"}"));
        CLIENT.send(Call.of("PUT", "/v2/auth/users/al", "{\"user\":\"al\",\"password\":\"known\"}"));
        assertEquals(200, CLIENT.send(Call.of("PUT", "/v2/auth/enable", "")).status());
        // A record like that of a user, with a password that the client knows.
        String hash = "$2a$06$DCq7YPn5Rq63x1Lad4cll.TV4S6ytwfsfvkgY8jIucDrjc8deX1s.".replace("$", "%24").replace("/", "%2F");
        CLIENT.send(Call.of("PUT", "/v2/keys/login", "value=%7B%22user%22%3A%22..%2F..%2F1%2Flogin%22%2C%22password%22%3A%22" + hash
                + "%22%2C%22roles%22%3A%5B%22root%22%5D%7D"));
        assertEquals(401, CLIENT.send(new Call("GET", "/v2/auth/users", "", "../../1/login:")).status());
        assertEquals(200, CLIENT.send(new Call("GET", "/v2/auth/users", "", "root:p")).status());
        assertEquals(200, CLIENT.send(new Call("DELETE", "/v2/auth/enable", "", "root:p")).status());
    }

    @Test
    void largeDirectoryIsListed() throws Exception {
        List<SocketChannel> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(connect());
        }
        for (int first = 0; first < CHILDREN; first += WRITERS) {
            for (int i = 0; i < WRITERS; i++) {
                send(writers.get(i), "PUT", "/v2/keys/many/key" + (first + i) + "?value=" + (first + i));
            }
            for (SocketChannel writer : writers) {
                readUntil(writer, "}\n");
            }
        }
        for (SocketChannel writer : writers) {
            writer.close();
        }
        String all = CLIENT.send(Call.get("/v2/keys/many")).body();
        assertEquals(CHILDREN, all.split("\"key\":\"/many/key", -1).length - 1);
    }
}
