package io.tenon.blackbox;

import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A server of stock etcd. It is the only member of its cluster, unless its flags name others. */
public final class EtcdServer extends ServerProcess {
    private final ServerAddresses addresses;

    private EtcdServer(ServerAddresses addresses, Path dataDirectory, List<String> flags) {
        super(Stream.of(List.of(EtcdPrograms.program("etcd").toString()), addresses.soleMemberFlags(dataDirectory), flags).flatMap(List::stream).toList(),
                Map.of(), dataDirectory.resolveSibling(dataDirectory.getFileName() + ".go.log"));
        this.addresses = addresses;
    }

    /** Starts on this data directory and waits until the server serves. */
    public static EtcdServer start(Path dataDirectory, String... flags) {
        EtcdServer server = launch(dataDirectory, flags);
        server.awaitReady();
        return server;
    }

    /** Starts without waiting, for a member that cannot serve before its peers run. */
    public static EtcdServer launch(Path dataDirectory, String... flags) {
        EtcdServer server = new EtcdServer(ServerAddresses.loopback(), dataDirectory, List.of(flags));
        server.launch();
        return server;
    }

    /** The database in the data directory of etcd, and of Tenon with the engine bolt. */
    public static Path database(Path dataDirectory) {
        return dataDirectory.resolve("member/snap/db");
    }

    /** HOST:PORT of the client port. */
    public String endpoint() {
        return addresses.endpoint();
    }
}
