package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.servers.Await;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench kubernetes}: the latency that users of a Kubernetes control plane see. */
@Command(name = "kubernetes", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Starts a new cluster of three for each server in turn, and kube-apiserver on it with TLS. Creates, reads, replaces and deletes ConfigMaps at a given "
        + "rate, and prints the latencies in Markdown.",
    "",
    "The generator is slow at first, too: before it measures, it runs the same load on the last --server."})
final class KubernetesCommand implements Callable<Integer> {
    private static final List<String> METHODS = List.of("POST", "GET", "PUT", "DELETE");
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Duration LONGEST = Duration.ofSeconds(60);
    private static final int DIGITS = 2;
    private static final int COLUMNS = 10;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "command that accepts etcd's flags; may be given several times")
    private List<String> servers;

    @Option(names = "--kube-apiserver", required = true, paramLabel = "PROGRAM", description = "the program kube-apiserver")
    private Path program;

    @Option(names = "--rate", defaultValue = "32", description = "ConfigMaps per second; each takes four requests (default: ${DEFAULT-VALUE})")
    private int rate;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "60", description = "measured time (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of load before the first measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--rounds", defaultValue = "1", description = "clusters of each server, in alternating order (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 1 || rounds < 1 || !Files.isExecutable(program)) {
            throw new IllegalArgumentException("--rate, --seconds and --rounds must be positive, and --kube-apiserver must name a program");
        }
        if (warmupSeconds > 0) {
            measure(servers.getLast(), warmupSeconds);
        }
        Map<String, List<double[]>> measured = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (String server : Rounds.order(servers, round)) {
                measured.computeIfAbsent(server, _ -> new ArrayList<>()).add(measure(server, seconds));
            }
        }
        System.out.println("| server | create p50 ms | p99 | get p50 ms | p99 | update p50 ms | p99 | delete p50 ms | p99 | CPU s | failed |");
        System.out.println("|---|" + "---:|".repeat(COLUMNS));
        measured.forEach((server, all) -> System.out.println(IntStream.range(0, COLUMNS)
                .mapToObj(column -> Rounds.withSpread(column < COLUMNS - 1 ? "%.1f" : "%.0f", all.stream().mapToDouble(row -> row[column]).toArray()))
                .collect(Collectors.joining(" | ", "| " + ClusterUnderTest.NamedCommand.parse(server).name() + " | ", " |"))));
        return 0;
    }

    /** Returns the figures of a row of the table. */
    private double[] measure(String server, int loadSeconds) throws Exception {
        try (ClusterUnderTest cluster = new ClusterUnderTest(server, 3, Security.TLS)) {
            System.err.println(cluster.name() + ": starting kube-apiserver, then " + loadSeconds + " s of load");
            cluster.launch();
            cluster.awaitFirstAnswers();
            try (ApiServer api = new ApiServer(program, cluster)) {
                api.start();
                double cpuBefore = cluster.cpuSeconds();
                List<CompletableFuture<?>> all = new ArrayList<>();
                long fromNanos = System.nanoTime();
                for (int number = 0; number < rate * loadSeconds; number++) {
                    long plannedNanos = fromNanos + TimeUnit.SECONDS.toNanos(number) / rate;
                    TimeUnit.NANOSECONDS.sleep(plannedNanos - System.nanoTime());
                    all.add(api.useConfigMap("bench-" + number, 0, plannedNanos));
                }
                all.forEach(CompletableFuture::join);
                DoubleStream millis = api.latencies.stream()
                        .flatMapToDouble(nanos -> DoubleStream.of(nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6));
                return DoubleStream.concat(millis, DoubleStream.of(cluster.cpuSeconds() - cpuBefore, api.failed.doubleValue())).toArray();
            }
        }
    }

    /** A kube-apiserver on loopback, with a client of it. */
    private static final class ApiServer implements AutoCloseable {
        private final int port = FreePorts.next();
        private final String token = UUID.randomUUID().toString();
        private final ServerProcess process;
        private final HttpClient client;
        /** In the order of {@link #METHODS}. */
        private final List<Histogram> latencies = METHODS.stream().<Histogram>map(_ -> new ConcurrentHistogram(DIGITS)).toList();
        private final LongAdder failed = new LongAdder();

        ApiServer(Path program, ClusterUnderTest cluster) throws IOException, GeneralSecurityException {
            MemberUnderTest.Tls tls = cluster.tls().orElseThrow();
            Path tokens = Files.writeString(tls.key().resolveSibling("tokens.csv"), token + ",bench,1,system:masters\n");
            String members = cluster.members().stream().map(member -> "https://" + member.addresses().endpoint()).collect(Collectors.joining(","));
            process = new ServerProcess(List.of(program.toString(), "--etcd-servers=" + members, "--etcd-cafile=" + tls.authority(),
                    "--etcd-certfile=" + tls.certificate(), "--etcd-keyfile=" + tls.key(), "--tls-cert-file=" + tls.certificate(),
                    "--tls-private-key-file=" + tls.key(), "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                    "--secure-port=" + port, "--token-auth-file=" + tokens, "--service-account-issuer=https://127.0.0.1:" + port,
                    "--service-account-key-file=" + tls.certificate(), "--service-account-signing-key-file=" + tls.key()), Map.of(),
                    tokens.resolveSibling("kube-apiserver.log"));
            client = HttpClient.newBuilder().sslContext(trusting(tls.authority())).build();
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

        void start() {
            process.launch();
            Await.until("kube-apiserver to be ready", () -> {
                TimeUnit.MILLISECONDS.sleep(200);
                return !process.isAlive() || send("GET", "/readyz", "").join() && send("GET", "/api/v1/namespaces/default", "").join();
            });
            if (!process.isAlive()) {
                throw new IllegalStateException("kube-apiserver has ended:\n" + process.log());
            }
        }

        /** Sends the requests for one ConfigMap from a step on, each when the one before is answered. */
        CompletableFuture<?> useConfigMap(String name, int step, long fromNanos) {
            String method = METHODS.get(step);
            String body = "{\"metadata\":{\"name\":\"" + name + "\"},\"data\":{\"value\":\"" + method.repeat(64) + "\"}}";
            return send(method, step == 0 ? CONFIG_MAPS : CONFIG_MAPS + "/" + name, method.startsWith("P") ? body : "").thenCompose(succeeded -> {
                long nowNanos = System.nanoTime();
                if (succeeded) {
                    latencies.get(step).recordValue(Math.max(0, nowNanos - fromNanos));
                } else {
                    failed.increment();
                }
                return succeeded && step + 1 < METHODS.size() ? useConfigMap(name, step + 1, nowNanos) : CompletableFuture.completedFuture(null);
            });
        }

        private CompletableFuture<Boolean> send(String method, String path, String body) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path)).timeout(LONGEST)
                    .headers("Authorization", "Bearer " + token, "Content-Type", "application/json").method(method, HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return client.sendAsync(request, HttpResponse.BodyHandlers.discarding()).handle((response, failure) -> failure == null && response.statusCode() < 300);
        }

        @Override
        public void close() {
            client.shutdownNow();
            process.close();
        }
    }
}
