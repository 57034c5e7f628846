package io.tenon.packages;

import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Namespaces and cgroups in which a container runtime can act as if it owned the machine. Their network begins as a loopback interface, and cannot be reached
 * from outside. They see the machine's files, but their changes of {@code /etc}, {@code /run}, {@code /var/lib}, {@code /var/log} and {@code /var/cache} are
 * private. All their processes, mounts and cgroups disappear with {@link #close()}, or when this JVM is killed. One thread starts programs and closes the host.
 */
final class IsolatedHost implements AutoCloseable {
    private static final Path SCRIPTS = Path.of("src/test/resources/isolated-host").toAbsolutePath();
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(2);

    private final Path folder;
    private final Path logs;
    private final Process holder;
    private final List<ServerProcess> daemons = new ArrayList<>();

    /**
     * @param folder gets the host's state; its file {@code resolv.conf} is the one that the commands of {@link #inNetwork} see
     * @param name   begins the name of the folder of the logs
     */
    IsolatedHost(Path folder, String name) throws IOException {
        this.folder = Files.createDirectories(folder).toAbsolutePath();
        // JUnit removes a temporary folder, and the logs have to outlast a failed test.
        logs = Files.createTempDirectory(Files.createDirectories(Packages.TARGET.resolve("logs")), name + "-");
        Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        // The script has to outlive a killed JVM to remove the cgroups. Its input ends with this JVM, and signals of a terminal do not reach it.
        holder = ChildProcess.outliving(List.of("setsid", SCRIPTS.resolve("run").toString(), this.folder.toString())).redirectErrorStream(true)
                .redirectOutput(holderLog().toFile()).start();
        Await.until("the namespaces; see " + holderLog(), () -> !holder.isAlive() || Files.readAllLines(holderLog()).contains("ready"));
        if (!holder.isAlive()) {
            throw new IllegalStateException("cannot make the namespaces: " + Files.readString(holderLog()));
        }
    }

    private Path holderLog() {
        return logs.resolve("host.log");
    }

    /** The folder with the logs, in {@code target/logs}. */
    Path logs() {
        return logs;
    }

    /** The command line that runs a command in all namespaces. The command gets no signals of the caller, and ends with the host at the latest. */
    List<String> inside(List<String> command) {
        return enter("all", command);
    }

    /** The command line that runs a command with the host's network and name server, but with the machine's files and processes. */
    List<String> inNetwork(List<String> command) {
        return enter("network", command);
    }

    private List<String> enter(String scope, List<String> command) {
        return Stream.concat(Stream.of(SCRIPTS.resolve("enter").toString(), folder.toString(), scope), command.stream()).toList();
    }

    /** Starts a program that runs as long as the host, and logs to {@code NAME.log}. */
    void launch(String name, List<String> command) {
        var daemon = new ServerProcess(inside(command), Map.of(), logs.resolve(name + ".log"));
        daemons.add(daemon);
        daemon.launch();
    }

    /** Repeats a command line until it succeeds. Fails after a minute, or at once if a program of {@link #launch} has ended. */
    void await(String what, List<String> commandLine) {
        await(Duration.ofMinutes(1), what, commandLine);
    }

    /** As {@link #await(String, List)}, with another time limit. */
    void await(Duration timeout, String what, List<String> commandLine) {
        Await.value(timeout, what + " (the logs are in " + logs + ")", () -> {
            for (ServerProcess daemon : daemons) {
                if (!daemon.isAlive()) {
                    throw new AssertionError("a program has ended; see " + daemon.logFile() + ":\n" + daemon.log());
                }
            }
            return CommandResult.of(commandLine);
        }, result -> result.exitCode() == 0);
    }

    @Override
    public void close() {
        try {
            holder.getOutputStream().close();
            if (holder.onExit().orTimeout(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join().exitValue() != 0) {
                throw new IllegalStateException("cannot remove the namespaces and cgroups: " + Files.readString(holderLog()));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            daemons.forEach(ServerProcess::close);
        }
    }
}
