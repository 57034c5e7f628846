package io.tenon.blackbox.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.manual.ManualPage.Block;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sets up the cluster of {@code docs/production.md}, and then runs {@code docs/troubleshooting.md} on it. The blocks run as they are written, except for
 * what {@link #substitute} replaces:
 *
 * <ul>
 * <li>The addresses 10.0.0.N become 127.0.0.N, and the ports 2379 to 2381 become free ones.
 * <li>Folders below /etc and /var become relative. The workstation and each host have a folder of their own, in which their commands run.
 * </ul>
 *
 * <p>Blocks that are marked with the comment {@code needs root} use apt or systemd. The test checks their syntax, and then copies the files and starts or
 * stops the member itself, with the variables of the package's unit. {@code DebianPackageIT} tests that unit.
 */
class ProductionIT {
    private static final String RESCUE = "A member does not start any more";
    private static final String REPLACING = "Replacing a member";
    private static final Pattern PORT = Pattern.compile(":(2379|2380|2381)\\b");
    private static final Pattern FOLDER = Pattern.compile("/((?:etc|var/lib|var/backups)/tenon)");
    private static final Pattern METRIC = Pattern.compile("\\b(?:etcd|tenon|jvm)_\\w+");

    private final Map<String, Integer> ports = Map.of("2379", FreePorts.next(), "2380", FreePorts.next(), "2381", FreePorts.next());
    private final List<ServerProcess> members = new ArrayList<>();
    @TempDir
    private Path folder;
    private Path workstation;
    private Terminal terminal;

    private String substitute(String text) {
        String withPorts = PORT.matcher(text.replace("10.0.0.", "127.0.0.")).replaceAll(port -> ":" + ports.get(port.group(1)));
        return FOLDER.matcher(withPorts).replaceAll("$1");
    }

    private Path host(int number) {
        return folder.resolve("host" + number);
    }

    private ServerProcess member(int number) {
        return members.get(number - 1);
    }

    @AfterEach
    void killMembers() {
        members.forEach(ServerProcess::close);
    }

    @Test
    void clusterIsSetUpAndRepairedAsThePagesSay() throws IOException {
        workstation = Files.createDirectory(folder.resolve("workstation"));
        // The package's /usr/bin/tenon finds the service by this variable.
        terminal = new Terminal(folder, this::substitute, Map.of("ETCD_DATA_DIR", substitute("/var/lib/tenon")));
        var production = new ManualPage("docs/production.md");
        setUpCluster(production);
        checkBackups(production);
        checkAlerts(production.take("Alerts"));
        terminal.run(host(2), production.take("Maintenance"));
        restoreCluster(production.take("Restoring the cluster"));
        assertEquals(List.of(), production.remaining(), "blocks that no test runs");

        var troubleshooting = new ManualPage("docs/troubleshooting.md");
        terminal.run(host(1), troubleshooting.take("First steps"));
        repairAlarms(troubleshooting);
        restoreAndPurgeKeys(troubleshooting);
        replaceMember(troubleshooting);
        terminal.run(workstation, troubleshooting.take("Moving a member to another address"));
        Await.value("the new URL", () -> etcdctl("member list"), list -> list.contains(substitute("m3, https://10.0.0.7:2380")));
        rescueMember(troubleshooting);
        assertEquals(List.of(), troubleshooting.remaining(), "blocks that no test runs");
    }

    private String etcdctl(String arguments) {
        return terminal.run(workstation, "etcdctl " + arguments).strip();
    }

    /** Reads a key at one member, which then has applied all earlier writes. */
    private String greetingAt(int number) {
        return terminal.run(workstation, "ETCDCTL_ENDPOINTS=https://10.0.0." + number + ":2379 etcdctl get greeting --print-value-only").strip();
    }

    private void setUpCluster(ManualPage page) throws IOException {
        terminal.run(workstation, page.take("Certificates"));
        terminal.run(workstation, page.take("Configuration"));
        Block installation = page.take("Starting the members");
        Terminal.check(installation, "systemctl start --no-block tenon");
        Terminal.check(installation, "install -m 640 -g tenon ca.crt member.crt member.key tenon.yml /etc/tenon/");
        for (int number = 1; number <= 3; number++) {
            terminal.run(Files.createDirectory(host(number)), "mkdir -p /etc/tenon /var/lib/tenon /var/backups/tenon\n"
                    + "cp ../workstation/m" + number + "/{ca.crt,member.crt,member.key,tenon.yml} /etc/tenon/");
            members.add(new ServerProcess(List.of("env", "--chdir", host(number).toString(), ServerKind.TENON.requireProgram().toString()),
                    Map.of("ETCD_CONFIG_FILE", substitute("/etc/tenon/tenon.yml")), host(number).resolve("log")));
        }
        members.forEach(ServerProcess::launch);
        members.forEach(ServerProcess::awaitReady);
        terminal.run(workstation, page.take("Starting the members"));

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

    private void restoreCluster(Block restore) {
        etcdctl("put greeting after-the-snapshot");
        members.forEach(ServerProcess::kill);
        for (int number = 1; number <= 3; number++) {
            terminal.run(host(number), "cp ../workstation/before-upgrade.db /var/backups/tenon/restore.db\n" + restore.text().replace("n=1", "n=" + number));
        }
        members.forEach(ServerProcess::launch);
        members.forEach(ServerProcess::awaitReady);
        assertEquals(3, etcdctl("member list").lines().count());
        assertEquals("hello", greetingAt(3));
    }

    /** The test has no Prometheus, so it checks that a member exports every metric of the rules. */
    private void checkAlerts(Block rules) {
        List<String> names = METRIC.matcher(rules.text()).results().map(MatchResult::group).toList();
        assertTrue(names.size() > 5, rules.text());
        // tenon_member_differs appears with the first comparison.
        terminal.run(host(1), "tenon shell -c 'compare --now'");
        String metrics = terminal.run(workstation, "curl -sSf http://10.0.0.1:2381/metrics");
        assertEquals(List.of(), names.stream().filter(name -> !metrics.contains("\n" + name + " ") && !metrics.contains("\n" + name + "{")).toList());
    }

    private void repairAlarms(ManualPage page) {
        terminal.run(workstation, "curl -sSf --cacert ca.crt --cert admin.crt --key admin.key https://10.0.0.1:2379/v3/maintenance/alarm"
                + " -d '{\"action\": \"ACTIVATE\", \"memberID\": 1, \"alarm\": \"NOSPACE\"}'");
        assertTrue(terminal.attempt(workstation, "etcdctl put full yes").output().contains("database space exceeded"));
        terminal.run(workstation, page.take("NOSPACE: the store is full"));
        Await.value("a put after the alarm", () -> terminal.attempt(workstation, "etcdctl put full no"), result -> result.exitCode() == 0);
        terminal.run(host(1), page.take("CORRUPT: members differ"));
    }

    private void restoreAndPurgeKeys(ManualPage page) {
        terminal.run(workstation, "etcdctl put /app/config v1; etcdctl put /app/token secret; etcdctl del --prefix /app/");
        Await.until("a record of the deletion", () -> terminal.run(host(1), "tenon shell -c deleted").contains("/app/"));
        terminal.run(host(1), page.take("A prefix was deleted by mistake"));
        assertEquals("v1\nsecret", etcdctl("get --prefix /app/ --print-value-only"));

        Block removal = page.take("Removing a leaked secret");
        // The page says to repeat the purge, which fails until this member has applied the compaction.
        Await.value("the removal of a secret", () -> terminal.attempt(host(1), removal.text()), result -> result.exitCode() == 0);
        assertEquals("v1", etcdctl("get --prefix /app/ --print-value-only"));
    }

    private void replaceMember(ManualPage page) {
        Terminal.check(page.take(REPLACING), "systemctl stop tenon");
        member(3).stop();
        terminal.run(workstation, page.take(REPLACING));
        // The next request may go to either member, so both have to know of the removal.
        assertEquals(List.of("hello", "hello"), List.of(greetingAt(1), greetingAt(2)));
        Block addition = page.take(REPLACING);
        // The page says to repeat the command after this answer.
        Await.until("the addition of m3", () -> runsUnlessClusterIsUnhealthy(addition));
        terminal.run(host(3), page.take(REPLACING));
        Terminal.check(page.take(REPLACING), "systemctl start tenon");
        member(3).start();
        assertEquals("hello", greetingAt(3));
    }

    private boolean runsUnlessClusterIsUnhealthy(Block block) {
        try {
            terminal.run(workstation, block);
            return true;
        } catch (AssertionError failure) {
            if (failure.getMessage().contains("etcdserver: unhealthy cluster")) {
                return false;
            }
            throw failure;
        }
    }

    private void rescueMember(ManualPage page) {
        members.forEach(ServerProcess::kill);
        terminal.run(host(1), page.take(RESCUE));
        terminal.run(host(1), page.take(RESCUE));
        assertEquals("text", page.take(RESCUE).language(), "the example of a report has no command");
        terminal.run(host(1), page.take(RESCUE));
        member(1).start();
        assertEquals("hello", greetingAt(1));
    }
}
