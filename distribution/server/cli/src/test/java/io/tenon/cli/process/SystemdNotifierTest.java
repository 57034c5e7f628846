package io.tenon.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.testkit.process.NotifySocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdNotifierTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Test
    void notifiesASocketWithAPath() {
        assertTold(folder.resolve("benachrichtigung-für-später").toString());
    }

    @Test
    void notifiesAnAbstractSocket() {
        assertTold("@tenon-test-" + ProcessHandle.current().pid());
    }

    private static void assertTold(String name) {
        try (var socket = new NotifySocket(name)) {
            SystemdNotifier manager = SystemdNotifier.at(Optional.of(name));
            manager.starting();
            manager.starting();
            assertEquals("EXTEND_TIMEOUT_USEC=300000000", socket.await(PATIENCE));
            manager.ready();
            assertEquals("READY=1", socket.await(PATIENCE));
            manager.starting();
            manager.stopping();
            assertEquals("STOPPING=1", socket.await(PATIENCE));
        }
    }
}
