package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreRequest;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.HelmRecord;
import io.tenon.kubernetes.object.MalformedObjectException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.SpecDifference;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the objects of a span with their state at its start (ADR 67). It does not know what a plan has decided. Each difference that it accepts is a row of
 * the table "What may differ" in docs/undo.md. An accepted difference is still listed, unless it is routine, because no rule can tell whether it matters
 * to the operator. Used once, by one thread.
 */
final class TargetComparison {
    /** The fields that a controller sets in the records of its rollouts. */
    private static final List<String> ROLLOUT_FIELDS = List.of("metadata.annotations", "spec.replicas", "spec.minReadySeconds", "revision");

    private final UndoTask task;
    private final KeyReader keys;
    private final OwnerKeys ownerKeys = new OwnerKeys();
    /** For the counted namespaces: the number of pods of each controller by its uid, and the controllers that have created one since the start. */
    private final Map<String, Long> presentPods = new HashMap<>();
    private final Set<String> withNewPods = new HashSet<>();
    private final Set<String> countedNamespaces = new HashSet<>();
    private final Map<String, Set<ObjectKey>> autoscaledByNamespace = new HashMap<>();

    /** An object as it was at the start. */
    private record Target(ObjectFacts facts, ByteString value) {

        static Optional<Target> of(ChangedKey changed) {
            return changed.before().map(version -> version.value().get())
                    .flatMap(value -> ObjectFacts.of(changed.key(), value).map(facts -> new Target(facts, value)));
        }

        Optional<RestoreItem> differs(String reason) {
            return Optional.of(new RestoreItem(facts.key().bytes(), facts.kind(), Outcome.CONFLICT, reason));
        }

        /** A controller may still remove this difference. */
        Optional<RestoreItem> waits(String reason) {
            return Optional.of(new RestoreItem(facts.key().bytes(), facts.kind(), Outcome.SKIP, reason));
        }
    }

    TargetComparison(UndoTask task, KeyReader keys) {
        this.task = task;
        this.keys = keys;
    }

    List<RestoreItem> differences() {
        return task.keys().stream().flatMap(changed -> difference(changed).stream()).toList();
    }

    private Optional<RestoreItem> difference(ChangedKey changed) {
        if (changed.key().startsWith(ObjectKey.folder("endpointslices")) && changed.before().isEmpty() && isStaleSlice(changed.key())) {
            return Optional.of(new RestoreItem(changed.key(), changed.kind(), Outcome.CONFLICT,
                    "it still sends traffic to the pods of a selector that its Service no longer has; delete it with kubectl"));
        }
        if (changed.before().isEmpty()) {
            return task.created() == RestoreRequest.Created.DELETE && CreatedObjects.isUsers(changed, keys)
                    ? Optional.of(new RestoreItem(changed.key(), changed.kind(), Outcome.CONFLICT, "it did not exist at the start of the span"))
                    : Optional.empty();
        }
        // If only later changes have made the difference, it stays on purpose.
        Optional<RestorePlan.Version> end = Optional.of(changed.versions().getFirst()).filter(_ -> changed.deletedRevision() == 0);
        Optional<ByteString> present = keys.get(changed.key()).map(KeyValue::getValue);
        // The recycle bin has only the last version of a controller's pod, whose mark is younger than the span's start.
        boolean isFromBefore = changed.before().get().revision() < task.firstRevision();
        return Target.of(changed).filter(target -> !(target.facts.isMarked() && isFromBefore)).flatMap(target -> difference(target, present)
                .filter(_ -> isLostClaim(target.facts, present) || difference(target, end.map(version -> version.value().get())).isPresent())
                .or(() -> accepted(target, present).filter(_ -> accepted(target, end.map(version -> version.value().get())).isPresent())
                        .map(reason -> new RestoreItem(changed.key(), target.facts.kind(), Outcome.UNCHANGED, reason))));
    }

    /** How an object differs, without the exceptions of {@link #difference}. */
    private Optional<String> accepted(Target target, Optional<ByteString> value) {
        if (value.equals(Optional.of(target.value)) || isRoutine(target.facts)) {
            return Optional.empty();
        }
        Optional<ObjectFacts> present = value.flatMap(bytes -> ObjectFacts.of(target.facts.key().bytes(), bytes)).filter(facts -> !facts.isMarked());
        if (present.isEmpty()) {
            return Optional.of("gone");
        }
        if (target.facts.isEncrypted() || present.get().isEncrypted()) {
            return Optional.of("encrypted, with another value");
        }
        if (RepeatedRuns.hasFailed(target.facts.key(), value.get()) && !RepeatedRuns.hasFailed(target.facts.key(), target.value)) {
            return Optional.of("has failed since, and does not run again");
        }
        try {
            return SpecDifference.firstOfAll(target.value, value.get()).map(path -> "another " + path);
        } catch (MalformedObjectException malformed) {
            return Optional.of(PlannedObject.unreadable(malformed));
        }
    }

    /** Kubernetes changes these objects all the time, and derives them from others that are compared. */
    private boolean isRoutine(ObjectFacts old) {
        ObjectKey key = old.key();
        boolean isDerived = key.is(ObjectKey.PODS) || key.is("endpointslices") || key.is("replicasets") || key.is("controllerrevisions");
        return Retentions.NEVER_RESTORED.contains(key.resource()) || old.isAutomatic() || key.is(ObjectKey.IP_ADDRESSES) || key.is("ranges")
                || isDerived && old.hasController() || key.is(ObjectKey.ENDPOINTS) && ControlledObjects.isMaintained(key, keys);
    }

    /** The controller stops maintaining the slices of a Service that has lost its selector, but does not delete them. */
    private boolean isStaleSlice(ByteString key) {
        Fields labels = keys.get(key).map(slice -> Fields.of(slice.getValue()).at("metadata.labels")).orElse(Fields.NONE);
        ObjectKey service = new ObjectKey(ObjectKey.SERVICES, ObjectKey.of(key).orElseThrow().namespace(), labels.member("kubernetes.io/service-name").text());
        return labels.member("endpointslice.kubernetes.io/managed-by").text().equals("endpointslice-controller.k8s.io")
                && keys.get(service.bytes()).map(stored -> Fields.of(stored.getValue()))
                .filter(fields -> !fields.equals(Fields.NONE) && fields.at("spec.selector").object().isEmpty()).isPresent();
    }

    /** The undo itself may have made a controller delete a claim, so that is never taken for a later change. An ephemeral claim has the name of its pod. */
    private static boolean isLostClaim(ObjectFacts old, Optional<ByteString> present) {
        return old.key().is(ObjectKey.CLAIMS)
                && old.owners().stream().noneMatch(owner -> owner.kind().equals("Pod") && old.key().name().startsWith(owner.name()))
                && present.flatMap(value -> ObjectFacts.of(old.key().bytes(), value)).filter(now -> now.mayHaveUid(old.uid()) && !now.isMarked()).isEmpty();
    }

    private Optional<RestoreItem> difference(Target target, Optional<ByteString> value) {
        ObjectKey key = target.facts.key();
        if (value.equals(Optional.of(target.value)) || isWrittenByKubernetes(target)) {
            return Optional.empty();
        }
        Optional<ObjectFacts> present = value.flatMap(bytes -> ObjectFacts.of(key.bytes(), bytes));
        if (present.filter(facts -> !facts.isMarked()).isEmpty()) {
            return ofAbsent(target, present.isPresent() ? "it is being deleted" : "it does not exist");
        }
        if (target.facts.isEncrypted() || present.get().isEncrypted()) {
            return PresentRules.PLAIN_DATA.contains(key.resource()) && !(key.is("configmaps") && OwnerRules.isCreatedWithNamespace(key))
                    ? target.differs("it is encrypted, and has another value than at the start of the span") : Optional.empty();
        }
        if (key.is(ObjectKey.PODS) && target.facts.hasController() && present.get().hasController()) {
            return !present.get().uid().equals(target.facts.uid()) || labelsAndImages(target.value).equals(labelsAndImages(value.get())) ? Optional.empty()
                    : target.differs("its labels or images have changed, and its controller has not replaced it");
        }
        if (HelmRecord.isRun(key) && HelmRecord.isHook(target.value)) {
            return Optional.empty();
        }
        try {
            return SpecDifference.first(key, target.value, value.get(), controllersFields(target, value.get())).flatMap(path -> {
                String reason = "its " + path + " is not as at the start of the span; history --diff shows the change";
                return target.facts.hasController() && (!ControlledObjects.isKeptInLine(key) || path.equals(SpecDifference.OWNERS))
                        ? target.waits(reason) : target.differs(reason);
            });
        } catch (MalformedObjectException malformed) {
            return target.differs(PlannedObject.unreadable(malformed));
        }
    }

    private boolean isWrittenByKubernetes(Target target) {
        ObjectKey key = target.facts.key();
        return Retentions.NEVER_RESTORED.contains(key.resource()) || target.facts.isAutomatic() || ControlledObjects.isMaintained(key, keys)
                || key.is("endpointslices") && (target.facts.hasController() || target.facts.isEncrypted())
                || key.is(ObjectKey.PODS) && target.facts.isEncrypted();
    }

    private Optional<RestoreItem> ofAbsent(Target target, String reason) {
        ObjectKey key = target.facts.key();
        Optional<KeyValue> controller = target.facts.owners().stream().filter(ObjectFacts.Owner::isController)
                .flatMap(owner -> ownerKeys.of(key, owner, keys).stream()).flatMap(owner -> keys.get(owner.bytes()).stream()).findFirst();
        if (key.is(ObjectKey.PODS) && target.facts.hasController()) {
            // An absent controller is a difference of its own.
            return controller.flatMap(owner -> ofPod(target, owner));
        }
        if (ControlledObjects.isKeptInLine(key) && controller.isPresent()
                || key.is("jobs") && !Fields.of(target.value).text("spec.ttlSecondsAfterFinished").isEmpty()) {
            return Optional.empty();
        }
        return controller.isPresent() ? target.waits(reason) : target.differs(reason);
    }

    /** A StatefulSet starts one pod after the other, so a new one shows that it can. Jobs and operators need not replace their pods. */
    private Optional<RestoreItem> ofPod(Target pod, KeyValue owner) {
        Fields controller = Fields.of(owner.getValue());
        String resource = ObjectKey.of(owner.getKey()).map(ObjectKey::resource).orElse("");
        long wanted = switch (resource) {
            case "replicasets", "controllers", "statefulsets" -> number(controller.text("spec.replicas"));
            case "daemonsets" -> number(controller.text("status.desiredNumberScheduled"));
            default -> 0;
        };
        String namespace = pod.facts.key().namespace();
        if (wanted > 0 && countedNamespaces.add(namespace)) {
            keys.scan(new ObjectKey(ObjectKey.PODS, namespace, "").bytes(), this::countPod);
        }
        String uid = controller.text("metadata.uid");
        long present = presentPods.getOrDefault(uid, 0L);
        return present >= wanted || resource.equals("statefulsets") && withNewPods.contains(uid) ? Optional.empty()
                : pod.waits("it is not replaced: its " + controller.text("kind") + " has " + present + " of " + wanted + " pods; 'kubectl -n " + namespace
                        + " get events' may show why");
    }

    private void countPod(KeyValue stored) {
        ObjectFacts.of(stored.getKey(), stored.getValue()).filter(pod -> !pod.isMarked()).stream().flatMap(pod -> pod.owners().stream())
                .filter(ObjectFacts.Owner::isController).forEach(owner -> {
                    presentPods.merge(owner.uid(), 1L, Long::sum);
                    if (stored.getCreateRevision() >= task.firstRevision()) {
                        withNewPods.add(owner.uid());
                    }
                });
    }

    /** The parts of a running pod that users can change. Many programs write its annotations and the rest of its spec. */
    private static List<Fields> labelsAndImages(ByteString value) {
        Fields pod = Fields.of(value);
        return Stream.concat(Stream.of(pod.at("metadata.labels")), pod.list("spec.containers").stream().map(container -> container.at("image"))).toList();
    }

    private static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    private List<String> controllersFields(Target target, ByteString present) {
        ObjectKey key = target.facts.key();
        if ((key.is("replicasets") || key.is("controllerrevisions")) && target.facts.hasController()) {
            return ROLLOUT_FIELDS;
        }
        if (key.is("configmaps") && OwnerRules.isCreatedWithNamespace(key)) {
            return List.of("data");
        }
        boolean isAutoscaled = (key.is("deployments") || key.is("statefulsets"))
                && autoscaledByNamespace.computeIfAbsent(key.namespace(), this::autoscaled).contains(key)
                && ControlledObjects.mayBeAutoscaled(target.value, present);
        return isAutoscaled ? List.of("spec.replicas") : List.of();
    }

    private Set<ObjectKey> autoscaled(String namespace) {
        Set<ObjectKey> workloads = new HashSet<>();
        keys.scan(new ObjectKey("horizontalpodautoscalers", namespace, "").bytes(), stored -> {
            Fields workload = Fields.of(stored.getValue()).at("spec.scaleTargetRef");
            workloads.add(new ObjectKey(ObjectKey.resourceOf(workload.text("kind")), namespace, workload.text("name")));
        });
        return workloads;
    }
}
