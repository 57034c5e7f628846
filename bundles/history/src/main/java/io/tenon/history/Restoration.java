package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.kv.KeyHistory;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.KeyRestorer.Existing;
import io.tenon.history.KeyRestorer.KeySource;
import io.tenon.history.KeyRestorer.WantedKey;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * One restore, from its source to the check that the objects have stayed. Ordinary keys are written as they are read. Objects that an interpreter knows are
 * collected first, and written by its plan. Used once, by one thread; blocks.
 */
final class Restoration {
    private static final String FROM_BACKUP = "The values come from the continuous backup";

    private final Member member;
    private final RestoreRequest request;
    private final RestoreOptions options;
    private final RestoreListener listener;
    private final Interpretation interpretation;
    private final KeyHistory history;
    /** The same for the whole restore, even if its bundle is updated meanwhile. */
    private final Optional<KeyInterpreter> interpreter;
    private final KeyRestorer restorer;
    private long keysInScope;

    /**
     * @param folder      for a temporary file
     * @param objectsTurn held by the one restore that has objects in the heap
     * @param archive     the continuous backup, if the member has one
     */
    record Member(NodeRequests node, RecorderThread.Opened records, Path folder, ReentrantLock objectsTurn, Optional<HistoryArchive> archive) {
    }

    Restoration(Member member, RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException {
        this.member = member;
        this.request = request;
        this.options = options;
        this.listener = listener;
        interpretation = member.records.recorder().earlier().interpretation();
        history = interpretation.history();
        interpreter = interpretation.current().get();
        restorer = new KeyRestorer(member.node, request, replaces() ? Existing.REPLACE : Existing.KEEP, listener);
    }

    private boolean replaces() {
        return switch (request.source()) {
            case RestoreRequest.Deleted _ -> false;
            case RestoreRequest.PastTime _, RestoreRequest.PastRevision _ -> true;
            case RestoreRequest.Backup _ -> options.namespace().isPresent();
        };
    }

    RestoreResult run() throws InterruptedException, IOException {
        if (options.namespace().isPresent() && interpreter.isEmpty()) {
            throw refusal(StatusCode.UNAVAILABLE, "a namespace can be restored only while the bundle kubernetes runs; 'bundles' shows its state");
        }
        RestoreResult result;
        try {
            result = switch (request.source()) {
                case RestoreRequest.Deleted deleted -> undelete(DeletedGroups.numbered(member.records.recorder().groups(), deleted.number()));
                case RestoreRequest.PastTime past -> restore(past.prefix(), past.time());
                case RestoreRequest.PastRevision past -> restore(past.prefix(), past.revision());
                case RestoreRequest.Backup backup -> restore(backup);
            };
        } finally {
            restorer.abandon();
        }
        if (!restorer.watched().isEmpty() && options.watch().isPositive()) {
            listener.onWatch(result, options.watch());
            TimeUnit.MILLISECONDS.sleep(options.watch().toMillis());
            reportDeletedAgain(interpreter.orElseThrow());
        }
        return result;
    }

    private static RuntimeException refusal(StatusCode code, String text) {
        return Refusal.of(code, text).asException();
    }

    private RestoreResult undelete(Group group) throws InterruptedException, IOException {
        try (UndeletedKeys keys = new UndeletedKeys(history, member.records.bin(), member.records.recorder().index(), group)) {
            Purpose purpose = group.isOfSingleKeys() ? Purpose.UNDO_DELETION : Purpose.RECREATE;
            if (keys.gone() > 0 && member.archive.filter(archive -> archive.covers(group.firstRevision() - 1, group.lastRevision())).isPresent()) {
                return undeleteFromBackup(group, purpose);
            }
            restore(keys, purpose, group.firstRevision());
            return restorer.result(keys.gone(), List.of());
        }
    }

    private RestoreResult undeleteFromBackup(Group group, Purpose purpose) throws InterruptedException, IOException {
        GroupIndex index = member.records.recorder().index();
        var deletion = new HistoryArchive.Deletion(group.firstRevision(), group.lastRevision(), (revision, key) -> index.contains(group, revision, key));
        try (ArchivedKeys keys = new ArchivedKeys(() -> member.archive.orElseThrow().deleted(deletion, listener::onReading),
                key -> history.revisions(key).stream().anyMatch(later -> later.deleted() && later.revision() > group.lastRevision()))) {
            listener.onNote(FROM_BACKUP + ".");
            restore(keys, purpose, group.firstRevision());
            return restorer.result(Math.max(0, group.keys() - keys.count()), keys.warnings());
        }
    }

    private RestoreResult restore(ByteString prefix, Instant time) throws InterruptedException, IOException {
        boolean isKnown = !time.isBefore(Instant.now().minusSeconds(1)) || member.records.times().lookup().revision(time).isPresent();
        return isKnown || member.archive.isEmpty() ? restore(prefix, revision(time))
                : restoreFromBackup(() -> member.archive.get().keysAt(time, scope(prefix), listener::onReading));
    }

    private RestoreResult restoreFromBackup(ArchivedKeys.Reading<HistoryArchive.Keys> opening) throws InterruptedException, IOException {
        try (ArchivedKeys keys = new ArchivedKeys(opening, _ -> false)) {
            listener.onNote(FROM_BACKUP + ", at revision " + keys.revision() + ".");
            restore(keys, Purpose.ROLL_BACK, 0);
            return restorer.result(0, keys.warnings());
        }
    }

    private long revision(Instant time) {
        if (!time.isBefore(Instant.now().minusSeconds(1))) {
            return history.revision();
        }
        RevisionTimes.Lookup times = member.records.times().lookup();
        return times.revision(time).orElseThrow(() -> {
            String nearest = times.nearest(time).stream().map(known -> LocalDateTime.ofInstant(known, ZoneId.systemDefault()).toString())
                    .collect(Collectors.joining(" and "));
            return refusal(StatusCode.OUT_OF_RANGE, "this member does not know the revision of that time: it did not record them then"
                    + (nearest.isEmpty() ? "" : "; the nearest times that it knows: " + nearest));
        });
    }

    /** A namespace is below the prefix of its application. */
    private ByteString scope(ByteString prefix) {
        return options.namespace().isPresent() ? interpreter.orElseThrow().prefix() : prefix;
    }

    private RestoreResult restore(ByteString prefix, long revision) throws InterruptedException, IOException {
        if (revision < history.compactRevision() && member.archive.isPresent()) {
            return restoreFromBackup(() -> member.archive.get().keysAt(revision, scope(prefix), listener::onReading));
        }
        if (revision < history.compactRevision()) {
            throw refusal(StatusCode.OUT_OF_RANGE, "a compaction has removed the state of that time (revision " + revision + ", the history begins at "
                    + history.compactRevision() + "); 'deleted' lists deletions that can still be undone, and --from takes a snapshot");
        }
        try (PastKeys past = new PastKeys(member.node.read(scope(prefix), revision))) {
            restore(() -> past.next().map(WantedKey::new), Purpose.ROLL_BACK, 0);
        }
        return restorer.result(0, List.of());
    }

    private RestoreResult restore(RestoreRequest.Backup backup) throws InterruptedException, IOException {
        try (BackupKeys keys = BackupKeys.open(backup.file(), scope(backup.prefix()), this::isInScope)) {
            restore(() -> keys.next().map(kv -> new WantedKey(options.namespace().isPresent() ? kv
                    : kv.toBuilder().setKey(backup.into().concat(kv.getKey().substring(backup.prefix().size()))).build())),
                    replaces() ? Purpose.ROLL_BACK : Purpose.RECREATE, 0);
            return restorer.result(0, keys.warnings());
        }
    }

    private Optional<KeyInterpreter> interpreterOf(KeyValue kv) {
        return interpreter.filter(known -> kv.getKey().startsWith(known.prefix()));
    }

    private boolean isInScope(KeyValue kv) {
        return options.namespace().map(name -> interpreterOf(kv).filter(known -> known.isInNamespace(kv, name)).isPresent()).orElse(true);
    }

    private void restore(KeySource source, Purpose purpose, long firstRevision) throws InterruptedException, IOException {
        try (ValueSpool spool = new ValueSpool(member.folder)) {
            Candidates candidates = new Candidates(member.records.recorder().earlier(), spool, purpose);
            for (Optional<WantedKey> next = source.next(); next.isPresent(); next = source.next()) {
                restorer.countRead();
                take(next.get(), candidates);
            }
            if (options.namespace().isPresent() && keysInScope == 0) {
                throw refusal(StatusCode.NOT_FOUND, "that time or snapshot has no namespace " + options.namespace().get());
            }
            restorer.awaitAll();
            List<RestorePlan.Candidate> objects = candidates.toList();
            if (!objects.isEmpty()) {
                write(interpreter.orElseThrow().plan(new RestorePlan.Task(purpose, options.namespace(), firstRevision, objects), interpretation.now()));
            }
        } finally {
            if (member.objectsTurn.isHeldByCurrentThread()) {
                member.objectsTurn.unlock();
            }
        }
    }

    private void take(WantedKey found, Candidates candidates) throws InterruptedException {
        if (!isInScope(found.kv())) {
            return;
        }
        keysInScope++;
        String kind = interpreterOf(found.kv()).flatMap(known -> known.kind(found.kv())).orElse("");
        if (!options.selection().map(selection -> selection.includes(found.key(), kind)).orElse(true)) {
            return;
        }
        WantedKey wanted = new WantedKey(found.kv(), found.deletedAgain(), kind, Optional.empty());
        if (kind.isEmpty() || options.handling() == RestoreOptions.Handling.RAW) {
            restorer.add(wanted);
        } else {
            // A later deletion of the key does not count: controllers create and delete objects of the same names after an accident.
            if (!member.objectsTurn.isHeldByCurrentThread()) {
                member.objectsTurn.lockInterruptibly();
            }
            candidates.add(wanted.kv(), kind);
        }
    }

    private void write(RestorePlan plan) throws InterruptedException {
        plan.notes().forEach(listener::onNote);
        for (RestorePlan.Stage stage : plan.stages()) {
            if (request.mode() == Mode.WRITE && restorer.restored() > 0) {
                TimeUnit.MILLISECONDS.sleep(stage.pause().toMillis());
            }
            for (List<RestorePlan.Write> unit : stage.units()) {
                restorer.addUnit(unit);
            }
            restorer.awaitAll();
        }
        plan.omitted().forEach(listener::onItem);
        plan.kept().forEach(restorer::keep);
    }

    private void reportDeletedAgain(KeyInterpreter known) throws InterruptedException {
        member.node.catchUp();
        for (KeyRestorer.Written written : restorer.watched()) {
            Optional<KeyValue> now = interpretation.now().get(written.item().key());
            String reason = now.isEmpty() ? "it is gone" : now.get().getCreateRevision() > written.revision() ? "a new object has its name"
                    : known.phase(now.get()) == KeyInterpreter.Phase.BEING_DELETED ? "its deletion has begun" : "";
            if (!reason.isEmpty()) {
                listener.onItem(new RestoreItem(written.item().key(), written.item().kind(), RestoreItem.Outcome.DELETED_AGAIN, reason));
            }
        }
    }
}
