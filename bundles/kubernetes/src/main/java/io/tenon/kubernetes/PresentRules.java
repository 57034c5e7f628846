package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.MalformedObjectException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.ObjectUpdate;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.kubernetes.object.StoredObject.MetadataMap;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.RestorePlan.Replanned;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares an object with the one that its key has now, which then stays or is updated (ADR 50). The same comparison decides again if the key changes before it
 * is written. Used once, by one thread.
 */
final class PresentRules {
    /** These have no status and no generation, so an encrypted one can be replaced as a whole. */
    static final Set<String> PLAIN_DATA = Set.of("configmaps", "secrets", "serviceaccounts", "roles", "rolebindings", "clusterroles",
            "clusterrolebindings");
    private static final int MAX_NAMED_LABELS = 10;
    /** A prefix and a name. */
    private static final int MAX_LABEL_CHARACTERS = 317;
    private static final String DESCRIPTION = "kubernetes.io/description";
    /** It repeats the other labels and annotations. */
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private final PlanContext plan;
    private final ControlledObjects controlled;

    /** One object of the plan, with the version that it should get and the one that it has. */
    private record Pair(PlannedObject object, ByteString wanted, KeyValue stored, ObjectFacts present) {

        /** Whether the present object is known to be another one than the wanted. */
        boolean isOther() {
            return ObjectFacts.of(stored.getKey(), wanted).filter(old -> !old.isEncrypted() && !present.mayHaveUid(old.uid())).isPresent();
        }

        Replanned stays(Outcome outcome, String reason) {
            return PresentRules.stays(object, outcome, reason);
        }

        Replanned stays(Outcome outcome, String reason, Detail detail) {
            return new Replanned(new RestoreItem(object.candidate().key(), object.candidate().kind(), outcome, reason, detail), Optional.empty());
        }

        Replanned becomes(ByteString value, String reason) {
            return becomes(value, reason, Detail.NONE);
        }

        Replanned becomes(ByteString value, String reason, Detail detail) {
            return new Replanned(stays(Outcome.OVERWRITE, reason, detail).item(), Optional.of(value));
        }
    }

    /** @param remainder in what a written object still differs from the wanted version */
    private record Decision(Replanned result, Optional<String> remainder) {
    }

    PresentRules(PlanContext plan, ControlledObjects controlled) {
        this.plan = plan;
        this.controlled = controlled;
    }

    private static Replanned stays(PlannedObject object, Outcome outcome, String reason) {
        return new Replanned(new RestoreItem(object.candidate().key(), object.candidate().kind(), outcome, reason), Optional.empty());
    }

    void compare(PlannedObject object) {
        Supplier<ByteString> wanted = object.value();
        object.replanBy(stored -> decideAgain(object, wanted.get(), stored));
        Optional<KeyValue> stored = plan.keys().get(object.key().bytes());
        if (stored.isEmpty()) {
            checkAbsent(object);
            return;
        }
        Decision whole = decide(object, wanted.get(), stored.get());
        Replanned decision = whole.result;
        if (object.key().is(ObjectKey.NAMESPACES) && plan.liveContainer(object.key()).filter(now -> !now.isMarked() && !object.facts().isEncrypted()
                && !now.mayHaveUid(object.facts().uid())).isPresent()) {
            plan.note("Namespace " + object.key().name() + " was created again. It keeps its new uid and its objects, and gets the old ones too.");
        }
        if (decision.value().isPresent()) {
            // The value is computed again at each use, so that the plan does not hold it. If the key has changed by then, the write is planned again.
            // Other keys must have no say in that: an owner that comes back first would turn the update into the old value as it was.
            long seenRevision = stored.get().getModRevision();
            object.replace(() -> plan.keys().get(object.key().bytes()).flatMap(now -> pair(object, wanted.get(), now))
                    .flatMap(pair -> pair.stored.getModRevision() == seenRevision ? acceptedValue(pair) : reachedValue(pair)).orElseGet(wanted), decision.value().get());
            object.overwrite(seenRevision, decision.item());
            whole.remainder.ifPresent(object::remainsInConflict);
        } else if (decision.item().outcome() == Outcome.CONFLICT) {
            object.conflict(decision.item().reason(), decision.item().detail());
        } else {
            object.keep(decision.item().outcome(), decision.item().reason(), decision.item().detail());
        }
    }

    /** The report of a write that is planned again has one item. An object that cannot be written completely is therefore not written. */
    private Replanned decideAgain(PlannedObject object, ByteString wanted, KeyValue stored) {
        try {
            Decision decision = decide(object, wanted, stored);
            return decision.remainder.filter(_ -> object.remainder().isEmpty())
                    .map(reason -> stays(object, Outcome.CONFLICT, reason + ". It was changed during the restore; repeat this command"))
                    .orElse(decision.result);
        } catch (MalformedObjectException malformed) {
            return stays(object, Outcome.CONFLICT, PlannedObject.unreadable(malformed));
        }
    }

    /** kube-apiserver creates no object with a mark of deletion. */
    private void checkAbsent(PlannedObject object) {
        if (plan.isRollbackOfOneObject() && object.facts().isMarked()) {
            object.conflict("it was being deleted in this version; choose an earlier one");
        } else if (plan.task().purpose() == Purpose.ROLL_BACK && object.facts().isMarked()) {
            object.dismiss("it was being deleted at that time");
        } else if (object.key().is(ObjectKey.PODS) && RepeatedRuns.isDisrupted(object.key(), object.value().get()) && !wasEndedBefore(object)) {
            object.conflict("Kubernetes has ended it in this version, so no kubelet would start it; apply the output of history --yaml with kubectl");
        }
    }

    /** A pod that had failed before the accident comes back as it was. Without a span, that is assumed if it went with its namespace. */
    private boolean wasEndedBefore(PlannedObject pod) {
        return pod.span().flatMap(ChangedKey::before).map(version -> version.revision() < plan.task().firstRevision())
                .orElse(plan.task().purpose() != Purpose.UNDO_DELETION || pod.key().containers().anyMatch(key -> plan.candidate(key).isPresent()));
    }

    private static Optional<Pair> pair(PlannedObject object, ByteString wanted, KeyValue stored) {
        return ObjectFacts.of(stored.getKey(), stored.getValue()).map(present -> new Pair(object, wanted, stored, present));
    }

    private Optional<ObjectUpdate> update(Pair pair) {
        ObjectKey key = pair.object.key();
        return ObjectUpdate.of(key, pair.wanted, pair.stored.getValue(),
                plan.isRollbackOfOneObject() ? List.of() : controlled.autoscaledFields(key, pair.wanted, pair.stored.getValue()));
    }

    private Decision decide(PlannedObject object, ByteString wanted, KeyValue stored) {
        if (stored.getValue().equals(wanted) && (!object.last().isMarked() || plan.task().purpose() != Purpose.ROLL_BACK)) {
            return new Decision(stays(object, Outcome.UNCHANGED, "it exists with this value"), Optional.empty());
        }
        Optional<ObjectFacts> present = ObjectFacts.of(stored.getKey(), stored.getValue());
        if (present.isEmpty()) {
            return new Decision(stays(object, Outcome.CONFLICT, "its key has a value that is no object of Kubernetes"), Optional.empty());
        }
        Pair pair = new Pair(object, wanted, stored, present.get());
        return decideMarked(pair).map(marked -> new Decision(marked, Optional.empty())).orElseGet(() -> {
            Optional<ObjectUpdate> update = update(pair);
            Replanned result = decideUnmarked(pair, update);
            return new Decision(result, result.value().flatMap(_ -> remainder(pair, update)));
        });
    }

    /** Empty unless the present object or the version of a rollback has a mark of deletion. */
    private Optional<Replanned> decideMarked(Pair pair) {
        if (pair.present.isMarked()) {
            return Optional.of(isRescued(pair) ? pair.becomes(unmarked(pair), "its deletion is stopped, which saves its data", Detail.RESCUE)
                    : pair.stays(Outcome.CONFLICT, stillDeleted(pair)));
        }
        if (plan.task().purpose() == Purpose.ROLL_BACK && pair.object.last().isMarked()) {
            return Optional.of(pair.stays(plan.isRollbackOfOneObject() ? Outcome.CONFLICT : Outcome.SKIP, "it was being deleted at that time, and exists now"));
        }
        return Optional.empty();
    }

    private Replanned decideUnmarked(Pair pair, Optional<ObjectUpdate> update) {
        if (update.filter(one -> !one.changesSpec()).isPresent()) {
            return remainder(pair, update).map(lost -> pair.stays(Outcome.CONFLICT, lost))
                    .orElseGet(() -> pair.isOther() ? pair.stays(Outcome.SKIP, "it was created again with the same spec" + keptLabels(update.get()))
                            : pair.stays(Outcome.UNCHANGED, "it exists with this spec"));
        }
        return decideChanged(pair, update);
    }

    /** A claim or volume in use waits for its user, and nothing is destroyed until then. kube-apiserver cannot remove the mark. */
    private static boolean isRescued(Pair pair) {
        boolean hasData = pair.object.key().is(ObjectKey.CLAIMS) || pair.present.volume().filter(volume -> !volume.isReleased()).isPresent();
        return hasData && !pair.isOther() && StoredObject.of(pair.wanted).filter(old -> !old.isMarked()).isPresent();
    }

    /** If the spec cannot be set back, only the mark is removed. */
    private static ByteString unmarked(Pair pair) {
        ByteString live = StoredObject.of(pair.stored.getValue()).orElseThrow().withoutMark();
        return ObjectUpdate.of(pair.object.key(), pair.wanted, live, List.of()).map(update -> update.obstacle().isEmpty() ? update.valueWithFinalizers()
                : update.presentWithFinalizers()).orElse(live);
    }

    private String stillDeleted(Pair pair) {
        ObjectKey key = pair.object.key();
        List<String> finalizers = pair.present.finalizers();
        return "it is still being deleted" + (finalizers.isEmpty() ? "" : " and waits for " + String.join(", ", finalizers)) + "; "
                + (finalizers.isEmpty() || key.definitionKey().isEmpty() ? ""
                        : "its operator may destroy what it manages, unless you stop that operator and remove the finalizer yourself; ")
                + plan.volumeAdvice(key) + "repeat this command when it is gone";
    }

    private Replanned decideChanged(Pair pair, Optional<ObjectUpdate> update) {
        ObjectKey key = pair.object.key();
        if (controlled.isMaintained(key) || update.isEmpty() && key.is("configmaps") && OwnerRules.isCreatedWithNamespace(key) && !isSameLife(pair)) {
            return pair.stays(plan.isRollbackOfOneObject() ? Outcome.CONFLICT : Outcome.SKIP, "Kubernetes maintains it");
        }
        // The new claim of a StatefulSet does not have the old data.
        if (!plan.isRollbackOfOneObject() && !key.is(ObjectKey.CLAIMS) && controlled.hasLivingController(pair.present)
                && pair.object.last().hasController()) {
            // A Secret that its operator has created again usually has a new password.
            return controlled.followsItsController(pair.present) && !(key.is("secrets") && pair.isOther())
                    ? pair.stays(Outcome.SKIP, "it is left to its controller", Detail.LEFT_TO_CONTROLLER)
                    : pair.stays(Outcome.CONFLICT, (pair.isOther() ? "it was created again with another spec" : "its spec has changed")
                    + ", and its controller may have done that; if not, or to set it back anyway, use restore --key KEY --at TIME");
        }
        return rewrite(pair, update);
    }

    /** The value of {@link #rewrite} without its checks, for a pair that has passed them. Empty if it is the wanted value. */
    private Optional<ByteString> acceptedValue(Pair pair) {
        if (pair.present.isMarked()) {
            return Optional.of(unmarked(pair));
        }
        return changesNoSpec(pair) && pair.object.key().is(ObjectKey.NAMESPACES) ? addOldLabels(pair).value() : update(pair).map(ObjectUpdate::value);
    }

    /** The present value, if it has the wanted spec. The check after the write must not take the fields that an update keeps for a later change. */
    private Optional<ByteString> reachedValue(Pair pair) {
        return update(pair).filter(one -> !one.changesSpec() && one.lostMetadata().isEmpty() && !pair.present.isMarked()).map(_ -> pair.stored.getValue());
    }

    private Replanned rewrite(Pair pair, Optional<ObjectUpdate> update) {
        ObjectKey key = pair.object.key();
        if (key.is(ObjectKey.CLAIMS) && pair.isOther() && pair.present.link().isEmpty() && pair.object.facts().link().isPresent()) {
            return pair.stays(Outcome.CONFLICT, "it was created again, and has no volume yet; " + plan.volumeAdvice(key)
                    + "scale its StatefulSet down, delete the new claim while it is Pending, and repeat this command");
        }
        Optional<ObjectFacts> oldVolume = pair.object.facts().link().filter(link -> key.is(ObjectKey.CLAIMS) && pair.isOther()
                && !pair.present.link().equals(Optional.of(link))).flatMap(link -> plan.live(link.key()))
                .filter(volume -> volume.volume().filter(state -> state.isRetained() && state.isReleased()).isPresent());
        if (oldVolume.isPresent()) {
            return pair.stays(Outcome.CONFLICT, "it was created again on the volume " + pair.present.link().orElseThrow().key().name()
                    + ", and its old data is on " + oldVolume.get().key().name() + ". To go back: " + plan.volumeAdvice(key)
                    + "scale its workload to 0, delete the new claim, and run undo --since without an end", Detail.NEEDS_LONGER_SPAN);
        }
        if (changesNoSpec(pair) && !isBlankDefault(pair)) {
            return pair.isOther() && key.is(ObjectKey.NAMESPACES) ? addOldLabels(pair) : pair.stays(Outcome.CONFLICT, update.isEmpty()
                    ? "it exists with another value, whose spec cannot be compared"
                    : (pair.isOther() ? "it was created again" : "it exists") + " with another spec; undo --since or restore --at gives it the old one");
        }
        if (pair.object.span().filter(span -> isChangedLater(pair, span)).isPresent()) {
            return pair.stays(Outcome.CONFLICT, pair.object.span().get().deletedRevision() > 0
                    ? "it was created again after the span, and keeps its new content; undo --revisions " + plan.task().firstRevision()
                            + "-now with its --key gives it the old one"
                    : "it was changed again after the span, and keeps that change; a later end undoes both");
        }
        if (update.isEmpty()) {
            return PLAIN_DATA.contains(key.resource()) && isSameLife(pair) ? pair.becomes(pair.wanted, "")
                    : pair.stays(Outcome.CONFLICT, (pair.present.isEncrypted() || pair.object.facts().isEncrypted() ? "it is encrypted"
                            : "its fields cannot be read as " + pair.present.apiVersion())
                            + ", so its present uid and status could not be kept; change it with kubectl, or overwrite all with --raw", Detail.NEEDS_RAW);
        }
        return update.get().obstacle().map(obstacle -> refused(pair, obstacle)).orElseGet(() -> pair.becomes(update.get().value(),
                pair.isOther() ? "it was created again, and keeps its new uid" + keptLabels(update.get()) : ""));
    }

    private Replanned refused(Pair pair, ObjectUpdate.Obstacle obstacle) {
        String reason = (pair.isOther() ? "it was created again, and " : "") + obstacle.reason();
        return switch (obstacle.remedy()) {
            case NONE -> pair.stays(Outcome.CONFLICT, reason);
            case DELETE_FIRST -> pair.stays(Outcome.CONFLICT, reason + "; " + plan.volumeAdvice(pair.object.key())
                    + "delete the object, and restore it then. An undo needs --since without an end for that", Detail.NEEDS_LONGER_SPAN);
        };
    }

    private static String keptLabels(ObjectUpdate update) {
        return update.keptLabels().isEmpty() ? "" : " and its new labels " + named(update.keptLabels());
    }

    /** Whether the command only brings back what was deleted. A Namespace that was created again after the span only gets the labels that it lacks. */
    private boolean changesNoSpec(Pair pair) {
        return pair.object.span().map(span -> span.deletedRevision() > 0 && pair.object.key().is(ObjectKey.NAMESPACES) && pair.isOther())
                .orElse(plan.task().purpose() != Purpose.ROLL_BACK);
    }

    /** Whether a controller has created the object for a new Namespace, and no user has changed it, so that an update loses nothing. */
    private static boolean isBlankDefault(Pair pair) {
        if (!OwnerRules.isCreatedWithNamespace(pair.object.key()) || !pair.isOther()) {
            return false;
        }
        Fields now = Fields.of(pair.stored.getValue());
        // The controller gives the ConfigMap a description, and the present certificates.
        return now.at("metadata.labels").object().isEmpty() && Set.of(DESCRIPTION).containsAll(now.at("metadata.annotations").object().keySet())
                && Set.of("apiVersion", "kind", "metadata", "data").containsAll(now.object().keySet())
                && now.at("data").equals(Fields.of(pair.wanted).at("data"));
    }

    /** In what an object differs from the wanted version even if it is written. */
    private Optional<String> remainder(Pair pair, Optional<ObjectUpdate> update) {
        if (pair.object.key().is(ObjectKey.NAMESPACES) && pair.isOther() && changesNoSpec(pair)) {
            return otherLabels(pair);
        }
        return update.flatMap(ObjectUpdate::lostMetadata).map(lost -> "it has lost " + lost + "; kubectl edit can add it again. "
                + "Add an owner only if that exists, and with its present uid: otherwise Kubernetes deletes this object");
    }

    private static Optional<String> otherLabels(Pair namespace) {
        Fields old = StoredObject.of(namespace.wanted).orElseThrow().metadata();
        Fields now = StoredObject.of(namespace.stored.getValue()).orElseThrow().metadata();
        List<String> names = Stream.of(MetadataMap.values()).map(MetadataMap::fieldName).flatMap(map -> old.member(map).object().keySet().stream()
                .filter(name -> now.member(map).object().has(name) && !name.equals(LAST_APPLIED)
                        && !now.member(map).member(name).text().equals(old.member(map).member(name).text()))).toList();
        return names.isEmpty() ? Optional.empty()
                : Optional.of("it was created again, and keeps its new value of " + named(names) + "; undo --since or restore --at gives it the old one");
    }

    private static String named(Collection<String> labels) {
        return labels.stream().limit(MAX_NAMED_LABELS).map(name -> name.substring(0, Math.min(name.length(), MAX_LABEL_CHARACTERS)))
                .collect(Collectors.joining(", "));
    }

    /** Whether the key has existed without a break since the wanted version. Unlike a uid, this can be read of an encrypted object. */
    private static boolean isSameLife(Pair pair) {
        return pair.stored.getCreateRevision() <= pair.object.span().flatMap(ChangedKey::before).orElse(pair.object.candidate().versions().getFirst())
                .revision();
    }

    /** An object that was created again after the span may be a repair, such as a Secret with a new password. A Node registers again by itself. */
    private boolean isChangedLater(Pair pair, ChangedKey span) {
        if (span.deletedRevision() > 0 && !pair.present.mayHaveUid(pair.object.last().uid())) {
            return !pair.object.key().is("minions") && !isBlankDefault(pair);
        }
        ByteString after = span.versions().getFirst().value().get();
        ByteString now = pair.stored.getValue();
        ObjectKey key = pair.object.key();
        return !after.equals(now) && ObjectUpdate.of(key, after, now, controlled.autoscaledFields(key, after, now)).map(ObjectUpdate::changesSpec).orElse(true);
    }

    /** The labels of a Namespace turn on Pod Security, network policies and sidecars for the objects that come back. */
    private static Replanned addOldLabels(Pair namespace) {
        StoredObject old = StoredObject.of(namespace.wanted).orElseThrow();
        ByteString merged = namespace.stored.getValue();
        List<String> added = new ArrayList<>();
        for (MetadataMap map : MetadataMap.values()) {
            StoredObject now = StoredObject.of(merged).orElseThrow();
            Map<String, String> missing = new TreeMap<>();
            var entries = old.metadata().member(map.fieldName());
            entries.object().keySet().forEach(name -> missing.put(name, entries.member(name).text()));
            missing.keySet().removeAll(now.metadata().member(map.fieldName()).object().keySet());
            if (!missing.isEmpty()) {
                merged = now.withMore(map, missing);
                if (merged.size() > StoredObject.MAX_BYTES) {
                    return namespace.stays(Outcome.CONFLICT, "it was created again, and would be too large with its old " + map.fieldName());
                }
                added.add(map.fieldName() + " " + named(missing.keySet()));
            }
        }
        return added.isEmpty() ? otherLabels(namespace).map(other -> namespace.stays(Outcome.CONFLICT, other))
                .orElseGet(() -> namespace.stays(Outcome.SKIP, "it was created again, and has all old labels"))
                : namespace.becomes(merged, "it was created again, and gets its old " + String.join(" and ", added));
    }
}
