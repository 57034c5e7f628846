package io.tenon.blackbox.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcdctl with {@code ETCDCTL_API=2} prints the same with Tenon as with etcd. */
class V2EtcdctlIT {
    /** Run in this order; words are separated by spaces. */
    private static final String COMMANDS = """
            set /a 1
            get /a
            -o extended get /a
            -o json get /a
            get /none
            mk /a 2
            mk /b 2
            mk --in-order /queue x
            mkdir /dir
            mkdir /dir
            set /dir/x/y z --ttl 500
            set /a 3 --swap-with-value 9
            set /a 3 --swap-with-value 1
            set /a 4 --swap-with-index 1
            update /a 5
            update /none 5
            updatedir /dir --ttl 600
            setdir /other
            setdir /a
            ls --sort
            ls -r --sort /
            ls -p --sort /
            ls /none
            rm /dir
            rmdir /dir
            rm /b --with-value 7
            rm /b --with-value 2
            rm /dir --recursive
            rmdir /other
            rm /none
            watch /a --after-index 4
            member list
            member remove 12
            member update 12 http://127.0.0.1:1
            cluster-health
            user list
            user add al:pw
            user get al
            user add root:rp
            role list
            role add r1
            role grant r1 --path /x* --readwrite
            role get r1
            user grant al --roles r1
            user get al
            user revoke al --roles r1
            auth enable
            -u root:rp ls --sort /
            -u al:pw set /x1 1
            -u root:rp role revoke guest --path /* --readwrite
            ls --sort /
            -u al:pw ls --sort /
            -u root:rp user remove al
            -u root:rp role remove r1
            -u root:rp auth disable
            """;

    @TempDir
    private Path directory;

    @Test
    void commandsPrintSameOutputAsWithEtcd() throws Exception {
        try (EtcdServer theirs = EtcdServer.start(directory.resolve("etcd"), "--enable-v2");
                TenonServer ours = TenonServer.start(directory.resolve("tenon"), "--enable-v2")) {
            List<String> differences = new ArrayList<>();
            for (String command : COMMANDS.lines().toList()) {
                String expected = run(theirs.endpoint(), command);
                String actual = run(ours.endpoint(), command);
                if (!expected.equals(actual)) {
                    differences.add(command + "\n  etcd  " + expected + "\n  tenon " + actual);
                }
            }
            assertEquals("", String.join("\n", differences));
        }
    }

    /** The output and exit code, without the parts that differ between servers. */
    private static String run(String endpoint, String words) {
        List<String> command = new ArrayList<>(List.of(EtcdPrograms.program("etcdctl").toString(), "--endpoints", "http://" + endpoint,
                "--timeout=30s", "--total-timeout=60s"));
        command.addAll(List.of(words.split(" ")));
        CommandResult result = CommandResult.of(command, Map.of("ETCDCTL_API", "2"), "");
        return result.exitCode() + " " + result.output().replace(endpoint, "HOST:PORT").replaceAll("[0-9a-f]{15,16}\\b", "ID")
                .replaceAll("peerURLs=\\S+", "peerURLs")
                .replaceAll("\"expiration\":\"[^\"]*\"", "expiration").replaceAll("\"ttl\":\\d+", "ttl").replaceAll("TTL: \\d+", "TTL")
                .replaceAll("Raft-Index: \\d+", "Raft-Index")
                .replaceAll("20\\d\\d[-/]\\d\\d[-/]\\d\\d[T ][0-9:.]+", "TIME");
    }
}
