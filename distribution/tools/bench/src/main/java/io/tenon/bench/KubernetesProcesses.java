package io.tenon.bench;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.servers.FreePorts;
import io.tenon.servers.KubernetesConfig;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A kube-apiserver on loopback, with a client of it, and on request its controllers and its scheduler. The requests are thread-safe. */
final class KubernetesProcesses implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;
    private static final int NOT_FOUND = 404;
    private static final Gson GSON = new Gson();

    private final Path program;
    private final KubernetesConfig config;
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
        MemberUnderTest.Tls tls = cluster.tls().orElseThrow();
        config = KubernetesConfig.withCertificate(tls.key().getParent(), FreePorts.next(), tls.authority(),
                new LocalAuthority.Issued(tls.certificate(), tls.key()));
        String members = cluster.members().stream().map(member -> "https://" + member.addresses().endpoint()).collect(Collectors.joining(","));
        processes.add(config.apiServer(program.toString(), members, List.of()));
        client = HttpClient.newBuilder().sslContext(config.trust()).build();
    }

    /** Starts kube-apiserver with further flags, and waits until it is ready. */
    void startApiServer(String... flags) throws Exception {
        processes.getFirst().launch(List.of(flags));
        await("kube-apiserver to be ready", () -> succeeds("GET", "/readyz", "").join() && succeeds("GET", "/api/v1/namespaces/default", "").join());
    }

    /** Starts kube-controller-manager and kube-scheduler without waiting. They open no port, and a late lease does not make a node fail. */
    void startControllers() {
        Path kubeconfig = config.kubeconfig();
        launch(config.controllerManager(program.resolveSibling("kube-controller-manager").toString(), List.of("--kube-api-qps=200", "--kube-api-burst=200",
                "--flex-volume-plugin-dir=" + kubeconfig.resolveSibling("plugins"), "--node-monitor-grace-period=1h")));
        launch(new ServerProcess(List.of(program.resolveSibling("kube-scheduler").toString(), "--kubeconfig=" + kubeconfig, "--leader-elect=false",
                "--secure-port=0"), Map.of(), kubeconfig.resolveSibling("scheduler.log")));
    }

    private void launch(ServerProcess process) {
        processes.add(process);
        process.launch();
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
        return config.request(path).timeout(REQUEST_TIMEOUT).header("Content-Type", type).method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    }

    @Override
    public void close() {
        client.shutdownNow();
        processes.forEach(ServerProcess::close);
    }
}
