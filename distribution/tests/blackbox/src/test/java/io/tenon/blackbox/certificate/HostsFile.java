package io.tenon.blackbox.certificate;

import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The names that the servers of a test know, all for loopback addresses. They are in files that a mount namespace puts in the place of the machine's, and a
 * name that is not there is not asked for anywhere else.
 */
record HostsFile(Path hosts, Path services) {
    static final String UNDERSCORE = "member_1.cluster.test";
    static final String PLAIN = "member-2.cluster.test";
    /** Only the third name of its address fits a wildcard of the cluster's domain. */
    private static final String TABLE = """
            127.0.0.1 localhost machine member_1.cluster.test member-2.cluster.test
            127.0.0.2 first.other.test second.cluster.test
            127.0.0.3 third.other.test
            """;
    private static final String SCRIPT = "mount --bind \"$1\" /etc/hosts && mount --bind \"$2\" /etc/nsswitch.conf && shift 2 && exec \"$@\"";

    /** Skips the test on machines that do not allow mount namespaces. */
    static HostsFile in(Path folder) throws IOException {
        HostsFile names = new HostsFile(folder.resolve("hosts"), folder.resolve("nsswitch.conf"));
        Files.writeString(names.hosts, TABLE);
        Files.writeString(names.services, "hosts: files\n");
        try {
            int exit = ChildProcess.builder(names.around(List.of("true"))).inheritIO().start().waitFor();
            Assumptions.assumeTrue(exit == 0, "no mount namespaces on this machine, so its servers cannot have host names of their own");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return names;
    }

    /** The command in its namespace; the process keeps its id. */
    List<String> around(List<String> command) {
        List<String> all = new ArrayList<>(List.of("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", SCRIPT, "sh",
                hosts.toString(), services.toString()));
        all.addAll(command);
        return all;
    }
}
