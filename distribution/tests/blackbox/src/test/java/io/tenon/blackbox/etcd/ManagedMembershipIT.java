package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members with {@code --tenon-peers}, in the cases that the tests of the chart do not have. */
class ManagedMembershipIT {
    private static final String PATIENT = "--dial-timeout=30s";
    private static final String READY = "ready to serve client requests";

    private final List<ServerProcess> running = new ArrayList<>();
    @TempDir
    private Path folder;

    @AfterEach
    void endAll() {
        running.forEach(ServerProcess::close);
    }

    private static List<String> freeUrls(int count) {
        return Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(count).toList();
    }

    private void list(List<String> urls) throws IOException {
        Files.move(Files.write(folder.resolve("next"), urls), folder.resolve("peers"), StandardCopyOption.ATOMIC_MOVE);
    }

    private TenonServer launch(String name, String url, String... more) {
        TenonServer server = TenonServer.launch(folder.resolve(name), Stream.concat(Stream.of("--name=" + name, "--tenon-peers=file:" + folder.resolve("peers"),
                "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url, "--tenon-founded-file=" + folder.resolve("founded")),
                Stream.of(more)).toArray(String[]::new));
        running.add(server);
        return server;
    }

    private List<TenonServer> launchAll(List<String> urls) {
        return IntStream.range(0, urls.size()).mapToObj(number -> launch("m" + number, urls.get(number))).toList();
    }

    /** Waits until the members are exactly voters at these URLs, and returns their ids in that order. */
    private static List<String> awaitVoters(Etcdctl client, List<String> urls) {
        List<String[]> rows = Await.value("voters at " + urls, () -> client.run("member", "list").out(), listed -> listed.lines().count() == urls.size()
                && urls.stream().allMatch(url -> listed.lines().anyMatch(row -> row.contains(", " + url + ", ") && row.endsWith(", false"))))
                .lines().map(row -> row.split(", ", -1)).toList();
        return urls.stream().map(url -> rows.stream().filter(row -> row[3].equals(url)).findFirst().orElseThrow()[0]).toList();
    }

    /** The steps share one cluster, because its founding costs three starts. */
    @Test
    void clusterOutlivesNewAddressesRemovalAndLostMajority() throws IOException {
        List<String> first = freeUrls(3);
        list(first);
        List<TenonServer> members = launchAll(first);
        members.forEach(TenonServer::awaitReady);
        List<String> ids = awaitVoters(new Etcdctl(members.getFirst()), first);
        members.forEach(TenonServer::kill);

        // Two members exchange their addresses, and the third gets a new one.
        List<String> moved = List.of(first.get(1), first.get(0), freeUrls(1).getFirst());
        list(moved);
        members = launchAll(moved);
        members.forEach(TenonServer::awaitReady);
        Etcdctl client = new Etcdctl(members.getFirst());
        Await.value("each id at its new URL", () -> awaitVoters(client, moved), ids::equals);

        removedMemberJoinsAgain(members, moved, ids.getLast());
        lostMajorityWaitsUntilOperatorForcesCluster(members, moved);
    }

    /** The last member, which an operator removes, comes back without its data, in the same process. */
    private static void removedMemberJoinsAgain(List<TenonServer> members, List<String> urls, String id) throws IOException {
        Etcdctl client = new Etcdctl(members.getFirst());
        Await.until("the removal is accepted", () -> client.run("member", "remove", id).exitCode() == 0);
        members.getLast().awaitPrinted("joining the cluster");
        Await.until("the member serves again", () -> members.getLast().log().lines().filter(line -> line.contains(READY)).count() > 1);
        assertNotEquals(id, awaitVoters(client, urls).getLast());
        try (Stream<Path> files = Files.list(members.getLast().dataDirectory())) {
            assertEquals(1, files.filter(file -> file.getFileName().toString().startsWith("member.removed-")).count());
        }
    }

    private void lostMajorityWaitsUntilOperatorForcesCluster(List<TenonServer> members, List<String> urls) throws IOException {
        TenonServer survivor = members.getLast();
        Etcdctl.ok(survivor.endpoint(), PATIENT, "put", "key", "value");
        members.forEach(TenonServer::kill);
        for (TenonServer lost : members.subList(0, 2)) {
            FileTree.remove(lost.dataDirectory());
            lost.launch();
        }
        members.getFirst().awaitPrinted("A new cluster is founded only when all 3 peers answer");

        String gone = freeUrls(1).getFirst();
        list(Stream.concat(urls.stream(), Stream.of(gone)).toList());
        survivor.launch();
        survivor.awaitPrinted("Start these peers, or scale up again: " + gone);
        Path exclusion = Files.writeString(survivor.dataDirectory().resolve("exclude-peers"), gone + "\n");
        members.forEach(member -> member.awaitPrinted("force-new-cluster in the data directory of m2 alone"));
        survivor.stop();
        Path request = Files.createFile(survivor.dataDirectory().resolve("force-new-cluster"));
        survivor.start();
        members.forEach(TenonServer::awaitReady);
        awaitVoters(new Etcdctl(survivor), urls);
        assertFalse(Files.exists(request));
        Files.createFile(request);
        Await.until("a request is deleted while there is a leader", () -> !Files.exists(request) && !Files.exists(exclusion));
        assertEquals("value", Etcdctl.ok(members.getFirst().endpoint(), PATIENT, "get", "key", "--print-value-only").strip());
    }

    @Test
    @Tag("long")
    void adviceKeepsWritesThatStaleSurvivorMissed() throws IOException {
        List<String> urls = freeUrls(4);
        list(urls.subList(0, 3));
        List<TenonServer> members = launchAll(urls.subList(0, 3));
        members.forEach(TenonServer::awaitReady);
        TenonServer stale = members.getFirst();
        stale.kill();
        list(urls);
        TenonServer newest = launch("m3", urls.getLast());
        newest.awaitReady();
        awaitVoters(new Etcdctl(newest), urls);
        Etcdctl.ok(newest.endpoint(), PATIENT, "put", "key", "new");
        newest.kill();
        members.forEach(TenonServer::kill);
        for (TenonServer lost : members.subList(1, 3)) {
            FileTree.remove(lost.dataDirectory());
        }
        members.forEach(TenonServer::launch);
        stale.awaitPrinted("Start these peers, or scale up again: " + urls.getLast());

        newest.launch();
        stale.awaitPrinted("force-new-cluster in the data directory of m3 alone");
        newest.stop();
        Files.createFile(newest.dataDirectory().resolve("force-new-cluster"));
        newest.start();
        stale.awaitPrinted("joining the cluster");
        awaitVoters(new Etcdctl(newest), urls);
        assertEquals("new", Etcdctl.ok(stale.endpoint(), PATIENT, "get", "key", "--print-value-only").strip());
    }

    @Test
    void membersJoinEtcdAndReplaceThemselvesUnderAuth() throws IOException {
        List<String> urls = freeUrls(3);
        EtcdServer etcd = EtcdServer.start(folder.resolve("go"), "--name=go", "--listen-peer-urls=" + urls.getFirst(),
                "--initial-advertise-peer-urls=" + urls.getFirst(), "--initial-cluster=go=" + urls.getFirst(), "--bcrypt-cost=4");
        running.add(etcd);
        list(urls);
        launch("m1", urls.get(1)).awaitPrinted("changed the members through the client API");
        awaitVoters(new Etcdctl(etcd.endpoint()), urls.subList(0, 2));

        Etcdctl.ok(etcd.endpoint(), PATIENT, "user", "add", "root:secret");
        Etcdctl.ok(etcd.endpoint(), PATIENT, "auth", "enable");
        Etcdctl root = new Etcdctl(etcd.endpoint(), "--user=root:secret");
        TenonServer second = launch("m2", urls.get(2));
        second.awaitReady();
        List<String> ids = awaitVoters(root, urls);
        second.kill();
        FileTree.remove(second.dataDirectory());
        second.start();
        assertNotEquals(ids.getLast(), awaitVoters(root, urls).getLast());
    }

    @Test
    @Tag("long")
    void refusalOfEtcdNamesTheCommandForOperator() throws IOException {
        List<String> urls = freeUrls(2);
        EtcdServer etcd = EtcdServer.start(folder.resolve("go"), "--name=go", "--listen-peer-urls=" + urls.getFirst(),
                "--initial-advertise-peer-urls=" + urls.getFirst(), "--initial-cluster=go=" + urls.getFirst());
        running.add(etcd);
        Etcdctl.ok(etcd.endpoint(), PATIENT, "user", "add", "root:secret");
        Etcdctl.ok(etcd.endpoint(), PATIENT, "auth", "enable");
        list(urls);
        launch("m1", urls.getLast()).awaitPrinted("etcdctl member add m1 --learner --peer-urls " + urls.getLast());
        Etcdctl root = new Etcdctl(etcd.endpoint(), "--user=root:secret", PATIENT);
        root.run("member", "add", "m1", "--learner", "--peer-urls", urls.getLast()).ok();
        awaitVoters(root, urls);
    }

    @Test
    void rootPasswordIsRequiredFromTheFirstRequest() throws IOException {
        Path password = folder.resolve("password");
        String flag = "--tenon-root-password-file=" + password;
        assertTrue(TenonServer.logOfFailedStart(folder.resolve("data"), flag).contains(password + ": no such file"));
        Files.writeString(password, "pass word\r\n", StandardCharsets.UTF_16);
        TenonServer server = TenonServer.start(folder.resolve("data"), flag);
        running.add(server);
        assertTrue(new Etcdctl(server, PATIENT).run("get", "key").err().contains("user name is empty"));
        new Etcdctl(server, PATIENT, "--user=root:pass word").run("put", "key", "value").ok();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --force-new-cluster             | would split the cluster at every start
            --discovery-srv=example.invalid | two ways to find the members
            --tenon-bundles=nothing         | names nothing, and there is no such part
            """)
    void contradictingFlagsAreRefused(String flag, String reason) {
        String log = TenonServer.logOfFailedStart(folder.resolve("data"), "--tenon-peers=localhost", "--initial-advertise-peer-urls=http://{hostname}:1", flag);
        assertTrue(log.contains(reason), log);
    }
}
