package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose disk hangs. The loops that need the disk share one thread, as on machines with few cores, or have separate threads. */
class HangingDiskIT {
    /** An eighth of the heap may wait for the storage engine. */
    private static final String SMALL_HEAP = "128m";
    private static final int MEGABYTES_THAT_BLOCK = 20;
    private static final String TIMED_OUT = "UNAVAILABLE: etcdserver: request timed out";
    private static final ByteString KEY = EtcdClient.bytes("key");

    @TempDir
    private Path directory;
    private final Map<String, HangingDisk> disks = new TreeMap<>();
    private final Map<String, TenonServer> servers = new TreeMap<>();

    private static String javaOptions(String threading) {
        return System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + " -XX:TieredStopAtLevel=1 -Dtenon.threads=" + threading;
    }

    private void start(String name, Map<String, String> environment, String... flags) {
        HangingDisk disk = HangingDisk.at(directory.resolve(name));
        disks.put(name, disk);
        servers.put(name, TenonServer.launchWith(environment, disk.place(), flags));
    }

    @AfterEach
    void closeAll() {
        disks.values().forEach(HangingDisk::goOn);
        servers.values().forEach(TenonServer::close);
        disks.values().forEach(HangingDisk::close);
    }

    private static Map<String, MessageLite> writes() {
        Map<String, MessageLite> writes = new LinkedHashMap<>();
        writes.put("KV/Put", EtcdClient.putOf("key", KEY));
        writes.put("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build());
        writes.put("KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("key", KEY))).build());
        writes.put("KV/Compact", CompactionRequest.newBuilder().setRevision(1).setPhysical(true).build());
        writes.put("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(60).build());
        writes.put("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(1).build());
        writes.put("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("u").setPassword("p").build());
        writes.put("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:" + FreePorts.refusing()).setIsLearner(true).build());
        writes.put("Maintenance/Alarm", AlarmRequest.getDefaultInstance());
        return writes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "separate"})
    void requestsTimeOutWhileDiskHangs(String threading) throws Exception {
        start("a", Map.of("TENON_JAVA_OPTS", javaOptions(threading)));
        TenonServer server = servers.get("a");
        server.awaitReady();
        try (EtcdClient client = new EtcdClient(server); GatewayClient http = new GatewayClient(server)) {
            client.assertServed();
            disks.get("a").hang();
            Map<String, RawCalls.Pending> calls = new LinkedHashMap<>();
            writes().forEach((method, request) -> calls.put(method, client.calls().begin(method, request.toByteArray())));
            client.ok("Maintenance/Status", StatusRequest.getDefaultInstance());
            for (Map.Entry<String, RawCalls.Pending> call : calls.entrySet()) {
                var end = call.getValue().end();
                assertEquals(TIMED_OUT, end.getCode() + ": " + end.getDescription(), call.getKey());
            }
            HttpRequest health = HttpRequest.newBuilder(http.uri("http", "/health")).build();
            assertEquals(503, http.http().send(health, HttpResponse.BodyHandlers.ofString()).statusCode());
            assertTrue(disks.get("a").hangs(), "the disk went on before the last answer");
            disks.get("a").goOn();
            client.assertServed();
        }
    }

    /** Member a has its log on another disk, which never hangs. The others have their log beside their store. */
    @ParameterizedTest
    @ValueSource(strings = {"shared", "separate"})
    void clusterServesWhileDiskOfOneMemberHangs(String threading) throws Exception {
        InitialCluster cluster = InitialCluster.of("a", "b", "c");
        start("a", Map.of("TENON_JAVA_OPTS", javaOptions(threading), "TENON_HEAP", SMALL_HEAP), cluster.flags("a", "--wal-dir=" + directory.resolve("a-wal")));
        start("b", Map.of("TENON_JAVA_OPTS", javaOptions(threading)), cluster.flags("b"));
        start("c", Map.of("TENON_JAVA_OPTS", javaOptions(threading)), cluster.flags("c"));
        servers.values().forEach(TenonServer::awaitReady);

        leasesExpireWhileStoreOfLeaderHangs("a", "b");
        long leader = makeLeader("b");
        hang("c", "a", id -> id != 0);
        makeLeader("b");
        hang("b", "c", id -> id != 0 && id != leader);
    }

    /** Returns the ID of the member. */
    private long makeLeader(String name) throws Exception {
        long wanted = status(servers.get(name)).getHeader().getMemberId();
        Await.until(name + " leads", () -> {
            long leader = awaitLeader(name, id -> id != 0);
            if (leader != wanted) {
                try (EtcdClient client = new EtcdClient(servers.get(nameOf(leader)))) {
                    // An election may interfere; the next attempt then asks the new leader.
                    client.call("Maintenance/MoveLeader", MoveLeaderRequest.newBuilder().setTargetID(wanted).build());
                }
            }
            return leader == wanted;
        });
        for (String member : servers.keySet()) {
            awaitLeader(member, id -> id != 0);
        }
        return wanted;
    }

    /** The leader's log is on another disk and works, so the leader goes on committing entries that it cannot apply. */
    private void leasesExpireWhileStoreOfLeaderHangs(String hung, String healthy) throws Exception {
        long leader = makeLeader(hung);
        disks.get(hung).hang();
        try (EtcdClient client = new EtcdClient(servers.get(healthy)); GatewayClient http = new GatewayClient(servers.get(hung))) {
            for (int key = 0; key < MEGABYTES_THAT_BLOCK; key++) {
                client.putOk("large" + key, ByteString.copyFrom(new byte[1 << 20]));
            }
            client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(1).setTTL(1).build());
            Await.value("the end of the lease", () -> LeaseLeasesResponse.parseFrom(client.ok("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance())),
                    leases -> leases.getLeasesCount() == 0);
            assertNotEquals(leader, awaitLeader(healthy, id -> id != 0));
            Await.value("the reason in the status", () -> status(servers.get(hung)).getErrorsList().toString(), errors -> errors.contains("the apply loop"));
            HttpRequest ready = HttpRequest.newBuilder(http.uri("http", "/readyz")).build();
            assertEquals(503, http.http().send(ready, HttpResponse.BodyHandlers.ofString()).statusCode());
            assertTrue(disks.get(hung).hangs(), "the disk went on before the last answer");
            disks.get(hung).goOn();
            Await.until("the member is ready again", () -> http.http().send(ready, HttpResponse.BodyHandlers.ofString()).statusCode() == 200);
        }
    }

    /** Clients of the member with this disk get errors. Those of the other one notice nothing, as soon as there is the expected leader. */
    private void hang(String member, String other, Predicate<Long> expectedLeader) throws Exception {
        disks.get(member).hang();
        try (EtcdClient client = new EtcdClient(servers.get(member)); EtcdClient served = new EtcdClient(servers.get(other))) {
            // The disk is noticed at the first write.
            RawCalls.Pending put = client.calls().begin("KV/Put", EtcdClient.putOf("key", KEY).toByteArray());
            awaitLeader(other, expectedLeader);
            served.assertServed();
            assertTrue(put.end().getDescription().startsWith("etcdserver: request timed out"), put.end().toString());
            served.assertServed();
            assertTrue(disks.get(member).hangs(), "the disk went on before the last answer");
            disks.get(member).goOn();
            client.assertServed();
        }
    }

    private static StatusResponse status(TenonServer server) throws Exception {
        try (EtcdClient client = new EtcdClient(server)) {
            return StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
        }
    }

    private String nameOf(long member) throws Exception {
        for (Map.Entry<String, TenonServer> server : servers.entrySet()) {
            if (status(server.getValue()).getHeader().getMemberId() == member) {
                return server.getKey();
            }
        }
        throw new AssertionError("no member " + Long.toHexString(member));
    }

    private long awaitLeader(String asked, Predicate<Long> wanted) {
        return Await.value("another leader", () -> status(servers.get(asked)).getLeader(), wanted);
    }

    /** A file system in a file, whose writes can be made to hang. Only root may have one. */
    private static final class HangingDisk implements AutoCloseable {
        /** Writes continue after this time, even if the test was killed: nothing could end the processes that wait for them. */
        private static final int LONGEST_HANG_SECONDS = 60;
        private static final long SIZE_BYTES = 400L << 20;

        private final Path place;
        private Optional<Process> hanging = Optional.empty();

        private HangingDisk(Path place) {
            this.place = place;
        }

        /** Mounts one at this place, or skips the test and says why that is not possible. */
        static HangingDisk at(Path place) {
            Path image = place.resolveSibling(place.getFileName() + ".image");
            try {
                Files.createDirectories(place);
                try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
                    file.setLength(SIZE_BYTES);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            for (List<String> command : List.of(List.of("mkfs.ext4", "-q", "-F", image.toString()),
                    List.of("mount", "-o", "loop", image.toString(), place.toString()), List.of("fsfreeze", "--version"))) {
                complaint(command).ifPresent(reason -> Assumptions.abort("no disk can hang on this machine: " + String.join(" ", command) + ": " + reason));
            }
            return new HangingDisk(place);
        }

        /** The output of a command that fails. */
        private static Optional<String> complaint(List<String> command) {
            try {
                CommandResult result = CommandResult.of(command);
                return result.exitCode() == 0 ? Optional.empty() : Optional.of(result.output().strip());
            } catch (UncheckedIOException missing) {
                return Optional.of(missing.getMessage());
            }
        }

        private static void run(String... command) {
            complaint(List.of(command)).ifPresent(reason -> {
                throw new AssertionError(String.join(" ", command) + ": " + reason);
            });
        }

        Path place() {
            return place;
        }

        /** From now on every write waits until {@link #goOn}. */
        void hang() throws IOException {
            run("fsfreeze", "--freeze", place.toString());
            String end = "sleep " + LONGEST_HANG_SECONDS + "; fsfreeze --unfreeze \"$0\"";
            hanging = Optional.of(ChildProcess.outliving(List.of("sh", "-c", end, place.toString())).start());
        }

        boolean hangs() {
            return hanging.isPresent() && hanging.get().isAlive();
        }

        void goOn() {
            if (hangs()) {
                run("fsfreeze", "--unfreeze", place.toString());
                hanging.get().destroy();
            }
            hanging = Optional.empty();
        }

        /** Called when no process uses it any more. */
        @Override
        public void close() {
            goOn();
            for (int tries = 0; complaint(List.of("umount", place.toString())).isPresent(); tries++) {
                if (tries > 100) {
                    run("umount", place.toString());
                }
                try {
                    TimeUnit.MILLISECONDS.sleep(50);
                } catch (InterruptedException stop) {
                    throw new AssertionError(stop);
                }
            }
        }
    }
}
