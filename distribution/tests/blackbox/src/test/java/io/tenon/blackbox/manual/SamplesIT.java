package io.tenon.blackbox.manual;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the sample output of the pages that have no test of their own. */
class SamplesIT {
    @TempDir
    private Path folder;
    private Terminal terminal;

    @Test
    void oneMemberPrintsTheSamples() throws IOException {
        try (var node = TenonServer.start(folder.resolve("default.etcd"), "--tenon-audit", "--tenon-protect=/app/",
                "--tenon-backup-url=" + folder.resolve("backup"))) {
            openTerminal(node);
            awaitShell(node, "at revision 1", "top", "deleted", "backup");
            terminal.run(folder, "for key in api db web; do etcdctl put /app/$key v1; done; for n in 1 2 3 4 5; do etcdctl get --prefix /jobs/; done");
            check("docs/load.md", "Who causes the load");
            check("docs/undo.md", "Protection against mass deletes");
            terminal.run(folder, "etcdctl del --prefix /app/; etcdctl put /app/api v2");
            awaitOutput("cat default.etcd/member/tenon/audit/*.jsonl", "\"revision\":6");
            check("docs/security.md", "Audit log");
            check("docs/undo.md", "Keys were deleted");
            awaitShell(node, "to now (revision 6)", "backup verify", "backup");
            check("docs/backup.md", "Turning it on");
            check("docs/bundles.md", "Swapping the engine of one member");
            check("docs/troubleshooting.md", "The member's problems");
        }
    }

    @Test
    @Tag("long")
    void learnerBesideEtcdPrintsTheComparison() throws IOException {
        InitialCluster first = InitialCluster.of("m1");
        InitialCluster both = first.with("watch");
        try (var etcd = EtcdServer.start(folder.resolve("m1.etcd"), first.flags("m1"))) {
            Etcdctl.ok(etcd.endpoint(), "put", "greeting", "hello");
            Etcdctl.ok(etcd.endpoint(), "member", "add", "watch", "--learner", "--peer-urls=" + both.urls().get("watch"));
            try (var learner = TenonServer.start(folder.resolve("watch.etcd"), both.flags("watch", "--initial-cluster-state=existing"))) {
                openTerminal(learner);
                awaitShell(learner, "all members have the same data", "compare --now");
                check("docs/migration.md", "A learner beside etcd");
            }
        }
    }

    private void openTerminal(TenonServer node) throws IOException {
        terminal = new Terminal(folder, UnaryOperator.identity(), Map.of("ETCD_DATA_DIR", node.dataDirectory().toString(),
                "ETCDCTL_ENDPOINTS", node.endpoint(), "ETCDCTL_COMMAND_TIMEOUT", "60s", "ETCDCTL_DIAL_TIMEOUT", "60s"));
    }

    private void awaitOutput(String command, String text) {
        Await.value(text, () -> terminal.attempt(folder, command).output(), output -> output.contains(text));
    }

    private static void awaitShell(TenonServer node, String text, String... commands) {
        Await.value(text, () -> node.shell().runAll(List.of(commands)).output(), output -> output.contains(text));
    }

    private void check(String page, String section) throws IOException {
        terminal.runSamples(folder, page, section);
    }
}
