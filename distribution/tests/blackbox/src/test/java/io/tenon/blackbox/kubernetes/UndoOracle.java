package io.tenon.blackbox.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges an undo by dumps of kubectl alone: an object is as it was, or the command has named it. It accepts the rows of "What may differ" in
 * docs/undo.md.
 *
 * @param damaged the cluster just before the undo
 * @param answer  of {@code undo --json}
 */
record UndoOracle(ClusterDump start, ClusterDump damaged, JsonObject answer) {
    private static final Set<String> MADE_AGAIN = Set.of("Lease", "IPAddress", "APIService");
    private static final Set<String> CONTROLLED = Set.of("Pod", "EndpointSlice", "ReplicaSet", "ControllerRevision");
    private static final Set<String> OF_DRIVERS = Set.of("CSINode", "CSIStorageCapacity", "ResourceSlice", "VolumeAttachment");

    /** Why the command has failed for an object. */
    Optional<String> problem(ApiObject object) {
        return ApiObject.list(answer, "problems").stream().filter(item -> ApiObject.text(item, "kind").equals(object.resource().kind())
                && key(item).endsWith(object.id().substring(object.id().indexOf('/')))).map(item -> ApiObject.text(item, "reason")).findFirst();
    }

    private static String key(JsonElement item) {
        return ApiObject.text(item, "key");
    }

    /** Sentences on the objects of a seed that differ although they were not named. */
    Stream<String> faults(long seed, ClusterDump end) {
        Stream<String> changed = start.ofSeed(seed).stream().filter(old -> !isOfKubernetes(old) && problem(old).isEmpty())
                .flatMap(old -> end.find(old).map(now -> differences(old, now)).orElseGet(() -> Stream.of(old + " is missing")));
        // A StatefulSet may have made a claim since.
        return Stream.concat(changed, created(seed, end).filter(now -> damaged.find(now).isEmpty() && !now.is(ApiResource.CLAIM) && !now.is(ApiResource.VOLUME))
                .map(now -> now + " did not exist at the start, and was brought back"));
    }

    /** The objects that did not exist at the start, and that the command has not failed for. */
    Stream<ApiObject> created(long seed, ClusterDump end) {
        return end.ofSeed(seed).stream().filter(now -> start.find(now).isEmpty() && !isOfKubernetes(now) && problem(now).isEmpty()
                && !(OF_DRIVERS.contains(now.resource().kind()) && damaged.find(now).isPresent()));
    }

    private static boolean isOfKubernetes(ApiObject object) {
        String kind = object.resource().kind();
        return MADE_AGAIN.contains(kind) || CONTROLLED.contains(kind) && object.text("metadata.ownerReferences").contains("\"controller\":true")
                || kind.equals("Endpoints") && object.name().contains("-service");
    }

    private static Stream<String> differences(ApiObject old, ApiObject now) {
        List<JsonObject> both = Stream.of(old, now).map(object -> comparable(object, !old.uid().equals(now.uid()))).toList();
        return OF_DRIVERS.contains(old.resource().kind()) ? Stream.empty()
                : ClusterChecks.fieldDifferences("", both.getFirst(), both.getLast()).map(difference -> old + " has " + difference);
    }

    private static JsonObject comparable(ApiObject object, boolean isCreatedAgain) {
        JsonObject fields = object.spec();
        JsonObject metadata = fields.getAsJsonObject("metadata");
        metadata.remove("finalizers");
        ApiObject.list(metadata, "ownerReferences").forEach(owner -> owner.getAsJsonObject().remove("uid"));
        if (metadata.get("annotations") instanceof JsonObject annotations) {
            annotations.keySet().removeIf(name -> name.matches("deprecated.daemonset.*|(pv|node.alpha).kubernetes.io/.*"));
        }
        metadata.asMap().values().removeIf(new JsonObject()::equals);
        if (object.is(ApiResource.SERVICE) && isCreatedAgain) {
            List.of("clusterIP", "clusterIPs").forEach(fields.getAsJsonObject("spec")::remove);
        }
        return fields;
    }
}
