package io.tenon.kubernetes.object;

import static java.util.Map.entry;

import io.tenon.kubernetes.object.ObjectUpdate.Obstacle;
import io.tenon.kubernetes.object.ObjectUpdate.Remedy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The fields of built-in kinds that kube-apiserver lets no update change, according to the API reference. */
final class ImmutableFields {
    private static final List<String> SELECTOR = List.of("spec.selector");
    private static final List<String> SPEC = List.of("spec");
    private static final Map<String, List<String>> IMMUTABLE = Map.ofEntries(entry("deployments", SELECTOR), entry("daemonsets", SELECTOR),
            entry("replicasets", SELECTOR), entry("secrets", List.of("type")), entry("rolebindings", List.of("roleRef")),
            entry("clusterrolebindings", List.of("roleRef")), entry("controllerrevisions", List.of("data")),
            entry("storageclasses", List.of("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode")),
            entry("volumeattributesclasses", List.of("driverName", "parameters")), entry("priorityclasses", List.of("value", "preemptionPolicy")),
            entry("runtimeclasses", List.of("handler")), entry("ingressclasses", List.of("spec.controller")), entry("endpointslices", List.of("addressType")),
            entry("csidrivers", List.of("spec.attachRequired", "spec.volumeLifecycleModes")), entry("resourcequotas", List.of("spec.scopes")),
            entry(ObjectKey.CRDS, List.of("spec.scope", "spec.names.kind")), entry("servicecidrs", SPEC), entry("certificatesigningrequests", SPEC),
            entry("resourceclaims", SPEC), entry("resourceclaimtemplates", SPEC));
    /** All other fields of the spec of these are immutable. A claim or volume must not shrink, and the images of a pod may change too. */
    private static final Map<String, List<String>> MUTABLE_IN_SPEC = Map.of(
            "statefulsets", List.of("replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit", "persistentVolumeClaimRetentionPolicy",
                    "minReadySeconds"),
            "jobs", List.of("parallelism", "suspend", "activeDeadlineSeconds", "ttlSecondsAfterFinished", "backoffLimit"),
            ObjectKey.PODS, List.of(),
            ObjectKey.CLAIMS, List.of(),
            ObjectKey.VOLUMES, List.of("persistentVolumeReclaimPolicy", "mountOptions", "storageClassName", "accessModes"));
    private static final int MAX_NAME_CHARACTERS = 64;

    private ImmutableFields() {
    }

    /** Why an update is refused. Changes both trees. */
    static Optional<Obstacle> obstacle(ObjectKey key, Fields updated, Fields present) {
        String policy = "spec.persistentVolumeReclaimPolicy";
        if (key.is(ObjectKey.VOLUMES) && present.text(policy).equals("Retain") && !updated.text(policy).equals("Retain")) {
            // kube-apiserver would accept this, but the volume may be released by now.
            return Optional.of(new Obstacle("it keeps the reclaim policy Retain, which is safe; leave it so. Kubernetes could delete its storage with the "
                    + "old reclaim policy, and does so at once if the volume is not Bound", Remedy.NONE));
        }
        if (key.is(ObjectKey.PODS)) {
            Stream.of(updated, present).flatMap(pod -> Stream.concat(pod.list("spec.containers").stream(), pod.list("spec.initContainers").stream()))
                    .forEach(container -> container.object().remove("image"));
        }
        return paths(key, updated, present).filter(path -> !JsonSpans.isSame(updated.at(path).json(), present.at(path).json())).findFirst()
                .map(path -> "Kubernetes lets no update change its " + path.substring(0, Math.min(path.length(), MAX_NAME_CHARACTERS)))
                .map(reason -> key.is(ObjectKey.CLAIMS) || key.is(ObjectKey.VOLUMES) || key.is(ObjectKey.CRDS)
                        ? new Obstacle(reason + "; to delete and restore it could lose data", Remedy.NONE)
                        : new Obstacle(reason + (present.text("spec.type").equals("LoadBalancer")
                                ? ". A deletion releases its load balancer, with its address" : ""), Remedy.DELETE_FIRST));
    }

    private static Stream<String> paths(ObjectKey key, Fields updated, Fields present) {
        if (MUTABLE_IN_SPEC.containsKey(key.resource())) {
            return Stream.of(updated, present).flatMap(object -> object.at("spec").object().keySet().stream())
                    .filter(name -> !MUTABLE_IN_SPEC.get(key.resource()).contains(name)).map(name -> "spec." + name);
        }
        if (key.is(ObjectKey.SERVICES)) {
            // These may be set and removed together with a change of the type, and a second IP with one of the policy for IP families.
            return Stream.of("spec.clusterIP", "spec.clusterIPs", "spec.healthCheckNodePort", "spec.loadBalancerClass")
                    .filter(path -> Stream.of(updated, present).allMatch(service -> switch (path) {
                        case "spec.loadBalancerClass" -> service.text("spec.type").equals("LoadBalancer");
                        case "spec.clusterIPs" -> service.list(path).size() > 1;
                        default -> !List.of("", "0").contains(service.text(path));
                    }));
        }
        boolean isSealed = (key.is("configmaps") || key.is("secrets")) && present.text("immutable").equals("true");
        return Stream.concat(IMMUTABLE.getOrDefault(key.resource(), List.of()).stream(),
                isSealed ? Stream.of("data", "binaryData", "immutable") : Stream.empty());
    }
}
