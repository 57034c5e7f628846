package io.tenon.bench;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An application in a namespace of its own: a Deployment, StatefulSet, DaemonSet or Job, with a ConfigMap, a Secret and a Service. Its number determines
 * its kind, names, containers, variables, probes and sizes. Most of its words are invented for it, so two workloads share little but the schema of
 * Kubernetes. One thread.
 */
final class GeneratedWorkload {
    private static final List<String> SYLLABLES = Stream.of("b ch d f g k l m n p pr r s st t tr v z".split(" ", -1))
            .flatMap(start -> Stream.of("a e i o u an el ir on us".split(" ", -1)).map(end -> start + end)).toList();
    private static final List<String> SETTINGS = List.of("url", "host", "port", "timeout", "enabled", "level", "size", "path", "id", "mode", "limit", "topic");
    /** Of ten workloads. */
    private static final List<Kind> KINDS = List.of(Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.JOB, Kind.DAEMON_SET, Kind.DEPLOYMENT, Kind.DEPLOYMENT,
            Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DEPLOYMENT, Kind.DEPLOYMENT);
    private static final int MAX_CONTAINERS = 3;
    private static final int OWN_WORDS = 60;

    private final int number;
    private final SplittableRandom random;
    private final List<String> words;
    private final Kind kind;
    private final String name;
    private final String namespace;
    private final Map<String, String> labels;
    private final List<Map<String, Object>> containers;
    private int replicas;
    /** A Job cannot be changed, so each phase has a new one. */
    private String objectName;

    /** The life of a workload, in this order. */
    enum Phase { INSTALL, UPDATE, SCALE }

    private enum Kind {
        DEPLOYMENT("apps", "deployments"), STATEFUL_SET("apps", "statefulsets"), DAEMON_SET("apps", "daemonsets"), JOB("batch", "jobs");

        private final String group;
        private final String resource;

        Kind(String group, String resource) {
            this.group = group;
            this.resource = resource;
        }
    }

    GeneratedWorkload(int number) {
        this.number = number;
        random = new SplittableRandom(number);
        words = repeat(OWN_WORDS, OWN_WORDS, () -> String.join("", repeat(2, 4, () -> oneOf(SYLLABLES))));
        kind = KINDS.get(number % KINDS.size());
        name = words.get(0) + "-" + words.get(1);
        objectName = name;
        namespace = words.get(2) + "-" + number;
        labels = Map.of("app.kubernetes.io/name", name, "app.kubernetes.io/part-of", words.get(3), "app.kubernetes.io/component", words.get(4));
        containers = IntStream.range(0, Math.max(1, random.nextInt(MAX_CONTAINERS + 2) - 1)).mapToObj(this::container).toList();
        replicas = random.nextInt(1, 6);
    }

    String name() {
        return name;
    }

    /** Sends the requests of a phase. The controllers do the rest. */
    void begin(Phase phase, KubernetesProcesses api) throws IOException, InterruptedException {
        String core = "/api/v1/namespaces/" + namespace;
        if (phase == Phase.INSTALL) {
            api.call("POST", "/api/v1/namespaces", Map.of("metadata", Map.of("name", namespace)));
            api.call("POST", core + "/configmaps", Map.of("metadata", metadata(), "data", configuration()));
            api.call("POST", core + "/secrets", Map.of("metadata", metadata(), "stringData", Map.of("password", base64(18), "tls.key", base64(1_200))));
            api.call("POST", core + "/services",
                    Map.of("metadata", metadata(), "spec", Map.of("selector", labels, "ports", List.of(Map.of("name", "http", "port", port())))));
        } else if (phase == Phase.UPDATE) {
            api.call("PATCH", core + "/configmaps/" + name, Map.of("data", configuration()));
        }
        if (phase == Phase.INSTALL || kind == Kind.JOB) {
            objectName = kind == Kind.JOB ? name + "-" + hex(3) : name;
            api.call("POST", collection(), manifest());
        } else if (phase == Phase.UPDATE) {
            Map<String, Object> first = Map.of("name", containers.getFirst().get("name"), "image", image());
            api.call("PATCH", collection() + "/" + name, Map.of("spec", Map.of("template", Map.of("spec", Map.of("containers", List.of(first))))));
        } else if (kind != Kind.DAEMON_SET) {
            replicas = replicas > 3 ? replicas - 2 : replicas + random.nextInt(1, 4);
            api.call("PATCH", collection() + "/" + name, Map.of("spec", Map.of("replicas", replicas)));
        }
    }

    /** True if the controllers report that the last phase is complete. */
    boolean isSettled(KubernetesProcesses api) throws IOException, InterruptedException {
        JsonObject object = api.call("GET", collection() + "/" + objectName, Map.of()).orElseThrow();
        JsonObject status = object.getAsJsonObject("status");
        boolean observed = count(status, "observedGeneration") == count(object.getAsJsonObject("metadata"), "generation");
        return switch (kind) {
            case JOB -> count(status, "succeeded") == replicas;
            case DAEMON_SET -> observed && count(status, "numberReady") > 0 && Stream.of("updatedNumberScheduled", "numberReady")
                    .allMatch(field -> count(status, field) == count(status, "desiredNumberScheduled"));
            case DEPLOYMENT, STATEFUL_SET -> observed
                    && Stream.of("replicas", "updatedReplicas", "readyReplicas").allMatch(field -> count(status, field) == replicas);
        };
    }

    private static int count(JsonObject object, String field) {
        return object.has(field) ? object.get(field).getAsInt() : 0;
    }

    private String collection() {
        return "/apis/" + kind.group + "/v1/namespaces/" + namespace + "/" + kind.resource;
    }

    private Map<String, Object> metadata() {
        return Map.of("name", name, "labels", labels);
    }

    private Map<String, Object> manifest() {
        Map<String, Object> pod = new LinkedHashMap<>(Map.of("containers", containers, "restartPolicy", kind == Kind.JOB ? "Never" : "Always", "volumes",
                List.of(Map.of("name", "config", "configMap", Map.of("name", name)), Map.of("name", "tls", "secret", Map.of("secretName", name)))));
        if (kind == Kind.DAEMON_SET) {
            pod.put("nodeSelector", Map.of(KubeletStandIn.ZONE_LABEL, oneOf(KubeletStandIn.ZONES)));
        } else if (random.nextBoolean()) {
            pod.put("topologySpreadConstraints", List.of(Map.of("maxSkew", 1, "topologyKey", KubeletStandIn.ZONE_LABEL, "whenUnsatisfiable", "ScheduleAnyway",
                    "labelSelector", Map.of("matchLabels", labels))));
        }
        Map<String, String> annotations = new LinkedHashMap<>(Map.of("checksum/config", hex(32)));
        repeat(0, 6, () -> oneOf(words) + ".example.com/" + oneOf(SETTINGS)).forEach(key -> annotations.put(key, value()));
        Map<String, Object> spec = new LinkedHashMap<>(switch (kind) {
            case JOB -> Map.<String, Object>of("completions", replicas, "parallelism", 2);
            case DAEMON_SET -> Map.<String, Object>of("selector", Map.of("matchLabels", labels));
            case DEPLOYMENT, STATEFUL_SET -> Map.<String, Object>of("selector", Map.of("matchLabels", labels), "replicas", replicas);
        });
        spec.put("template", Map.of("metadata", Map.of("labels", labels, "annotations", annotations), "spec", pod));
        // "kubectl apply" keeps a copy of the manifest in the object.
        Map<String, String> applied = number % 3 == 0 ? Map.of("kubectl.kubernetes.io/last-applied-configuration", new Gson().toJson(spec)) : Map.of();
        return Map.of("metadata", Map.of("name", objectName, "labels", labels, "annotations", applied), "spec", spec);
    }

    private Map<String, Object> container(int index) {
        Map<String, Object> container = new LinkedHashMap<>(Map.of("name", oneOf(words) + index, "image", image()));
        container.put("args", repeat(0, 8, () -> "--" + oneOf(words) + "-" + oneOf(SETTINGS) + "=" + value()));
        container.put("env", repeat(2, index == 0 ? 30 : 8, () -> (oneOf(words) + "_" + oneOf(SETTINGS)).toUpperCase(Locale.ROOT)).stream().distinct()
                .map(variable -> random.nextInt(8) > 0 ? Map.of("name", variable, "value", value())
                        : Map.of("name", variable, "valueFrom", Map.of("secretKeyRef", Map.of("name", name, "key", "password")))).toList());
        container.put("ports", List.of(Map.of("name", "port-" + index, "containerPort", port())));
        container.put("resources", Map.of("requests", Map.of("cpu", 10 * random.nextInt(1, 80) + "m", "memory", 32 * random.nextInt(1, 32) + "Mi"),
                "limits", Map.of("memory", random.nextInt(1, 9) + "Gi")));
        container.put("volumeMounts", List.of(Map.of("name", "config", "mountPath", "/etc/" + oneOf(words)),
                Map.of("name", "tls", "mountPath", "/var/run/" + oneOf(words), "readOnly", true)));
        for (String probe : List.of("livenessProbe", "readinessProbe", "startupProbe")) {
            if (random.nextBoolean()) {
                container.put(probe, Map.of("httpGet", Map.of("path", "/" + oneOf(words), "port", port()), "periodSeconds", random.nextInt(2, 30)));
            }
        }
        if (random.nextBoolean()) {
            container.put("securityContext", Map.of("runAsUser", random.nextInt(1_000, 65_000), "allowPrivilegeEscalation", false));
        }
        return container;
    }

    private Map<String, String> configuration() {
        return Map.of(name + ".yaml", String.join("\n", repeat(5, 150, () -> oneOf(words) + "_" + oneOf(SETTINGS) + ": " + value())));
    }

    private String image() {
        return words.get(3) + ".example.com/" + oneOf(words) + "/" + oneOf(words) + ":" + random.nextInt(9) + "." + random.nextInt(40) + "-" + hex(4);
    }

    private String value() {
        return switch (random.nextInt(6)) {
            case 0 -> "https://" + oneOf(words) + "." + oneOf(words) + ".example.com:" + port() + "/" + oneOf(words);
            case 1 -> Integer.toString(random.nextInt(100_000));
            case 2 -> Boolean.toString(random.nextBoolean());
            case 3 -> hex(random.nextInt(4, 21));
            case 4 -> "/" + String.join("/", repeat(1, 4, () -> oneOf(words)));
            default -> String.join(",", repeat(1, 5, () -> oneOf(words)));
        };
    }

    private int port() {
        return random.nextInt(1_024, 10_000);
    }

    private String hex(int count) {
        return HexFormat.of().formatHex(bytes(count));
    }

    private String base64(int count) {
        return Base64.getEncoder().encodeToString(bytes(count));
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Both bounds are included. */
    private <T> List<T> repeat(int min, int max, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(min, max + 1)).toList();
    }
}
