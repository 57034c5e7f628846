package io.tenon.bench;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A kube-apiserver on loopback, with a client of it, and on request its controllers and its scheduler. The requests are thread-safe. */
final class KubernetesProcesses implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;
    private static final int NOT_FOUND = 404;
    private static final Gson GSON = new Gson();

    private final String url;
    private final String token = UUID.randomUUID().toString();
    private final Path program;
    private final MemberUnderTest.Tls tls;
    /** The first is kube-apiserver. */
    private final List<ServerProcess> processes = new ArrayList<>();
    private final HttpClient client;

    /**
     * Starts nothing yet.
     *
     * @param program kube-apiserver. The other programs are in its folder
     * @param cluster with TLS
     */
    KubernetesProcesses(Path program, ClusterUnderTest cluster) throws IOException, GeneralSecurityException {
        this.program = program;
        tls = cluster.tls().orElseThrow();
        int port = FreePorts.next();
        url = "https://127.0.0.1:" + port;
        Path tokens = Files.writeString(tls.key().resolveSibling("tokens.csv"), token + ",bench,1,system:masters\n");
        String members = cluster.members().stream().map(member -> "https://" + member.addresses().endpoint()).collect(Collectors.joining(","));
        add(program, "--etcd-servers=" + members, "--etcd-cafile=" + tls.authority(), "--etcd-certfile=" + tls.certificate(), "--etcd-keyfile=" + tls.key(),
                "--tls-cert-file=" + tls.certificate(), "--tls-private-key-file=" + tls.key(), "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none", "--secure-port=" + port, "--token-auth-file=" + tokens, "--service-account-issuer=" + url,
                "--service-account-key-file=" + tls.certificate(), "--service-account-signing-key-file=" + tls.key(),
                "--service-cluster-ip-range=10.96.0.0/16");
        client = HttpClient.newBuilder().sslContext(trusting(tls.authority())).build();
    }

    private ServerProcess add(Path file, String... flags) {
        processes.add(new ServerProcess(Stream.concat(Stream.of(file.toString()), Stream.of(flags)).toList(), Map.of(),
                tls.key().resolveSibling(file.getFileName() + ".log")));
        return processes.getLast();
    }

    private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry("authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Starts kube-apiserver with further flags, and waits until it is ready. */
    void startApiServer(String... flags) throws Exception {
        processes.getFirst().launch(List.of(flags));
        await("kube-apiserver to be ready", () -> succeeds("GET", "/readyz", "").join() && succeeds("GET", "/api/v1/namespaces/default", "").join());
    }

    /** Starts kube-controller-manager and kube-scheduler without waiting. They open no port, and a late lease does not make a node fail. */
    void startControllers() throws IOException {
        Path config = Files.writeString(tls.key().resolveSibling("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: c, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: u, user: {token: "%s"}}]
                contexts: [{name: c, context: {cluster: c, user: u}}]
                current-context: c
                """.formatted(url, tls.authority(), token));
        add(program.resolveSibling("kube-controller-manager"), "--kubeconfig=" + config, "--leader-elect=false", "--secure-port=0",
                "--root-ca-file=" + tls.authority(), "--service-account-private-key-file=" + tls.key(), "--kube-api-qps=200", "--kube-api-burst=200",
                "--flex-volume-plugin-dir=" + config.resolveSibling("plugins"), "--node-monitor-grace-period=1h").launch();
        add(program.resolveSibling("kube-scheduler"), "--kubeconfig=" + config, "--leader-elect=false", "--secure-port=0").launch();
    }

    /** Waits for up to five minutes. It fails at once if one of the programs has ended. */
    void await(String what, ClusterUnderTest.Condition condition) throws Exception {
        long deadlineNanos = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        while (!condition.holds()) {
            for (ServerProcess process : processes) {
                if (!process.isAlive()) {
                    throw new IllegalStateException("a program of Kubernetes has ended:\n" + process.log());
                }
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("waited " + WAIT_TIMEOUT.toSeconds() + " s for " + what);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Sends a request without waiting, and drops the content of its answer. */
    CompletableFuture<Boolean> succeeds(String method, String path, String body) {
        return client.sendAsync(request(method, path, body), HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> failure == null && response.statusCode() < 300);
    }

    /**
     * Sends a request, and waits for its answer.
     *
     * @param body maps and lists, which become JSON. For PATCH it is a strategic merge patch
     * @return empty if the object does not exist
     * @throws IOException the request has failed for another reason
     */
    Optional<JsonObject> call(String method, String path, Object body) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request(method, path, method.equals("GET") ? "" : GSON.toJson(body)), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == NOT_FOUND && !method.equals("POST")) {
            return Optional.empty();
        }
        if (response.statusCode() >= 300) {
            throw new IOException(method + " " + path + ": " + response.body());
        }
        return Optional.of(JsonParser.parseString(response.body()).getAsJsonObject());
    }

    /** The events of a watch, until kube-apiserver or this client ends. */
    Stream<JsonObject> watch(String path) throws IOException, InterruptedException {
        return client.send(request("GET", path + "?watch=true", ""), HttpResponse.BodyHandlers.ofLines()).body()
                .map(line -> JsonParser.parseString(line).getAsJsonObject());
    }

    private HttpRequest request(String method, String path, String body) {
        String type = method.equals("PATCH") ? "application/strategic-merge-patch+json" : "application/json";
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(REQUEST_TIMEOUT).headers("Authorization", "Bearer " + token, "Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    }

    @Override
    public void close() {
        client.shutdownNow();
        processes.forEach(ServerProcess::close);
    }
}
