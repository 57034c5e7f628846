package io.tenon.kubernetes.object;

import com.google.protobuf.ByteString;
import io.tenon.spi.history.KeyInterpreter.Change;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives the present version of an object the spec of a wanted one, as an update through kube-apiserver would (ADR 50). The spec is the labels, the annotations
 * and all fields beside the metadata, apart from those that kube-apiserver and the controllers maintain. Immutable.
 */
public final class ObjectUpdate {
    private static final String METADATA = "metadata";
    private static final String LABELS = "metadata.labels";
    private static final String ANNOTATIONS = "metadata.annotations";
    private static final String GENERATION = "metadata.generation";
    private static final String MANAGED_FIELDS = "metadata.managedFields";
    private static final String OWNERS = "metadata.ownerReferences";
    private static final String TAINTS = "spec.taints";
    private static final String KEY = "key";
    /** The pods of a DaemonSet have this number as a label, and count as up to date while it stays. */
    private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";
    /** The beginnings of the labels and annotations in which controllers keep their state. */
    private static final List<String> CONTROLLER_METADATA = List.of("deployment.kubernetes.io/", TEMPLATE_GENERATION, "pv.kubernetes.io/",
            "volume.kubernetes.io/", "volumes.kubernetes.io/", "volume.beta.kubernetes.io/storage-provisioner", "csi.volume.kubernetes.io/",
            "endpoints.kubernetes.io/", "control-plane.alpha.kubernetes.io/leader", "autoscaling.alpha.kubernetes.io/conditions",
            "autoscaling.alpha.kubernetes.io/current-metrics", "node.alpha.kubernetes.io/ttl", "kubernetes.io/legacy-token-", "flannel.alpha.coreos.com/",
            "projectcalico.org/IPv", "cni.projectcalico.org/pod", "cni.projectcalico.org/containerID", "network.cilium.io/", "k8s.ovn.org/node-",
            "alpha.kubernetes.io/provided-node-ip", "node.kubernetes.io/windows-build");
    private static final List<String> CONTROLLER_TAINTS = List.of("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/");
    /** Users set this taint. It makes Kubernetes delete the pods of a Node and detach their volumes. */
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
    /** Fields beside the status that controllers maintain. */
    static final Map<String, List<String>> MAINTAINED = Map.of(ObjectKey.NAMESPACES, List.of("spec"), ObjectKey.VOLUMES,
            List.of("spec.claimRef", "spec.volumeAttributesClassName"), "minions", List.of("spec.podCIDR", "spec.podCIDRs", "spec.providerID"));
    /** Fields that a controller sets once, unless the user has. */
    private static final Map<String, List<String>> ASSIGNED = Map.of(ObjectKey.PODS, List.of("spec.nodeName"), ObjectKey.CLAIMS,
            List.of("spec.volumeName", "spec.storageClassName"));
    static final Set<String> NO_CLUSTER_IP = Set.of("", "None");

    private final ObjectKey key;
    private final StoredObject wanted;
    private final StoredObject present;
    /** The wanted version with the present values of all maintained fields, but with its own metadata and the kept labels. */
    private final EncodedFields merged;
    private final Set<String> keptLabels = new TreeSet<>();
    /** The subresources whose present entries in the managed fields stay, like the fields that they have written. */
    private final Set<String> keptManagers;
    private final boolean changesBody;
    private final boolean changesAnnotations;
    private final boolean changesLabels;
    private final Optional<String> lostMetadata;
    /** The uids of the owners that the update removes. */
    private final Set<String> addedOwners;
    private final boolean hasOtherOwners;

    private ObjectUpdate(ObjectKey key, StoredObject wanted, StoredObject present, List<String> alsoKept) {
        this.key = key;
        this.wanted = wanted;
        this.present = present;
        EncodedFields now = EncodedFields.of(present);
        EncodedFields body = EncodedFields.of(wanted);
        for (String path : keptPaths(body, now, alsoKept)) {
            body = body.with(path, now.field(path));
        }
        if (key.is("minions")) {
            Predicate<String> isControllers = ObjectUpdate::isControllerTaint;
            body = body.withEntries(TAINTS, KEY, isControllers, now.entries(TAINTS, KEY));
            now = now.withEntries(TAINTS, KEY, isControllers, now.entries(TAINTS, KEY));
        }
        Fields wantedMetadata = wanted.metadata();
        Fields presentMetadata = present.metadata();
        if (key.is("minions") && !wantedMetadata.text("uid").equals(presentMetadata.text("uid"))) {
            // The kubelet and the cloud provider label a Node when it registers, and pods may be scheduled by those labels.
            Set<String> presentLabels = presentMetadata.member("labels").object().keySet();
            presentLabels.stream().filter(name -> !wantedMetadata.member("labels").object().has(name)).forEach(keptLabels::add);
            presentLabels.removeAll(keptLabels);
            body = body.withEntries(LABELS, KEY, keptLabels::contains, now.entries(LABELS, KEY));
        }
        merged = body;
        keptManagers = alsoKept.contains("spec.replicas") ? Set.of("status", "scale") : Set.of("status");
        changesBody = !body.with(METADATA, ByteString.EMPTY).hasFieldsOf(now.with(METADATA, ByteString.EMPTY));
        changesAnnotations = differ(wantedMetadata.member("annotations"), presentMetadata.member("annotations"));
        changesLabels = differ(wantedMetadata.member("labels"), presentMetadata.member("labels"));
        lostMetadata = LostMetadata.of(key, wantedMetadata, presentMetadata);
        addedOwners = LostMetadata.addedOwners(key, wantedMetadata, presentMetadata);
        hasOtherOwners = !present.isMarked() && !wantedMetadata.at("ownerReferences").equals(presentMetadata.at("ownerReferences"));
    }

    /**
     * Empty if the specs cannot be compared: a value is encrypted or malformed, the encodings differ, or the fields of a built-in kind are not known.
     *
     * @param alsoKept paths of further fields whose present values stay
     */
    public static Optional<ObjectUpdate> of(ObjectKey key, ByteString wanted, ByteString present, List<String> alsoKept) {
        try {
            return StoredObject.of(wanted).flatMap(old -> StoredObject.of(present)
                    .filter(now -> now instanceof ProtobufObject == old instanceof ProtobufObject && now.kind().equals(old.kind()))
                    .map(now -> new ObjectUpdate(key, old, now, alsoKept))).filter(update -> update.merged.hasSchema() || !update.changesBody);
        } catch (MalformedObjectException malformed) {
            return Optional.empty();
        }
    }

    /**
     * The loss of a finalizer and any change of the owners count as changes of the spec, so that the version before them is kept.
     *
     * @see io.tenon.spi.history.KeyInterpreter#change
     */
    public static Change change(ObjectKey key, ByteString before, ByteString after) {
        return before.equals(after) ? Change.NONE
                : of(key, before, after, List.of()).map(update -> update.changesSpec() || update.lostMetadata.isPresent() || update.hasOtherOwners
                        ? Change.SPEC : Change.STATUS).orElse(Change.UNKNOWN);
    }

    /** Sets one time in the value of an object that can be read. */
    public static ByteString withTime(ByteString value, String path, Instant time) {
        return EncodedFields.of(StoredObject.of(value).orElseThrow()).withTime(path, time).value();
    }

    /** For the value of an object that can be read. */
    public static ByteString withoutOwners(ByteString value) {
        return EncodedFields.of(StoredObject.of(value).orElseThrow()).with(OWNERS, ByteString.EMPTY).value();
    }

    private List<String> keptPaths(EncodedFields old, EncodedFields now, List<String> alsoKept) {
        List<String> paths = new ArrayList<>(alsoKept);
        paths.add("status");
        paths.addAll(MAINTAINED.getOrDefault(key.resource(), List.of()));
        assigned(key, () -> now.text("spec.volumeName")).stream().filter(path -> old.text(path).isEmpty()).forEach(paths::add);
        if (key.is("clusterroles") && !old.field("aggregationRule").isEmpty()) {
            paths.add("rules");
        }
        if (key.is(ObjectKey.SERVICES) && !NO_CLUSTER_IP.contains(old.text("spec.clusterIP")) && !NO_CLUSTER_IP.contains(now.text("spec.clusterIP"))
                && !old.text("spec.clusterIP").equals(now.text("spec.clusterIP"))) {
            // The Service was created again, and kube-apiserver has given it another address.
            paths.addAll(List.of("spec.clusterIP", "spec.clusterIPs", "spec.ipFamilies", "spec.ipFamilyPolicy"));
        }
        return paths;
    }

    /** A default class that has not given a claim a volume may be the accident, and keeps that claim from binding. */
    static List<String> assigned(ObjectKey key, Supplier<String> presentVolume) {
        return key.is(ObjectKey.CLAIMS) && presentVolume.get().isEmpty() ? List.of() : ASSIGNED.getOrDefault(key.resource(), List.of());
    }

    static boolean isControllerTaint(String taint) {
        return !taint.equals(OUT_OF_SERVICE) && CONTROLLER_TAINTS.stream().anyMatch(taint::startsWith);
    }

    static boolean isControllerMetadata(String name) {
        return CONTROLLER_METADATA.stream().anyMatch(name::startsWith);
    }

    private static boolean differ(Fields wantedMap, Fields presentMap) {
        wantedMap.object().keySet().removeIf(ObjectUpdate::isControllerMetadata);
        presentMap.object().keySet().removeIf(ObjectUpdate::isControllerMetadata);
        return !wantedMap.object().equals(presentMap.object());
    }

    public boolean changesSpec() {
        return changesBody || changesAnnotations || changesLabels || !addedOwners.isEmpty();
    }

    /** The labels that stay although the wanted version lacks them: those of a Node that has registered again. */
    public Set<String> keptLabels() {
        return Collections.unmodifiableSet(keptLabels);
    }

    /** A finalizer or an owner that only the wanted version has, such as {@code its finalizer example.com/keep}. The update does not add it. */
    public Optional<String> lostMetadata() {
        return lostMetadata;
    }

    /** @param reason a part of a sentence */
    public record Obstacle(String reason, Remedy remedy) {
    }

    /** How an object gets its old spec in spite of an obstacle. */
    public enum Remedy { NONE, DELETE_FIRST }

    /** Why kube-apiserver would refuse this update. */
    public Optional<Obstacle> obstacle() {
        if (!wanted.apiVersion().equals(present.apiVersion())) {
            return Optional.of(new Obstacle("it is stored as " + present.apiVersion() + " now, and the old spec is one of " + wanted.apiVersion(),
                    Remedy.NONE));
        }
        try {
            Optional<StoredObject> updated = StoredObject.of(value());
            if (updated.isEmpty()) {
                return Optional.of(new Obstacle("it would be too large with its present status", Remedy.NONE));
            }
            return changesBody ? ImmutableFields.obstacle(key, updated.get().decode().fields(), present.decode().fields()) : Optional.empty();
        } catch (MalformedObjectException malformed) {
            return Optional.of(new Obstacle("it cannot be read: " + malformed.getMessage(), Remedy.NONE));
        }
    }

    /** The updated object. Only for an update without an {@link #obstacle}. */
    public ByteString value() {
        return updated().value();
    }

    /** Like {@link #value}, for an object that was deleted: it also gets the finalizers and owners of the wanted version. */
    public ByteString valueWithFinalizers() {
        return withFinalizersAndOwners(updated());
    }

    /** As {@link #valueWithFinalizers}, but the spec stays as it is. */
    public ByteString presentWithFinalizers() {
        return withFinalizersAndOwners(EncodedFields.of(present));
    }

    private ByteString withFinalizersAndOwners(EncodedFields object) {
        return object.with("metadata.finalizers", merged.field("metadata.finalizers")).with(OWNERS, merged.field(OWNERS)).value();
    }

    private EncodedFields updated() {
        EncodedFields now = EncodedFields.of(present);
        if (!changesSpec()) {
            return now;
        }
        EncodedFields updated = merged.with(METADATA, now.field(METADATA));
        for (String map : List.of(LABELS, ANNOTATIONS)) {
            updated = updated.withEntries(map, KEY, name -> !isControllerMetadata(name), merged.entries(map, KEY));
        }
        if (!addedOwners.isEmpty()) {
            updated = updated.withEntries(OWNERS, now.entries(OWNERS, "uid").stream().filter(owner -> !addedOwners.contains(owner.key())).toList());
        }
        // The managers of the old spec own its fields again, so that their next server-side apply has no conflict and removes the right fields.
        updated = updated.withEntries(MANAGED_FIELDS, "subresource", name -> !keptManagers.contains(name), merged.entries(MANAGED_FIELDS, "subresource"));
        long generation = number(now.text(GENERATION));
        // The annotations of a Deployment are copied to its ReplicaSet, and so count as its spec.
        if (generation > 0 && (changesBody || changesAnnotations && key.is("deployments"))) {
            updated = updated.withNumber(GENERATION, generation + 1);
        }
        long templateGeneration = number(present.metadata().member("annotations").member(TEMPLATE_GENERATION).text());
        if (templateGeneration > 0 && !merged.field("spec.template").equals(now.field("spec.template"))) {
            updated = updated.withEntry(ANNOTATIONS, TEMPLATE_GENERATION, Long.toString(templateGeneration + 1));
        }
        return updated;
    }

    private static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }
}
