package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.HelmRecord;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.UndoTask.ChangedKey;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes the writes and deletions that are the routine work of controllers, which is not undone (ADR 50). Used once, by one thread. */
final class ControlledObjects {
    /** These describe the world outside of the store, which does not go back. */
    private static final Set<String> MAINTAINED = Set.of(ObjectKey.IP_ADDRESSES, "ranges", "volumeattachments", "csinodes", "csistoragecapacities",
            "resourceslices");
    /** A controller keeps a limited number of these, and creates the current one if it is missing. */
    private static final Set<String> HISTORY = Set.of("replicasets", "controllerrevisions");
    /** kube-apiserver writes these ConfigMaps. */
    private static final Set<String> SYSTEM_CONFIG_MAPS = Set.of("kube-system/extension-apiserver-authentication",
            "kube-system/kube-apiserver-legacy-service-account-token-tracking");
    private static final String JOB_TTL = "spec.ttlSecondsAfterFinished";

    private final PlanContext plan;
    private final Instant now;
    private final OwnerKeys ownerKeys = new OwnerKeys();
    /** The objects of the plan that a HorizontalPodAutoscaler scales; empty until that is needed. */
    private Optional<Set<ObjectKey>> autoscaled = Optional.empty();

    ControlledObjects(PlanContext plan, Instant now) {
        this.plan = plan;
        this.now = now;
    }

    /** Whether Kubernetes writes the whole object, although it has no owner. */
    boolean isMaintained(ObjectKey key) {
        return isMaintained(key, plan.keys());
    }

    static boolean isMaintained(ObjectKey key, KeyReader keys) {
        if (key.path().equals("default/kubernetes") && (key.is(ObjectKey.ENDPOINTS) || key.is("endpointslices"))
                || key.is("configmaps") && SYSTEM_CONFIG_MAPS.contains(key.path())) {
            return true;
        }
        return MAINTAINED.contains(key.resource()) || key.is(ObjectKey.ENDPOINTS)
                && keys.get(new ObjectKey(ObjectKey.SERVICES, key.namespace(), key.name()).bytes())
                .filter(service -> !Fields.of(service.getValue()).at("spec.selector").object().isEmpty()).isPresent();
    }

    private Stream<ObjectKey> controllerKeys(ObjectFacts object) {
        return object.owners().stream().filter(ObjectFacts.Owner::isController).flatMap(owner -> ownerKeys.of(object.key(), owner, plan.keys()).stream());
    }

    /** The controller may be a new object with the old name, which makes its own dependents. */
    boolean hasLivingController(ObjectFacts object) {
        return controllerKeys(object).anyMatch(key -> plan.live(key).filter(owner -> !owner.isMarked()).isPresent());
    }

    /**
     * Whether the controller will give a changed dependent its old spec. Kubernetes' own controllers keep theirs in line. Of another one that is expected only
     * if its own spec goes back: otherwise a user may have changed the dependent, or the controller has no reason to write the old content.
     */
    boolean followsItsController(ObjectFacts dependent) {
        return isKeptInLine(dependent.key()) || controllerKeys(dependent).flatMap(key -> plan.candidate(key).stream()).anyMatch(owner -> {
            plan.decide(owner);
            return owner.item().outcome() == Outcome.OVERWRITE || owner.item().detail() == Detail.LEFT_TO_CONTROLLER;
        });
    }

    /** Whether Kubernetes' own controllers write the dependents of this resource. */
    static boolean isKeptInLine(ObjectKey key) {
        return HISTORY.contains(key.resource()) || key.is("jobs");
    }

    /** The fields of a workload that an autoscaler writes. */
    List<String> autoscaledFields(ObjectKey key, ByteString wanted, ByteString present) {
        if (!key.is("deployments") && !key.is("statefulsets")) {
            return List.of();
        }
        if (autoscaled.isEmpty()) {
            Set<ObjectKey> targets = new HashSet<>();
            plan.keys().scan(ObjectKey.folder("horizontalpodautoscalers"), stored -> ObjectKey.of(stored.getKey()).flatMap(scaler -> {
                Fields target = Fields.of(stored.getValue()).at("spec.scaleTargetRef");
                return plan.candidate(new ObjectKey(ObjectKey.resourceOf(target.text("kind")), scaler.namespace(), target.text("name")));
            }).ifPresent(workload -> targets.add(workload.key())));
            autoscaled = Optional.of(targets);
        }
        return autoscaled.get().contains(key) && mayBeAutoscaled(wanted, present) ? List.of("spec.replicas") : List.of();
    }

    /**
     * An autoscaler does not scale from or to 0 replicas. It uses the subresource {@code scale}, and its entry in the managed fields goes when another client
     * sets the replicas. Its name differs between distributions.
     */
    static boolean mayBeAutoscaled(ByteString wanted, ByteString present) {
        List<Fields> managers = Fields.of(present).list("metadata.managedFields");
        return Stream.of(wanted, present).noneMatch(value -> Fields.of(value).text("spec.replicas").equals("0")) && (managers.isEmpty()
                || managers.stream().anyMatch(entry -> entry.text("subresource").equals("scale") && !entry.text("manager").startsWith("kubectl")));
    }

    /** Leaves out an absent object that Kubernetes has cleaned up. The lines of {@code undelete} are chosen by the operator, and pass. */
    void checkCleanup(PlannedObject object) {
        boolean isRollback = plan.task().purpose() == Purpose.ROLL_BACK;
        if (!isRollback && object.span().filter(span -> span.deletedRevision() > 0).isEmpty() || plan.keys().get(object.key().bytes()).isPresent()) {
            return;
        }
        Fields job = object.key().is("jobs") ? Fields.of(object.candidate().versions().getFirst().value().get()) : Fields.NONE;
        Optional<Fields> end = RepeatedRuns.end(job);
        boolean isTransient = HISTORY.contains(object.key().resource()) || end.isPresent();
        if (end.filter(condition -> hasExpired(condition.text("lastTransitionTime"), job.text(JOB_TTL))).isPresent()) {
            object.dismiss("it has finished, and its time to live is over");
        } else if (isTransient && wasDeletedAlone(object)) {
            object.dismiss("its controller has cleaned it up, or creates a new one");
        } else if (isRollback && object.key().is("jobs") && hasLivingController(object.last())) {
            object.dismiss("it has probably finished since, and its controller starts the next run");
        }
    }

    /** Helm replaces a hook before its next run. */
    void checkHook(PlannedObject object) {
        if (HelmRecord.isRun(object.key()) && object.span().filter(span -> span.deletedRevision() > 0 || SpanRules.isCreatedAgain(span)).isPresent()
                && HelmRecord.isHook(object.value().get()) && plan.keys().get(object.key().bytes()).isPresent()) {
            object.keep(Outcome.SKIP, "it is a hook, which Helm has run again");
        }
    }

    private boolean hasExpired(String finished, String ttlSeconds) {
        try {
            return ttlSeconds.matches("[0-9]{1,10}") && !Instant.parse(finished).plusSeconds(Long.parseLong(ttlSeconds)).isAfter(now);
        } catch (DateTimeException malformed) {
            // Kubernetes cannot let such a Job expire either.
            return false;
        }
    }

    /** Whether its controller lives, or went only in a later action of the span. Of one that was deleted twice, only the second time is known. */
    private boolean wasDeletedAlone(PlannedObject object) {
        long deleted = object.span().map(ChangedKey::deletedRevision).orElse(Long.MAX_VALUE);
        return hasLivingController(object.last()) || controllerKeys(object.last()).flatMap(key -> plan.candidate(key).stream())
                .anyMatch(owner -> owner.span().filter(span -> !SpanRules.isCreatedAgain(span)).isPresent() && Stream.concat(Stream.of(owner),
                        owner.key().containers().flatMap(key -> plan.candidate(key).stream())).allMatch(cause -> deleted < startOfDeletion(cause)));
    }

    private long startOfDeletion(PlannedObject object) {
        return object.markedRevision(plan.task().firstRevision()).or(() -> object.span().map(ChangedKey::deletedRevision).filter(revision -> revision > 0))
                .orElse(Long.MAX_VALUE);
    }
}
