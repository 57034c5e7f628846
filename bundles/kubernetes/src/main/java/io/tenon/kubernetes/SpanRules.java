package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.ObjectUpdate;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.spi.history.KeyInterpreter.Change;
import io.tenon.spi.history.RestorePlan.Version;
import io.tenon.spi.history.UndoTask.ChangedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds out whether a span has done anything to an object that is undone, and chooses the version that comes back (ADR 50). Used once, by one thread. */
final class SpanRules {
    private static final int MAX_NAMED_OBJECTS = 20;

    private final PlanContext plan;
    private final ControlledObjects controlled;
    private final List<PlannedObject> created = new ArrayList<>();
    private final List<PlannedObject> createdAndDeleted = new ArrayList<>();

    SpanRules(PlanContext plan, ControlledObjects controlled) {
        this.plan = plan;
        this.controlled = controlled;
    }

    void check(PlannedObject object) {
        object.span().ifPresent(span -> {
            Optional<ObjectFacts> before = span.before().flatMap(version -> ObjectFacts.of(span.key(), version.value().get()));
            boolean wasMarked = before.filter(ObjectFacts::isMarked).isPresent();
            if (span.before().isPresent() && before.isEmpty()) {
                object.conflict("its value at the start of the span is no object of Kubernetes");
            } else if (wasMarked && (span.deletedRevision() > 0 || isCreatedAgain(span))) {
                object.conflict("its deletion began before the span; choose an earlier start, which 'history' of its key shows");
            } else if (span.before().isEmpty() && span.deletedRevision() > 0 && span.createRevision() >= plan.task().firstRevision()) {
                checkCreatedAndDeleted(object, span);
            } else if (span.deletedRevision() > 0 || object.last().isMarked() && !wasMarked
                    && (span.before().isPresent() || object.key().is(ObjectKey.CLAIMS) || object.key().is(ObjectKey.VOLUMES))) {
                chooseForDeleted(object, span);
            } else {
                checkExisting(object, span);
            }
        });
    }

    /** Whether the version of an encrypted object can be chosen without knowing when it was marked. */
    static boolean needsNoMark(ChangedKey span) {
        return span.before().isPresent() || span.deletedRevision() == 0;
    }

    /** Whether the key was deleted and created again within the span. */
    static boolean isCreatedAgain(ChangedKey span) {
        return span.before().filter(before -> before.revision() < span.createRevision()).isPresent();
    }

    /** For an object that existed at the end of the span. */
    private void checkExisting(PlannedObject object, ChangedKey span) {
        boolean exists = plan.keys().get(span.key()).isPresent();
        if (span.before().isEmpty()) {
            leaveAlone(object, Outcome.SKIP, "it was created in the span");
            if (exists && (isUsers(object) || isOperators(object)) && !OwnerRules.isCreatedWithNamespace(object.key())) {
                created.add(object);
            }
            return;
        }
        Supplier<ByteString> before = span.before().get().value();
        Change change = ObjectUpdate.change(object.key(), before.get(), span.versions().getFirst().value().get());
        if (change == Change.NONE || change == Change.STATUS && !isCreatedAgain(span)) {
            leaveAlone(object, Outcome.UNCHANGED, "the span has not changed its spec");
        } else if (exists) {
            object.replace(before);
        } else if (controlled.isMaintained(object.key()) || controlled.hasLivingController(object.last())) {
            object.dismiss("it is left to its controller");
        } else {
            object.conflict("it was deleted after the span; choose a later end to get it back, or --since without an end", Detail.NEEDS_LONGER_SPAN);
        }
    }

    /** The object may be the accident itself, or an emergency access that was revoked. Only the new volume of an older claim comes back, with its data. */
    private void checkCreatedAndDeleted(PlannedObject object, ChangedKey span) {
        if (object.key().is(ObjectKey.VOLUMES) && object.last().link().flatMap(link -> plan.candidate(link.key())).flatMap(PlannedObject::span)
                .filter(claim -> claim.before().isPresent() && !isCreatedAgain(claim)).isPresent()) {
            chooseForDeleted(object, span);
            return;
        }
        leaveAlone(object, Outcome.SKIP, "it was created in the span");
        if (isUsers(object) || object.key().is(ObjectKey.CLAIMS)) {
            createdAndDeleted.add(object);
        }
    }

    private boolean isUsers(PlannedObject object) {
        return !object.last().hasController() && !controlled.isMaintained(object.key());
    }

    /** An operator need not remove an object that another version of it has made. Pods and Jobs have notes of their own. */
    private boolean isOperators(PlannedObject object) {
        return object.last().hasController() && !ControlledObjects.isKeptInLine(object.key()) && !controlled.isMaintained(object.key());
    }

    private void leaveAlone(PlannedObject object, Outcome outcome, String reason) {
        if (plan.keys().get(object.key().bytes()).isPresent()) {
            object.keep(outcome, reason);
        } else {
            object.dismiss(reason + ", and it was deleted later");
        }
    }

    /** The object has its last version before the mark when this begins. */
    private void chooseForDeleted(PlannedObject object, ChangedKey span) {
        boolean isJob = object.key().is("jobs") || object.key().is("cronjobs");
        Supplier<ByteString> wanted = span.before().map(Version::value).orElse(object.value());
        Supplier<ByteString> last = span.versions().getFirst().value();
        if (wanted.get().equals(last.get()) || RepeatedRuns.isDisrupted(object.key(), object.value().get())) {
            object.replace(wanted);
            return;
        }
        // A status that was written after the mark describes the deletion. But a Job may also finish then.
        Supplier<ByteString> state = isJob && object.last().isMarked() ? () -> StoredObject.of(last.get()).orElseThrow().withoutMark() : object.value();
        Supplier<Optional<ObjectUpdate>> update = () -> ObjectUpdate.of(object.key(), wanted.get(), state.get(), List.of());
        Optional<ObjectUpdate> possible = isCreatedAgain(span) ? Optional.empty() : update.get();
        Optional<ObjectUpdate.Obstacle> obstacle = possible.flatMap(ObjectUpdate::obstacle);
        if (obstacle.isPresent() && !isJob && !object.key().is(ObjectKey.VOLUMES) && !object.key().is(ObjectKey.CRDS)
                && !(object.key().is(ObjectKey.CLAIMS) && object.last().link().isPresent())) {
            // The conflict of an immutable field advises this deletion.
            object.replace(wanted);
        } else if (obstacle.isPresent()) {
            object.conflict("it was changed in a way that no update can undo, and then deleted; undelete restores its last version, and "
                    + "history --yaml --revision prints any other");
        } else if (possible.isPresent()) {
            object.replace(() -> update.get().orElseThrow().valueWithFinalizers());
        } else if (isJob && !isCreatedAgain(span)) {
            object.conflict("its last status cannot be read, so a finished Job could run again; undelete restores its last version");
        } else {
            object.replace(wanted);
        }
    }

    /** After all objects are decided. */
    void addNote() {
        if (!created.isEmpty()) {
            plan.note("Created in the span, and not removed: " + titles(created)
                    + (created.stream().anyMatch(this::isUsers) ? " --delete-created shows which ones it would delete." : ""));
        }
        List<PlannedObject> pods = plan.objects().stream().filter(pod -> pod.key().is(ObjectKey.PODS) && pod.last().hasController() && !pod.last().isMarked()
                && pod.span().filter(span -> span.deletedRevision() == 0 && (span.before().isEmpty() || isCreatedAgain(span))).isPresent()
                && plan.keys().get(pod.key().bytes()).isPresent()).toList();
        if (!pods.isEmpty()) {
            plan.note("Started in the span: " + titles(pods) + " Until it is replaced, such a pod keeps the priority, limits and settings that it got then.");
        }
        List<PlannedObject> jobs = plan.objects().stream().filter(job -> job.key().is("jobs") && job.last().hasController()
                && job.span().filter(span -> span.before().isEmpty()).isPresent()
                && plan.keys().get(job.key().bytes()).filter(now -> RepeatedRuns.end(Fields.of(now.getValue())).isEmpty()).isPresent()).toList();
        if (!jobs.isEmpty()) {
            plan.note("Started in the span, and still running: " + titles(jobs) + " Such a Job keeps its template; 'kubectl delete job' stops it.");
        }
        List<PlannedObject> accounts = plan.objects().stream().filter(account -> account.key().is("serviceaccounts")
                && account.span().filter(span -> span.before().isPresent() && (span.deletedRevision() > 0 || isCreatedAgain(span))).isPresent()
                && account.item().outcome() != Outcome.UNCHANGED && plan.live(account.key()).isPresent()).toList();
        if (!accounts.isEmpty()) {
            plan.note("Created again with a new uid: " + titles(accounts) + " The old tokens of such an account stay invalid, also those in running pods.");
        }
        List<PlannedObject> absent = createdAndDeleted.stream().filter(PlannedObject::isDismissed).toList();
        if (!absent.isEmpty()) {
            plan.note("Created and deleted in the span, and not restored: " + titles(absent)
                    + " To get one back, choose a later start, or undo its line of \"deleted\".");
        }
    }

    private static String titles(List<PlannedObject> objects) {
        return objects.stream().limit(MAX_NAMED_OBJECTS).map(object -> object.last().title()).collect(Collectors.joining(", "))
                + (objects.size() > MAX_NAMED_OBJECTS ? " and " + (objects.size() - MAX_NAMED_OBJECTS) + " more, which --show skip lists." : ".");
    }
}
