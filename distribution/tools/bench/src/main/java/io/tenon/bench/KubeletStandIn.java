package io.tenon.bench;

import com.google.common.hash.Hashing;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Writes what the kubelets of some nodes would: the nodes and their leases, and the status and the events of each pod, from its start to its deletion. It
 * runs no container. One thread calls it, and it has threads of its own.
 */
final class KubeletStandIn implements AutoCloseable {
    /** Each of these has a third of the nodes. */
    static final List<String> ZONES = List.of("region-1a", "region-1b", "region-1c");
    static final String ZONE_LABEL = "topology.kubernetes.io/zone";
    private static final int NODES = 12;
    private static final int THREADS = 4;
    private static final long LEASE_RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    private static final DateTimeFormatter MICROSECONDS = new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);
    private static final String AS_KUBELET = "?fieldManager=kubelet";

    private final KubernetesProcesses api;
    /** The steps of one pod are always on the same thread, so they keep their order. */
    private final List<ExecutorService> threads = Stream.generate(Executors::newSingleThreadExecutor).limit(THREADS).toList();
    private final AtomicReference<Optional<Exception>> failure = new AtomicReference<>(Optional.empty());
    private long renewedNanos = System.nanoTime();

    private KubeletStandIn(KubernetesProcesses api) {
        this.api = api;
    }

    static KubeletStandIn start(KubernetesProcesses api) throws IOException, InterruptedException {
        for (int node = 0; node < NODES; node++) {
            Map<String, String> resources = Map.of("cpu", "256", "memory", "1Ti", "pods", "250");
            api.call("POST", "/api/v1/nodes" + AS_KUBELET, Map.of(
                    "metadata", Map.of("name", nodeName(node), "labels", Map.of("kubernetes.io/hostname", nodeName(node), ZONE_LABEL, ZONES.get(node % 3))),
                    "status", Map.of("capacity", resources, "allocatable", resources, "conditions", List.of(condition("Ready", "True")))));
            api.call("POST", LEASES + AS_KUBELET,
                    Map.of("metadata", Map.of("name", nodeName(node)), "spec", Map.of("holderIdentity", nodeName(node), "leaseDurationSeconds", 40)));
        }
        KubeletStandIn kubelets = new KubeletStandIn(api);
        Stream<JsonObject> changes = api.watch("/api/v1/pods");
        Thread.ofPlatform().daemon().name("pods").start(() -> kubelets.noteFailure(() -> kubelets.follow(changes)));
        return kubelets;
    }

    private static String nodeName(int number) {
        return "worker-" + Integer.toHexString(new Random(number).nextInt());
    }

    /** Renews the leases if they are due, and throws the first failure of the other threads. */
    void renewLeases() throws Exception {
        if (failure.get().isPresent()) {
            throw failure.get().get();
        }
        if (System.nanoTime() - renewedNanos > LEASE_RENEWAL_NANOS) {
            renewedNanos = System.nanoTime();
            for (int node = 0; node < NODES; node++) {
                String now = MICROSECONDS.format(Instant.now());
                api.call("PATCH", LEASES + "/" + nodeName(node) + AS_KUBELET, Map.of("spec", Map.of("renewTime", now)));
            }
        }
    }

    /** Requests that block. */
    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private void noteFailure(Work work) {
        try {
            work.run();
        } catch (IOException | InterruptedException | RuntimeException failed) {
            failure.updateAndGet(first -> first.or(() -> Optional.of(failed)));
        }
    }

    private void follow(Stream<JsonObject> changes) throws IOException {
        Set<String> begun = new HashSet<>();
        changes.map(change -> change.getAsJsonObject("object")).filter(pod -> pod.has("spec") && pod.getAsJsonObject("spec").has("nodeName")).forEach(json -> {
            Pod pod = new Pod(json);
            boolean deleted = json.getAsJsonObject("metadata").has("deletionTimestamp");
            if (begun.add(pod.uid + deleted)) {
                threads.get(Math.floorMod(pod.path.hashCode(), THREADS)).execute(() -> noteFailure(deleted ? pod::stop : pod::start));
            }
        });
        throw new IOException("the watch of the pods has ended");
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static Map<String, String> condition(String type, String status) {
        return Map.of("type", type, "status", status, "lastTransitionTime", now());
    }

    /** A pod that the scheduler has bound to a node. */
    private final class Pod {
        private final String name;
        private final String namespace;
        private final String uid;
        private final String node;
        private final String path;
        private final List<JsonObject> containers;
        private final boolean ends;

        Pod(JsonObject pod) {
            JsonObject metadata = pod.getAsJsonObject("metadata");
            JsonObject spec = pod.getAsJsonObject("spec");
            name = metadata.get("name").getAsString();
            namespace = metadata.get("namespace").getAsString();
            uid = metadata.get("uid").getAsString();
            node = spec.get("nodeName").getAsString();
            path = "/api/v1/namespaces/" + namespace + "/pods/" + name;
            containers = spec.getAsJsonArray("containers").asList().stream().map(JsonElement::getAsJsonObject).toList();
            ends = !spec.get("restartPolicy").getAsString().equals("Always");
        }

        void start() throws IOException, InterruptedException {
            status("Pending", "False", Map.of("waiting", Map.of("reason", "ContainerCreating")));
            for (JsonObject container : containers) {
                event(container, "Pulled", "Container image \"" + container.get("image").getAsString() + "\" already present on machine");
                event(container, "Created", "Created container: " + container.get("name").getAsString());
                event(container, "Started", "Started container " + container.get("name").getAsString());
            }
            Map<String, Object> running = Map.of("running", Map.of("startedAt", now()));
            status("Running", "False", running);
            status("Running", "True", running);
            if (ends) {
                terminated();
            }
        }

        void stop() throws IOException, InterruptedException {
            if (!ends) {
                for (JsonObject container : containers) {
                    event(container, "Killing", "Stopping container " + container.get("name").getAsString());
                }
                terminated();
            }
            api.call("DELETE", path, Map.of("gracePeriodSeconds", 0));
        }

        private void terminated() throws IOException, InterruptedException {
            status("Succeeded", "False", Map.of("terminated", Map.of("exitCode", 0, "reason", "Completed", "startedAt", now(), "finishedAt", now())));
        }

        private void status(String phase, String ready, Map<String, Object> state) throws IOException, InterruptedException {
            String hostAddress = "10.0.0." + Math.floorMod(node.hashCode(), 250);
            String address = "10.244." + Math.floorMod(uid.hashCode() >> 8, 250) + "." + (1 + Math.floorMod(uid.hashCode(), 250));
            List<Map<String, Object>> states = containers.stream().map(container -> {
                String image = container.get("image").getAsString();
                String containerName = container.get("name").getAsString();
                return Map.<String, Object>of("name", containerName, "image", image, "state", state, "ready", ready.equals("True"), "restartCount", 0,
                        "imageID", image.substring(0, image.lastIndexOf(':')) + "@sha256:" + digest(image), "started", state.containsKey("running"),
                        "containerID", "containerd://" + digest(uid + containerName), "resources", container.get("resources"));
            }).toList();
            List<Map<String, String>> conditions = List.of(condition("PodReadyToStartContainers", phase.equals("Running") ? "True" : "False"),
                    condition("Initialized", "True"), condition("Ready", ready), condition("ContainersReady", ready));
            api.call("PATCH", path + "/status" + AS_KUBELET, Map.of("status", Map.of("phase", phase, "conditions", conditions, "containerStatuses", states,
                    "hostIP", hostAddress, "hostIPs", List.of(Map.of("ip", hostAddress)), "podIP", address, "podIPs", List.of(Map.of("ip", address)))));
        }

        private void event(JsonObject container, String reason, String message) throws IOException, InterruptedException {
            Map<String, String> object = Map.of("kind", "Pod", "apiVersion", "v1", "namespace", namespace, "name", name, "uid", uid, "fieldPath",
                    "spec.containers{" + container.get("name").getAsString() + "}");
            api.call("POST", "/api/v1/namespaces/" + namespace + "/events" + AS_KUBELET, Map.of(
                    "metadata", Map.of("name", name + "." + Long.toHexString(System.nanoTime())), "involvedObject", object, "reason", reason,
                    "message", message, "type", "Normal", "count", 1, "firstTimestamp", now(), "lastTimestamp", now(),
                    "source", Map.of("component", "kubelet", "host", node), "reportingComponent", "kubelet"));
        }
    }

    private static String digest(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
    }
}
