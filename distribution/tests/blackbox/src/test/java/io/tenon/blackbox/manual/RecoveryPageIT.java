package io.tenon.blackbox.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.backup.BackupView;
import io.tenon.blackbox.manual.ManualPage.Block;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code docs/recovery.md} on one cluster, which has one accident after the other. */
class RecoveryPageIT {
    private static final String ONE_MEMBER = "One member is lost";
    private static final String QUORUM = "The quorum is lost";
    private static final long BUMP = 1_000_000_000;
    /** Each start of etcdctl costs every member a TLS handshake. */
    private static final long RETRY_PAUSE_MILLIS = 500;

    @TempDir
    private Path folder;
    private ProductionCluster cluster;
    private Terminal terminal;
    private ManualPage page;

    @AfterEach
    void killMembers() {
        cluster.close();
    }

    @Test
    void clusterComesBackWithTheNewestStateEachTime() throws IOException {
        cluster = new ProductionCluster(folder);
        terminal = cluster.terminal();
        page = new ManualPage("docs/recovery.md");
        cluster.setUp(new ManualPage("docs/production.md"), "tenon-backup-url: s3://backups/prod\ntenon-backup-delay: 1s");
        undelete();
        replaceMember();
        restoreSnapshot();
        recoverFromBackupAlone();
        recoverFromDamagedDisksAndLaggingBackup();
        recoverManagedCluster();
        assertEquals(List.of(), page.remaining(), "blocks that no test runs");
    }

    private void undelete() {
        cluster.etcdctl("put /app/config v1; etcdctl put /app/user u; etcdctl del --prefix /app/");
        Await.value("a record of the deletion", () -> cluster.shell(1).run("deleted").output(), list -> list.contains("/app/"));
        terminal.run(cluster.host(1), page.take("The cluster serves"));
        assertEquals("v1\nu", cluster.etcdctl("get --prefix /app/ --print-value-only"));
    }

    private void replaceMember() {
        cluster.member(3).stop();
        terminal.run(cluster.workstation(), page.take(ONE_MEMBER));
        // The next request may go to either member, so both have to know of the removal.
        assertEquals(List.of("hello", "hello"), List.of(cluster.greetingAt(1), cluster.greetingAt(2)));
        Block addition = page.take(ONE_MEMBER);
        // The page says to repeat the command after this answer.
        Await.until("the addition of m3", () -> runsUnlessClusterIsUnhealthy(addition));
        terminal.run(cluster.host(3), page.take(ONE_MEMBER));
        cluster.member(3).start();
        assertEquals("hello", cluster.greetingAt(3));
    }

    private void restoreSnapshot() {
        awaitBackupOf(put("in a snapshot"));
        terminal.run(cluster.workstation(), "tenon util backup restore s3://backups/prod --output backup.db");
        terminal.run(cluster.workstation(), page.take("Restoring a snapshot"));
    }

    private boolean runsUnlessClusterIsUnhealthy(Block block) throws InterruptedException {
        try {
            terminal.run(cluster.workstation(), block);
            return true;
        } catch (AssertionError failure) {
            if (failure.getMessage().contains("etcdserver: unhealthy cluster")) {
                TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
                return false;
            }
            throw failure;
        }
    }

    /** Only the log of m1, on top of the backup, has the last write. */
    private void recoverFromDamagedDisksAndLaggingBackup() {
        awaitBackupOf(put("in the backup"));
        cluster.member(2).stop();
        copyBackup();
        long revision = put("only in a log");
        String keys = keys();
        cluster.killAll();
        terminal.run(folder, "rm -r bucket; mv lagging bucket");
        // The cluster began with a recovery, so a log gives no state by itself.
        terminal.run(cluster.host(1), "rm -r /var/lib/tenon/member/tenon/*-mvstore /var/lib/tenon/member/snap/db.imported");
        terminal.run(cluster.host(2), "rm -r /var/lib/tenon/member/wal");
        terminal.run(cluster.host(3), "rm -r /var/lib/tenon/*");

        Block renaming = page.take(QUORUM);
        IntStream.rangeClosed(1, 3).forEach(number -> terminal.run(cluster.host(number), renaming));
        terminal.run(cluster.host(1), page.take(QUORUM));
        Path copies = cluster.host(1).resolve("var/backups/tenon/recovery");
        terminal.run(copies, page.take(QUORUM));
        terminal.run(copies, page.take(QUORUM));
        Terminal.check(page.take(QUORUM), "systemctl start --no-block tenon");
        assertComesBack(keys, revision);
    }

    private void recoverFromBackupAlone() {
        long revision = put("before all disks were lost");
        String keys = loseAllDisks(revision);
        Block recovery = page.take("Everything is lost");
        terminal.run(cluster.host(1), recovery);
        for (int number = 2; number <= 3; number++) {
            terminal.run(cluster.host(number), recovery.text().lines().findFirst().orElseThrow().substring(2).replace("m1", "m" + number));
        }
        assertComesBack(keys, revision);
    }

    private void recoverManagedCluster() {
        awaitBackupOf(put("in the backup"));
        copyBackup();
        long revision = put("only on the disks");
        String keys = keys();
        cluster.killAll();
        terminal.run(folder, "rm -r bucket; mv lagging bucket");
        terminal.run(cluster.host(1), "cp -a /var/lib/tenon data");
        IntStream.rangeClosed(1, 3).forEach(number -> terminal.run(cluster.host(number),
                "rm -rf /var/lib/tenon/member.*; mv /var/lib/tenon/member /var/lib/tenon/member.old"));
        terminal.run(cluster.host(1), "cp -a /var/lib/tenon m1; scp -rp 10.0.0.2:/var/lib/tenon m2");
        IntStream.rangeClosed(1, 3).forEach(number -> terminal.run(cluster.host(number),
                "sed -i 's/^initial-cluster: .*/tenon-peers: 10.0.0.1,10.0.0.2,10.0.0.3/' /etc/tenon/tenon.yml"));
        // No test here has pods. ChartKubeletIT recovers a pod on a real node.
        Terminal.check(page.take("With the Helm chart"),
                "helm install tenon distribution/packages/helm --values my-values.yaml --set restore.from=s3://backups/prod");
        String inPod = "tenon util recover data s3://backups/prod --data-dir restored-$stamp --name tenon-0 --alone";
        Terminal.check(page.take("With the Helm chart"), "kubectl exec tenon-0 -- " + inPod + " &&");
        terminal.run(cluster.host(1), inPod);
        terminal.run(cluster.host(1), page.take("With --tenon-peers"));
        assertComesBack(keys, revision);
    }

    /** A copy of a target that is being written may lack objects at its end, which is a lag too. */
    private void copyBackup() {
        Await.until("a copy of the backup", () -> terminal.attempt(folder, "rm -rf lagging; cp -a bucket lagging").exitCode() == 0);
    }

    private String loseAllDisks(long revision) {
        awaitBackupOf(revision);
        String keys = keys();
        cluster.killAll();
        IntStream.rangeClosed(1, 3).forEach(number -> terminal.run(cluster.host(number), "rm -rf /var/lib/tenon/* /var/backups/tenon/*"));
        return keys;
    }

    private void assertComesBack(String keys, long revision) {
        cluster.startAll();
        Await.value("three voters", this::membersAfterAPause,
                list -> list.lines().filter(line -> line.contains(", started, ") && line.endsWith("false")).count() == 3);
        assertEquals(keys, keys());
        assertEquals(revision + BUMP, revisionIn(cluster.etcdctl("get greeting -w json")));
        assertTrue(terminal.attempt(cluster.workstation(), "etcdctl get greeting --rev " + revision).output().contains("has been compacted"));
    }

    private String membersAfterAPause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
        return terminal.attempt(cluster.workstation(), "etcdctl member list").output();
    }

    /** All keys with their values, revisions and versions. */
    private String keys() {
        String json = cluster.etcdctl("get '' --prefix -w json");
        return json.substring(json.indexOf("\"kvs\""));
    }

    private long put(String greeting) {
        return revisionIn(cluster.etcdctl("put greeting '" + greeting + "' -w json"));
    }

    private static long revisionIn(String json) {
        return Long.parseLong(Pattern.compile("\"revision\":(\\d+)").matcher(json).results().findFirst().orElseThrow().group(1));
    }

    private void awaitBackupOf(long revision) {
        Await.until("the upload", () -> IntStream.rangeClosed(1, 3).anyMatch(number -> BackupView.of(cluster.shell(number)).lastRevision() >= revision));
    }
}
