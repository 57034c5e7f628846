package io.tenon.rollout.probe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.util.NetUtil;
import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks the member's own ports as a kubelet or a load balancer does. It leaves out the ports with TLS, for which the member has no client certificate. The
 * methods block.
 *
 * @param answering the probes that had the status 200 before the change
 */
record HttpProbes(List<Probe> answering) {
    private static final List<String> PATHS = List.of("/livez", "/readyz", "/health");
    /** The first request starts the HTTP server. */
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_ANSWER_BYTES = 4 << 10;
    private static final String OK = "200";
    private static final String UNKNOWN_HOST = "421";

    /** @param hosts the names of the member. A whitelist of hosts has to accept one of them */
    record Probe(InetSocketAddress address, String path, List<String> hosts) {

        Optional<String> failure() {
            String name = "GET " + path + " at " + NetUtil.toSocketAddressString(address);
            try {
                String status = UNKNOWN_HOST;
                for (int index = 0; index < hosts.size() && status.equals(UNKNOWN_HOST); index++) {
                    status = status(hosts.get(index));
                }
                return status.equals(OK) ? Optional.empty() : Optional.of(name + " now has the status " + status);
            } catch (IOException failure) {
                return Optional.of(name + " no longer answers: " + failure.getMessage());
            }
        }

        private String status(String host) throws IOException {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(address, TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n").getBytes(ISO_8859_1));
                String[] words = new String(socket.getInputStream().readNBytes(MAX_ANSWER_BYTES), ISO_8859_1).split(" ", 3);
                if (words.length < 3 || !words[0].startsWith("HTTP/")) {
                    throw new IOException("the connection has ended without a status");
                }
                return words[1];
            }
        }
    }

    /** @param open the addresses of the open ports */
    static HttpProbes thatAnswer(NodeConfig config, List<InetSocketAddress> open) {
        ClientPortChoice urls = ClientPortChoice.of(config.flags());
        List<Integer> plainPorts = Stream.concat((urls.http().isEmpty() ? urls.all() : urls.http()).stream(), urls.metrics().stream())
                .filter(url -> url.getScheme().equals("http")).map(URI::getPort).toList();
        List<Probe> probes = new ArrayList<>();
        // For the port 0, the system has chosen one.
        for (InetSocketAddress port : open.stream().filter(port -> plainPorts.contains(port.getPort()) || plainPorts.contains(0)).toList()) {
            var address = port.getAddress().isAnyLocalAddress() ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getPort()) : port;
            List<String> hosts = Stream.concat(Stream.of(NetUtil.toSocketAddressString(address.getAddress().getHostAddress(), port.getPort()), "localhost"),
                    config.urls().advertiseClient().stream().flatMap(url -> Optional.ofNullable(url.getRawAuthority()).stream())).toList();
            PATHS.forEach(path -> probes.add(new Probe(address, path, hosts)));
        }
        return new HttpProbes(probes.stream().filter(probe -> probe.failure().isEmpty()).toList());
    }

    /** Names the first probe that has stopped answering. */
    Optional<String> failure() {
        return answering.stream().map(Probe::failure).filter(Optional::isPresent).findFirst().flatMap(first -> first);
    }
}
