package io.tenon.kubernetes;

import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.PlannedObject.State;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Tells the operator about the consequences of a plan. Used once, by one thread. */
final class PlanNotes {
    private static final int MAX_NAMED_OBJECTS = 20;

    private final PlanContext plan;

    PlanNotes(PlanContext plan) {
        this.plan = plan;
    }

    void add(List<PlannedObject> written) {
        List<String> volumes = written.stream().filter(object -> object.key().is(ObjectKey.CLAIMS) && object.item().outcome() == Outcome.CREATE)
                .flatMap(claim -> claim.facts().link().stream()).map(link -> link.key().name()).toList();
        if (!volumes.isEmpty()) {
            plan.note((volumes.size() == 1 ? "PersistentVolume " + volumes.getFirst() : count(volumes.size(), "PersistentVolume")) + " will be bound again.");
        }
        long deletable = written.stream().flatMap(object -> object.facts().volume().stream()).filter(volume -> !volume.isRetained()).count();
        if (deletable > 0) {
            plan.note("The reclaim policy of " + count(deletable, "restored PersistentVolume")
                    + " is not Retain. If Kubernetes itself deleted one, its data is gone.");
        }
        if (written.stream().anyMatch(object -> (object.key().is("jobs") || object.key().is("cronjobs")) && object.item().outcome() == Outcome.CREATE)
                && plan.task().firstRevision() > 0) {
            plan.note("A Job that had not finished runs again, and a CronJob may start a missed run at once.");
        }
        if (written.stream().anyMatch(object -> object.key().is(ObjectKey.CRDS) && object.span().isPresent() && object.item().outcome() == Outcome.OVERWRITE)) {
            plan.note("Until a CRD is set back, each write of its objects drops the fields that its schema lacks, also after the span. Afterwards, look at "
                    + "the preview of the same undo with --revisions " + plan.task().firstRevision() + "-now.");
        }
        if (written.stream().anyMatch(object -> object.key().is("minions") && object.item().outcome() == Outcome.CREATE)) {
            plan.note("Kubernetes deletes the pods of a missing Node about a minute later. If a pod without a controller is not restored here, "
                    + "'deleted' lists it, and history --yaml prints its manifest.");
        }
        nameControlledObjects();
        Map<String, Long> leftOut = plan.objects().stream().filter(object -> object.state() == State.OMITTED && object.item().outcome() == Outcome.SKIP)
                .filter(object -> !object.isDismissed())
                .collect(Collectors.groupingBy(object -> object.facts().kind(), TreeMap::new, Collectors.counting()));
        if (!leftOut.isEmpty()) {
            plan.note("Left out, because Kubernetes makes new ones: " + counts(leftOut) + ".");
        }
        Map<String, Long> encrypted = written.stream().map(PlannedObject::facts).filter(ObjectFacts::isEncrypted)
                .collect(Collectors.groupingBy(ObjectFacts::kind, TreeMap::new, Collectors.counting()));
        if (!encrypted.isEmpty()) {
            plan.note("Encrypted by kube-apiserver, and restored unchanged: " + counts(encrypted)
                    + ". Their owners, finalizers and marks of deletion cannot be "
                    + "read" + (encrypted.containsKey("Service") || encrypted.containsKey("PersistentVolumeClaim") ? ", nor their IPs, ports and volumes."
                    : "."));
        }
    }

    /** Kubernetes' own controllers are known to bring their dependents in line. Others may not. */
    private void nameControlledObjects() {
        List<PlannedObject> left = plan.objects().stream().filter(object -> object.item().detail() == Detail.LEFT_TO_CONTROLLER
                && !ControlledObjects.isKeptInLine(object.key())).toList();
        if (!left.isEmpty()) {
            plan.note("Changed, and left to their controllers: " + left.stream().limit(MAX_NAMED_OBJECTS).map(object -> object.last().title())
                    .collect(Collectors.joining(", ")) + (left.size() > MAX_NAMED_OBJECTS ? " and more" : "")
                    + ". If one stays wrong, restore --key KEY --at TIME rolls it back by itself.");
        }
    }

    private static String counts(Map<String, Long> kinds) {
        return kinds.entrySet().stream().map(kind -> count(kind.getValue(), kind.getKey())).collect(Collectors.joining(", "));
    }

    private static String count(long count, String kind) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 || kind.endsWith("s") && !kind.endsWith("ss") ? kind : ObjectKey.plural(kind));
    }
}
