package io.tenon.blackbox;

import io.tenon.harness.StrictRun;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import io.tenon.servers.LocalAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** etcd's Go client for one server. Without its program the test is skipped. */
public final class Etcdctl {
    private static final Map<String, String> ENVIRONMENT = Map.of("ETCDCTL_API", "3");
    /** The defaults of 2 and 5 s are too short for a cold server on a busy machine. A test's own flags come later, and replace these. */
    private static final List<String> TIMEOUTS = StrictRun.ENABLED ? List.of() : List.of("--dial-timeout=20s", "--command-timeout=20s");

    private final String endpoint;
    private final List<String> flags;

    public Etcdctl(TenonServer server, String... flags) {
        this(server.endpoint(), flags);
    }

    /**
     * A client of one server.
     *
     * @param endpoint HOST:PORT or a URL
     * @param flags    of all its commands
     */
    public Etcdctl(String endpoint, String... flags) {
        this.endpoint = endpoint;
        this.flags = List.of(flags);
    }

    /** A client with a certificate, which trusts those of the same authority. */
    public static Etcdctl withCertificate(String url, LocalAuthority authority, LocalAuthority.Issued own) {
        return new Etcdctl(url, "--cacert=" + authority.certificate(), "--cert=" + own.certificate(), "--key=" + own.key());
    }

    /** The output of a command that must succeed, however busy the machine is. */
    public static String ok(String endpoint, String... arguments) {
        return new Etcdctl(endpoint, "--command-timeout=60s").run(arguments).ok();
    }

    private List<String> command(String... arguments) {
        return Stream.of(List.of(EtcdPrograms.program("etcdctl").toString(), "--endpoints=" + endpoint), TIMEOUTS, flags, List.of(arguments))
                .flatMap(List::stream).toList();
    }

    public CommandResult run(String... arguments) {
        return runWithInput("", arguments);
    }

    public CommandResult runWithInput(String input, String... arguments) {
        return CommandResult.of(command(arguments), ENVIRONMENT, input);
    }

    /** Starts a command that keeps running (watch, keep-alive); its output goes to a file. */
    public Process start(Path out, String... arguments) throws IOException {
        ProcessBuilder builder = ChildProcess.builder(command(arguments)).redirectErrorStream(true).redirectOutput(out.toFile());
        builder.environment().putAll(ENVIRONMENT);
        return builder.start();
    }
}
