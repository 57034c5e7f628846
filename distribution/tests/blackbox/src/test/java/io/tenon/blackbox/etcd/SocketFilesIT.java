package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose URLs are socket files, for clients and for each other. */
class SocketFilesIT {
    @TempDir
    private Path folder;
    private final List<ServerProcess> members = new ArrayList<>();

    @AfterEach
    void kill() {
        members.forEach(ServerProcess::kill);
    }

    /** The names of peers have a form that Go etcd demands. */
    private static InitialCluster cluster(int size) {
        return new InitialCluster(IntStream.rangeClosed(1, size).boxed()
                .collect(Collectors.toMap(member -> "m" + member, member -> "unix://localhost:100" + member)));
    }

    private static String client(int member) {
        return "unix://localhost:200" + member;
    }

    /** All members have the same working directory, where the files are. */
    private ServerProcess launch(ServerKind kind, int member, int size) {
        ServerProcess server = new ServerProcess(List.of("env", "--chdir", folder.toString(), kind.requireProgram().toString()), Map.of(),
                folder.resolve("m" + member + ".log"));
        server.launch(List.of(cluster(size).flags("m" + member, "--data-dir=data" + member, "--listen-client-urls=" + client(member),
                "--advertise-client-urls=" + client(member))));
        members.add(server);
        return server;
    }

    private Etcdctl etcdctl(int member) {
        return new Etcdctl(client(member).replace("://", "://" + folder + "/"));
    }

    private List<String> socketFiles() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith("localhost")).sorted().toList();
        }
    }

    @Test
    void tenonAndEtcdFormClusterOverSocketFiles() throws Exception {
        EtcdPrograms.program("etcd");
        launch(ServerKind.TENON, 1, 3);
        launch(ServerKind.TENON, 2, 3);
        launch(ServerKind.ETCD, 3, 3);
        members.forEach(ServerProcess::awaitReady);
        assertEquals(List.of("localhost:1001", "localhost:1002", "localhost:1003", "localhost:2001", "localhost:2002", "localhost:2003"), socketFiles());
        for (int member = 1; member <= 3; member++) {
            assertEquals("OK", etcdctl(member).run("put", "from" + member, "x").ok());
        }
        for (int member = 1; member <= 3; member++) {
            assertEquals("from1\nfrom2\nfrom3", etcdctl(member).run("get", "from", "--prefix", "--keys-only").ok().replaceAll("\n+", "\n"));
        }
        members.forEach(ServerProcess::stop);
        assertEquals(List.of(), socketFiles());
    }

    @Test
    void staleSocketFilesAreReplaced() throws Exception {
        ServerProcess server = launch(ServerKind.TENON, 1, 1);
        server.awaitReady();
        server.kill();
        assertEquals(List.of("localhost:1001", "localhost:2001"), socketFiles());
        server.start();
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("localhost:2001")))) {
            client.write(ByteBuffer.wrap("GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
            String answer = new String(Channels.newInputStream(client).readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.1 200 ") && answer.contains("\"health\":\"true\""), answer);
        }
    }

    @Test
    void socketFilesAreRemovedIfTheStopTimesOut() throws Exception {
        try (TenonServer server = TenonServer.launch(folder.resolve("m1"), "--listen-peer-urls=unix://" + folder.resolve("localhost:1001"))) {
            server.awaitReady();
            // Bundles stop by descending levels, so this one stops before the transport.
            server.shell().run("felix:start " + NeverStops.writeJar(folder).toUri()).ok();
            server.shell().run("felix:bundlelevel -s 4 example.never.stops").ok();
            assertEquals(List.of("localhost:1001"), socketFiles());

            server.stop();

            assertFalse(server.log().contains("stopped serving peer traffic"), server.log());
            assertEquals(List.of(), socketFiles());
        }
    }
}
