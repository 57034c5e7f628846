package io.tenon.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's Job with its own Role, against kube-apiserver. This class plays the controllers and the kubelets. Each test has a namespace. */
class ChartSetupIT {
    private static final Gson JSON = new Gson();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final String TENON = ServerKind.image().resolve("bin/tenon").toString();
    private static final String PEER = "tenon-peer-tls";
    private static final String CLIENT = "tenon-client-tls";
    private static final String ROOT = "tenon-root";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static KubeApiServer api;

    private final String namespace = "setup-" + NAMESPACES.incrementAndGet();
    private final List<ServerProcess> processes = new ArrayList<>();
    private final int peerPort = FreePorts.next();
    private final int clientPort = FreePorts.next();
    private final int metricsPort = FreePorts.next();
    @TempDir
    private Path folder;
    private Manifests chart = new Manifests(List.of());

    @BeforeAll
    static void startApiServer(@TempDir Path shared) throws IOException, GeneralSecurityException {
        api = new KubeApiServer(shared);
        api.start();
    }

    @AfterAll
    static void stopApiServer() {
        if (api != null) {
            api.close();
        }
    }

    @BeforeEach
    void createNamespace() throws IOException {
        create(Map.of("apiVersion", "v1", "kind", "Namespace", "metadata", Map.of("name", namespace, "labels",
                Map.of("pod-security.kubernetes.io/enforce", "restricted"))));
        Files.write(folder.resolve("hosts"), List.of("127.0.0.1 localhost " + host(0), "127.0.0.2 " + host(1)));
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(ServerProcess::kill);
    }

    @Test
    void repeatedAppliesNeverReplaceASecret() throws IOException {
        apply().ok();
        createPod("job", Manifests.at(chart.one("Job"), "spec.template.spec"));
        ServerProcess job = launchJob();
        job.awaitPrinted("waiting: no member is ready");
        assertEquals("", kubectl("get", "configmap", "tenon-state", "--ignore-not-found"));
        Map<String, Map<String, String>> first = secrets();
        assertEquals(Set.of(ROOT, PEER, CLIENT), first.keySet());
        createReadyPod();
        assertEquals(0, job.awaitExit(), job::log);
        assertNotEquals("", kubectl("get", "configmap", "tenon-state", "--output=jsonpath={.data.founded}"));

        CommandResult withoutJob = apply("setup.enabled=false");
        assertEquals(first, secrets(), withoutJob::output);
        apply("storageEngine=bolt").ok();
        runJob();
        assertEquals(first, secrets());

        kubectl("delete", "secret/" + ROOT, "pod/tenon-0");
        assertLost(ROOT);
        apply("setup.regenerate={tenon-root}").ok();
        launchJob().awaitPrinted("created the Secret " + ROOT);
        assertEquals(first.get(PEER), secrets().get(PEER));
    }

    @Test
    void maintenanceAndUninstalledReleaseProveNoFounding() throws IOException {
        apply("maintenance=true").ok();
        runJob();
        createReadyPod();
        apply().ok();
        ServerProcess job = launchJob();
        job.awaitPrinted("waiting: no member is ready");
        kubectl("delete", "pod", "tenon-0");
        createReadyPod();
        assertEquals(0, job.awaitExit(), job::log);

        // The pod and the record of the release are still there when the next one is installed.
        kubectl("patch", "pod", "tenon-0", "--patch={\"metadata\":{\"finalizers\":[\"example.com/stopping\"]}}");
        kubectl("delete", "--wait=false", "pod/tenon-0", "configmap/tenon-peers", "secret/" + ROOT);
        apply().ok();
        launchJob().awaitPrinted("waiting: no member is ready");
        assertTrue(secrets().containsKey(ROOT));
    }

    @Test
    void secretsOfHelmSurviveUpgradeAndRollback() throws IOException {
        helm("install", Manifests.RELEASE, Manifests.CHART, "--set=setup.enabled=false");
        Map<String, Map<String, String>> first = secrets();
        helm("upgrade", Manifests.RELEASE, Manifests.CHART, "--set=setup.enabled=true,skipReadinessChecks=true");
        assertEquals(first, secrets());
        helm("rollback", Manifests.RELEASE, "1");
        assertEquals(first, secrets());

        CommandResult replaced = apply("setup.enabled=false");
        assertTrue(replaced.err().contains("field is immutable"), replaced::output);
        createReadyPod();
        apply().ok();
        kubectl("delete", "secret", CLIENT);
        assertLost(CLIENT);
    }

    /** Both members are needed for each write, and their kubelets update the files at different times. */
    @Test
    @Tag("long")
    void rotationWaitsForEachMemberAtEachStep() throws IOException {
        applyForProcesses();
        launchJob().awaitPrinted("waiting: no member is ready");
        processes.getLast().kill();
        Map<String, Map<String, String>> first = secrets();
        mountSecrets(0);
        mountSecrets(1);
        launchMember(0);
        ServerProcess second = launchMember(1);
        second.awaitReady(START_TIMEOUT);
        awaitWrite();
        assertTrue(metrics().contains("tenon_tls_certificate_expiry_timestamp_seconds{use=\"peer\",kind=\"authority\"}"), "the metric");
        createReadyPod();

        applyForProcesses("setup.rotation.peer=1", "setup.rotation.client=1");
        for (String step : List.of("has the old and the new authority", "is signed by the new authority", "has only the new authority")) {
            ServerProcess job = processes.getLast().equals(second) ? launchJob() : processes.getLast();
            job.awaitPrinted(step);
            job.kill();
            Map<String, String> files = secrets().get(PEER);
            mountSecrets(0);
            second.kill();
            second.launch();
            second.awaitReady(START_TIMEOUT);
            awaitWrite();
            launchJob().awaitPrinted("waiting: " + host(1));
            assertEquals(files, secrets().get(PEER));
            mountSecrets(1);
        }
        assertEquals(0, processes.getLast().awaitExit());
        assertTrue(processes.getLast().log().contains("set setup.rotation.clientsTrust=1"));
        assertEquals(first.get(CLIENT).get("tls.crt"), secrets().get(CLIENT).get("tls.crt"));

        applyForProcesses("setup.rotation.peer=1", "setup.rotation.client=1", "setup.rotation.clientsTrust=1");
        ServerProcess job = launchJob();
        job.awaitPrinted("is signed by the new authority");
        mountSecrets(0);
        mountSecrets(1);
        assertEquals(0, job.awaitExit(), job::log);
        mountSecrets(0);
        awaitWrite();
        Map<String, Map<String, String>> last = secrets();
        for (String name : List.of(PEER, CLIENT)) {
            assertEquals(Set.of("ca.crt", "tls.crt", "tls.key"), last.get(name).keySet());
            assertFalse(last.get(name).get("ca.crt").contains(first.get(name).get("ca.crt")));
        }
        applyForProcesses();
        runJob();
        assertEquals(last, secrets(), "after a rollback of the values");
    }

    private void assertLost(String secret) throws IOException {
        ServerProcess job = launchJob();
        assertEquals(1, job.awaitExit(), job::log);
        assertTrue(job.log().contains("the Secret " + secret + " was lost"), job::log);
        assertFalse(secrets().containsKey(secret));
    }

    private String kubectl(String... arguments) {
        return api.kubectl(namespace, "", List.of(arguments)).ok();
    }

    private void helm(String... arguments) {
        api.helm(namespace, List.of(arguments)).ok();
    }

    private void create(Object object) {
        api.kubectl(namespace, JSON.toJson(object), List.of("create", "--validate=false", "--filename=-")).ok();
    }

    /** Does what Argo CD does: the rendering sees no cluster. */
    private CommandResult apply(String... values) {
        String text = Helm.run(Stream.concat(Stream.of("template", Manifests.RELEASE, Manifests.CHART, "--namespace=" + namespace),
                Stream.of(values).map(value -> "--set=" + value)).toArray(String[]::new)).ok();
        // Kubernetes reads YAML 1.1, in which this number is octal.
        chart = Manifests.parse(text.replace("defaultMode: 0440", "defaultMode: 288"));
        return api.kubectl(namespace, withFreePorts(text), List.of("apply", "--filename=-"));
    }

    private void applyForProcesses(String... values) {
        apply(Stream.concat(Stream.of("replicaCount=2", "auth.enabled=false"), Stream.of(values)).toArray(String[]::new)).ok();
    }

    private String withFreePorts(String text) {
        return text.replace(":2379", ":" + clientPort).replace(":2380", ":" + peerPort).replace(":2381", ":" + metricsPort);
    }

    private void createPod(String name, Object spec) {
        create(Map.of("apiVersion", "v1", "kind", "Pod", "metadata", Map.of("name", name), "spec", spec));
    }

    private void createReadyPod() {
        Map<Object, Object> spec = new HashMap<>((Map<?, ?>) chart.pod());
        spec.put("volumes", Stream.concat(Manifests.list(spec, "volumes").stream(), Stream.of(Map.of("name", "data", "emptyDir", Map.of()))).toList());
        createPod("tenon-0", spec);
        kubectl("patch", "pod", "tenon-0", "--subresource=status",
                "--patch={\"status\":{\"phase\":\"Running\",\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}");
    }

    /** The files of each Secret, without those of Helm's releases. */
    private Map<String, Map<String, String>> secrets() {
        Map<String, Map<String, String>> secrets = new TreeMap<>();
        for (Object secret : Manifests.list(JSON.fromJson(kubectl("get", "secrets", "--selector=owner!=helm", "--output=json"), Object.class), "items")) {
            Map<String, String> files = secrets.computeIfAbsent(Manifests.at(secret, "metadata.name").toString(), _ -> new TreeMap<>());
            ((Map<?, ?>) Manifests.at(secret, "data")).forEach((name, content) ->
                    files.put(name.toString(), new String(Base64.getDecoder().decode(content.toString()), UTF_8)));
        }
        return secrets;
    }

    private ServerProcess launchJob() throws IOException {
        Object pod = Manifests.at(chart.one("Job"), "spec.template.spec");
        Object container = Manifests.list(pod, "containers").getFirst();
        Path account = Files.createTempDirectory(folder, "account");
        Map<String, String> environment = new HashMap<>(api.mountAccount(namespace, Manifests.at(pod, "serviceAccountName").toString(), account));
        environment.put("TENON_UTIL_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + folder + " -Djdk.net.hosts.file=" + folder.resolve("hosts"));
        Stream<String> words = Stream.concat(Manifests.list(container, "command").stream().skip(1), Manifests.list(container, "args").stream())
                .map(word -> withFreePorts(word.toString()).replace("/var/run/secrets/kubernetes.io/serviceaccount", account.toString()));
        return launch(words, environment);
    }

    private void runJob() throws IOException {
        ServerProcess job = launchJob();
        assertEquals(0, job.awaitExit(), job::log);
    }

    private ServerProcess launch(Stream<String> arguments, Map<String, String> environment) {
        var process = new ServerProcess(Stream.concat(Stream.of(TENON), arguments).toList(), environment, folder.resolve(processes.size() + ".log"));
        processes.add(process);
        process.launch();
        return process;
    }

    private String host(int pod) {
        return "tenon-" + pod + ".tenon-members." + namespace + ".svc.cluster.local";
    }

    /** Replaces all files in one step, as the kubelet does. */
    private void mountSecrets(int pod) throws IOException {
        Path version = Files.createTempDirectory(folder, "etc");
        for (var secret : secrets().entrySet()) {
            Path mount = Files.createDirectory(version.resolve(secret.getKey().replace("tenon-", "")));
            for (var file : secret.getValue().entrySet()) {
                Files.writeString(mount.resolve(file.getKey()), file.getValue());
            }
        }
        Files.createDirectory(version.resolve("state"));
        Files.writeString(Files.createDirectory(version.resolve("peers")).resolve("list"),
                withFreePorts(Manifests.at(chart.named("ConfigMap", "tenon-peers"), "data.list").toString()));
        Files.move(Files.createSymbolicLink(folder.resolve("link"), version), folder.resolve("etc-" + pod), StandardCopyOption.ATOMIC_MOVE);
    }

    private ServerProcess launchMember(int pod) {
        String options = System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + " -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + folder.resolve("hosts");
        return launch(chart.arguments().stream().map(word -> withFreePorts(word).replace("$(POD_NAME)", "tenon-" + pod)
                .replace("0.0.0.0", "127.0.0." + (pod + 1)).replace("/etc/tenon", folder + "/etc-" + pod).replace("/var/lib/etcd", folder + "/volume-" + pod)),
                ManyProcessors.addToFirst(pod, Map.of("TENON_JAVA_OPTS", options)));
    }

    private void awaitWrite() {
        Await.value("a write is acknowledged", () -> {
            CommandResult put = CommandResult.of(Packages.etcdProgram("etcdctl").toString(), "--endpoints=https://127.0.0.1:" + clientPort,
                    "--cacert=" + folder.resolve("etc-0/client-tls/ca.crt"), "put", "key", "value");
            return put.exitCode() == 0 ? "" : put.output() + processes.stream().map(ServerProcess::log).toList();
        }, String::isEmpty);
    }

    private String metrics() throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }
}
