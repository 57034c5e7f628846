package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with {@code --tenon-peers} on snapshots of volumes (ADR 69). */
class CopiedVolumesIT {
    private static final String PATIENT = "--dial-timeout=30s";
    /** The transport logs this before it dials a member, or takes its connections. */
    private static final String CONNECTS = "added remote peer";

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

    /** The member's name and its data directory are the prefix and the number. */
    private TenonServer launch(String prefix, int number, List<String> urls, String token) {
        TenonServer server = TenonServer.launch(folder.resolve(prefix + number), "--name=" + prefix + number, "--tenon-peers=" + String.join(",", urls),
                "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number), "--initial-cluster-token=" + token,
                "--tenon-founded-file=" + folder.resolve(prefix + ".founded"));
        running.add(server);
        return server;
    }

    private List<TenonServer> startAll(String prefix, List<String> urls, String token) {
        List<TenonServer> members = IntStream.range(0, urls.size()).mapToObj(number -> launch(prefix, number, urls, token)).toList();
        members.forEach(TenonServer::awaitReady);
        return members;
    }

    private void snapshot(TenonServer member, String name) {
        member.pause();
        CommandResult.of("cp", "-a", member.dataDirectory().toString(), folder.resolve(name).toString()).ok();
        member.resume();
    }

    private static void put(TenonServer member, String value) {
        Await.until("the put is accepted", () -> new Etcdctl(member).run("put", "key", value).exitCode() == 0);
    }

    private static String get(TenonServer member) {
        return Await.value("an answer", () -> new Etcdctl(member).run("get", "key", "--print-value-only"), result -> result.exitCode() == 0).out().strip();
    }

    /** A member may log its finding before it has opened the port. */
    private static String read(String url) throws IOException {
        try (InputStream page = URI.create(url).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (ConnectException notOpen) {
            return notOpen.toString();
        }
    }

    private static String find(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertTrue(found.find(), text);
        return found.group(1);
    }

    private static String clusterId(TenonServer member) {
        return find("\"ClusterID\" : (\\d+)", Etcdctl.ok(member.endpoint(), PATIENT, "member", "list", "--write-out=fields"));
    }

    private static long heardBy(TenonServer peer, String id) throws IOException {
        Path file = peer.dataDirectory().resolve("member/tenon/GENERATIONS");
        Matcher heard = Pattern.compile(id + ",\"generation\":(\\d+)").matcher(Files.exists(file) ? Files.readString(file) : "");
        return heard.find() ? Long.parseLong(heard.group(1)) : 0;
    }

    @Test
    void copiesAreRefusedAndThePrintedCommandSeparatesThem() throws IOException {
        List<TenonServer> originals = startAll("m", freeUrls(2), "prod");
        put(originals.getFirst(), "before");
        Await.until("both have the key", () -> get(originals.getLast()).equals("before"));
        snapshot(originals.getFirst(), "c0");
        snapshot(originals.getLast(), "c1");
        put(originals.getFirst(), "after");

        List<String> urls = freeUrls(2);
        TenonServer otherToken = launch("c", 0, urls, "test");
        // A directory of a release has no token.
        Files.delete(folder.resolve("c1/member/tenon/TOKEN"));
        TenonServer noRecord = launch("c", 1, urls, "test");
        assertEquals(1, otherToken.awaitExit());
        noRecord.awaitPrinted("this data is a copy");
        noRecord.stop();
        assertFalse((otherToken.log() + noRecord.log()).contains(CONNECTS));

        for (String copy : List.of("c0", "c1")) {
            Files.move(folder.resolve(copy + "/member"), folder.resolve(copy + "/member.copy"));
        }
        CommandResult.of("sh", "-c", ServerKind.image().resolve("bin") + "/" + find("(tenon util recover [^\"\\n]*-token test)", otherToken.log())).ok();
        List<TenonServer> copies = startAll("c", urls, "test");
        assertEquals("before", get(copies.getLast()));
        assertNotEquals(clusterId(originals.getFirst()), clusterId(copies.getLast()));
        assertEquals("after", get(originals.getLast()));
    }

    @Test
    @Tag("long")
    void copiesOfStoppedClusterIgnoreItsReturn() {
        List<String> oldUrls = freeUrls(3);
        List<TenonServer> originals = startAll("m", oldUrls, "prod");
        put(originals.getFirst(), "before");
        originals.forEach(TenonServer::kill);
        List<String> urls = freeUrls(3);
        List<TenonServer> copies = new ArrayList<>();
        for (int number = 0; number < 2; number++) {
            CommandResult.of("cp", "-a", folder.resolve("m" + number).toString(), folder.resolve("c" + number).toString()).ok();
            copies.add(launch("c", number, urls, "prod"));
        }
        copies.forEach(TenonServer::awaitReady);
        put(copies.getFirst(), "copy");

        // The log of the copies still has the third member at its old address.
        TenonServer third = startAll("m", oldUrls, "prod").getLast();
        assertEquals("before", get(third));
        put(third, "original");
        assertEquals("copy", get(copies.getLast()));
        copies.forEach(copy -> assertTrue(copy.log().lines().noneMatch(line -> line.contains(CONNECTS) && oldUrls.stream().anyMatch(line::contains))));
    }

    @Test
    @Tag("long")
    void copyOfSoleVoterNeitherServesNorUploads() throws IOException {
        TenonServer original = startAll("m", freeUrls(1), "prod").getFirst();
        put(original, "before");
        snapshot(original, "c0");
        String url = freeUrls(1).getFirst();
        Path target = Files.createDirectory(folder.resolve("backup"));
        TenonServer copy = TenonServer.launch(folder.resolve("c0"), "--tenon-peers=" + url, "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
                "--initial-cluster-token=prod", "--tenon-backup-url=" + target.toUri());
        running.add(copy);
        copy.awaitPrinted("this data is a copy");
        Await.until("the notice is repeated", () -> copy.log().lines().filter(line -> line.contains("this data is a copy")).count() > 1);
        assertFalse(copy.log().contains("the node has booted"));
        try (Stream<Path> files = Files.walk(target)) {
            assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
        }
    }

    @Test
    @Tag("long")
    void rolledBackVolumeWaitsUntilItIsEmptied() throws IOException {
        List<TenonServer> members = startAll("m", freeUrls(3), "prod");
        TenonServer last = members.getLast();
        String id = Long.toUnsignedString(Long.parseUnsignedLong(find("the node has booted.*?\"member\":\"(\\p{XDigit}+)", last.log()), 16));
        snapshot(last, "snapshot");
        Path stored = folder.resolve("snapshot/member/tenon/GENERATIONS");
        long generation = Files.exists(stored) ? Long.parseLong(find("\"generation\":(\\d+)", Files.readString(stored))) : 0;
        Await.until("both peers have stored a later generation", () -> {
            put(last, "after");
            return heardBy(members.get(0), id) > generation && heardBy(members.get(1), id) > generation;
        });
        members.forEach(TenonServer::kill);
        FileTree.remove(last.dataDirectory());
        Files.move(folder.resolve("snapshot"), last.dataDirectory());

        String metrics = freeUrls(1).getFirst();
        members.subList(0, 2).forEach(TenonServer::launch);
        last.launch(List.of("--listen-metrics-urls=" + metrics));
        last.awaitPrinted("this volume was rolled back");
        Await.value("the metric asks for a person", () -> read(metrics + "/metrics"), page -> page.contains("\ntenon_membership_needs_operator 1\n"));
        members.getFirst().awaitReady();
        assertEquals("after", get(members.getFirst()));
        last.stop();
        assertFalse(last.log().contains("the node has booted"));
        Files.move(last.dataDirectory().resolve("member"), folder.resolve("old"));
        last.start();
        Await.until("the member has joined again", () -> get(last).equals("after"));
    }
}
