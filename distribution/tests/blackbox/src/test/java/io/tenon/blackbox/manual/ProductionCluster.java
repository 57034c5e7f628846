package io.tenon.blackbox.manual;

import io.tenon.blackbox.manual.ManualPage.Block;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.OperatorShell;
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
import java.util.regex.Pattern;

/**
 * The cluster of {@code docs/production.md}. Blocks of the manual run on it as they are written, except for what {@link #substitute} replaces:
 *
 * <ul>
 * <li>The addresses 10.0.0.N become 127.0.0.N, and the ports 2379 to 2381 become free ones.
 * <li>Folders below /etc and /var become relative. The workstation and each host have a folder of their own, in which their commands run.
 * <li>A copy between hosts is one between their folders, and the bucket of the backup is a directory.
 * </ul>
 *
 * <p>Blocks that are marked with the comment {@code needs root} use apt or systemd. A test checks their syntax, and then copies the files and starts or
 * stops the member itself, with the variables of the package's unit. {@code DebianPackageIT} tests that unit.
 */
final class ProductionCluster implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile(":(2379|2380|2381)\\b");
    private static final Pattern FOLDER = Pattern.compile("(?<!host(?:\\d|\\$n))/((?:etc|var/lib|var/backups)/tenon)");
    private static final Pattern REMOTE_PATH = Pattern.compile("10\\.0\\.0\\.(\\d|\\$n):/");

    private final Map<String, Integer> ports = Map.of("2379", FreePorts.next(), "2380", FreePorts.next(), "2381", FreePorts.next());
    private final List<ServerProcess> members = new ArrayList<>();
    private final Path folder;
    private final Path workstation;
    private final Terminal terminal;

    ProductionCluster(Path folder) throws IOException {
        this.folder = folder;
        workstation = Files.createDirectory(folder.resolve("workstation"));
        // The package's /usr/bin/tenon finds the service by the first variable. The others are for a busy machine.
        terminal = new Terminal(folder, this::substitute, Map.of("ETCD_DATA_DIR", substitute("/var/lib/tenon"), "ETCDCTL_COMMAND_TIMEOUT", "60s",
                "ETCDCTL_DIAL_TIMEOUT", "60s"));
    }

    String substitute(String text) {
        String local = REMOTE_PATH.matcher(text).replaceAll(folder + "/host$1/").replace("scp ", "cp ").replace("s3://backups/prod", bucket().toString());
        String withPorts = PORT.matcher(local.replace("10.0.0.", "127.0.0.")).replaceAll(port -> ":" + ports.get(port.group(1)));
        return FOLDER.matcher(withPorts).replaceAll("$1");
    }

    Terminal terminal() {
        return terminal;
    }

    Path workstation() {
        return workstation;
    }

    Path bucket() {
        return folder.resolve("bucket");
    }

    Path host(int number) {
        return folder.resolve("host" + number);
    }

    ServerProcess member(int number) {
        return members.get(number - 1);
    }

    /** The shell of a running member, without the start of a program. */
    OperatorShell shell(int number) {
        return new OperatorShell(host(number).resolve("var/lib/tenon"));
    }

    String etcdctl(String arguments) {
        return terminal.run(workstation, "etcdctl " + arguments).strip();
    }

    /** Reads a key at one member, which then has applied all earlier writes. */
    String greetingAt(int number) {
        return terminal.run(workstation, "ETCDCTL_ENDPOINTS=https://10.0.0." + number + ":2379 etcdctl get greeting --print-value-only").strip();
    }

    /** @param settings further lines of each member's configuration file */
    void setUp(ManualPage page, String settings) throws IOException {
        terminal.run(workstation, page.take("Certificates"));
        terminal.run(workstation, page.take("Configuration"));
        Block installation = page.take("Starting the members");
        Terminal.check(installation, "systemctl start --no-block tenon");
        Terminal.check(installation, "install -m 640 -g tenon ca.crt member.crt member.key tenon.yml /etc/tenon/");
        Block withPackage = page.take("With the Debian package");
        Terminal.check(withPackage, "systemctl start --no-block tenon");
        Terminal.check(withPackage, "install -m 640 -g tenon ca.crt member.crt member.key tenon.yml /etc/tenon/");
        for (int number = 1; number <= 3; number++) {
            terminal.run(Files.createDirectory(host(number)), "mkdir -p /etc/tenon /var/lib/tenon /var/backups/tenon\n"
                    + "cp ../workstation/m" + number + "/{ca.crt,member.crt,member.key,tenon.yml} /etc/tenon/\n"
                    + "echo '" + settings + "' >> /etc/tenon/tenon.yml");
            members.add(new ServerProcess(List.of("env", "--chdir", host(number).toString(), ServerKind.TENON.requireProgram().toString()),
                    ManyProcessors.addToFirst(number - 1, Map.of("ETCD_CONFIG_FILE", substitute("/etc/tenon/tenon.yml"))), host(number).resolve("log")));
        }
        startAll();
        Block check = page.take("Starting the members");
        Await.value("a healthy member", () -> terminal.attempt(host(1), check.text()), result -> result.output().contains("nothing is missing"));
        terminal.run(workstation, page.take("Starting the members"));
    }

    void startAll() {
        members.forEach(ServerProcess::launch);
        members.forEach(ServerProcess::awaitReady);
    }

    void killAll() {
        members.forEach(ServerProcess::kill);
    }

    @Override
    public void close() {
        members.forEach(ServerProcess::close);
    }
}
