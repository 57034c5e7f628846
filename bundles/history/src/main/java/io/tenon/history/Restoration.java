package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Created;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.memory.HeapAccount;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.FinalComparison.PlainKey;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.history.SourceChoice.Opened;
import io.tenon.history.UnreadDeletions.Doubt;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans every restore: {@code undo}, {@code undelete}, {@code restore} and those of the console (ADR 67). It takes the keys from the {@link SourceChoice},
 * gives each plain key a rule of {@link PlainUndo} and the objects to their interpreter, has both written, and makes the result. Used once, by one thread;
 * blocks.
 */
final class Restoration {
    private static final int MAX_NAMED_KEYS = 5;

    private final Member member;
    private final RestoreRequest request;
    private final RestoreOptions options;
    private final UndoneLines listener;
    private final Interpretation interpretation;
    private final Installations installations;
    private final UndoFilter filter;
    private final ValueSpool spool;
    private final SourceChoice sources;
    private final PlanWriter writer;
    private final List<Supplier<WantedKey>> writes = new ArrayList<>();
    private final List<RestoreItem> kept = new ArrayList<>();
    private final List<ByteString> created = new ArrayList<>();
    private final List<ByteString> createdAndDeleted = new ArrayList<>();
    /** The plain keys that the span has left other than it found them, and that have to be as before. */
    private final List<PlainKey> changedPlainKeys = new ArrayList<>();
    /** A hook or an object of an operator may belong to a release without saying so. */
    private final List<ByteString> besideRelease = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();
    private final Map<ByteString, ChangedKey> changedObjects = new LinkedHashMap<>();
    private Optional<SpanReader> spanReader = Optional.empty();
    private Optional<Revisions> revisions = Optional.empty();
    /** Whether all deletions of a line were asked for. */
    private Predicate<Group> isAsked = _ -> false;
    private long keys;

    /**
     * @param folder      for a temporary file
     * @param objectsTurn held by the one restore that has keys in the heap
     * @param archive     the continuous backup, if the member has one
     * @param snapshots   lists its scheduled snapshots
     */
    record Member(NodeRequests node, RecorderThread.Opened records, Path folder, ReentrantLock objectsTurn, Optional<HistoryArchive> archive,
                  Supplier<ScheduledSnapshots.Listing> snapshots, BackupKeys.Access access, ChangeAuthors authors) {
    }

    Restoration(Member member, RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException {
        this.member = member;
        this.request = request;
        this.options = options;
        this.listener = new UndoneLines(member.records().recorder().index(), listener);
        interpretation = member.records().recorder().earlier().interpretation();
        installations = interpretation.installations();
        filter = new UndoFilter(request.filter(), installations, options);
        check();
        spool = new ValueSpool(member.folder(), member.records().bin().keyring());
        sources = new SourceChoice(member, filter, spool, this.listener);
        // A copy gets another name and replaces nothing, so no client holds it or has released it.
        Leased leased = options.into().filter(into -> !into.equals(prefix())).isPresent() ? Leased.FORCE : options.leased();
        writer = new PlanWriter(member.node(), installations, new PlanWriter.Manner(request.mode(), request.leaseless(), leased, options.watch()),
                this.listener);
    }

    private void check() {
        boolean isSpan = request.target() instanceof RestoreRequest.Span || request.target() instanceof Revisions;
        if (request.created() == Created.DELETE && (options.handling() == Handling.RAW || !isSpan)) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "--delete-created needs --since or --revisions, and does not work with --raw");
        }
        if (request.filter().client().isPresent() && !isSpan) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "an undo by client needs a span of time or of revisions");
        }
        if (options.namespace().isPresent() && options.into().isPresent()) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "a namespace has no prefix that another one could replace");
        }
        if (options.namespace().isPresent() && installations.interpreter().isEmpty()) {
            throw refusal(StatusCode.UNAVAILABLE, "a namespace can be restored only while the bundle kubernetes runs; 'bundles' shows its state");
        }
        if (installations.interpreter().isEmpty() && options.handling() == Handling.INTERPRETED && options.into().isEmpty()
                && hadObjects(member.records().recorder())) {
            throw refusal(StatusCode.UNAVAILABLE, "nothing was changed, because this keyspace has objects of Kubernetes and the bundle kubernetes does not "
                    + "run; 'bundles' shows its state, and --raw writes old values unchecked");
        }
    }

    /** The prefix that {@code --into} replaces. */
    private ByteString prefix() {
        return switch (request.target()) {
            case RestoreRequest.PastTime past -> past.prefix();
            case RestoreRequest.PastRevision past -> past.prefix();
            case RestoreRequest.Backup backup -> backup.prefix();
            case RestoreRequest.Lines(List<Long> numbers) when numbers.size() == 1 && !filter.hasWords() -> line(numbers.getFirst()).prefix();
            case RestoreRequest.Lines _, RestoreRequest.Span _, Revisions _, RestoreRequest.Version _ ->
                    throw refusal(StatusCode.INVALID_ARGUMENT, "an undo makes no copies; undelete and restore do");
        };
    }

    private Group line(long number) {
        return DeletedGroups.numbered(member.records().recorder().groups(), number);
    }

    /** Only an interpreter names actions and has changes saved. Without it, its objects would pass for plain keys, and get back an old status or a mark. */
    private static boolean hadObjects(DeletionRecorder recorder) {
        return recorder.changes().bin().completeRevision() > 0 || recorder.groups().stream().anyMatch(group -> group.cause().isPresent());
    }

    private static RuntimeException refusal(StatusCode code, String text) {
        return Refusal.of(code, text).asException();
    }

    /** @param warning about the member's records */
    RestoreResult run(Optional<String> warning) throws InterruptedException, IOException {
        try (spool; writer) {
            long startRevision = interpretation.history().revision();
            try {
                writeOrNameSpan(plan());
            } finally {
                if (member.objectsTurn().isHeldByCurrentThread()) {
                    member.objectsTurn().unlock();
                }
            }
            RestoreCounts counts = writer.keys().counts(sources.gone(), Stream.concat(warning.stream(), sources.warnings().stream()).toList());
            writer.watch(counts);
            if (request.mode() == Mode.WRITE && !changedPlainKeys.isEmpty()) {
                comparePlainKeys();
            }
            if (request.mode() == Mode.WRITE && spanReader.isPresent() && filter.mayMatchObjects()) {
                member.node().catchUp();
                addDeletedMeanwhile(startRevision, new KeyTraces(spool, HeapAccount.taskBytes()));
                compare(spanReader.get(), revisions.orElseThrow());
            }
            return new RestoreResult(listener.differences(), List.copyOf(unknown), counts, revisions);
        }
    }

    /** After {@link #run}: how far the recorded deletions are undone. */
    List<UndoneLines.Mark> marks() {
        return listener.undone(group -> filter.takesAll() && unknown.isEmpty() && isAsked.test(group));
    }

    /** A key that is reported as a conflict is not reported again. */
    private void comparePlainKeys() throws InterruptedException {
        member.node().catchUp();
        Set<Long> leases = member.node().leases();
        FinalComparison comparison = new FinalComparison(installations, interpretation.now(), listener);
        changedPlainKeys.stream().filter(plain -> !listener.hasProblem(plain.key())).forEach(plain -> comparison.compare(plain, leases));
    }

    /** The comparison gets them as objects that the span has not changed, and decides whether their loss counts. */
    private void addDeletedMeanwhile(long startRevision, KeyTraces deleted) throws IOException {
        spanReader.orElseThrow().readOlderObjects(startRevision + 1, deleted);
        for (KeyTrace trace : deleted.all()) {
            RestorePlan.Candidate object = trace.toCandidate(installations);
            RestorePlan.Version unmarked = object.versions().getLast();
            changedObjects.putIfAbsent(trace.key(),
                    new ChangedKey(trace.key(), object.kind(), Optional.of(unmarked), List.of(unmarked), unmarked.revision(), 0));
        }
    }

    /** Kubernetes may still have been deleting when the plan was made. The objects that it has deleted since are compared too. */
    private void compare(SpanReader reader, Revisions span) throws InterruptedException, IOException {
        GroupIndex index = member.records().recorder().index();
        for (KeyTrace trace : request.filter().client().isEmpty() ? reader.readNewDeletions() : List.<KeyTrace>of()) {
            List<KeyValue> ends = UndoFilter.ends(trace, span);
            if ((filter.matches(ends) || wentWithRelease(trace, span, index))
                    && ends.stream().allMatch(version -> filter.objectKind(version).isPresent())) {
                changedObjects.put(trace.key(), trace.toChangedKey(span, filter.kind(ends.getFirst()), installations.of(trace.key()).orElseThrow()));
            }
        }
        new FinalComparison(installations, interpretation.now(), listener).run(task(span), options.watch());
    }

    private UndoTask task(Revisions span) {
        return new UndoTask(span.first(), List.copyOf(changedObjects.values()), request.created());
    }

    private List<RestorePlan> plan() throws InterruptedException, IOException {
        Supplier<List<RestorePlan>> objects = switch (request.target()) {
            case RestoreRequest.Span span -> collect(sources.revisions(span));
            case Revisions span -> collect(checked(span));
            case RestoreRequest.Lines lines -> collect(lines);
            case RestoreRequest.Version version -> collect(version);
            case RestoreRequest.PastTime past -> stream(sources.at(past.time(), filter.scope(prefix()), filter::isInScope), purposeOfState(), 0);
            case RestoreRequest.PastRevision past -> stream(sources.at(past.revision(), filter.scope(prefix()), filter::isInScope), purposeOfState(), 0);
            case RestoreRequest.Backup backup -> stream(sources.in(backup, filter.scope(prefix()), filter::isInScope),
                    options.namespace().isPresent() ? Purpose.ROLL_BACK : Purpose.RECREATE, 0);
        };
        unknown.addAll(sources.unknown());
        List<String> missed = filter.unmatched();
        if (!missed.isEmpty()) {
            filter.objectPrefixes().forEach(prefix -> interpretation.now().scan(prefix, filter::noteExisting));
            listener.onNote("None of these changes matches " + String.join(" or ", missed) + ".");
        }
        if (!filter.unmatched().isEmpty()) {
            throw refusal(StatusCode.NOT_FOUND, "nothing was changed, because none of these changes matches " + String.join(" or ", filter.unmatched())
                    + unknown.stream().map(sentence -> "; " + sentence).collect(Collectors.joining()));
        }
        return objects.get();
    }

    private Purpose purposeOfState() {
        return options.into().isEmpty() ? Purpose.ROLL_BACK : Purpose.RECREATE;
    }

    /** Has plain keys written as they are read, so that their number is not limited by the heap, and collects the objects. Closes the source. */
    private Supplier<List<RestorePlan>> stream(Opened source, Purpose purpose, long firstRevision) throws InterruptedException, IOException {
        KeyTraces objects = new KeyTraces(spool, HeapAccount.taskBytes());
        boolean hasKeys = false;
        ByteString prefix = prefix();
        try (source) {
            announce(source);
            for (Optional<PastKey> next = source.keys().next(); next.isPresent(); next = source.keys().next()) {
                writer.keys().countRead();
                KeyValue kv = next.get().kv();
                if (filter.isInScope(kv)) {
                    hasKeys = true;
                    // A copy is made whatever has happened to the original key since.
                    take(options.into().map(into -> new PastKey(kv.toBuilder().setKey(into.concat(kv.getKey().substring(prefix.size()))).build()))
                            .orElse(next.get()), purpose, objects);
                }
            }
            writer.keys().awaitAll();
        }
        if (options.namespace().isPresent() && !hasKeys) {
            throw refusal(StatusCode.NOT_FOUND, "that time or snapshot has no namespace " + options.namespace().get());
        }
        if (purpose == Purpose.UNDO_DELETION) {
            objects.addUnmarked(member.records().recorder().earlier(), filter::phase);
        }
        return planner(purpose, firstRevision, objects.all().stream().map(trace -> trace.toCandidate(installations)).toList());
    }

    /** The sources may have changed since the dry run, so consent is to one revision and not to any older state. */
    private void announce(Opened source) {
        OptionalLong inexact = source.origin().inexactRevision();
        if (request.mode() == Mode.WRITE && inexact.isPresent() && !inexact.equals(options.inexactRevision())) {
            throw refusal(StatusCode.FAILED_PRECONDITION, "nothing was changed. " + String.join("; ", sources.warnings())
                    + ". Look at the preview, and add --inexact " + inexact.getAsLong() + " to restore that state");
        }
        source.name().ifPresent(name -> sources.announce(source.origin(), name));
    }

    private void take(PastKey found, Purpose purpose, KeyTraces objects) throws InterruptedException {
        KeyValue kv = found.kv();
        String kind = filter.kind(kv);
        if (!options.selection().map(selection -> selection.includes(kv.getKey(), kind)).orElse(true)) {
            return;
        }
        if (!kind.isEmpty() && options.handling() == Handling.INTERPRETED) {
            // A later deletion of the key does not count: controllers create and delete objects of the same names after an accident.
            takeTurn();
            objects.add(kv, kv.getModRevision() + 1).deleteAt(kv.getModRevision() + 1);
        } else if (filter.mayMatch(kv.getKey())) {
            PlainUndo.Rule rule = present -> purpose == Purpose.ROLL_BACK ? new PlainUndo.Write(Kept.of(kv))
                    : PlainUndo.ofDeleted(Kept.of(kv), present, found.deletedAgain());
            writer.keys().add(new WantedKey(kv, kind, options.into().isPresent() ? rule : unlessInDoubt(kv.getKey(), 0, rule)));
        }
    }

    private void takeTurn() throws InterruptedException {
        if (!member.objectsTurn().isHeldByCurrentThread()) {
            member.objectsTurn().lockInterruptibly();
        }
    }

    private PlainUndo.Rule unlessUnchecked(PlainUndo.Rule rule) {
        return present -> {
            PlainUndo decision = rule.decide(present);
            if (decision instanceof PlainUndo.Write(Kept version) && present.filter(version::hasContentOf).isEmpty()
                    && filter.isUncheckedObject(version.read())) {
                return new PlainUndo.Keep(Outcome.CONFLICT, "it looks like an object of Kubernetes, but its cluster or encoding is unknown; "
                        + "--raw writes it unchecked");
            }
            return decision;
        };
    }

    /** An absent key stays away if a deletion that no source has shown may have removed it after this revision. */
    private PlainUndo.Rule unlessInDoubt(ByteString key, long deletedRevision, PlainUndo.Rule rule) {
        return present -> {
            PlainUndo decision = unlessUnchecked(rule).decide(present);
            Optional<Doubt> later = decision instanceof PlainUndo.Write && present.isEmpty() ? sources.unread().find(key, deletedRevision) : Optional.empty();
            return later.isEmpty() ? decision : new PlainUndo.Keep(Outcome.CONFLICT, later.get().name()
                    + " may have deleted it again, and no source shows that; 'restore --key' writes it all the same", Detail.DELETED_LATER);
        };
    }

    private Revisions checked(Revisions asked) {
        long newest = interpretation.history().revision();
        Revisions span = asked.last() == Long.MAX_VALUE ? new Revisions(asked.first(), newest) : asked;
        if (span.first() < 1 || span.last() < span.first() || span.last() > newest) {
            throw refusal(StatusCode.OUT_OF_RANGE, "the revisions " + span.first() + "-" + span.last() + " are no range within 1-" + newest);
        }
        return span;
    }

    private Supplier<List<RestorePlan>> collect(Revisions span) throws InterruptedException, IOException {
        if (member.node().hasAuthentication()) {
            listener.onNote("Users, roles and permissions have no history, so no undo sees or restores their changes.");
        }
        if (span.first() > span.last()) {
            return List::of;
        }
        takeTurn();
        listener.expectSpan();
        revisions = Optional.of(span);
        isAsked = group -> group.firstRevision() >= span.first() && (group.lastRevision() <= span.last() || group.cause().isPresent());
        SpanReader reader = sources.read(span);
        spanReader = Optional.of(reader);
        sources.readLaterDeletions(reader.traces(), isAsked);
        Optional<String> client = request.filter().client();
        Optional<ClientChanges> changes = client.isPresent() ? Optional.of(sources.read(client.get(), span, reader)) : Optional.empty();
        GroupIndex index = member.records().recorder().index();
        Map<Long, Group> begunBefore = new TreeMap<>();
        for (KeyTrace trace : reader.traces().all()) {
            if (trace.lostWithLease().isPresent()) {
                if (takes(List.of(trace.lostWithLease().get()))) {
                    kept.add(new RestoreItem(trace.key(), "", Outcome.CONFLICT, "it went with its lease, and no backup or snapshot has its value"));
                }
                continue;
            }
            if (wentWithRelease(trace, span, index)) {
                keys++;
            } else if (trace.newest(span).isEmpty() || !takes(UndoFilter.ends(trace, span))) {
                continue;
            }
            Optional<Revisions> part = changes.isPresent() ? partOfClient(changes.get(), trace, span, reader) : Optional.of(span);
            if (part.isEmpty()) {
                continue;
            }
            Optional<Group> earlierAction = index.find(trace.finalDeletion(span), trace.key())
                    .filter(group -> group.cause().isPresent() && group.firstRevision() < span.first());
            if (earlierAction.isPresent()) {
                begunBefore.put(earlierAction.get().number(), earlierAction.get());
            } else {
                decide(trace, part.get(), reader).ifPresent(object -> changedObjects.put(object.key(), object));
            }
        }
        changes.ifPresent(chosen -> {
            unknown.addAll(chosen.unknown());
            chosen.notes().forEach(listener::onNote);
        });
        begunBefore.values().forEach(group -> unknown.add("line " + group.number() + " (" + group.cause().orElseThrow().title()
                + ") began before the span, and is not undone; give an earlier start, or undo that line"));
        return () -> writer.plan(task(span), interpretation.now());
    }

    /** The revisions in which the client's changes of this key are undone; empty if the key stays. */
    private Optional<Revisions> partOfClient(ClientChanges changes, KeyTrace trace, Revisions span, SpanReader reader) {
        KeyValue newest = trace.newest(span).orElseThrow().read();
        switch (changes.choose(trace, filter.objectKind(newest), reader.traces())) {
            case ClientChanges.Take(Revisions part) -> {
                return Optional.of(part);
            }
            case ClientChanges.Leave(Outcome outcome, String reason) -> kept.add(new RestoreItem(trace.key(), filter.kind(newest), outcome, reason));
            case ClientChanges.Ignore _ -> keys--;
        }
        return Optional.empty();
    }

    /** Returns the key if the interpreter has to decide. */
    private Optional<ChangedKey> decide(KeyTrace trace, Revisions span, SpanReader reader) {
        List<KeyValue> ends = UndoFilter.ends(trace, span);
        String kind = filter.kind(ends.getFirst());
        if (trace.lastDeletion() > 0) {
            listener.expect(trace.lastDeletion(), trace.key());
        }
        if (reader.isUncertain(trace, span)) {
            kept.add(new RestoreItem(trace.key(), kind, Outcome.CONFLICT, "no source has its value at the start or the end of the span"));
        } else if (ends.stream().allMatch(version -> filter.objectKind(version).isPresent())) {
            return Optional.of(trace.toChangedKey(span, kind, installations.of(trace.key()).orElseThrow()));
        } else if (ends.stream().allMatch(version -> filter.kind(version).isEmpty())) {
            Optional<Kept> before = trace.at(span.first() - 1);
            boolean existsAtEnd = trace.finalDeletion(span) == 0;
            if (before.map(old -> !existsAtEnd || !old.hasContentOf(ends.getFirst())).orElse(existsAtEnd && request.created() == Created.DELETE)) {
                changedPlainKeys.add(new PlainKey(trace.key(), before));
            }
            add(trace, kind, present -> decidePlain(trace, span, present, reader));
        } else if (trace.finalDeletion(span) > 0) {
            // With --raw, an object comes back even if it was created in the span.
            add(trace, kind, present -> PlainUndo.ofDeleted(trace.at(span.first() - 1).or(() -> trace.newest(span)).orElseThrow(), present,
                    trace::isDeletedLater));
        } else {
            add(trace, kind, present -> PlainUndo.of(trace, span, present));
        }
        return Optional.empty();
    }

    private PlainUndo decidePlain(KeyTrace trace, Revisions span, Optional<KeyValue> present, SpanReader reader) {
        PlainUndo decision = PlainUndo.of(trace, span, present);
        if (!(decision instanceof PlainUndo.Created) || request.created() == Created.KEEP) {
            return decision;
        }
        if (reader.mayHaveExisted(present.orElseThrow())) {
            return new PlainUndo.Keep(Outcome.CONFLICT, "it stays, because no source shows that it was absent at the start of the span");
        }
        return installations.interpreter().filter(known -> known.needsOwnRevision(present.orElseThrow())).isPresent()
                ? new PlainUndo.Keep(Outcome.CONFLICT, "it was created in the span, and stays: it looks like an object of an unknown cluster of Kubernetes")
                : PlainUndo.ofCreated(trace.newest(span).orElseThrow(), present.orElseThrow());
    }

    /** A release includes what Kubernetes has deleted because of its objects, such as the custom resources of its CRD. */
    private boolean wentWithRelease(KeyTrace trace, Revisions span, GroupIndex index) {
        return !request.filter().releases().isEmpty() && index.find(trace.finalDeletion(span), trace.key()).flatMap(Group::titleKey)
                .flatMap(spanReader.orElseThrow().traces()::find).filter(cause -> filter.isInRelease(UndoFilter.ends(cause, span))).isPresent()
                && filter.matchesExceptRelease(UndoFilter.ends(trace, span));
    }

    private boolean takes(List<KeyValue> versions) {
        keys++;
        if (filter.matches(versions)) {
            return true;
        }
        if (filter.hasUnknownRelease(versions)) {
            kept.add(new RestoreItem(versions.getFirst().getKey(), filter.kind(versions.getFirst()), Outcome.CONFLICT,
                    "its release is unknown, because its value cannot be read; choose it with --namespace or --key, or leave it out with --except"));
        } else if (filter.isBesideRelease(versions) && !interpretation.isExpendable(versions.getFirst())) {
            besideRelease.add(versions.getFirst().getKey());
        }
        return false;
    }

    private void add(KeyTrace trace, String kind, PlainUndo.Rule rule) {
        add(trace.key(), kind, unlessInDoubt(trace.key(), trace.lastDeletion(), rule));
    }

    private void add(ByteString key, String kind, PlainUndo.Rule rule) {
        switch (rule.decide(interpretation.now().get(key))) {
            case PlainUndo.Write(Kept version) -> writes.add(() -> new WantedKey(version.read(), kind, rule));
            case PlainUndo.Delete _ -> writes.add(() -> WantedKey.absent(key, rule));
            case PlainUndo.Keep(Outcome outcome, String reason, Detail detail) -> kept.add(new RestoreItem(key, kind, outcome, reason, detail));
            case PlainUndo.Created _ -> created.add(key);
            case PlainUndo.CreatedAndDeleted _ -> createdAndDeleted.add(key);
            case PlainUndo.Nothing _ -> keys--;
        }
    }

    /** One line is streamed if that loses nothing. A line of single objects needs their versions from before the marks of deletion too. */
    private Supplier<List<RestorePlan>> collect(RestoreRequest.Lines target) throws InterruptedException, IOException {
        Set<Long> numbers = new TreeSet<>(target.numbers());
        List<Group> lines = numbers.stream().map(this::line).toList();
        if (lines.isEmpty()) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "an undo of lines needs at least one");
        }
        isAsked = group -> numbers.contains(group.number());
        lines.stream().filter(line -> line.marks().isPurged())
                .forEach(line -> unknown.add("a purge has removed keys from line " + line.number() + " for good"));
        Purpose purpose = lines.stream().anyMatch(Group::isOfSingleKeys) && options.into().isEmpty() ? Purpose.UNDO_DELETION : Purpose.RECREATE;
        long firstRevision = options.into().isPresent() ? 0 : lines.stream().mapToLong(Group::firstRevision).min().orElseThrow();
        Group line = lines.getFirst();
        if (lines.size() > 1 || filter.hasWords() || purpose == Purpose.UNDO_DELETION && installations.of(line.first()).isPresent()) {
            takeTurn();
            Optional<KeyTraces> traces = sources.read(lines);
            if (traces.isPresent()) {
                sources.readLaterDeletions(traces.get(), isAsked);
                return planner(purpose, firstRevision, takeDeleted(traces.get()));
            }
        }
        if (options.into().isEmpty()) {
            listener.expectOnly(line);
        }
        Handling handling = installations.interpreter().isEmpty() || options.into().isPresent() ? Handling.RAW : options.handling();
        // The keys of an action in a namespace are spread over the folders of all kinds.
        return stream(sources.deleted(line, kv -> line.namespace().isEmpty()
                || installations.of(kv.getKey()).map(known -> known.isInNamespace(kv, line.namespace())).orElse(true), handling), purpose, firstRevision);
    }

    /** Returns the objects. */
    private List<RestorePlan.Candidate> takeDeleted(KeyTraces traces) {
        List<RestorePlan.Candidate> objects = new ArrayList<>();
        for (KeyTrace trace : traces.all()) {
            Optional<KeyValue> last = trace.lastDeleted().map(Kept::read).filter(version -> takes(List.of(version)));
            if (last.isEmpty()) {
                continue;
            }
            listener.expect(trace.lastDeletion(), trace.key());
            Kept deleted = trace.lastDeleted().orElseThrow();
            String kind = filter.kind(last.get());
            if (filter.objectKind(last.get()).isPresent()) {
                objects.add(trace.toCandidate(installations));
            } else {
                add(trace, kind, present -> PlainUndo.ofDeleted(deleted, present, trace::isDeletedLater));
            }
        }
        return objects;
    }

    private Supplier<List<RestorePlan>> planner(Purpose purpose, long firstRevision, List<RestorePlan.Candidate> objects) {
        return () -> writer.plan(new RestorePlan.Task(purpose, options.namespace(), firstRevision, objects), interpretation.now());
    }

    private Supplier<List<RestorePlan>> collect(RestoreRequest.Version target) throws InterruptedException {
        takeTurn();
        KeyValue version = sources.read(target);
        ByteString key = version.getKey();
        if (!filter.mayMatch(key) || !takes(List.of(version))) {
            throw refusal(StatusCode.FAILED_PRECONDITION, "the filter or the application excludes " + KeyPattern.word(key));
        }
        Kept wanted = Kept.of(version);
        if (filter.objectKind(version).isPresent()) {
            return planner(Purpose.ROLL_BACK, 0, List.of(new RestorePlan.Candidate(key, filter.kind(version), List.of(wanted.until(Long.MAX_VALUE)))));
        }
        add(key, filter.kind(version), unlessUnchecked(_ -> new PlainUndo.Write(wanted)));
        return List::of;
    }

    /** A time such as "5 minutes ago" means a later span when the command is repeated. That span may have only the writes of this undo, and revert them. */
    private void writeOrNameSpan(List<RestorePlan> objects) throws InterruptedException {
        try {
            write(objects);
        } catch (RefusedException refused) {
            throw revisions.map(span -> refusal(refused.refusal().code(), refused.refusal().text() + "; give the span as --revisions " + span.first() + "-"
                    + span.last() + " then, because a relative time moves")).orElse(refused);
        }
    }

    private void write(List<RestorePlan> objects) throws InterruptedException {
        for (long read = 0; read < keys; read++) {
            writer.keys().countRead();
        }
        note("Created in the span, and left as they are" + (options.handling() == Handling.RAW ? "" : " without --delete-created"), created);
        note("Created and deleted in the span, and not restored", createdAndDeleted);
        note("Also written in the span, but not known to belong to the release, and left as they are", besideRelease);
        for (Supplier<WantedKey> plain : writes) {
            writer.keys().add(plain.get());
        }
        writer.keys().awaitAll();
        writer.write(objects, isWhole(), interpretation.now());
        kept.forEach(writer.keys()::keep);
    }

    private void note(String title, List<ByteString> named) {
        if (!named.isEmpty()) {
            listener.onNote(title + ": " + named.stream().limit(MAX_NAMED_KEYS).map(KeyPattern::word).collect(Collectors.joining(", "))
                    + (named.size() > MAX_NAMED_KEYS ? " and " + (named.size() - MAX_NAMED_KEYS) + " more." : "."));
        }
    }

    /** A namespace or a release has all objects that need each other; a choice of kinds, keys or a client may not. */
    private boolean isWhole() {
        return unknown.isEmpty() && kept.stream().noneMatch(item -> item.outcome() == Outcome.CONFLICT) && options.selection().isEmpty()
                && request.filter().kinds().isEmpty() && request.filter().client().isEmpty()
                && filter.objectPrefixes().stream().allMatch(own -> filter.prefixes().stream().anyMatch(own::startsWith));
    }
}
