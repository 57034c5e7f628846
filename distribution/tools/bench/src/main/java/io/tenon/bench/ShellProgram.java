package io.tenon.bench;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code bin/tenon shell} of the installation that this program belongs to, as an operator uses it with a running server. */
final class ShellProgram {
    private final Path data;

    /**
     * Waits until the server's shell is ready, which is a moment after it serves clients.
     *
     * @param data the server's data directory
     */
    ShellProgram(Path data) {
        this.data = data;
        Path socket = data.resolve("member/tenon/shell/socket");
        Await.until("a socket at " + socket, () -> Files.exists(socket));
    }

    /** {@code bin/tenon-bench} sets the property. */
    static Path tenon() {
        return Path.of(System.getProperty("tenon.image"), "bin/tenon");
    }

    /** The command line of a shell. */
    static List<String> command(Path data, String... more) {
        List<String> words = new ArrayList<>(List.of(tenon().toString(), "shell", "--data-dir", data.toString()));
        words.addAll(List.of(more));
        return words;
    }

    /** @param command one command, perhaps in several words */
    CommandResult run(String... command) {
        return CommandResult.of(command(data, "-c", String.join(" ", command)));
    }
}
