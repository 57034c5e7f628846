package io.tenon.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses of a server.
 *
 * @param host           an IP address
 * @param clientPort     the port for clients
 * @param peerPort       the port that the server opens for its peers
 * @param advertisedPort the port that peers connect to: the same one, or that of a proxy
 */
public record ServerAddresses(String host, int clientPort, int peerPort, int advertisedPort) {
    private static final int CONNECT_MILLIS = 100;

    /** Free ports on the loopback interface. */
    public static ServerAddresses loopback() {
        int peerPort = FreePorts.next();
        return new ServerAddresses("127.0.0.1", FreePorts.next(), peerPort, peerPort);
    }

    /** HOST:PORT of the client port. */
    public String endpoint() {
        return host + ":" + clientPort;
    }

    public String clientUrl() {
        return "http://" + endpoint();
    }

    /** The URL that peers connect to. */
    public String peerUrl() {
        return "http://" + host + ":" + advertisedPort;
    }

    /** etcd's flags for these addresses. */
    public List<String> flags() {
        return List.of("--listen-client-urls", clientUrl(), "--advertise-client-urls", clientUrl(),
                "--listen-peer-urls", "http://" + host + ":" + peerPort, "--initial-advertise-peer-urls", peerUrl());
    }

    /** etcd's flags for the only member of a cluster, with these addresses and the default name. */
    public List<String> soleMemberFlags(Path dataDirectory) {
        return Stream.of(List.of("--data-dir", dataDirectory.toString()), flags(), List.of("--initial-cluster", "default=" + peerUrl()))
                .flatMap(List::stream).toList();
    }

    /** True if the client port accepts connections. */
    public boolean isOpen() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, clientPort), CONNECT_MILLIS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
