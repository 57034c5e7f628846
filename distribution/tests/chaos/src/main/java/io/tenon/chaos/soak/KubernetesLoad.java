package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.servers.CommandResult;
import io.tenon.servers.KubernetesConfig;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** kube-apiserver and kube-controller-manager on the members, and the requests of their users. There is no kubelet, so pods stay pending. */
final class KubernetesLoad implements AutoCloseable {
    static final String USER = "kube-apiserver";

    private static final int PORT = 6443;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final int CONFIG_MAPS = 300;
    private static final int CONFIG_MAPS_OF_ACCIDENT = 30;
    private static final int PAYLOAD_BYTES = 4_000;
    private static final Pattern OBSERVED = Pattern.compile("\"generation\":(\\d+),.*\"observedGeneration\":\\1\\b");
    private static final Pattern COUNTER = Pattern.compile("\"counter\": ?\"(\\d+)\"");

    private final Path folder;
    private final KubernetesConfig config;
    private final HttpClient http;
    private final ServerProcess apiServer;
    private final ServerProcess controllers;
    private final AtomicLong succeeded = new AtomicLong();
    private final BlockingQueue<FailedRequest> failures = new LinkedBlockingQueue<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong rollouts = new AtomicLong();
    /** Belongs to the thread of the rounds. */
    private long probes;
    private volatile String lastFailure = "none";

    KubernetesLoad(Path folder, List<MemberProcess> members, RenewedCertificates certificates, Duration period) throws IOException {
        this.folder = Files.createDirectories(folder);
        config = KubernetesConfig.withCertificate(folder, PORT, certificates.authority(), certificates.issue(USER));
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(certificates.trust()).build();
        apiServer = config.apiServer(SoakCommand.program("kube-apiserver"),
                members.stream().map(member -> "https://" + member.endpoint()).collect(Collectors.joining(",")),
                List.of("--etcd-compaction-interval=" + SoakPlan.flag(period), "--event-ttl=" + SoakPlan.flag(period),
                        "--advertise-address=" + NamespaceNetwork.OWN_HOST, "--endpoint-reconciler-type=lease"));
        controllers = config.controllerManager(SoakCommand.program("kube-controller-manager"), List.of());
    }

    void start(BackgroundTasks tasks) {
        launch();
        tasks.repeat("the writer of ConfigMaps", Duration.ofMillis(100), () -> writeAndRead().ifPresent(tasks::report));
        tasks.repeat("the rollouts", Duration.ofSeconds(15), () -> applyDeployment("default", rollouts.incrementAndGet()));
    }

    void launch() {
        apiServer.launch();
        await("kube-apiserver; see " + apiServer.logFile(), () -> send(request("/readyz")).isPresent());
        failures.clear();
        controllers.launch();
    }

    /** The requests of the users go on, and fail until the next {@link #launch}. */
    void kill() {
        controllers.kill();
        apiServer.kill();
    }

    private Optional<Anomaly> writeAndRead() {
        long counter = writes.incrementAndGet();
        String path = "/api/v1/namespaces/default/configmaps/c" + counter % CONFIG_MAPS;
        return applyConfigMap(path, counter).flatMap(_ -> send(request(path), code -> code == 200 || code == 404)).map(COUNTER::matcher)
                .filter(read -> !read.find() || Long.parseLong(read.group(1)) != counter)
                .map(_ -> new Anomaly(Anomaly.Kind.STALE_READ, path + " lacks the acknowledged counter " + counter));
    }

    private Optional<String> applyConfigMap(String path, long counter) {
        byte[] payload = new byte[PAYLOAD_BYTES];
        ThreadLocalRandom.current().nextBytes(payload);
        return apply(path, "apiVersion: v1\nkind: ConfigMap\ndata: {counter: '" + counter + "', payload: '" + HexFormat.of().formatHex(payload) + "'}");
    }

    /** For each version, the controllers delete the pods and the ReplicaSet, create new ones, and write events that expire with leases. */
    private Optional<String> applyDeployment(String namespace, long version) {
        return apply("/apis/apps/v1/namespaces/" + namespace + "/deployments/web", """
                apiVersion: apps/v1
                kind: Deployment
                spec:
                  replicas: 5
                  revisionHistoryLimit: 0
                  strategy: {type: Recreate}
                  selector: {matchLabels: {app: web}}
                  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:%s'}]}}
                """.formatted(version % 3));
    }

    /** Creates a namespace with ConfigMaps and a Deployment. */
    void createNamespace(String name) {
        String path = "/api/v1/namespaces/" + name;
        await("the namespace " + name, () -> apply(path, "apiVersion: v1\nkind: Namespace").isPresent()
                && applyDeployment(name, 0).isPresent()
                && IntStream.range(0, CONFIG_MAPS_OF_ACCIDENT).allMatch(number -> applyConfigMap(path + "/configmaps/c" + number, number).isPresent()));
        kubectl("wait", "--namespace=" + name, "--for=jsonpath={.status.replicas}=5", "--timeout=90s", "deployment/web");
    }

    /** Returns when the controllers have deleted all its objects. */
    void deleteNamespace(String name) {
        kubectl("delete", "namespace", name, "--timeout=120s");
    }

    /** One line with the name, uid and content of each object that an undo has to bring back. */
    List<String> objectsOf(String namespace) {
        return kubectl("get", "configmaps,deployments,replicasets", "--namespace=" + namespace, "--field-selector=metadata.name!=kube-root-ca.crt",
                "--output=jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid} {.spec}{.data}{'\\n'}{end}").lines().toList();
    }

    private String kubectl(String... arguments) {
        return CommandResult.of(Stream.concat(Stream.of(SoakCommand.program("kubectl"), "--kubeconfig=" + folder.resolve("kubeconfig"),
                "--cache-dir=" + folder.resolve("cache")), Stream.of(arguments)).toList()).ok();
    }

    private Optional<String> apply(String path, String yaml) {
        return send(request(path + "?fieldManager=soak").header("Content-Type", "application/apply-patch+yaml")
                .method("PATCH", HttpRequest.BodyPublishers.ofString("metadata: {name: " + Path.of(path).getFileName() + "}\n" + yaml)));
    }

    private HttpRequest.Builder request(String path) {
        return config.request(path).timeout(REQUEST_TIMEOUT);
    }

    private Optional<String> send(HttpRequest.Builder request) {
        return send(request, code -> code < 300);
    }

    /** Empty if the request has failed, as it may during a fault. Failures are recorded. */
    private Optional<String> send(HttpRequest.Builder request, IntPredicate isAnswer) {
        HttpRequest sent = request.build();
        long fromNanos = System.nanoTime();
        return http.sendAsync(sent, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> {
                    if (failure == null && isAnswer.test(response.statusCode())) {
                        succeeded.incrementAndGet();
                        return Optional.of(response.body());
                    }
                    String reason = failure == null ? response.body().strip() : failure.toString();
                    lastFailure = reason;
                    failures.add(new FailedRequest(sent.method() + " " + sent.uri().getPath(), fromNanos, System.nanoTime(), reason));
                    return Optional.<String>empty();
                }).join();
    }

    /** Waits until a write succeeds, and until the controllers have seen it, which they do only through watches. */
    void awaitWorking() {
        String path = "/apis/apps/v1/namespaces/kube-public/deployments/web";
        probes++;
        await("a write through kube-apiserver; see " + apiServer.logFile(),
                () -> applyDeployment("kube-public", probes).isPresent());
        await("the controllers to see a write; see " + controllers.logFile(),
                () -> send(request(path)).filter(OBSERVED.asPredicate()).isPresent());
    }

    private void await(String what, BooleanSupplier condition) {
        try {
            ProcessCluster.await(what, condition);
        } catch (ProcessCluster.StuckException stuck) {
            throw new IllegalStateException(stuck.getMessage() + "; the last failure of a request is " + lastFailure, stuck);
        }
    }

    long succeeded() {
        return succeeded.get();
    }

    /** The failures since the last call. */
    List<FailedRequest> takeFailures() {
        List<FailedRequest> taken = new ArrayList<>();
        failures.drainTo(taken);
        return taken;
    }

    @Override
    public void close() {
        kill();
        http.shutdownNow();
    }
}
