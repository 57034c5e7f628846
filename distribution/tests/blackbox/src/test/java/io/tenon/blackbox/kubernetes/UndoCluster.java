package io.tenon.blackbox.kubernetes;

import com.google.gson.JsonParser;
import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The store, the control plane, the informers and the stand-ins that many seeds of {@link SeededUndoIT} share. Any thread may call it. */
final class UndoCluster implements AutoCloseable {
    static final String OTHER_PREFIX = "/clusters/a/";
    /** The Node has no heartbeat. */
    private static final List<String> CONTROLLER_FLAGS = List.of("--controllers=*,-node-lifecycle-controller", "--pvclaimbinder-sync-period=3s");

    private final Path folder;
    private final Variant variant;
    /** The last one is closed first. */
    private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
    private final Map<ApiResource, Informer> informers = new ConcurrentHashMap<>();
    private final HttpClient gateway = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
    /** A member serves eight shells at once, and may not have noticed yet that one has ended. */
    private final Semaphore sessions = new Semaphore(6, true);
    private final TenonServer tenon;
    private final ControlPlane plane;
    private final ApiServerClient api;
    private final ApiServerClient watches;
    private final StandIns standIns;
    private int encryptionKey;

    enum Variant {
        /** Kubernetes runs on one member of Tenon. */
        MEMBER,
        /** Kubernetes runs on etcd, and Tenon is a learner. */
        LEARNER,
        /** kube-apiserver encrypts Secrets. */
        ENCRYPTED,
        /** The recycle bin is off, and each undo waits for a compaction, so the values come from the continuous backup. */
        BACKUP,
        /** Kubernetes uses one of three members, and the operator another one. */
        THREE,
        /** Two clusters share the store, and neither has the usual {@code --etcd-prefix}. */
        PREFIXES;

        /** The recycle bin keeps no replaced value of an unencrypted Secret. {@link SpanUndoIT} checks that, and accidents of other variants replace none. */
        boolean keepsReplacedSecrets() {
            return this == ENCRYPTED || this == BACKUP;
        }
    }

    UndoCluster(Path folder, Variant variant) throws IOException, GeneralSecurityException {
        this.folder = Files.createDirectories(folder);
        this.variant = variant;
        boolean isStarted = false;
        try {
            closers.push(gateway::shutdownNow);
            InitialCluster first = InitialCluster.of("go");
            Optional<EtcdServer> etcd = variant == Variant.LEARNER ? Optional.of(EtcdServer.start(folder.resolve("go"), first.flags("go"))) : Optional.empty();
            etcd.ifPresent(server -> closers.push(server::close));
            InitialCluster three = InitialCluster.of("a", "b", "c");
            List<TenonServer> others = Stream.of("b", "c").filter(_ -> variant == Variant.THREE)
                    .map(name -> TenonServer.launch(folder.resolve(name), three.flags(name))).toList();
            others.forEach(server -> closers.push(server::close));
            tenon = TenonServer.start(folder.resolve("data"), variant == Variant.THREE ? three.flags("a")
                    : etcd.map(server -> addLearner(server, first)).orElseGet(this::memberFlags));
            closers.push(tenon::close);
            plane = new ControlPlane(folder.resolve("plane"),
                    etcd.map(EtcdServer::endpoint).orElse((others.isEmpty() ? tenon : others.getFirst()).endpoint()),
                    apiServerFlags());
            closers.push(plane::close);
            plane.startApiServer();
            restartControllers();
            api = plane.connect();
            closers.push(api::close);
            watches = plane.connect();
            closers.push(watches::close);
            closers.push(() -> informers.values().forEach(Informer::close));
            ApiResource.BUILT_IN.forEach(this::startInformer);
            standIns = new StandIns(api, this::copies, folder.resolve("disks"));
            closers.push(standIns::close);
            copyChart();
            if (variant == Variant.BACKUP) {
                Await.value("the first base of the backup", () -> shell("backup").output(), status -> status.matches("(?s).*recoverable +from.*"));
            }
            isStarted = true;
        } finally {
            if (!isStarted) {
                close();
            }
        }
    }

    /** Adds a learner to the cluster of etcd, and returns the flags with which Tenon starts as that learner. */
    static String[] addLearner(EtcdServer etcd, InitialCluster first) {
        InitialCluster both = first.with("learner");
        Etcdctl.ok(etcd.endpoint(), "member", "add", "learner", "--learner", "--peer-urls=" + both.urls().get("learner"));
        return both.flags("learner", "--initial-cluster-state=existing");
    }

    private String[] memberFlags() {
        return variant == Variant.BACKUP ? backupFlags(folder) : new String[0];
    }

    /** The flags of a member that has no recycle bin, and a continuous backup in this folder. */
    static String[] backupFlags(Path folder) {
        return new String[] {"--tenon-backup-url=" + folder.resolve("backup"), "--tenon-recycle-bin-age=0s"};
    }

    private List<String> apiServerFlags() throws IOException {
        List<String> flags = new ArrayList<>(List.of("--etcd-compaction-interval=4s"));
        if (variant == Variant.ENCRYPTED) {
            flags.add("--encryption-provider-config=" + writeKeys(folder, "secrets", encryptionKey));
        } else if (variant == Variant.PREFIXES) {
            flags.add("--etcd-prefix=" + OTHER_PREFIX);
        }
        return flags;
    }

    /**
     * Writes the encryption configuration of kube-apiserver into a folder, and returns its file.
     *
     * @param resources the encrypted resources, separated by commas
     * @param numbers   each determines a key. The first key encrypts
     */
    static Path writeKeys(Path folder, String resources, int... numbers) throws IOException {
        return Files.writeString(folder.resolve("encryption.yaml"), """
                apiVersion: apiserver.config.k8s.io/v1
                kind: EncryptionConfiguration
                resources: [{resources: [%s], providers: [{aescbc: {keys: [%s]}}]}]
                """.formatted(resources, IntStream.of(numbers).mapToObj(number -> "{name: key%d, secret: \"%s\"}".formatted(number,
                Base64.getEncoder().encodeToString(ByteBuffer.allocate(32).putInt(number).array()))).collect(Collectors.joining(", "))));
    }

    /** By the steps of Kubernetes' documentation. The old key is removed. */
    synchronized void rotateKey() throws IOException {
        encryptionKey++;
        writeKeys(folder, "secrets", encryptionKey, encryptionKey - 1);
        plane.restartApiServer();
        plane.kubectl(plane.ok("get", "secrets", "-A", "-o", "json"), List.of("replace", "--validate=false", "-f", "-")).ok();
        writeKeys(folder, "secrets", encryptionKey);
        plane.restartApiServer();
        restartControllers();
    }

    /** Starts the API server of a second cluster in the same store. */
    ControlPlane startNeighbour() throws IOException, GeneralSecurityException {
        ControlPlane neighbour = new ControlPlane(folder.resolve("neighbour"), tenon.endpoint(), List.of("--etcd-prefix=/b", "--etcd-compaction-interval=0"));
        closers.push(neighbour::close);
        neighbour.startApiServer();
        return neighbour;
    }

    ControlPlane plane() {
        return plane;
    }

    private void copyChart() throws IOException {
        Files.createDirectories(chart().resolve("templates"));
        for (String file : List.of("Chart.yaml", "templates/objects.yaml")) {
            try (InputStream in = UndoCluster.class.getResourceAsStream("/kubernetes/chart/" + file)) {
                Files.copy(in, chart().resolve(file));
            }
        }
    }

    Variant variant() {
        return variant;
    }

    ApiServerClient api() {
        return api;
    }

    StandIns standIns() {
        return standIns;
    }

    Path chart() {
        return folder.resolve("chart");
    }

    CommandResult helm(List<String> arguments) {
        return plane.helm(arguments);
    }

    CommandResult shell(String command) {
        sessions.acquireUninterruptibly();
        try {
            // A refused session has not run its command.
            return Await.value("a free session", () -> tenon.shell().run(command), result -> !result.err().contains("too many shell sessions"));
        } finally {
            sessions.release();
        }
    }

    synchronized void restartControllers() {
        plane.restartControllers(CONTROLLER_FLAGS);
    }

    void startInformer(ApiResource resource) {
        informers.put(resource, new Informer(watches, resource));
    }

    void stopInformer(ApiResource resource) {
        informers.remove(resource).close();
    }

    Informer informer(ApiResource resource) {
        return informers.get(resource);
    }

    /** The informers' objects of the kinds that pass a test. */
    Stream<ApiObject> copies(Predicate<ApiResource> wanted) {
        return informers.entrySet().stream().filter(entry -> wanted.test(entry.getKey())).flatMap(entry -> entry.getValue().objects().stream());
    }

    /** Waits until Tenon has applied all that kube-apiserver has acknowledged. A learner lags behind. */
    void awaitApplied() {
        long revision = revision();
        Await.until("revision " + revision + " on Tenon",
                () -> Long.parseLong(ApiObject.text(JsonParser.parseString(readAt(0)), "header.revision")) >= revision);
    }

    /** Waits until Tenon's keyspace has lost all versions before the present ones. */
    void awaitCompaction() {
        long revision = revision();
        Await.value("a compaction of revision " + revision, () -> readAt(revision), answer -> answer.contains("has been compacted"));
    }

    private long revision() {
        return Long.parseLong(api.list(ApiResource.NODE, ApiResource.NODE.path("")).version());
    }

    private String readAt(long revision) throws IOException, InterruptedException {
        return gateway.send(HttpRequest.newBuilder(URI.create("http://" + tenon.endpoint() + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"eA==\", \"serializable\": true, \"revision\": " + revision + "}")).build(),
                HttpResponse.BodyHandlers.ofString()).body();
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
