package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.AwaitStart;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the command lines that the chart renders as plain processes. This class plays the StatefulSet and the kubelet: folders stand for the volumes, a file
 * of hosts for DNS, and loopback addresses with free ports for the pods' networks.
 */
class ChartProcessesIT extends ChartStory {
    private static final int MAX_PODS = 5;
    private static final String READY = "200 ok";

    private final int peerPort = FreePorts.next();
    private final int metricsPort = FreePorts.next();
    /** The certificate for clients has the address 127.0.0.1, so each pod has a port of its own there. */
    private final List<Integer> clientPorts = Stream.generate(FreePorts::next).limit(MAX_PODS).toList();
    private final Map<Integer, ServerProcess> pods = new TreeMap<>();
    private final Set<Integer> ready = ConcurrentHashMap.newKeySet();
    @TempDir
    private Path folder;
    private List<String> arguments = List.of();
    private String readinessPath = "";

    @AfterEach
    void endPods() {
        pods.values().forEach(ServerProcess::close);
    }

    @Test
    void releaseLosesNoWriteAndNeedsNoPerson() throws IOException {
        Files.write(folder.resolve("hosts"), Stream.concat(Stream.of("127.0.0.1 localhost"),
                IntStream.range(0, MAX_PODS).mapToObj(pod -> address(pod) + " tenon-" + pod + ".tenon-members.default.svc.cluster.local")).toList());
        // Without the Job, the operator confirms the first start.
        Files.createFile(Files.createDirectories(folder.resolve("volume-0/data")).resolve("first-bootstrap"));
        play();
    }

    private static String address(int pod) {
        return "127.0.52." + (pod + 1);
    }

    @Override
    void upgrade(String... values) throws IOException {
        Manifests chart = Manifests.render(Stream.concat(Stream.of("setup.enabled=false"), Stream.of(values)).toList());
        mountVolumes(chart);
        boolean changed = !chart.arguments().equals(arguments);
        arguments = chart.arguments();
        readinessPath = Manifests.at(chart.container(), "readinessProbe.httpGet.path").toString();
        int replicas = (Integer) Manifests.at(chart.one("StatefulSet"), "spec.replicas");
        for (int pod : List.copyOf(pods.keySet()).reversed()) {
            if (pod >= replicas) {
                stop(pod);
            } else if (changed) {
                stop(pod);
                launch(pod);
                awaitReady(pod);
            }
        }
        IntStream.range(0, replicas).filter(pod -> !pods.containsKey(pod)).forEach(this::launch);
        IntStream.range(0, replicas).forEach(this::awaitReady);
    }

    /** Without a cluster Helm makes new Secrets each time, so only the first ones count. The list is replaced in one step, as the kubelet does. */
    private void mountVolumes(Manifests chart) throws IOException {
        for (Object secret : chart.all("Secret")) {
            Path mount = folder.resolve("etc").resolve(Manifests.at(secret, "metadata.name").toString().replace("tenon-", ""));
            if (!Files.exists(mount)) {
                for (Map.Entry<?, ?> file : ((Map<?, ?>) Manifests.at(secret, "data")).entrySet()) {
                    Files.write(Files.createDirectories(mount).resolve(file.getKey().toString()), Base64.getDecoder().decode(file.getValue().toString()));
                }
            }
        }
        Path next = Files.writeString(folder.resolve("list"), Manifests.at(chart.one("ConfigMap"), "data.list").toString().replace(":2380", ":" + peerPort));
        Files.move(next, Files.createDirectories(folder.resolve("etc/peers")).resolve("list"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void launch(int pod) {
        Stream<String> local = arguments.stream().map(word -> word.replace("$(POD_NAME)", "tenon-" + pod).replace("0.0.0.0:2379", "127.0.0.1:2379")
                .replace("0.0.0.0", address(pod)).replaceFirst(":2379$", ":" + clientPorts.get(pod)).replaceFirst(":2380$", ":" + peerPort)
                .replaceFirst(":2381$", ":" + metricsPort).replace("/etc/tenon", folder + "/etc").replace("/var/lib/etcd", folder + "/volume-" + pod));
        String options = System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + " -Djdk.net.hosts.file=" + folder.resolve("hosts");
        ServerProcess process = new ServerProcess(Stream.concat(Stream.of(ServerKind.image().resolve("bin/tenon").toString()), local).toList(),
                ManyProcessors.addToFirst(pod, Map.of("TENON_JAVA_OPTS", options)), folder.resolve("tenon-" + pod + ".log"));
        pods.put(pod, process);
        process.launch();
    }

    private void awaitReady(int pod) {
        URI probe = URI.create("http://" + address(pod) + ":" + metricsPort + readinessPath);
        ServerProcess process = pods.get(pod);
        AwaitStart.value("pod " + pod + " is ready", () -> {
            assertTrue(process.isAlive(), () -> "pod " + pod + " has ended" + endOfLog(process));
            String answer = ask(probe);
            return answer.equals(READY) ? answer : answer + endOfLog(process);
        }, READY::equals);
        ready.add(pod);
    }

    /** The answer of the probe, or why there is none. */
    private static String ask(URI probe) {
        try {
            HttpURLConnection connection = (HttpURLConnection) probe.toURL().openConnection();
            int status = connection.getResponseCode();
            try (InputStream body = status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
                return status + (body == null ? "" : " " + new String(body.readAllBytes(), StandardCharsets.UTF_8).strip());
            }
        } catch (IOException notYet) {
            return notYet.toString();
        }
    }

    /** The reports of a run keep only the beginning of a failure, so the newest line comes first. */
    private static String endOfLog(ServerProcess process) {
        return "; its log, from the end:\n" + String.join("\n", process.log().lines().toList().reversed());
    }

    private void stop(int pod) {
        ready.remove(pod);
        pods.remove(pod).stop();
    }

    @Override
    void deleteVolume(int pod) throws IOException {
        stop(pod);
        FileTree.remove(folder.resolve("volume-" + pod));
        launch(pod);
    }

    @Override
    void restartAll() {
        pods.values().forEach(ServerProcess::kill);
        List.copyOf(pods.keySet()).forEach(this::launch);
    }

    @Override
    CommandResult shell(int pod, String command) {
        return CommandResult.of(OperatorShell.command(folder.resolve("volume-" + pod + "/data"), "-c", command));
    }

    @Override
    CommandResult etcdctl(List<String> words) {
        try {
            return CommandResult.of(Stream.concat(Stream.of(Packages.etcdProgram("etcdctl").toString(), "--dial-timeout=15s", "--command-timeout=15s",
                    "--endpoints=" + ready.stream().map(pod -> "https://127.0.0.1:" + clientPorts.get(pod)).collect(Collectors.joining(",")),
                    "--cacert=" + folder.resolve("etc/client-tls/ca.crt"), "--user=root:" + Files.readString(folder.resolve("etc/root/password"))),
                    words.stream()).toList());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
