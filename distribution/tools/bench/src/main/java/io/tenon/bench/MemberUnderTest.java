package io.tenon.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.tenon.servers.FreePorts;
import io.tenon.servers.RawMethods;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One member of a {@link ClusterUnderTest}, with a connection to it. */
final class MemberUnderTest extends ServerProcess {
    private static final MethodDescriptor<byte[], byte[]> STATUS = RawMethods.of(MethodType.UNARY, "Maintenance/Status");
    private static final long ASK_SECONDS = 2;

    private final String name;
    private final ServerAddresses addresses;
    private final String metricsUrl;
    private final Connections connection;
    private final Path data;
    private final Optional<Tls> tls;

    /** Files in PEM that the member, its peers and its clients need for TLS. */
    record Tls(Path authority, Path certificate, Path key) {

        /** For a server that shows its metrics without TLS, as with kubeadm. */
        private List<String> flags(ServerAddresses addresses, String metricsUrl) {
            String url = "https://" + addresses.endpoint();
            return List.of("--listen-metrics-urls", metricsUrl, "--listen-client-urls", url, "--advertise-client-urls", url, "--cert-file",
                    certificate.toString(), "--key-file", key.toString(), "--client-cert-auth", "--trusted-ca-file", authority.toString(),
                    "--listen-peer-urls", "https://" + addresses.host() + ":" + addresses.peerPort(), "--initial-advertise-peer-urls", peerUrl(addresses),
                    "--peer-cert-file", certificate.toString(), "--peer-key-file", key.toString(), "--peer-client-cert-auth", "--peer-trusted-ca-file",
                    authority.toString());
        }

        private static String peerUrl(ServerAddresses addresses) {
            return "https://" + addresses.host() + ":" + addresses.advertisedPort();
        }
    }

    /**
     * @param folder for the data and the log of all members
     * @param tls    empty without TLS
     */
    MemberUnderTest(List<String> command, String name, Path folder, ServerAddresses addresses, Optional<Tls> tls) {
        String metrics = tls.isPresent() ? "http://127.0.0.1:" + FreePorts.next() : addresses.clientUrl();
        super(Stream.of(command, List.of("--name", name, "--data-dir", folder.resolve(name).toString(), "--quota-backend-bytes", Long.toString(8L << 30)),
                addresses.flags(), tls.map(files -> files.flags(addresses, metrics)).orElse(List.of())).flatMap(List::stream).toList(),
                CollectorLog.environment(folder.resolve(name + ".gc")), folder.resolve(name + ".log"));
        metricsUrl = metrics;
        this.name = name;
        this.addresses = addresses;
        this.tls = tls;
        data = folder.resolve(name);
        connection = new Connections(secured(LoadOptions.of(List.of(addresses.endpoint()))));
    }

    /** As {@link #secured}, for a client in another process. */
    List<String> clientFlags() {
        return tls.map(files -> List.of("--cacert=" + files.authority, "--cert=" + files.certificate, "--key=" + files.key)).orElse(List.of());
    }

    /** Adds the certificates of this member's clients. */
    LoadOptions secured(LoadOptions options) {
        options.authorities = tls.map(files -> files.authority.toFile());
        options.certificate = tls.map(files -> files.certificate.toFile());
        options.key = tls.map(files -> files.key.toFile());
        return options;
    }

    Path data() {
        return data;
    }

    /** The lines that its garbage collector has logged since its last start; none if it is no JVM. */
    List<String> collectorLines() throws IOException {
        Path file = data.resolveSibling(name + ".gc");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /** True if it runs in a JVM, which has then begun the log of its collector. */
    boolean isJvm() {
        return Files.exists(data.resolveSibling(name + ".gc"));
    }

    /** Size of its files without the log. */
    long storeBytes() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> !file.startsWith(data.resolve("member/wal"))).map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
        }
    }

    String name() {
        return name;
    }

    ServerAddresses addresses() {
        return addresses;
    }

    String peerUrl() {
        return tls.isPresent() ? Tls.peerUrl(addresses) : addresses.peerUrl();
    }

    Connections connection() {
        return connection;
    }

    /** Its status, if it answers soon. */
    Optional<StatusResponse> status() throws InterruptedException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        Connections.call(connection.channel(0), STATUS, StatusRequest.getDefaultInstance().toByteArray(), (status, message) -> {
            if (status.isOk()) {
                answer.complete(message);
            } else {
                answer.completeExceptionally(status.asRuntimeException());
            }
        });
        try {
            return Optional.of(StatusResponse.parseFrom(answer.get(ASK_SECONDS, TimeUnit.SECONDS)));
        } catch (ExecutionException | TimeoutException silent) {
            connection.channel(0).resetConnectBackoff();
            return Optional.empty();
        } catch (InvalidProtocolBufferException broken) {
            throw new IllegalStateException(name + " sent an invalid status", broken);
        }
    }

    /** The sums of its metrics, by name; empty if it shows none, as Tenon with the profile minimal. */
    Optional<Map<String, Double>> metrics() throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(metricsUrl + "/metrics").toURL().openConnection();
        if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
            return Optional.empty();
        }
        try (InputStream page = connection.getInputStream()) {
            return Optional.of(new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                    .collect(Collectors.toMap(line -> line.split("[{ ]", 2)[0], line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)),
                            Double::sum)));
        }
    }

    boolean leads() throws InterruptedException {
        return status().filter(status -> status.getLeader() == status.getHeader().getMemberId()).isPresent();
    }

    @Override
    public void close() {
        super.close();
        connection.close();
    }
}
