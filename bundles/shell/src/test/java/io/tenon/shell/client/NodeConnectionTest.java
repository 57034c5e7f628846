package io.tenon.shell.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConnectionTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** File locks belong to a process, so another process has to hold this one. */
    public static final class Node {
        private Node() {
        }

        public static void main(String[] arguments) throws IOException {
            try (var lock = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE)) {
                lock.lock();
                System.out.println("locked");
                System.in.read();
            }
        }
    }

    @Test
    void clientWaitsForStartingNode() throws Exception {
        Path socket = socket();
        Process node = ChildProcess.builder(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-cp",
                System.getProperty("java.class.path"), Node.class.getName(), folder.resolve("felix-0.lock").toString())).start();
        try (InputStream said = node.getInputStream()) {
            assertTrue(said.read() > 0, "the node did not start");
            var connecting = CompletableFuture.supplyAsync(() -> connect(socket), Thread::startVirtualThread);
            try (var door = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                door.bind(UnixDomainSocketAddress.of(socket));
                connecting.get(LONG.toSeconds(), TimeUnit.SECONDS).close();
            }
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static NodeConnection connect(Path socket) {
        try {
            return NodeConnection.open(socket, LONG);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void clientFailsAtOnceWithoutRunningNode() throws IOException {
        Path socket = socket();
        Files.createFile(folder.resolve("felix-0.lock"));
        // No process holds the lock, so this fails at once. If the client waited, it would wait for a day.
        assertThrows(IOException.class, () -> NodeConnection.open(socket, Duration.ofDays(1)));
    }

    @Test
    void refusedSessionIsToldThePossibleCauses() throws IOException {
        Path socket = socket();
        try (var node = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket)); var connection = connect(socket)) {
            node.accept().close();
            assertTrue(assertThrows(IOException.class, () -> connection.complete("")).getMessage().contains("too many shell sessions"));
        }
    }

    private Path socket() throws IOException {
        return Files.createDirectory(folder.resolve("shell")).resolve("socket");
    }
}
