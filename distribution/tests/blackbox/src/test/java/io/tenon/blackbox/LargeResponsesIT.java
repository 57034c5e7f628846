package io.tenon.blackbox;

import static io.tenon.blackbox.EtcdClient.ZERO;
import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.harness.RawCalls;
import io.tenon.testkit.TestEffort;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest.SortTarget;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that request more than the server's heap can hold, at random and all at once: some read the answer, some leave, some never read. The server must
 * not crash, must answer small requests all the time, and must start again with an equally small heap.
 */
class LargeResponsesIT {
    private static final String HEAP = "256m";
    private static final Duration TIME = Duration.ofSeconds(TestEffort.of(8, 300));
    private static final int GREEDY = 6;
    private static final int LARGE_VALUES = 250;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int SMALL_VALUES = 20_000;
    private static final int SMALL_BYTES = 1000;
    private static final int A_TRANSACTION = 100;
    /** Streams that a greedy client leaves open without reading. */
    private static final int MOST_DEAF = 5;
    private static final RangeRequest ALL = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    private static final RangeRequest LIST = RangeRequest.newBuilder().setKey(bytes("list/")).setRangeEnd(bytes("list0")).build();

    @TempDir
    private Path directory;
    /** Limits the answers that this process holds at once. */
    private final Semaphore taking = new Semaphore(2);

    private TenonServer start() {
        return TenonServer.startWith(Map.of("TENON_HEAP", HEAP), directory.resolve("node.etcd"));
    }

    @Test
    void smallHeapSurvivesLargeResponses() throws Exception {
        try (TenonServer server = start(); EtcdClient client = new EtcdClient(server)) {
            fill(client);
        }
        long seed = Long.getLong("tenon.test.seed", 20_261_221);
        try (TenonServer server = start(); EtcdClient client = new EtcdClient(server); ExecutorService greedy = Executors.newFixedThreadPool(GREEDY)) {
            long until = System.nanoTime() + TIME.toNanos();
            List<Future<Integer>> asked = new ArrayList<>();
            for (int number = 0; number < GREEDY; number++) {
                Greedy one = new Greedy(server, new Random(seed + number), until);
                asked.add(greedy.submit(one));
            }
            long slowestMillis = client.slowestMillisUntil(until);
            int calls = 0;
            for (Future<Integer> count : asked) {
                calls += count.get(1, TimeUnit.MINUTES);
            }
            System.err.printf("%,d large questions, seed %d: the slowest small request took %,d ms, %,d MB resident%n", calls, seed,
                    slowestMillis, server.usage().residentBytes() >> 20);
            assertTrue(server.isAlive(), () -> "the server has ended:\n" + server.log());
        }
    }

    private static void fill(EtcdClient client) throws Exception {
        byte[] value = new byte[LARGE_BYTES];
        Random random = new Random(1);
        for (int number = 0; number < LARGE_VALUES; number++) {
            random.nextBytes(value);
            client.putOk("large/" + number, ByteString.copyFrom(value));
        }
        ByteString small = ByteString.copyFrom(value, 0, SMALL_BYTES);
        for (int number = 0; number < SMALL_VALUES; number += A_TRANSACTION) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int key = number; key < number + A_TRANSACTION; key++) {
                puts.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("list/" + key, small)));
            }
            client.ok("KV/Txn", puts.build());
        }
    }

    /** A client that requests everything. */
    private final class Greedy implements Callable<Integer> {
        private final TenonServer server;
        private final Random random;
        private final long until;
        private final Queue<RawCalls.Stream> deaf = new ArrayDeque<>();

        Greedy(TenonServer server, Random random, long until) {
            this.server = server;
            this.random = random;
            this.until = until;
        }

        @Override
        public Integer call() throws Exception {
            int asked = 0;
            try (RawCalls calls = new RawCalls(server.endpoint())) {
                while (System.nanoTime() - until < 0) {
                    ask(calls);
                    asked++;
                }
            }
            return asked;
        }

        private void ask(RawCalls calls) throws Exception {
            switch (random.nextInt(7)) {
                case 0 -> take(calls, "KV/Range", LIST.toBuilder().setSortTarget(SortTarget.forNumber(random.nextInt(5))).build());
                case 1 -> take(calls, "KV/RangeStream", LIST);
                case 2 -> manyOf(calls, "large/" + random.nextInt(LARGE_VALUES));
                case 3 -> leave(calls, "KV/Range", ALL);
                case 4 -> leave(calls, "KV/Txn", everythingOften());
                case 5 -> leave(calls, "Watch/Watch", WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ZERO)
                        .setRangeEnd(ZERO).setStartRevision(1).setPrevKv(true)).build());
                default -> take(calls, "KV/Put", PutRequest.newBuilder().setKey(bytes("large/" + random.nextInt(LARGE_VALUES))).setPrevKv(true)
                        .setValue(ByteString.copyFrom(new byte[LARGE_BYTES])).build());
            }
        }

        private static TxnRequest everythingOften() {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int time = 0; time < 8; time++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestRange(LIST));
            }
            return txn.build();
        }

        /** Reads the answer, whatever it contains. */
        private void take(RawCalls calls, String method, MessageLite request) throws Exception {
            taking.acquire();
            try {
                calls.begin(method, request.toByteArray()).end();
            } finally {
                taking.release();
            }
        }

        private void manyOf(RawCalls calls, String key) throws Exception {
            taking.acquire();
            try {
                byte[] get = RangeRequest.newBuilder().setKey(bytes(key)).build().toByteArray();
                List<RawCalls.Pending> pending = new ArrayList<>();
                for (int time = 0; time < 50; time++) {
                    pending.add(calls.begin("KV/Range", get));
                }
                for (RawCalls.Pending one : pending) {
                    one.end();
                }
            } finally {
                taking.release();
            }
        }

        /** Sends a request and does not read the answer; cancels the oldest of such calls. */
        private void leave(RawCalls calls, String method, MessageLite request) throws Exception {
            RawCalls.Stream stream = calls.unreadStream(method);
            stream.send(request.toByteArray());
            stream.halfClose();
            deaf.add(stream);
            if (deaf.size() > MOST_DEAF) {
                deaf.remove().cancel();
            }
            TimeUnit.MILLISECONDS.sleep(random.nextInt(200));
        }
    }
}
