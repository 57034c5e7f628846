package io.tenon.blackbox.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.manual.ManualPage.Block;
import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code docs/production.md}, and then {@code docs/troubleshooting.md} on its cluster. */
class ProductionIT {
    private static final Pattern METRIC = Pattern.compile("\\b(?:etcd|tenon|jvm)_\\w+");

    @TempDir
    private Path folder;
    private ProductionCluster cluster;
    private Path workstation;
    private Terminal terminal;

    private Path host(int number) {
        return cluster.host(number);
    }

    private String etcdctl(String arguments) {
        return cluster.etcdctl(arguments);
    }

    @AfterEach
    void killMembers() {
        cluster.close();
    }

    @Test
    void clusterIsSetUpAndRepairedAsThePagesSay() throws IOException {
        var production = new ManualPage("docs/production.md");
        cluster = new ProductionCluster(folder);
        workstation = cluster.workstation();
        terminal = cluster.terminal();
        cluster.setUp(production, "");
        checkCertificates();
        checkBackups(production);
        terminal.run(workstation, production.take("Monitoring"));
        checkAlerts(production.take("Alerts"));
        terminal.run(host(2), production.take("Maintenance"));
        // The next test runs this block.
        production.take("On one machine");
        assertEquals(List.of(), production.remaining(), "blocks that no test runs");

        var troubleshooting = new ManualPage("docs/troubleshooting.md");
        terminal.run(host(1), troubleshooting.take("First steps"));
        // SamplesIT runs this block.
        troubleshooting.take("The member's problems");
        repairAlarms(troubleshooting);
        purgeKey(troubleshooting);
        terminal.run(workstation, troubleshooting.take("Moving a member to another address"));
        Await.value("the new URL", () -> etcdctl("member list"), list -> list.contains(cluster.substitute("m3, https://10.0.0.7:2380")));
        assertEquals(List.of(), troubleshooting.remaining(), "blocks that no test runs");
    }

    @Test
    void threeMembersWithTlsRunOnOneMachine() throws IOException {
        var page = new ManualPage("docs/production.md");
        cluster = new ProductionCluster(folder);
        workstation = cluster.workstation();
        terminal = cluster.terminal();
        terminal.run(workstation, page.take("Certificates"));
        terminal.run(workstation, page.take("Configuration"));
        try {
            terminal.run(workstation, page.take("On one machine"));
            terminal.runSamples(workstation, "docs/production.md", "Starting the members");
        } finally {
            terminal.attempt(workstation, "kill -9 $(cat m?/pid)");
        }
    }

    private void checkCertificates() {
        String curl = "curl -sSf --cacert ca.crt ";
        terminal.run(workstation, curl + "--cert m2/member.crt --key m2/member.key https://10.0.0.1:2380/version");
        assertNotEquals(0, terminal.attempt(workstation, curl + "--cert admin.crt --key admin.key https://10.0.0.1:2380/version").exitCode(),
                "a client's certificate is accepted as a member's");
        assertNotEquals(0, terminal.attempt(workstation, curl + "https://10.0.0.1:2379/version").exitCode(), "a client needs no certificate");
    }

    private void checkBackups(ManualPage page) {
        Await.until("a scheduled snapshot", () -> terminal.attempt(host(1), "ls /var/backups/tenon/*.db").exitCode() == 0);
        terminal.run(host(1), page.take("Backups"));
        terminal.run(workstation, page.take("Backups"));
    }

    /** The test has no Prometheus, so it checks that a member exports every metric of the rules. */
    private void checkAlerts(Block rules) {
        List<String> names = METRIC.matcher(rules.text()).results().map(MatchResult::group).toList();
        assertTrue(names.size() > 5, rules.text());
        // tenon_member_differs appears with the first comparison.
        cluster.shell(1).run("compare --now").ok();
        String metrics = terminal.run(workstation, "curl -sSf http://10.0.0.1:2381/metrics");
        assertEquals(List.of(), names.stream().filter(name -> !metrics.contains("\n" + name + " ") && !metrics.contains("\n" + name + "{")).toList());
    }

    private void repairAlarms(ManualPage page) {
        terminal.run(workstation, "curl -sSf --cacert ca.crt --cert admin.crt --key admin.key https://10.0.0.1:2379/v3/maintenance/alarm"
                + " -d '{\"action\": \"ACTIVATE\", \"memberID\": 1, \"alarm\": \"NOSPACE\"}'");
        assertTrue(terminal.attempt(workstation, "etcdctl put full yes").output().contains("database space exceeded"));
        terminal.run(workstation, page.take("NOSPACE: the store is full"));
        Await.value("a put after the alarm", () -> terminal.attempt(workstation, "etcdctl put full no"), result -> result.exitCode() == 0);
        terminal.run(workstation, page.take("NOSPACE: the store is full"));
        terminal.run(host(1), page.take("NOSPACE: the store is full"));
        terminal.run(host(1), page.take("CORRUPT: members differ"));
    }

    private void purgeKey(ManualPage page) {
        terminal.run(workstation, "etcdctl put /app/config v1; etcdctl put /app/token secret");
        Block removal = page.take("Removing a leaked secret");
        // The page says to repeat the purge, which fails while a member has not applied the compaction.
        Await.value("the removal of a secret", () -> terminal.attempt(host(1), removal.text()), result -> result.exitCode() == 0);
        assertEquals("v1", etcdctl("get --prefix /app/ --print-value-only"));
    }
}
