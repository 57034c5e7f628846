package io.tenon.blackbox;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests as a browser sends them for web pages, byte by byte. */
class CrossOriginIT {
    private static final String FOREIGN = "Origin: http://evil.example\r\nSec-Fetch-Site: cross-site\r\n";
    private static final String LOCAL = "Origin: http://localhost:3000\r\nSec-Fetch-Site: same-site\r\n";
    private static final String LANGUAGE = "Accept-Language: en-US,en;q=0.9\r\n";
    private static final String PUT = "{\"key\":\"YQ==\",\"value\":\"YQ==\"}";
    @TempDir
    private Path folder;

    /** The answer to a request; the beginning of its first line is the status. */
    private static String ask(int port, String line, String headers, String body) throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.setSoTimeout(30_000);
            String host = headers.contains("Host:") ? "" : "Host: 127.0.0.1:" + port + "\r\n";
            String connection = "Connection: close" + (headers.contains("Upgrade:") ? ", Upgrade" : "") + "\r\n";
            client.getOutputStream().write((line + " HTTP/1.1\r\n" + host + headers + connection + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                    .getBytes(US_ASCII));
            return new String(client.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private static int status(int port, String line, String headers, String body) throws IOException {
        return Integer.parseInt(ask(port, line, headers, body).split(" ")[1]);
    }

    @Test
    void crossOriginRequestsAreRefused() throws IOException {
        int metrics = FreePorts.next();
        int peers = FreePorts.next();
        try (TenonServer node = TenonServer.start(folder.resolve("default.etcd"), new InitialCluster(Map.of("default", "http://127.0.0.1:" + peers))
                .flags("default", "--enable-v2", "--listen-metrics-urls=http://127.0.0.1:" + metrics))) {
            int port = node.port();
            String text = "Content-Type: text/plain\r\n";
            String form = "Content-Type: application/x-www-form-urlencoded\r\n";
            String socket = "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: IYI5f/gXyCUJ/dIk5l6k9w==\r\n";
            assertEquals(403, status(port, "POST /v3/kv/put", FOREIGN + text, PUT));
            assertEquals(403, status(port, "POST /v2/keys/a", FOREIGN + form, "value=1"));
            assertEquals(403, status(port, "GET /v3/watch", "Origin: http://evil.example\r\n" + socket, ""));
            assertFalse(ask(port, "OPTIONS /v3/kv/put", FOREIGN, "").contains("Access-Control"));
            assertEquals(403, status(metrics, "GET /metrics", FOREIGN, ""));
            assertEquals(403, status(peers, "POST /members/promote/1", FOREIGN + text, ""));
            String rebound = "Host: evil.example:";
            assertTrue(ask(port, "GET /v2/keys", rebound + port + "\r\n" + LANGUAGE, "").contains("--host-whitelist=\"evil.example,"));
            assertEquals(421, status(port, "POST /v3/kv/range", rebound + port + "\r\nOrigin: http://evil.example:" + port + "\r\n", PUT));
            assertEquals(421, status(metrics, "GET /metrics", rebound + metrics + "\r\n" + LANGUAGE, ""));
            assertEquals(403, status(peers, "GET /members", rebound + peers + "\r\n" + LANGUAGE, ""));

            assertTrue(ask(port, "POST /v3/kv/put", LOCAL + LANGUAGE, PUT).contains("Access-Control-Allow-Origin: *"));
            assertEquals(200, status(port, "POST /v3/kv/range", "", PUT));
            assertEquals(200, status(port, "GET /v2/keys", "Host: etcd.example.net:2379\r\n", ""), "no browser");
            assertEquals(200, status(peers, "GET /members", "", ""));
            assertEquals(200, status(metrics, "GET /metrics", LANGUAGE, ""));
        }
    }

    @Test
    void allowedOriginsAreServed() throws IOException {
        for (String flag : List.of("--cors=*", "--cors=http://evil.example")) {
            try (TenonServer node = TenonServer.start(folder.resolve("cors" + flag.length() + ".etcd"), flag)) {
                assertEquals(200, status(node.port(), "POST /v3/kv/put", FOREIGN, PUT), flag);
                assertTrue(ask(node.port(), "OPTIONS /v3/kv/put", FOREIGN, "").contains("Access-Control-Allow-Origin: "), flag);
            }
        }
        try (TenonServer node = TenonServer.start(folder.resolve("hosts.etcd"), "--host-whitelist=*")) {
            assertEquals(200, status(node.port(), "GET /version", "Host: evil.example:2379\r\n" + LANGUAGE, ""));
            assertEquals(403, status(node.port(), "GET /version", FOREIGN, ""));
        }
    }
}
