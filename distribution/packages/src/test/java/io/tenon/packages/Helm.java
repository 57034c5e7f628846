package io.tenon.packages;

import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The Helm that the build has fetched, without the user's settings, plugins and clusters. A test that uses it is skipped if it is missing. */
final class Helm {
    private static final Path HOME = Packages.TARGET.resolve("helm");

    private Helm() {
    }

    static Path program() {
        return Packages.fetchedProgram("helm", "fetch-deployment-tools");
    }

    /** Runs a command that needs no cluster, such as {@code lint} or {@code template}. */
    static CommandResult run(String... arguments) {
        return CommandResult.of(command(HOME.resolve("no-cluster"), List.of(arguments)));
    }

    /** The command line of Helm for the cluster of a kubeconfig file. */
    static List<String> command(Path kubeconfig, List<String> arguments) {
        return Stream.concat(Stream.of("env", "--ignore-environment", ChildProcess.mark() + "=1", "HOME=" + HOME, "KUBECONFIG=" + kubeconfig,
                program().toString()), arguments.stream()).toList();
    }
}
