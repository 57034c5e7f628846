package io.tenon.offline.convert;

import com.google.protobuf.ByteString;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.remote.ConnectionOptions;
import io.tenon.offline.remote.Endpoint;
import io.tenon.offline.remote.RemoteMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(name = "migrate-v2", sortOptions = false, description = {
    "Copies keys of the v2 API to the v3 API of the same running cluster, of Tenon or etcd.",
    "Keys that exist in v3 are not changed, so the command can be repeated. Directories are not copied, nor are hidden nodes "
            + "(_name), unless --prefix names them. Keys with a TTL get a lease."})
public final class MigrateV2Command implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Option(names = "--endpoints", paramLabel = "URL", defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
            description = "Client port of a member that serves the v2 API (default: ${DEFAULT-VALUE}).")
    private String endpoint;

    @Option(names = "--prefix", paramLabel = "PATH", defaultValue = "/", description = "The directory or key to copy (default: ${DEFAULT-VALUE}, all).")
    private String prefix;

    @Option(names = "--to", paramLabel = "PREFIX", defaultValue = "", description = "Prefix to add to each key, such as /old.")
    private String to;

    @Option(names = "--overwrite", description = "Replace keys that exist in v3.")
    private boolean overwrite;

    @Option(names = "--dry-run", description = "Only print what would be copied.")
    private boolean dryRun;

    @Mixin
    private ConnectionOptions connectionOptions;

    @Override
    public Integer call() throws IOException {
        Endpoint from = Endpoint.of(endpoint);
        PrintWriter out = command.commandLine().getOut();
        List<V2Keys.Key> keys = new V2Keys(from, connectionOptions).read(prefix.startsWith("/") ? prefix : "/" + prefix);
        if (dryRun) {
            keys.forEach(key -> out.println(to + key.shown() + "  " + counted(key.value().length(), "character")
                    + (key.ttlSeconds() > 0 ? ", " + key.ttlSeconds() + " s left" : "")));
            out.println(counted(keys.size(), "key") + " would be copied");
            return 0;
        }
        int copied = copy(from, keys);
        out.println(counted(copied, "key") + " copied" + (copied < keys.size() ? ", " + (keys.size() - copied) + " existed already" : ""));
        return 0;
    }

    private static String counted(int number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }

    private int copy(Endpoint from, List<V2Keys.Key> keys) throws IOException {
        ProgressLine progress = ProgressLine.onTerminal();
        progress.begin("copying", keys.stream().mapToLong(key -> key.value().length()).sum());
        Map<Long, Long> leases = new HashMap<>();
        int copied = 0;
        try (RemoteMember member = RemoteMember.connect(from, connectionOptions)) {
            for (V2Keys.Key key : keys) {
                long lease = 0;
                if (key.ttlSeconds() > 0) {
                    // Keys with the same TTL share a lease.
                    lease = leases.containsKey(key.ttlSeconds()) ? leases.get(key.ttlSeconds()) : member.grant(key.ttlSeconds());
                    leases.put(key.ttlSeconds(), lease);
                }
                copied += member.put(ByteString.copyFromUtf8(to + key.path()), ByteString.copyFromUtf8(key.value()), lease, overwrite) ? 1 : 0;
                progress.advance(key.value().length());
            }
        } finally {
            progress.end();
        }
        return copied;
    }
}
