package io.tenon.packages;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A new Debian without Java, booted with systemd in namespaces of its own; its network is a loopback interface. */
final class DebianMachine implements AutoCloseable {
    /** Where the machine sees the packages. */
    static final String PACKAGES = "/mnt";

    private final ServerProcess container;
    private final long initPid;

    /**
     * @param folder   gets the root file system and the log
     * @param packages the only folder of this machine that the new one sees
     */
    DebianMachine(Path folder, Path packages) throws IOException {
        Path root = folder.resolve("root");
        String mirror = Packages.requireDebianMirror();
        CommandResult.of("mmdebstrap", "--quiet", "--variant=essential", "--include=systemd,adduser,procps,libstdc++6,etcd-server,etcd-client",
                "--dpkgopt=force-unsafe-io", "--dpkgopt=path-exclude=/usr/share/locale/*", "--aptopt=Acquire::Retries \"3\"", "trixie", root.toString(),
                mirror).ok();
        Files.writeString(root.resolve("etc/hosts"), "127.0.0.1 localhost\n");
        container = new ServerProcess(List.of("systemd-nspawn", "--directory", root.toString(), "--machine", "m" + ProcessHandle.current().pid(), "--boot",
                "--private-network", "--register=no", "--keep-unit", "--console=passive", "--link-journal=no", "--bind-ro", packages + ":" + PACKAGES),
                Map.of(), folder.resolve("machine.log"));
        container.launch();
        initPid = Await.value("the machine's systemd", () -> ProcessHandle.of(container.pid()).orElseThrow(() -> new IllegalStateException(container.log()))
                .children().filter(child -> child.info().command().orElse("").endsWith("/systemd")).toList(), found -> !found.isEmpty()).getFirst().pid();
        Await.value("the end of its boot", () -> run("systemctl is-system-running").out().strip(), state -> state.matches("running|degraded"));
    }

    /** Runs a script of bash as root; it ends at the first command that fails. */
    CommandResult run(String script) {
        return CommandResult.of("nsenter", "--target", Long.toString(initPid), "--all", "env", "-i", "PATH=/usr/sbin:/usr/bin", "HOME=/root",
                "DEBIAN_FRONTEND=noninteractive", "bash", "-ec", script);
    }

    /** The output of a script that must succeed. */
    String ok(String script) {
        CommandResult result = run(script);
        if (result.exitCode() != 0) {
            throw new AssertionError(script + ": " + result.output() + run("journalctl --unit tenon --unit etcd --lines 20").output());
        }
        return result.ok();
    }

    /** All processes of a PID namespace end with its first. */
    @Override
    public void close() {
        ProcessHandle.of(initPid).ifPresent(ProcessHandle::destroyForcibly);
        container.awaitExit();
    }
}
