package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.EXAMPLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonUtil;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sole member tries the template's engine, loses that engine's files, and returns to its previous store with all writes. */
class StorageRevertIT {
    /** Without the trial, a start would read only the last few entries. */
    private static final List<String> FLAGS = List.of("--snapshot-count=3");

    @TempDir
    Path folder;

    private void tryAndWrite(OperatedMember member) {
        member.swap(EXAMPLE);
        for (int write = 0; write < 10; write++) {
            member.assertKeepsData();
        }
        assertTrue(OperatorShell.line(member.ok("storage"), "previous").startsWith("mvstore, kept for 24 h or "));
    }

    private static void assertFails(String reason, CommandResult result) {
        assertTrue(result.exitCode() != 0 && result.output().contains(reason), result.output());
    }

    private static void assertHasReverted(OperatedMember member) {
        assertEquals("mvstore", member.engine());
        member.assertKeepsData();
        assertFails("no previous store is kept", member.shell().run("storage revert"));
    }

    @Test
    void runningAndStoppedMemberRevertWithoutLoss(@TempDir Path projects) throws IOException {
        Path data = folder.resolve("data");
        try (OperatedMember member = new OperatedMember(folder, new OperatorJars(projects))) {
            member.deploy("example.jar", ImageCopy.template());
            member.start(FLAGS, Set.of());
            member.assertKeepsData();

            tryAndWrite(member);
            int logLength = member.process().log().length();
            member.ok("storage revert");
            Await.until("the restart", () -> Stream.of("ready to serve client requests", "shell is reached")
                    .allMatch(member.process().log().substring(logLength)::contains));
            member.awaitShell();
            assertHasReverted(member);

            tryAndWrite(member);
            member.process().kill();
            assertFails("the storage engine is on trial", TenonUtil.run("convert", "--to", "3.6", data));
            FileTree.remove(data.resolve("member/tenon/2-example"));
            assertTrue(TenonUtil.ok("revert", "--data-dir", data).contains("uses the engine mvstore again"));
            assertFails("keeps no previous store", TenonUtil.run("revert", "--data-dir", data));
            member.start(FLAGS, Set.of());
            assertHasReverted(member);

            tryAndWrite(member);
            assertFails("purge again after 'storage accept'", member.shell().run("purge /secret --yes"));
            member.ok("storage accept");
            assertFalse(Files.exists(data.resolve("member/tenon/1-mvstore")));
            member.ok("purge /secret --yes");
        }
    }
}
