package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Notices a change that makes requests cost more, on machines that are too busy to tell it by time. {@code request-costs.txt} has the figures. */
class RequestCostIT {
    private static final int KEYS = 500;
    private static final int REQUESTS = 250;
    private static final int LOOKS = 5;
    private static final int PAUSES = 2;
    private static final int SAMPLES = 5;
    private static final int ROUNDS = 30;
    /** A new node has other things to do for some seconds, in which a fast machine is through with all rounds. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** A slow round includes more periodic allocations, and another test class may slow the rounds for minutes. */
    private static final long ALLOCATION_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);
    private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

    // Figures must not depend on when the JVM optimizes, on the number of cores, or on commits of the storage engine, which come by time.
    private static final Map<String, String> ENVIRONMENT = Map.of("TENON_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Dtenon.threads=shared");
    private static final String[] FLAGS = {"--backend-batch-interval=1h", "--backend-batch-limit=1000000"};

    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer(ENVIRONMENT, FLAGS);
    private static final EtcdClient CLIENT = SHARED.client();
    private static Target single;

    /** @param look what a look at the counts of the servers costs */
    private record Target(List<TenonServer> servers, EtcdClient client, RequestWork look) {

        static Target filled(List<TenonServer> servers, EtcdClient client) throws Exception {
            IntStream.range(0, KEYS).forEach(number -> client.ok("KV/Put", put(number)));
            RequestWork look = lookAt(servers);
            for (int more = 1; more < LOOKS; more++) {
                look = look.least(lookAt(servers));
            }
            return new Target(servers, client, look);
        }

        /**
         * Leaves each key of a round with two revisions. A write copies a leaf of the index, which grows with the history of its keys. Each round would
         * otherwise cost more than the one before, and a busy machine needs more rounds.
         */
        void resetHistory() throws Exception {
            client.compact(client.putOk("cost/compacted", VALUE));
            IntStream.range(0, REQUESTS).forEach(number -> client.ok("KV/Put", put(number)));
        }
    }

    @BeforeAll
    static void fill() throws Exception {
        single = Target.filled(List.of(SHARED.server()), CLIENT);
    }

    private static RequestWork lookAt(List<TenonServer> servers) throws Exception {
        RequestWork before = RequestWork.sumOf(servers);
        return RequestWork.sumOf(servers).minus(before);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format("cost/%027d", number % KEYS));
    }

    private static PutRequest put(int number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build();
    }

    private static TxnRequest txn(int number) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(number, number + 4).forEach(each -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(each))));
        return txn.build();
    }

    @Test
    void putStaysWithinBudget() throws Exception {
        check(single, "put", "KV/Put", RequestCostIT::put);
    }

    @Test
    void linearizableRangeStaysWithinBudget() throws Exception {
        check(single, "range", "KV/Range", number -> RangeRequest.newBuilder().setKey(key(number)).build());
    }

    @Test
    void txnStaysWithinBudget() throws Exception {
        check(single, "txn-of-4-puts", "KV/Txn", RequestCostIT::txn);
    }

    @Test
    void requestsThroughAFollowerStayWithinBudget(@TempDir Path folder) throws Exception {
        InitialCluster cluster = InitialCluster.of("m1", "m2", "m3");
        // Heartbeats cost by time, so they would count for more on a slow machine.
        String[] flags = Stream.concat(Stream.of(FLAGS), Stream.of("--heartbeat-interval=1000", "--election-timeout=5000")).toArray(String[]::new);
        try (TenonServer first = TenonServer.launchWith(ENVIRONMENT, folder.resolve("m1"), cluster.flags("m1", flags));
                TenonServer second = TenonServer.launchWith(ENVIRONMENT, folder.resolve("m2"), cluster.flags("m2", flags));
                TenonServer third = TenonServer.launchWith(ENVIRONMENT, folder.resolve("m3"), cluster.flags("m3", flags))) {
            List<TenonServer> members = List.of(first, second, third);
            members.forEach(TenonServer::awaitReady);
            boolean firstLeads = MetricsScrape.of("http://" + first.endpoint()).value("etcd_server_is_leader") == 1;
            try (EtcdClient client = new EtcdClient(firstLeads ? second : first)) {
                Target follower = Target.filled(members, client);
                check(follower, "put-of-3", "KV/Put", RequestCostIT::put);
                check(follower, "range-of-3", "KV/Range", number -> RangeRequest.newBuilder().setKey(key(number)).build());
            }
        }
    }

    /** Other work of the process only adds to what requests cost, so the least of some rounds is nearest to the truth. */
    private static void check(Target target, String name, String method, IntFunction<MessageLite> request) throws Exception {
        RequestWork budget = RequestWork.budget(name);
        long until = System.nanoTime() + PATIENCE_NANOS;
        RequestWork least = measure(target, method, request);
        for (int round = 1; !least.above(budget.withoutAllocations()).isEmpty() && (round < ROUNDS || System.nanoTime() - until < 0); round++) {
            least = least.least(measure(target, method, request));
        }
        // The other kinds get no more rounds, because a busy machine has fewer waits and would hide an added one.
        long startNanos = System.nanoTime();
        while (!least.above(budget.allocations()).isEmpty() && System.nanoTime() - startNanos < ALLOCATION_TIMEOUT_NANOS) {
            // A difference can also be too low, so the median counts.
            List<RequestWork> samples = new ArrayList<>();
            while (samples.size() < SAMPLES) {
                samples.add(allocationsBeyondIdle(target, method, request));
            }
            samples.sort(Comparator.comparing(sample -> sample.work.get(RequestWork.Kind.ALLOCATED)));
            least = least.least(samples.get(SAMPLES / 2));
        }
        System.out.println(name + " costs " + least.work + ", and its budget is " + budget.work);
        List<String> above = least.above(budget);
        assertTrue(above.isEmpty(), () -> "a " + name + " costs more than it did: " + String.join(", ", above) + ". If the change is worth that, raise the "
                + "figures in request-costs.txt. If not, look for what it added: a flight recording of the node (jcmd PID JFR.start settings=profile) "
                + "tells which lines allocate and which threads wait.");
    }

    /** Subtracts what the servers allocate in the same time without requests. That is the least of several pauses, so that a rare task hides no growth. */
    private static RequestWork allocationsBeyondIdle(Target target, String method, IntFunction<MessageLite> request) throws Exception {
        target.resetHistory();
        RequestWork before = RequestWork.sumOf(target.servers);
        long startNanos = System.nanoTime();
        IntStream.range(0, REQUESTS).forEach(number -> target.client.ok(method, request.apply(number)));
        long tookNanos = System.nanoTime() - startNanos;
        RequestWork busy = RequestWork.sumOf(target.servers).minus(before);
        RequestWork idle = busy;
        for (int pause = 0; pause < PAUSES; pause++) {
            RequestWork begin = RequestWork.sumOf(target.servers);
            TimeUnit.NANOSECONDS.sleep(tookNanos);
            RequestWork one = RequestWork.sumOf(target.servers).minus(begin);
            idle = pause == 0 ? one : idle.least(one);
        }
        return busy.minus(idle).dividedBy(REQUESTS).allocations();
    }

    private static RequestWork measure(Target target, String method, IntFunction<MessageLite> request) throws Exception {
        target.resetHistory();
        RequestWork before = RequestWork.sumOf(target.servers);
        IntStream.range(0, REQUESTS).forEach(number -> target.client.ok(method, request.apply(number)));
        return RequestWork.sumOf(target.servers).minus(before).minus(target.look).dividedBy(REQUESTS);
    }

    /**
     * Counted work of a server.
     *
     * @param work by kind: of the whole process since its start, or for one request
     */
    private record RequestWork(Map<Kind, Double> work) {
        private static final double TOLERANCE = 1.1;

        /** The columns of {@code request-costs.txt}, which explains them. */
        enum Kind {
            ALLOCATED,
            SYNCS,
            WRITES,
            WAITS
        }

        /** What {@code request-costs.txt} allows a request; kinds without a figure are absent. */
        static RequestWork budget(String request) throws IOException {
            try (var in = RequestWork.class.getResourceAsStream("/request-costs.txt")) {
                String[] figures = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> line.startsWith(request + " ")).findFirst()
                        .orElseThrow().split("\\s+");
                Map<Kind, Double> work = new EnumMap<>(Kind.class);
                for (Kind kind : Kind.values()) {
                    String figure = figures[kind.ordinal() + 1];
                    if (!figure.equals("-")) {
                        work.put(kind, Double.parseDouble(figure));
                    }
                }
                return new RequestWork(work);
            }
        }

        static RequestWork sumOf(List<TenonServer> servers) throws Exception {
            Map<Kind, Double> sum = new EnumMap<>(Kind.class);
            for (TenonServer server : servers) {
                soFar(server).work.forEach((kind, figure) -> sum.merge(kind, figure, Double::sum));
            }
            return new RequestWork(sum);
        }

        /** All work of a process since its start. */
        static RequestWork soFar(TenonServer server) throws Exception {
            MetricsScrape now = MetricsScrape.of("http://" + server.endpoint());
            Path process = Path.of("/proc", Long.toString(server.pid()));
            double waits = 0;
            for (Path thread : threads(process)) {
                waits += figure(thread.resolve("status"), "voluntary_ctxt_switches:");
            }
            return new RequestWork(Map.of(Kind.ALLOCATED, now.value("jvm_memory_allocated_bytes_total"),
                    Kind.SYNCS, now.value("etcd_disk_wal_fsync_duration_seconds_count"),
                    Kind.WRITES, figure(process.resolve("io"), "syscw:"), Kind.WAITS, waits));
        }

        private static List<Path> threads(Path process) throws IOException {
            try (Stream<Path> threads = Files.list(process.resolve("task"))) {
                return threads.toList();
            }
        }

        private static double figure(Path file, String name) throws IOException {
            try {
                String line = Files.readAllLines(file).stream().filter(one -> one.startsWith(name)).findFirst().orElseThrow();
                return Double.parseDouble(line.substring(name.length()));
            } catch (NoSuchFileException threadHasEnded) {
                return 0;
            }
        }

        RequestWork minus(RequestWork other) {
            Map<Kind, Double> difference = new EnumMap<>(work);
            other.work.forEach((kind, figure) -> difference.merge(kind, -figure, Double::sum));
            return new RequestWork(difference);
        }

        RequestWork dividedBy(int requests) {
            Map<Kind, Double> each = new EnumMap<>(work);
            each.replaceAll((_, figure) -> figure / requests);
            return new RequestWork(each);
        }

        RequestWork allocations() {
            return new RequestWork(Map.of(Kind.ALLOCATED, work.get(Kind.ALLOCATED)));
        }

        RequestWork withoutAllocations() {
            Map<Kind, Double> others = new EnumMap<>(work);
            others.remove(Kind.ALLOCATED);
            return new RequestWork(others);
        }

        /** The lesser figure of each kind. */
        RequestWork least(RequestWork other) {
            Map<Kind, Double> least = new EnumMap<>(work);
            other.work.forEach((kind, figure) -> least.merge(kind, figure, Math::min));
            return new RequestWork(least);
        }

        /** The figures that are over a tenth above a budget, with those of the budget. */
        List<String> above(RequestWork budget) {
            List<String> above = new ArrayList<>();
            budget.work.forEach((kind, allowed) -> {
                if (work.get(kind) > allowed * TOLERANCE) {
                    above.add(String.format("%s %,.2f instead of %,.2f", kind.name().toLowerCase(Locale.ROOT), work.get(kind), allowed));
                }
            });
            return above;
        }
    }
}
