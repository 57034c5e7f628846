package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.harness.AwaitStart;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A member of Tenon restarts beside two members of etcd. */
class WarmUpIT {
    private static final String BEGINS = "the client ports open after a warm-up";
    private static final String ENDS = "the warm-up has ended";
    /** So that a busy machine does not end the warm-up before its evidence does. */
    private static final String LONG_TIMEOUT = "--tenon-warm-up-timeout=2m";
    private static final int LARGE_BYTES = 1_000_000;
    private static final int MAX_STARTS = 6;
    /** Writes that take this long are too few for a warm-up. */
    private static final long SLOW_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int BURST_WRITES = 40;
    private static final long BURST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    @TempDir
    private Path folder;
    private final InitialCluster cluster = InitialCluster.of("e1", "e2", "tenon");
    private final String probes = "http://127.0.0.1:" + FreePorts.next();
    private final List<EtcdServer> others = new ArrayList<>();
    private final AtomicBoolean writing = new AtomicBoolean();
    private final AtomicBoolean hadSlowWrite = new AtomicBoolean();
    private final AtomicBoolean pausesBetweenBursts = new AtomicBoolean();
    private final AtomicLong written = new AtomicLong();
    private CompletableFuture<?> writer = CompletableFuture.completedFuture(null);
    private TenonServer member;

    @BeforeEach
    void startCluster() {
        // A slow sync would make the cluster look idle.
        Stream.of("e1", "e2").map(name -> CompletableFuture.supplyAsync(() -> EtcdServer.start(folder.resolve(name),
                cluster.flags(name, "--bcrypt-cost=4", "--unsafe-no-fsync")), Thread::startVirtualThread)).toList().forEach(started -> others.add(started.join()));
        member = TenonServer.start(folder.resolve("tenon"), cluster.flags("tenon", "--listen-metrics-urls=" + probes, LONG_TIMEOUT, "--unsafe-no-fsync"));
        assertFalse(member.log().contains(BEGINS), "a first start has a warm-up");
        member.stop();
    }

    @AfterEach
    void stopCluster() {
        try {
            stopWriting();
        } finally {
            others.forEach(EtcdServer::close);
            Optional.ofNullable(member).ifPresent(TenonServer::close);
        }
    }

    /** Writes through etcd, and returns when the member has missed many entries. Each call is logged, also if its authentication is refused. */
    private void beginWriting(String method, MessageLite request) {
        writing.set(true);
        long before = written.get();
        writer = CompletableFuture.runAsync(() -> {
            try (EtcdClient client = new EtcdClient(others.getFirst().endpoint())) {
                while (writing.get()) {
                    long beginNanos = System.nanoTime();
                    client.call(method, request);
                    written.incrementAndGet();
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                    hadSlowWrite.compareAndSet(false, System.nanoTime() - beginNanos >= SLOW_WRITE_NANOS);
                    if (pausesBetweenBursts.get() && written.get() % BURST_WRITES == 0) {
                        LockSupport.parkNanos(BURST_PAUSE_NANOS);
                    }
                }
            }
        }, Thread::startVirtualThread);
        Await.until("100 writes", () -> written.get() > before + 100);
    }

    private void beginPuts() {
        beginWriting("KV/Put", EtcdClient.putOf("a", ByteString.copyFrom(new byte[500])));
    }

    /** Most moments of the member's start then lie in a pause of the writes, although each second has enough of them. */
    private void writeInBursts() {
        Await.until("600 writes", () -> written.get() > 600);
        pausesBetweenBursts.set(true);
    }

    private void stopWriting() {
        writing.set(false);
        writer.join();
    }

    private String probe(String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(probes + path).toURL().openConnection();
        int status;
        try {
            status = connection.getResponseCode();
        } catch (ConnectException closed) {
            return "closed";
        }
        try (InputStream body = status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private boolean takesConnection() throws IOException {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }

    /** A pause of the machine makes the cluster look idle, and the member then rightly opens its ports. Only such a start is repeated. */
    private void restartWithWarmUp(Executable checks) throws Throwable {
        for (int starts = 1; true; starts++) {
            hadSlowWrite.set(false);
            member.launch();
            String log = AwaitStart.value("the start", member::log, text -> text.contains(BEGINS) || text.contains("ready to serve client requests"));
            try {
                assertTrue(log.contains(BEGINS), log);
                checks.execute();
                return;
            } catch (AssertionError failure) {
                // A write counts as slow only when it has returned.
                long writes = written.get();
                Await.until("two writes", () -> written.get() >= writes + 2);
                if (starts == MAX_STARTS || !hadSlowWrite.get() || (log.contains(BEGINS) && !member.log().contains("no longer busy"))) {
                    throw failure;
                }
                System.out.println("The start is repeated after slow writes: " + failure.getMessage());
            }
            member.stop();
            long before = written.get();
            Await.until("100 writes", () -> written.get() > before + 100);
        }
    }

    private void assertEndedByEvidence() {
        member.awaitReady();
        String log = member.log();
        assertTrue(log.contains("the compiler has little left to do"), log);
        assertTrue(log.indexOf(ENDS) < log.indexOf("ready to serve client requests"), log);
        assertFalse(log.contains("rejected connection") || log.contains("warm-up has failed") || log.contains("compiler directive"), log);
        awaitUsualCompilation();
    }

    private boolean waitsForTheCompiler() {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        return CommandResult.of(jcmd, Long.toString(member.pid()), "Compiler.directives_print").ok().contains("BackgroundCompilation:false");
    }

    private void awaitUsualCompilation() {
        Await.until("no thread waits for the compiler", () -> !waitsForTheCompiler());
    }

    @Test
    void memberOfABusyClusterWarmsUpAndChangesNoData() throws Throwable {
        try (EtcdClient client = new EtcdClient(others.getFirst().endpoint())) {
            client.putOk("large", ByteString.copyFrom(new byte[LARGE_BYTES]));
        }
        beginPuts();
        restartWithWarmUp(() -> {
            Await.until("/readyz names the warm-up", () -> probe("/readyz").matches("(?s)503 .*warms up for at most 120 s.*"));
            assertEquals("200 ok\n", probe("/livez"));
            assertEndedByEvidence();
        });
        stopWriting();
        double sentBytes = probe("/metrics").lines().filter(line -> line.startsWith("etcd_network_client_grpc_sent_bytes_total "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ")[1])).findFirst().orElseThrow();
        assertTrue(sentBytes < 200.0 * LARGE_BYTES, "the large value is read again and again: " + sentBytes);
        try (EtcdClient client = new EtcdClient(member)) {
            RangeResponse all = client.all();
            assertEquals(2, all.getCount());
            assertEquals(all.getKvs(0).getVersion() + 2, all.getHeader().getRevision(), "only the puts have made revisions");
        }
        Await.until("the watcher of the warm-up is gone", () -> probe("/metrics").contains("\netcd_debugging_mvcc_watcher_total 0"));
    }

    @Test
    void warmUpNeedsNoLoginAndLetsConnectionsWait() throws Throwable {
        Etcdctl etcdctl = new Etcdctl(others.getFirst().endpoint());
        etcdctl.run("user", "add", "root:secret").ok();
        etcdctl.run("auth", "enable").ok();
        beginWriting("Maintenance/Alarm", AlarmRequest.getDefaultInstance());
        restartWithWarmUp(() -> {
            Await.until("the client port takes a connection", this::takesConnection);
            assertFalse(member.log().contains(ENDS), "connections are refused during the warm-up");
            assertEndedByEvidence();
        });
    }

    @Test
    void portsOpenAtOnceIfAWarmUpCannotHelp() {
        beginPuts();
        stopWriting();
        member.start();
        assertFalse(member.log().contains(BEGINS), "an idle cluster");
        assertTrue(member.log().contains("the warm-up is skipped"), member::log);
        awaitUsualCompilation();
        member.stop();
        beginPuts();
        member.launch(List.of("--tenon-warm-up-timeout=0"));
        member.awaitReady();
        assertFalse(member.log().contains(BEGINS), "the flag is ignored");
        assertTrue(member.log().contains("--tenon-warm-up-timeout is 0"), member::log);
    }

    @Test
    void threadsWaitForTheCompilerBeforeTheMemberHasCaughtUp() {
        others.forEach(EtcdServer::close);
        others.clear();
        member.launch();
        AwaitStart.until("the member runs", () -> probe("/livez").startsWith("200"));
        Await.until("threads wait for the compiler", this::waitsForTheCompiler);
    }

    @Test
    void warmUpBeginsDespiteShortPausesAndEndsAtASignal() throws Throwable {
        beginPuts();
        writeInBursts();
        restartWithWarmUp(() -> {
            member.stop();
            String log = member.log();
            assertTrue(log.contains("are stopping") && !log.contains("ready to serve client requests"), log);
        });
    }
}
