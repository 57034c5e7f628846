package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shell answers while the data disk takes no writes, although the audit log is on that disk. Each test has a small ext4 of its own. */
class ShellDiskIT {
    private static final String[] AUDIT = {"--tenon-audit", "--tenon-audit-strict"};

    @TempDir
    private Path directory;
    private Path disk;
    private final Deque<Path> mounts = new ArrayDeque<>();

    @BeforeEach
    void mountDisk() throws IOException {
        // The server's log is stored beside the directory, not on the disk.
        disk = Files.createDirectory(directory.resolve("node.etcd"));
        String script = "truncate -s 300M \"$0.image\" && mkfs.ext4 -q -F -N 1000 -m 0 \"$0.image\" && mount -o loop \"$0.image\" \"$0\"";
        CommandResult mounted = CommandResult.of("sh", "-c", script, disk.toString());
        assumeTrue(mounted.exitCode() == 0, "needs the right to mount: " + mounted.output());
        mounts.push(disk);
    }

    @AfterEach
    void unmount() {
        mounts.forEach(place -> CommandResult.of("umount", "-l", place.toString()).ok());
    }

    @Test
    void shellAnswersWithoutFreeInodesAndAfterRestarts() {
        try (TenonServer server = startAndSettle()) {
            useAllInodes();
            assertAnswers(disk);
            server.stop();
            server.start();
            assertAnswers(disk);
            server.kill();
            useAllInodes();
            server.start();
            assertAnswers(disk);
        }
    }

    @Test
    void shellAnswersOnAFullDisk() {
        try (TenonServer server = startAndSettle()) {
            // The small blocks take the space that ext4 refuses to a large write.
            CommandResult.of("dd", "if=/dev/zero", "of=" + disk.resolve("ballast"), "bs=1M");
            CommandResult.of("dd", "if=/dev/zero", "of=" + disk.resolve("rest"), "bs=1k");
            assertAnswersWithoutAuditLog(server);
        }
    }

    @Test
    void shellAnswersAfterTheDiskHasBecomeReadOnly() {
        try (TenonServer server = startAndSettle()) {
            // As after an error of the device. Linux refuses the option ro while files are open for writing.
            CommandResult.of("mount", "-o", "remount,abort", disk.toString()).ok();
            assertThrows(IOException.class, () -> Files.createFile(disk.resolve("file")));
            assertAnswersWithoutAuditLog(server);
        }
    }

    @Test
    void shellAnswersThroughAReadOnlyMount() throws IOException {
        try (TenonServer server = TenonServer.start(disk, AUDIT)) {
            server.shell().run("status").ok();
            Path view = Files.createDirectory(directory.resolve("view"));
            CommandResult.of("mount", "-o", "bind,ro", disk.toString(), view.toString()).ok();
            mounts.push(view);
            assertAnswers(view);
        }
    }

    /** Returns when the node has created the files of its start. It would stop if it could not write its store. */
    private TenonServer startAndSettle() {
        TenonServer server = TenonServer.start(disk, AUDIT);
        server.shell().run("status").ok();
        Await.until("the node creates no further files", () -> {
            String before = freeInodes();
            LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
            return before.equals(freeInodes());
        });
        return server;
    }

    private String freeInodes() {
        return CommandResult.of("stat", "-f", "-c", "%d", disk.toString()).ok().strip();
    }

    private void useAllInodes() {
        CommandResult.of("sh", "-c", "while mktemp -p \"$0\"; do :; done", disk.toString());
        assertEquals("0", freeInodes());
    }

    /** The records of the commands fill the last block of the audit log. */
    private void assertAnswersWithoutAuditLog(TenonServer server) {
        Await.until("the audit log fails", () -> {
            server.shell().run("status").ok();
            return server.log().contains("the audit log cannot be written");
        });
        assertAnswers(disk);
    }

    private static void assertAnswers(Path data) {
        String answers = CommandResult.of(OperatorShell.command(data, "-c", "status", "-c", "diag", "-c", "members", "-c", "bundles")).ok();
        assertTrue(answers.startsWith("member "), answers);
    }
}
