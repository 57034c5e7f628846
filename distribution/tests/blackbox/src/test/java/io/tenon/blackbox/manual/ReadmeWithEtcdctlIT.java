package io.tenon.blackbox.manual;

import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the README as {@link ReadmeIT} does, but with the real {@code etcdctl}. */
class ReadmeWithEtcdctlIT {

    @Test
    void commandsPrintWhatTheReadmeShows(@TempDir Path folder) throws IOException {
        var addresses = ServerAddresses.loopback();
        var terminal = new Terminal(folder, UnaryOperator.identity(), Map.of("ETCDCTL_ENDPOINTS", addresses.endpoint()));
        ReadmeIT.runExamples(folder, addresses, command -> terminal.run(folder, command));
    }
}
