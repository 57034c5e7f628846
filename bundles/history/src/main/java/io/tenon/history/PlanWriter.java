package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.commands.KeyPattern;
import io.tenon.history.KeyRestorer.Written;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Has the objects of every command planned, each installation by itself. Then it shows or writes the plans, and checks afterwards that the application has
 * accepted the objects. Used once, by one thread; blocks.
 */
final class PlanWriter implements AutoCloseable {
    private static final long POLL_MILLIS = 500;

    private final NodeRequests node;
    private final Installations installations;
    private final Manner manner;
    private final RestoreListener listener;
    private final KeyRestorer restorer;

    /** @param watch how long a delayed write waits, and how long the written objects are watched */
    record Manner(Mode mode, Leaseless leaseless, Leased leased, Duration watch) {
    }

    /** @param installations while they have no interpreter, any key may be an object, and gets a revision of its own */
    PlanWriter(NodeRequests node, Installations installations, Manner manner, RestoreListener listener) throws InterruptedException {
        this.node = node;
        this.installations = installations;
        this.listener = listener;
        this.manner = manner;
        restorer = new KeyRestorer(node, new KeyRestorer.Settings(manner.mode, manner.leaseless, manner.leased, this::needsOwnRevision,
                (first, second) -> installations.of(first).filter(known -> known.sharesRevision(first, second)).isPresent()), listener);
    }

    /** Asked for the keys without a plan. */
    private boolean needsOwnRevision(KeyValue plain) {
        return installations.interpreter().map(known -> known.needsOwnRevision(plain)).orElse(true);
    }

    /** Takes the keys that are no objects, and has the counts of all. */
    KeyRestorer keys() {
        return restorer;
    }

    /** One plan for each installation that has objects in the task. */
    List<RestorePlan> plan(RestorePlan.Task task, KeyReader now) {
        return installations.split(task.candidates(), RestorePlan.Candidate::key).entrySet().stream()
                .map(part -> part.getKey().plan(new RestorePlan.Task(task.purpose(), task.namespace(), task.firstRevision(), part.getValue()), now)).toList();
    }

    List<RestorePlan> plan(UndoTask task, KeyReader now) {
        return installations.split(task.keys(), UndoTask.ChangedKey::key).entrySet().stream()
                .map(part -> part.getKey().planUndo(new UndoTask(task.firstRevision(), part.getValue(), task.created()), now)).toList();
    }

    /**
     * Follows the last plain key. Committed on return.
     *
     * @param isWhole the plans have all objects of the accident
     */
    void write(List<RestorePlan> plans, boolean isWhole, KeyReader now) throws InterruptedException {
        if (manner.mode == Mode.DRY_RUN) {
            restorer.reportRisks();
            preview(plans.stream().flatMap(plan -> plan.stages().stream()).flatMap(stage -> stage.units().stream()).flatMap(List::stream)
                    .filter(write -> installations.of(write.item().key()).isPresent()).toList(), now);
        }
        for (RestorePlan plan : plans) {
            write(plan, isWhole, now);
        }
    }

    private void preview(List<RestorePlan.Write> all, KeyReader now) {
        Map<KeyInterpreter, List<RestorePlan.Write>> parts = installations.split(all, write -> write.item().key());
        if (parts.size() > 1) {
            listener.onRisk("it changes " + parts.size() + " clusters, of which --prefix takes one: "
                    + parts.keySet().stream().map(known -> KeyPattern.word(known.prefix())).collect(Collectors.joining(", ")));
        } else {
            parts.keySet().stream().filter(RelocatedInterpreter.class::isInstance)
                    .forEach(known -> listener.onRisk("it changes the cluster " + KeyPattern.word(known.prefix())));
        }
        parts.forEach((known, writes) -> {
            known.risks(writes.stream().map(RestorePlan.Write::item).toList())
                    .forEach(risk -> listener.onRisk((parts.size() > 1 ? "in " + KeyPattern.word(known.prefix()) + " " : "") + risk));
            writes.stream().filter(write -> write.item().outcome() == Outcome.OVERWRITE)
                    .forEach(write -> listener.onOverwrite(write.item(), () -> diff(write, known, now)));
        });
    }

    private static List<String> diff(RestorePlan.Write write, KeyInterpreter known, KeyReader now) {
        if (write.role() == RestorePlan.Role.REMOVED) {
            return List.of("- the whole object is deleted");
        }
        List<String> texts = now.get(write.item().key())
                .map(present -> known.comparableTexts(present, present.toBuilder().setValue(write.value().get()).build())).orElse(List.of());
        return texts.isEmpty() ? List.of("  it is encrypted or cannot be read") : ValueChanges.ofManifests(texts.getFirst(), texts.getLast());
    }

    void write(RestorePlan plan, boolean isWhole, KeyReader now) throws InterruptedException {
        plan.notes().forEach(listener::onNote);
        // The advice of a conflict may be urgent, and the stages may take minutes.
        Predicate<RestoreItem> isEarly = item -> manner.mode == Mode.WRITE && item.outcome() == Outcome.CONFLICT;
        plan.omitted().stream().filter(isEarly).forEach(listener::onItem);
        for (RestorePlan.Stage stage : plan.stages()) {
            if (stage.isCleanup() && (!isWhole || restorer.hasConflict())) {
                stage.units().stream().flatMap(List::stream).forEach(write -> restorer.keep(new RestoreItem(write.item().key(), write.item().kind(),
                        Outcome.CONFLICT, "it is not deleted, because only a part is undone, and the rest may need it; "
                                + "undo all, or delete it by hand, which also deletes the objects that it owns")));
                continue;
            }
            if (manner.mode == Mode.WRITE && restorer.restored() > 0) {
                TimeUnit.MILLISECONDS.sleep(stage.pause().toMillis());
            }
            writeWhenReady(stage.units(), now);
        }
        plan.omitted().stream().filter(isEarly.negate()).forEach(listener::onItem);
        plan.kept().forEach(restorer::keep);
    }

    private void writeWhenReady(List<List<RestorePlan.Write>> units, KeyReader now) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + manner.watch.toNanos();
        List<List<RestorePlan.Write>> waiting = units;
        while (!waiting.isEmpty()) {
            List<List<RestorePlan.Write>> delayed = new ArrayList<>();
            for (List<RestorePlan.Write> unit : waiting) {
                ByteString key = unit.getFirst().item().key();
                Optional<String> delay = installations.of(key).filter(_ -> manner.mode == Mode.WRITE && unit.getFirst().role() != RestorePlan.Role.REMOVED)
                        .flatMap(known -> known.delay(key, unit.getFirst().value(), now));
                if (delay.isEmpty()) {
                    restorer.addUnit(unit);
                } else if (System.nanoTime() - deadlineNanos < 0) {
                    delayed.add(unit);
                } else {
                    unit.forEach(write -> restorer.keep(new RestoreItem(write.item().key(), write.item().kind(), Outcome.CONFLICT, delay.get())));
                }
            }
            if (delayed.size() < waiting.size()) {
                restorer.awaitAll();
            }
            waiting = delayed;
            if (!waiting.isEmpty()) {
                listener.onReading("waiting until " + KeyPattern.word(waiting.getFirst().getFirst().item().key()) + " can be written");
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** Waits, and then reports the written objects that were deleted or changed again. The suppliers of the plan must still work. */
    void watch(RestoreCounts result) throws InterruptedException {
        if (restorer.watched().isEmpty() || !manner.watch.isPositive()) {
            return;
        }
        listener.onWatch(result, manner.watch);
        TimeUnit.MILLISECONDS.sleep(manner.watch.toMillis());
        node.catchUp();
        for (Written written : restorer.watched()) {
            check(written, installations.of(written.item().key()).or(installations::interpreter).orElseThrow()).ifPresent(listener::onItem);
        }
    }

    private Optional<RestoreItem> check(Written written, KeyInterpreter known) throws InterruptedException {
        Optional<KeyValue> now = node.read(written.item().key());
        if (now.isEmpty()) {
            return problem(written, Outcome.DELETED_AGAIN, "it is gone");
        }
        KeyValue present = now.get();
        boolean isDerived = written.role() == RestorePlan.Role.DERIVED;
        if (!isDerived && present.getCreateRevision() > written.revision()) {
            return problem(written, Outcome.DELETED_AGAIN, "a new object has its name");
        }
        if (known.phase(present) == KeyInterpreter.Phase.BEING_DELETED) {
            return problem(written, Outcome.DELETED_AGAIN, "its deletion has begun");
        }
        if (!isDerived && present.getModRevision() == written.revision()) {
            return Optional.empty();
        }
        KeyValue restored = present.toBuilder().setValue(written.value().get()).setModRevision(written.revision()).build();
        return known.lostChange(restored, present).flatMap(reason -> problem(written, Outcome.CONFLICT, reason));
    }

    private static Optional<RestoreItem> problem(Written written, Outcome outcome, String reason) {
        return Optional.of(new RestoreItem(written.item().key(), written.item().kind(), outcome, reason));
    }

    /** Gives up the transactions that have no answer yet. */
    @Override
    public void close() {
        restorer.abandon();
    }
}
