package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.kubernetes.PlannedObject.State;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which objects of a restore are written. An object is written only if it will stay and do no harm while the controllers run; ADR 50 has the reason for
 * each rule. Used once, by one thread.
 */
final class RestorePlanner {
    private static final Map<String, String> NEVER_RESTORED = Map.of("events", "events are not restored", "leases", "its holder creates it again",
            "masterleases", "kube-apiserver creates it again", "peerserverleases", "kube-apiserver creates it again");

    private final PlanContext plan;
    private final Map<ByteString, ChangedKey> span;
    private final SpanRules spanRules;
    private final ServiceAddresses addresses;
    private final RetiredKeys retiredKeys;
    /** In this order, until one of them keeps the object or leaves it out. An object that passes all of them is written. */
    private final List<Consumer<PlannedObject>> rules;

    RestorePlanner(RestorePlan.Task task, KeyReader keys) {
        this(task, Map.of(), keys);
    }

    /** The undo of a span is an undo of deletions whose objects also have their version at its start. */
    RestorePlanner(UndoTask task, KeyReader keys) {
        this(new RestorePlan.Task(Purpose.UNDO_DELETION, Optional.empty(), task.firstRevision(),
                        task.keys().stream().map(key -> new RestorePlan.Candidate(key.key(), key.kind(), key.versions())).toList()),
                task.keys().stream().collect(Collectors.toMap(ChangedKey::key, key -> key)), keys);
    }

    private RestorePlanner(RestorePlan.Task task, Map<ByteString, ChangedKey> span, KeyReader keys) {
        plan = new PlanContext(task, keys, this::applyRules);
        this.span = span;
        Instant now = Instant.now();
        ControlledObjects controlled = new ControlledObjects(plan, now);
        spanRules = new SpanRules(plan, controlled);
        addresses = new ServiceAddresses(plan);
        retiredKeys = new RetiredKeys(keys);
        OwnerRules owners = new OwnerRules(plan);
        rules = List.of(
                RestorePlanner::leaveToController,
                controlled::checkCleanup,
                controlled::checkHook,
                spanRules::check,
                new PresentRules(plan, controlled)::compare,
                new RepeatedRuns(plan, now)::check,
                owners::checkContainers,
                owners::checkOwners,
                owners::checkAccount,
                new VolumeRules(plan)::checkLink,
                new ClaimUsers(plan)::check,
                new ScaleDowns(plan)::check,
                new ServiceSelectors(plan)::check,
                new StoredVersions(plan)::check,
                new EncryptedValues(plan)::check,
                retiredKeys::check,
                new AdmissionWebhooks(plan)::check,
                new PodNetworks(plan)::check,
                addresses::check);
    }

    RestorePlan plan() {
        for (RestorePlan.Candidate candidate : plan.task().candidates()) {
            PlannedObject object = new PlannedObject(candidate, Optional.ofNullable(span.get(candidate.key())));
            if (plan.task().purpose() == Purpose.UNDO_DELETION && !object.last().isEncrypted()) {
                object.edit(object::undoMark);
            }
            plan.add(object);
        }
        refuseTerminatingNamespace();
        if (plan.task().purpose() == Purpose.UNDO_DELETION) {
            plan.objects().stream().filter(object -> object.last().isEncrypted() && object.span().filter(SpanRules::needsNoMark).isEmpty())
                    .forEach(this::chooseVersion);
        }
        plan.objects().forEach(plan::decide);
        List<RestoreItem> stuckPods = new StuckPods(plan).find();
        List<PlannedObject> written = plan.objects().stream().filter(PlannedObject::isWritten).toList();
        List<RestorePlan.Write> allocations = addresses.allocate(written);
        new PlanNotes(plan).add(written);
        spanRules.addNote();
        List<ByteString> allocated = allocations.stream().map(write -> write.item().key()).toList();
        Stream<RestoreItem> kept = Stream.concat(items(State.KEPT).filter(item -> !allocated.contains(item.key())),
                Stream.concat(written.stream().flatMap(object -> object.remainder().stream()), stuckPods.stream()));
        return new RestorePlan(new WriteOrder(plan.byKey()).stages(allocations), kept.toList(), items(State.OMITTED).toList(), plan.notes());
    }

    private Stream<RestoreItem> items(State state) {
        return plan.objects().stream().filter(object -> object.state() == state).map(PlannedObject::item);
    }

    /** The namespace controller deletes whatever appears in a terminating namespace. If there are other namespaces too, only its objects are conflicts. */
    private void refuseTerminatingNamespace() {
        List<ObjectKey> namespaces = plan.byKey().keySet().stream().flatMap(key -> key.is(ObjectKey.NAMESPACES) ? Stream.of(key) : key.namespaceKey().stream())
                .distinct().limit(2).toList();
        if (namespaces.size() != 1) {
            return;
        }
        String name = namespaces.getFirst().name();
        if (plan.liveContainer(namespaces.getFirst()).filter(ObjectFacts::isMarked).isPresent()) {
            throw refusal("namespace " + name + " is still terminating, and Kubernetes would delete its objects again. 'kubectl describe namespace " + name
                    + "' shows what it waits for; " + plan.volumeAdvice(namespaces.getFirst()) + "run this command again when the namespace is gone");
        }
        if (plan.task().namespace().isPresent() && plan.candidate(namespaces.getFirst()).filter(old -> old.facts().isMarked()).isPresent()) {
            throw refusal("namespace " + name + " was already terminating at that time; choose an earlier time or snapshot");
        }
    }

    private static RuntimeException refusal(String text) {
        return Refusal.of(StatusCode.FAILED_PRECONDITION, text).asException();
    }

    /** The mark of an encrypted object cannot be seen, but it is not older than that of its Namespace or CRD. */
    private void chooseVersion(PlannedObject object) {
        if (object.key().isContainer()) {
            if (!object.markedRevision(plan.task().firstRevision()).map(object::goBackBefore).orElse(false) && plan.live(object.key()).isEmpty()) {
                object.conflict("it is encrypted, and this member has only a version that is marked for deletion; "
                        + "create it with kubectl, and repeat this command");
            }
            return;
        }
        object.key().containers().flatMap(key -> plan.candidate(key).stream())
                .flatMap(container -> container.markedRevision(plan.task().firstRevision()).stream())
                .findFirst().ifPresent(object::goBackBefore);
    }

    private void applyRules(PlannedObject object) {
        for (Consumer<PlannedObject> rule : rules) {
            if (object.state() == State.DECIDING) {
                object.edit(() -> rule.accept(object));
            }
        }
        if (object.item().detail() == Detail.NEEDS_RAW) {
            // That advice would break every list of the kind if the key is retired.
            retiredKeys.obstacle(object.key().resource(), object.value().get())
                    .ifPresent(retired -> object.conflict(retired + ". Besides, " + object.item().reason()));
        }
        if (plan.isRollbackOfOneObject() && object.state() == State.OMITTED) {
            object.conflict(object.item().reason(), object.item().detail());
        }
    }

    private static void leaveToController(PlannedObject object) {
        ObjectFacts facts = object.facts();
        if (NEVER_RESTORED.containsKey(object.key().resource())) {
            object.leaveOut(NEVER_RESTORED.get(object.key().resource()));
        } else if (object.key().is(ObjectKey.PODS) && facts.isEncrypted()) {
            object.leaveOut("it is encrypted, and taken to have a controller; --raw restores it");
        } else if (facts.isAutomatic() || facts.hasController() && (object.key().is(ObjectKey.PODS) || object.key().is("endpointslices"))) {
            object.leaveOut("its controller creates a new one");
        }
    }
}
