package io.tenon.blackbox;

import static io.tenon.blackbox.Http2Frames.DATA;
import static io.tenon.blackbox.Http2Frames.END_HEADERS;
import static io.tenon.blackbox.Http2Frames.END_STREAM;
import static io.tenon.blackbox.Http2Frames.HEADERS;
import static io.tenon.blackbox.Http2Frames.SETTINGS;
import static io.tenon.blackbox.Http2Frames.frame;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.servers.FreePorts;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random oversized and malformed requests to every port of a node with a small heap. The node must not end, and must answer small requests all the time.
 * {@code -Plong} runs for ten minutes; {@code -Dtenon.test.seed} repeats the requests.
 */
class OversizedRequestsIT {
    private static final Duration TIME = Duration.ofSeconds(TestEffort.of(8, 600));
    private static final int CLIENTS = 4;
    private static final int MOST_REQUESTS = 200_000;

    @TempDir
    private Path directory;

    @Test
    void smallRequestsAreServedDespiteOversizedOnes() throws Exception {
        int peer = FreePorts.next();
        int metrics = FreePorts.next();
        long seed = Long.getLong("tenon.test.seed", 20_261_222);
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", "256m"), directory.resolve("node.etcd"), "--enable-v2=true",
                "--listen-peer-urls=http://127.0.0.1:" + peer, "--listen-metrics-urls=http://127.0.0.1:" + metrics);
                EtcdClient client = new EtcdClient(server); ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            long untilNanos = System.nanoTime() + TIME.toNanos();
            List<Future<Map<String, Integer>>> sent = new ArrayList<>();
            for (int number = 0; number < CLIENTS; number++) {
                sent.add(clients.submit(new OversizedRequests(new OversizedRequests.Ports(server.port(), peer, metrics), new Random(seed + number), untilNanos,
                        MOST_REQUESTS / CLIENTS)));
            }
            long slowestMillis = client.slowestMillisUntil(untilNanos);
            Map<String, Integer> all = new TreeMap<>();
            for (Future<Map<String, Integer>> one : sent) {
                one.get(1, TimeUnit.MINUTES).forEach((kind, count) -> all.merge(kind, count, Integer::sum));
            }
            System.err.printf("the slowest small put and range took %,d ms; seed %d, oversized requests %s, %,d MB resident%n", slowestMillis, seed, all,
                    server.usage().residentBytes() >> 20);
            assertTrue(server.isAlive(), () -> "the server has ended:\n" + server.log());
        }
    }

    /**
     * A client that sends random oversized, malformed and unfinished requests to all ports of a node, one after the other. It never cares about the answer, and
     * leaves many connections open behind it. One thread.
     */
    private static final class OversizedRequests implements Callable<Map<String, Integer>> {
        /** Larger than the limits of requests, as JSON and as protobuf. */
        private static final int MOST_BYTES = 4_200_000;
        private static final int MOST_MESSAGE_BYTES = 2_000_000;
        private static final int FRAME_BYTES = 16 << 10;
        private static final int MOST_OPEN = 150;
        private static final int ANSWER_MILLIS = 2000;
        private static final List<String> CALLS = List.of("KV/Txn", "KV/Put", "KV/Range", "Watch/Watch", "Lease/LeaseKeepAlive", "Auth/RoleGrantPermission",
                "Cluster/MemberAdd", "Lease/LeaseGrant");
        private static final List<String> JSON_PATHS = List.of("/v3/kv/txn", "/v3/kv/put", "/v3/auth/role/grant", "/v3/watch", "/v3/cluster/member/add");
        private static final List<String> PEER_PATHS = List.of("/raft", "/raft/snapshot", "/members", "/leases", "/leases/internal", "/tenon/renewals",
                "/version", "/members/hashkv");
        private static final List<String> PROBES = List.of("/metrics", "/health", "/readyz", "/nothing");

        private final Ports ports;
        private final Random random;
        private final long untilNanos;
        private final int most;
        private final Map<String, Attempt> attempts = new TreeMap<>();
        private final Queue<AutoCloseable> left = new ArrayDeque<>();
        private String cluster = "0";

        /** The three ports of a node, on the loopback address. */
        record Ports(int client, int peer, int metrics) {
        }

        private interface Attempt {
            void run() throws Exception;
        }

        /** @param most limit of requests */
        OversizedRequests(Ports ports, Random random, long untilNanos, int most) {
            this.ports = ports;
            this.random = random;
            this.untilNanos = untilNanos;
            this.most = most;
            attempts.put("grpc", () -> grpc(message(), "identity"));
            attempts.put("grpc-compressed", () -> grpc(gzip(new byte[random.nextInt(20) * 1_000_000]), "gzip"));
            attempts.put("grpc-nested", () -> grpc(nested(2 + random.nextInt(2)).toByteArray(), "identity"));
            attempts.put("grpc-unfinished", this::unfinished);
            attempts.put("watch-keys", this::watchers);
            attempts.put("json", () -> http(ports.client, "POST " + any(JSON_PATHS), "application/json", json()));
            attempts.put("websocket", this::webSocket);
            attempts.put("v2", this::v2);
            attempts.put("peer", this::peer);
            attempts.put("metrics", () -> http(ports.metrics, "POST " + any(PROBES), "text/plain", bytes()));
            attempts.put("heads", this::head);
        }

        /** Returns how many requests of each kind were sent. */
        @Override
        public Map<String, Integer> call() {
            List<String> kinds = List.copyOf(attempts.keySet());
            Map<String, Integer> sent = new TreeMap<>();
            for (int count = 0; count < most && System.nanoTime() - untilNanos < 0; count++) {
                String kind = any(kinds);
                try {
                    attempts.get(kind).run();
                } catch (Exception refused) {
                    // The node may refuse a request as it likes, or close the connection.
                    sent.merge("refused by a closed connection", 1, Integer::sum);
                }
                sent.merge(kind, 1, Integer::sum);
                while (left.size() > MOST_OPEN) {
                    close(left.remove());
                }
            }
            left.forEach(OversizedRequests::close);
            return sent;
        }

        private static void close(AutoCloseable open) {
            try {
                open.close();
            } catch (Exception closedAlready) {
                throw new AssertionError("closing a socket fails", closedAlready);
            }
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private int size(int most) {
            return random.nextInt(1 << random.nextInt(32 - Integer.numberOfLeadingZeros(most))) % most;
        }

        // --- Content.

        /** Many tiny fields, known and unknown, or nothing but noise. */
        private byte[] message() {
            byte[] element = any(List.of(new byte[] {0x0a, 0}, new byte[] {0x12, 0}, new byte[] {0x1a, 0}, new byte[] {0x12, 2, 0x0a, 0}, new byte[] {0x78, 1},
                    new byte[] {(byte) 0xf8, 1, 1}, new byte[] {(byte) 0x82, 2, 1, 'x'}, new byte[] {0x0a, 4, 0x3a, 0, 0x3a, 0}));
            return random.nextInt(8) == 0 ? bytes() : repeated(element, size(MOST_MESSAGE_BYTES));
        }

        private byte[] bytes() {
            byte[] noise = new byte[size(MOST_BYTES)];
            random.nextBytes(noise);
            return noise;
        }

        private static byte[] repeated(byte[] element, int size) {
            byte[] all = new byte[size / element.length * element.length];
            for (int at = 0; at < all.length; at += element.length) {
                System.arraycopy(element, 0, all, at, element.length);
            }
            return all;
        }

        /** A valid transaction with tens of thousands of ranges in a few levels. */
        private TxnRequest nested(int levels) {
            int width = 10 + random.nextInt(30);
            RequestOp op = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))).build();
            TxnRequest txn = TxnRequest.getDefaultInstance();
            for (int level = 0; level < levels; level++) {
                TxnRequest.Builder outer = TxnRequest.newBuilder();
                for (int number = 0; number < width; number++) {
                    outer.addSuccess(op);
                }
                txn = outer.build();
                op = RequestOp.newBuilder().setRequestTxn(txn).build();
            }
            return txn;
        }

        private static byte[] gzip(byte[] plain) throws IOException {
            var packed = new ByteArrayOutputStream();
            try (var out = new GZIPOutputStream(packed)) {
                out.write(plain);
            }
            return packed.toByteArray();
        }

        private byte[] json() {
            String element = any(List.of("{},", "[],", "1,", "{\"key\":\"\"},", "{\"request_range\":{}},", "{\"request_txn\":{\"success\":[{}]}},", "\"\","));
            String name = any(List.of("success", "compare", "failure", "peerURLs", "key", "perm", "unknown"));
            byte[] list = repeated(element.getBytes(ISO_8859_1), size(MOST_BYTES));
            byte[] end = (random.nextInt(4) == 0 ? "" : "{}]}").getBytes(ISO_8859_1);
            return Http2Frames.concat(("{\"" + name + "\":[").getBytes(ISO_8859_1), list, end);
        }

        // --- gRPC.

        private Socket connect(int port) throws IOException {
            Socket socket = new Socket();
            left.add(socket);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), ANSWER_MILLIS);
            return socket;
        }

        private OutputStream http2() throws IOException {
            OutputStream out = connect(ports.client).getOutputStream();
            out.write(Http2Frames.concat(Http2Frames.PREFACE, frame(SETTINGS, 0, 0, new byte[0])));
            return out;
        }

        private static byte[] prefixed(byte[] message, boolean compressed) {
            return ByteBuffer.allocate(5 + message.length).put((byte) (compressed ? 1 : 0)).putInt(message.length).put(message).array();
        }

        /** Sends more than a window at once; the rest is lost if the node does not read it. */
        private void grpc(byte[] message, String encoding) throws IOException {
            try (Socket socket = connect(ports.client)) {
                OutputStream out = socket.getOutputStream();
                out.write(Http2Frames.concat(Http2Frames.PREFACE, frame(SETTINGS, 0, 0, new byte[0]),
                        frame(HEADERS, END_HEADERS, 1, Http2Frames.callHeaders("etcdserverpb." + any(CALLS), encoding))));
                // Windows have a megabyte, so a larger message stays unfinished.
                send(out, 1, prefixed(message, encoding.equals("gzip")), true);
                socket.getInputStream().readNBytes(60);
            }
        }

        private static void send(OutputStream out, int stream, byte[] data, boolean end) throws IOException {
            int most = Math.min(data.length, 1 << 20);
            for (int at = 0; at < most; at += FRAME_BYTES) {
                int to = Math.min(most, at + FRAME_BYTES);
                out.write(frame(DATA, end && to == data.length ? END_STREAM : 0, stream, Arrays.copyOfRange(data, at, to)));
            }
        }

        /** Hundreds of calls on one connection, none of which sends its message to the end. */
        private void unfinished() throws IOException {
            OutputStream out = http2();
            int calls = size(1000) + 1;
            int messageBytes = any(List.of(0, 20_000, 60_000, 1_000_000));
            byte[] part = Arrays.copyOf(prefixed(new byte[messageBytes], false), messageBytes == 0 ? 0 : 1 + random.nextInt(FRAME_BYTES - 1));
            for (int call = 0; call < calls; call++) {
                out.write(frame(HEADERS, END_HEADERS, 2 * call + 1, Http2Frames.callHeaders("etcdserverpb." + any(CALLS), "identity")));
                out.write(frame(DATA, 0, 2 * call + 1, part));
            }
        }

        /** Watchers with keys of any size, on a stream that stays open, and requests for progress whose answers are never read. */
        private void watchers() throws IOException {
            OutputStream out = http2();
            out.write(frame(HEADERS, END_HEADERS, 1, Http2Frames.callHeaders("etcdserverpb.Watch/Watch", "identity")));
            byte[] key = new byte[size(900_000) + 1];
            random.nextBytes(key);
            byte[] create = WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(key))).build().toByteArray();
            for (long sent = 0; sent < 1 << 20; sent += create.length + 5) {
                send(out, 1, prefixed(create, false), false);
            }
        }

        // --- HTTP/1.1.

        private void http(int port, String request, String type, byte[] body) throws IOException {
            boolean unfinished = random.nextInt(5) == 0;
            Socket socket = connect(port);
            OutputStream out = socket.getOutputStream();
            out.write((request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: " + type + "\r\nX-Etcd-Cluster-ID: " + cluster
                    + "\r\nX-Server-Version: 3.5.16\r\nX-Min-Cluster-Version: 3.0.0\r\nX-Server-From: 1\r\nContent-Length: "
                    + (body.length + (unfinished ? 1 : 0)) + "\r\n\r\n").getBytes(ISO_8859_1));
            out.write(body);
            if (!unfinished) {
                String answer = new String(socket.getInputStream().readNBytes(300), ISO_8859_1);
                int id = answer.indexOf("X-Etcd-Cluster-Id: ");
                cluster = port == ports.peer && id >= 0 ? answer.substring(id).split("[ \r]")[1] : cluster;
                socket.close();
            }
        }

        private void webSocket() throws IOException {
            Socket socket = connect(ports.client);
            OutputStream out = socket.getOutputStream();
            out.write(("GET " + any(JSON_PATHS) + " HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n").getBytes(ISO_8859_1));
            socket.getInputStream().readNBytes(100);
            byte[] text = json();
            // A masked text frame whose mask is zero.
            out.write(ByteBuffer.allocate(14).put((byte) 0x81).put((byte) 0xff).putLong(text.length).putInt(0).array());
            out.write(text);
        }

        private void v2() throws IOException {
            String path = "/v2/keys/" + any(List.of("a", "a/".repeat(size(8000)), "x".repeat(size(60_000)), "?value=" + "%41".repeat(size(15_000))));
            byte[] body = repeated(any(List.of("value=a&", "%41", "a", "&", "value=%zz&")).getBytes(ISO_8859_1), size(MOST_BYTES));
            http(ports.client, any(List.of("PUT ", "POST ")) + any(List.of(path, "/v2/members", "/v2/auth/users/u")),
                    any(List.of("application/x-www-form-urlencoded", "application/json")), body);
        }

        private void peer() throws IOException {
            byte[] entries = repeated(new byte[] {0x3a, 0}, size(30_000_000));
            byte[] head = ByteBuffer.allocate(8).putLong(size(70_000_000)).array();
            byte[] body = any(List.of(entries, bytes(), Http2Frames.concat(head, bytes())));
            http(ports.peer, any(List.of("POST ", "POST ", "GET ")) + any(PEER_PATHS), "application/protobuf", body);
        }

        /** The beginning of a request that is never complete. */
        private void head() throws IOException {
            List<Socket> sockets = new ArrayList<>();
            for (int count = random.nextInt(10); count >= 0; count--) {
                sockets.add(connect(any(List.of(ports.client, ports.peer, ports.metrics))));
            }
            byte[] head = ("GET /health HTTP/1.1\r\nHost: localhost\r\n" + "X-Padding: some\r\n".repeat(size(4000)) + "X").getBytes(ISO_8859_1);
            for (Socket socket : sockets) {
                socket.getOutputStream().write(head);
            }
        }
    }
}
