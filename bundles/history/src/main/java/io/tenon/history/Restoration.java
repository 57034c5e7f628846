package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.memory.HeapAccount;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.KeyRestorer.Existing;
import io.tenon.history.KeyRestorer.KeySource;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * One restore, from its source to the check that the objects have stayed. Ordinary keys are written as they are read. Objects that an interpreter knows are
 * collected first, and written by its plan. Used once, by one thread; blocks.
 */
final class Restoration {
    private final Member member;
    private final RestoreRequest request;
    private final RestoreOptions options;
    private final RestoreListener listener;
    private final Interpretation interpretation;
    private final SourceChoice sources;
    private final Installations installations;
    private final PlanWriter writer;
    private final KeyRestorer restorer;
    private final ValueSpool spool;
    private long keysInScope;

    /**
     * @param folder      for a temporary file
     * @param objectsTurn held by the one restore that has objects in the heap
     * @param archive     the continuous backup, if the member has one
     * @param snapshots   lists its scheduled snapshots
     */
    record Member(NodeRequests node, RecorderThread.Opened records, Path folder, ReentrantLock objectsTurn, Optional<HistoryArchive> archive,
                  Supplier<ScheduledSnapshots.Listing> snapshots) {
    }

    Restoration(Member member, RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException {
        this.member = member;
        this.request = request;
        this.options = options;
        this.listener = listener;
        interpretation = member.records.recorder().earlier().interpretation();
        sources = new SourceChoice(member, interpretation.history(), listener);
        installations = interpretation.installations();
        var manner = new PlanWriter.Manner(request.mode(), request.leaseless(), makesCopies() ? Leased.FORCE : options.leased(),
                replaces() ? Existing.REPLACE : Existing.KEEP, options.watch());
        writer = new PlanWriter(member.node, installations, manner, listener);
        restorer = writer.keys();
        spool = new ValueSpool(member.folder);
    }

    private boolean replaces() {
        return switch (request.source()) {
            case RestoreRequest.Deleted _ -> false;
            case RestoreRequest.PastTime _, RestoreRequest.PastRevision _ -> options.into().isEmpty();
            case RestoreRequest.Backup _ -> options.namespace().isPresent();
        };
    }

    /** A copy gets another name and replaces nothing, so no client holds it or has released it. */
    private boolean makesCopies() {
        return switch (request.source()) {
            case RestoreRequest.Deleted deleted -> options.into().isPresent()
                    && !options.into().get().equals(DeletedGroups.numbered(member.records.recorder().groups(), deleted.number()).prefix());
            case RestoreRequest.PastTime past -> !options.into().orElse(past.prefix()).equals(past.prefix());
            case RestoreRequest.PastRevision past -> !options.into().orElse(past.prefix()).equals(past.prefix());
            case RestoreRequest.Backup backup -> options.namespace().isEmpty() && !options.into().orElse(backup.into()).equals(backup.prefix());
        };
    }

    RestoreResult run() throws InterruptedException, IOException {
        if (options.namespace().isPresent() && installations.interpreter().isEmpty()) {
            throw refusal(StatusCode.UNAVAILABLE, "a namespace can be restored only while the bundle kubernetes runs; 'bundles' shows its state");
        }
        if (options.namespace().isPresent() && options.into().isPresent()) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "a namespace has no prefix that another one could replace");
        }
        try (spool; writer) {
            RestoreResult result = switch (request.source()) {
                case RestoreRequest.Deleted deleted -> undelete(DeletedGroups.numbered(member.records.recorder().groups(), deleted.number()));
                case RestoreRequest.PastTime past -> restore(sources.at(past.time(), scope(past.prefix()), this::isInScope), past.prefix(), options.into());
                case RestoreRequest.PastRevision past ->
                        restore(sources.at(past.revision(), scope(past.prefix()), this::isInScope), past.prefix(), options.into());
                case RestoreRequest.Backup backup -> restore(backup);
            };
            writer.watch(result);
            return result;
        }
    }

    private static RuntimeException refusal(StatusCode code, String text) {
        return Refusal.of(code, text).asException();
    }

    private RestoreResult undelete(Group group) throws InterruptedException, IOException {
        var handling = installations.interpreter().isEmpty() || options.into().isPresent() ? RestoreOptions.Handling.RAW : options.handling();
        try (SourceChoice.Opened source = sources.deleted(group, kv -> mayBelong(kv, group), handling)) {
            Purpose purpose = group.isOfSingleKeys() && options.into().isEmpty() ? Purpose.UNDO_DELETION : Purpose.RECREATE;
            announce(source);
            restore(moved(source.keys(), group.prefix(), options.into()), purpose, options.into().isEmpty() ? group.firstRevision() : 0);
            return restorer.result(source.gone().getAsLong(), source.warnings());
        }
    }

    /** The keys of an action in a namespace are spread over the folders of all kinds. */
    private boolean mayBelong(KeyValue kv, Group group) {
        return group.namespace().isEmpty() || interpreterOf(kv).map(known -> known.isInNamespace(kv, group.namespace())).orElse(true);
    }

    /** A namespace is below the prefix of its installation. The usual prefix stands for the default one. */
    private ByteString scope(ByteString prefix) {
        if (options.namespace().isEmpty()) {
            return prefix;
        }
        Optional<KeyInterpreter> named = installations.of(prefix);
        if (named.isEmpty() && prefix.toStringUtf8().contains("/*/")) {
            throw refusal(StatusCode.NOT_FOUND, "no cluster of Kubernetes has the keys " + KeyPattern.word(prefix));
        }
        return named.filter(_ -> !named.equals(installations.interpreter())).map(KeyInterpreter::prefix)
                .orElseGet(() -> installations.defaultPrefix(other -> "'restore " + other + "*/" + options.namespace().get() + "/'"));
    }

    private RestoreResult restore(RestoreRequest.Backup backup) throws InterruptedException, IOException {
        BackupKeys keys = BackupKeys.open(backup.file(), BackupKeys.newest(scope(backup.prefix()), Long.MAX_VALUE, this::isInScope));
        return restore(new SourceChoice.Opened(() -> keys.next().map(WantedKey::new), keys, RestoreOrigin.exact(RestoreOrigin.Kind.SNAPSHOT),
                        Optional.of("The values come from the snapshot " + backup.file() + "."), keys.warnings(), () -> 0), backup.prefix(),
                options.into().or(() -> Optional.of(backup.into())).filter(_ -> options.namespace().isEmpty()));
    }

    /** Restores a past state, and closes its source. */
    private RestoreResult restore(SourceChoice.Opened source, ByteString prefix, Optional<ByteString> into) throws InterruptedException, IOException {
        try (source) {
            announce(source);
            restore(moved(source.keys(), prefix, into), replaces() ? Purpose.ROLL_BACK : Purpose.RECREATE, 0);
            return restorer.result(0, source.warnings());
        }
    }

    /** The sources may have changed since the dry run, so consent is to one revision and not to any older state. */
    private void announce(SourceChoice.Opened source) {
        OptionalLong inexact = source.origin().inexactRevision();
        if (request.mode() == Mode.WRITE && inexact.isPresent() && !inexact.equals(options.inexactRevision())) {
            throw refusal(StatusCode.FAILED_PRECONDITION, "nothing was changed. " + String.join("; ", source.warnings())
                    + ". Look at the preview, and add --inexact " + inexact.getAsLong() + " to restore that state");
        }
        source.note().ifPresent(note -> {
            listener.onOrigin(source.origin());
            listener.onNote(note);
        });
    }

    /** A copy is made whatever has happened to the original key since. */
    private static KeySource moved(KeySource keys, ByteString prefix, Optional<ByteString> into) {
        return into.isEmpty() ? keys
                : () -> keys.next().map(key -> new WantedKey(key.kv().toBuilder().setKey(into.get().concat(key.key().substring(prefix.size()))).build()));
    }

    private Optional<KeyInterpreter> interpreterOf(KeyValue kv) {
        return installations.of(kv.getKey());
    }

    private boolean isInScope(KeyValue kv) {
        return options.namespace().map(name -> interpreterOf(kv).filter(known -> known.isInNamespace(kv, name)).isPresent()).orElse(true);
    }

    private void restore(KeySource source, Purpose purpose, long firstRevision) throws InterruptedException, IOException {
        try {
            KeyTraces objects = new KeyTraces(spool, HeapAccount.taskBytes());
            for (Optional<WantedKey> next = source.next(); next.isPresent(); next = source.next()) {
                restorer.countRead();
                take(next.get(), objects);
            }
            if (options.namespace().isPresent() && keysInScope == 0) {
                throw refusal(StatusCode.NOT_FOUND, "that time or snapshot has no namespace " + options.namespace().get());
            }
            restorer.awaitAll();
            if (purpose == Purpose.UNDO_DELETION) {
                objects.addUnmarked(member.records.recorder().earlier(), version -> interpreterOf(version).orElseThrow().phase(version));
            }
            var task = new RestorePlan.Task(purpose, options.namespace(), firstRevision,
                    objects.all().stream().map(trace -> trace.toCandidate(installations)).toList());
            writer.write(writer.plan(task, interpretation.now()), true, interpretation.now());
        } finally {
            if (member.objectsTurn.isHeldByCurrentThread()) {
                member.objectsTurn.unlock();
            }
        }
    }

    private void take(WantedKey found, KeyTraces objects) throws InterruptedException {
        if (!isInScope(found.kv())) {
            return;
        }
        keysInScope++;
        String kind = installations.kind(found.kv());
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
            long next = wanted.kv().getModRevision() + 1;
            objects.add(wanted.kv(), next).deleteAt(next);
        }
    }
}
