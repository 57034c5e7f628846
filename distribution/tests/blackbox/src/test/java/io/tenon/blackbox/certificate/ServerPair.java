package io.tenon.blackbox.certificate;

import io.tenon.harness.ServerKind;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * An etcd and a Tenon, each a cluster of its own, that take the same certificates.
 *
 * @param addresses on the loopback interface
 */
record ServerPair(Map<ServerKind, ServerProcess> servers, Map<ServerKind, ServerAddresses> addresses) implements AutoCloseable {

    /**
     * Starts both without waiting.
     *
     * @param flags of a server, besides those for its folder
     */
    static ServerPair launch(Path folder, HostsFile names, BiFunction<ServerKind, ServerAddresses, List<String>> flags) {
        return launch(folder, names, Map.of(), flags);
    }

    /** As {@link #launch(Path, HostsFile, BiFunction)}, with more environment variables. */
    static ServerPair launch(Path folder, HostsFile names, Map<String, String> variables, BiFunction<ServerKind, ServerAddresses, List<String>> flags) {
        ServerPair pair = new ServerPair(new EnumMap<>(ServerKind.class), new EnumMap<>(ServerKind.class));
        for (ServerKind kind : ServerKind.values()) {
            Path own = folder.resolve(kind.name());
            ServerAddresses addresses = ServerAddresses.loopback();
            List<String> command = new ArrayList<>(List.of(kind.requireProgram().toString(), "--data-dir=" + own.resolve("data"), "--unsafe-no-fsync"));
            command.addAll(flags.apply(kind, addresses));
            ServerProcess server = new ServerProcess(names.around(command), variables, own.resolve("log"));
            server.launch();
            pair.addresses.put(kind, addresses);
            pair.servers.put(kind, server);
        }
        return pair;
    }

    /** Flags for TLS on the client port alone. */
    static List<String> securedClients(ServerAddresses addresses, Path certificate, Path key, String... more) {
        return flags("https://127.0.0.1:" + addresses.clientPort(), "http://127.0.0.1:" + addresses.peerPort(), "",
                List.of("--cert-file=" + certificate, "--key-file=" + key), more);
    }

    /** Flags for TLS on the peer port alone. */
    static List<String> securedPeers(ServerAddresses addresses, Path certificate, Path key, String others, String... more) {
        return flags("http://127.0.0.1:" + addresses.clientPort(), "https://127.0.0.1:" + addresses.peerPort(), others,
                List.of("--peer-cert-file=" + certificate, "--peer-key-file=" + key), more);
    }

    private static List<String> flags(String clients, String peers, String others, List<String> files, String... more) {
        List<String> flags = new ArrayList<>(List.of("--listen-client-urls=" + clients, "--advertise-client-urls=" + clients, "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers, "--initial-cluster=default=" + peers + others));
        flags.addAll(files);
        flags.addAll(List.of(more));
        return flags;
    }

    ServerPair awaitClients() {
        servers.values().forEach(ServerProcess::awaitReady);
        return this;
    }

    /** Without a leader, a member serves its peers only. */
    ServerPair awaitPeers() {
        servers.values().forEach(server -> server.awaitPrinted("serving peer traffic"));
        return this;
    }

    @Override
    public void close() {
        servers.values().forEach(ServerProcess::close);
    }
}
