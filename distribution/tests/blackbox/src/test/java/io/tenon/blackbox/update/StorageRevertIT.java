package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.EXAMPLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonUtil;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sole member tries the template's engine, loses that engine's files, and returns to its previous store with all writes. */
class StorageRevertIT {
    /** Without the trial, a start would read only the last few entries, and mvstore would not run after the swap. */
    private static final List<String> FLAGS = List.of("--snapshot-count=3", "--tenon-bundles=-storage-mvstore");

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

    private static void deleteAndCompact(EtcdClient client, String key) throws Exception {
        long revision = client.putOk(key, EtcdClient.bytes(key));
        client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes(key)).build());
        client.compact(revision + 1);
    }

    /** The recycle bin, the audit log and the backup have seen the entries that the member applies again. */
    private void assertRevertRepeatsNoEffect(OperatedMember member) throws Exception {
        Await.until("the recycle bin", () -> member.shell().run("deleted").exitCode() == 0);
        try (EtcdClient client = new EtcdClient(member.endpoint())) {
            deleteAndCompact(client, "/first/key");
            deleteAndCompact(client, "/second/key");
        }
        member.revert();
        try (EtcdClient client = new EtcdClient(member.endpoint())) {
            deleteAndCompact(client, "/third/key");
        }
        String bin = OperatorShell.line(member.ok("storage"), "recycle bin");
        assertTrue(bin.endsWith("values of 3 deleted keys"), bin);
        assertEquals(1, member.ok("deleted").lines().filter(line -> line.contains("/first/")).count());
        assertEquals(2, CommandResult.of("grep", "-r", "/first/key", folder.resolve("data/member/tenon/audit").toString()).ok().lines().count());
        member.ok("backup save");
        String backup = member.ok("backup --json");
        assertTrue(backup.contains("\"from\":{\"revision\":1,") && backup.contains("\"gaps\":[]"), "the backup continues its timeline: " + backup);
    }

    @Test
    void runningAndStoppedMemberRevertWithoutLoss(@TempDir Path projects) throws Exception {
        Path data = folder.resolve("data");
        try (OperatedMember member = new OperatedMember(folder, new OperatorJars(projects))) {
            member.deploy("example.jar", ImageCopy.template());
            member.start(Stream.concat(FLAGS.stream(), Stream.of("--tenon-audit", "--tenon-backup-url=" + folder.resolve("backup"))).toList(), Set.of());
            Await.value("the first base of the backup", () -> member.shell().run("backup --json").output(), text -> text.contains("\"from\":"));
            member.assertKeepsData();

            tryAndWrite(member);
            assertRevertRepeatsNoEffect(member);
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
            assertFails("end the trial with 'storage accept'", member.shell().run("purge /secret --yes"));
            member.ok("storage accept");
            assertFalse(Files.exists(data.resolve("member/tenon/1-mvstore")));
            member.ok("purge /secret --yes");
        }
    }
}
