package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three managed members get real signals. Each has its own file of peers, as a pod does. */
class GuardedStopIT {
    private static final int SIGTERM_CODE = 143;
    private static final String WAITS = "this member was asked to stop, but serves on";

    private final List<String> urls = Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(3).toList();
    private final List<TenonServer> members = new ArrayList<>();
    @TempDir
    private Path folder;

    @BeforeEach
    void foundCluster() throws IOException {
        for (int number = 0; number < urls.size(); number++) {
            members.add(TenonServer.launch(folder.resolve("m" + number), "--name=m" + number, "--tenon-peers=file:" + list(number, urls),
                    "--tenon-stop-wait=1h", "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number),
                    "--tenon-founded-file=" + folder.resolve("founded")));
        }
        members.forEach(TenonServer::awaitReady);
    }

    @AfterEach
    void endAll() {
        members.forEach(ServerProcess::close);
    }

    private Path list(int number, List<String> peers) throws IOException {
        return Files.move(Files.write(folder.resolve("next"), peers), folder.resolve("peers-" + number), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void signal(TenonServer member) {
        assertTrue(ProcessHandle.of(member.pid()).orElseThrow().destroy());
    }

    private static void put(TenonServer member) {
        Await.until("a write succeeds", () -> new Etcdctl(member).run("put", "key", "value").exitCode() == 0);
    }

    private static void awaitDelay(TenonServer member) {
        Await.until("the metric tells of the delay", () -> {
            try (InputStream metrics = URI.create("http://127.0.0.1:" + member.port() + "/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("\ntenon_membership_stop_delayed 1");
            }
        });
    }

    private static void assertEnds(TenonServer member, String reason) {
        assertEquals(SIGTERM_CODE, member.awaitExit(), member.log());
        assertTrue(member.log().contains(reason), member.log());
    }

    /** Each step needs the members that the one before leaves running. */
    @Test
    void votersStopOnlyWhenTheClusterCanSpareThem() throws IOException {
        voterServesOnUntilTheQuorumCanSpareIt();
        wholeClusterStopsWithoutWaiting();
        threeMembersShrinkToOneInOneStep();
    }

    /** Leaves only m2 running. */
    private void voterServesOnUntilTheQuorumCanSpareIt() {
        TenonServer first = members.get(0);
        TenonServer second = members.get(1);
        signal(first);
        assertEnds(first, "the other voters are a quorum");

        signal(second);
        second.awaitPrinted("down, behind or stopping: m0");
        second.shell().run("update membership").ok();
        awaitDelay(second);
        put(second);
        first.start();
        assertEnds(second, "the other voters are a quorum");
        put(first);

        signal(first);
        first.awaitPrinted(WAITS);
        assertEquals(SIGTERM_CODE, first.stop(), "a second signal ends the wait");
    }

    /** m1 has stopped already. Leaves no member running. */
    private void wholeClusterStopsWithoutWaiting() {
        members.get(0).start();
        put(members.get(0));
        signal(members.get(0));
        members.get(0).awaitPrinted(WAITS);
        signal(members.get(2));
        Stream.of(members.get(0), members.get(2)).forEach(member -> assertEnds(member, "all voters that run were asked to stop"));
    }

    /** The pods that terminate never get the new list, and one of them leads. m2 has stopped already. */
    private void threeMembersShrinkToOneInOneStep() throws IOException {
        List<TenonServer> running = members.subList(0, 2);
        running.forEach(TenonServer::launch);
        running.forEach(TenonServer::awaitReady);
        String leaving = new Etcdctl(members.get(1)).run("endpoint", "status").ok().split(", ", -1)[1];
        Etcdctl all = new Etcdctl(String.join(",", running.stream().map(TenonServer::endpoint).toList()));
        Await.until("m1 leads", () -> all.run("move-leader", leaving).exitCode() == 0);
        signal(members.get(1));
        members.get(1).awaitPrinted(WAITS);
        put(members.get(0));

        list(0, urls.subList(0, 1));
        assertEquals(SIGTERM_CODE, members.get(1).awaitExit(), members.get(1)::log);
        Etcdctl staying = new Etcdctl(members.get(0));
        Await.until("one member is left", () -> staying.run("member", "list").out().lines().count() == 1);
        assertFalse(members.get(1).log().contains("joining the cluster"), members.get(1).log());
        put(members.get(0));
    }
}
