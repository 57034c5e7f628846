package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.history.UndoRequest;
import io.tenon.api.history.UndoRequest.Revisions;
import io.tenon.api.history.UndoResult;
import io.tenon.api.memory.HeapAccount;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.FinalComparison.PlainKey;
import io.tenon.history.KeyTrace.Kept;
import io.tenon.history.UndoSources.LeasedKeys;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One undo: collects the keys of an accident, plans all of them before it writes any, and checks them afterwards. Used once, by one thread; blocks. */
final class Undoing {
    private static final int MAX_NAMED_KEYS = 5;

    private final Restoration.Member member;
    private final UndoRequest request;
    private final RestoreOptions options;
    private final UndoneLines listener;
    private final Interpretation interpretation;
    private final Installations installations;
    private final UndoFilter filter;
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
    private Optional<ByClient> by = Optional.empty();

    /** Limits the undo of a span to the changes of one client. */
    record ByClient(String client, ChangeAuthors authors) {
    }

    /** Plans the collected objects. */
    private interface Planning {
        List<RestorePlan> planBy(PlanWriter writer);
    }

    Undoing(Restoration.Member member, UndoRequest request, RestoreOptions options, RestoreListener listener) {
        if (options.namespace().isPresent() || options.into().isPresent()) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "an undo makes no copies; undelete and restore do");
        }
        if (request.created() == UndoRequest.Created.DELETE && (options.handling() == RestoreOptions.Handling.RAW
                || !(request.target() instanceof UndoRequest.Span || request.target() instanceof Revisions))) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "--delete-created needs --since or --revisions, and does not work with --raw");
        }
        this.member = member;
        this.request = request;
        this.options = options;
        this.listener = new UndoneLines(member.records().recorder().index(), listener);
        interpretation = member.records().recorder().earlier().interpretation();
        installations = interpretation.installations();
        filter = new UndoFilter(request.filter(), installations, options);
        if (installations.interpreter().isEmpty() && options.handling() == RestoreOptions.Handling.INTERPRETED && hadObjects(member.records().recorder())) {
            throw refusal(StatusCode.UNAVAILABLE, "nothing was changed, because this keyspace has objects of Kubernetes and the bundle kubernetes does not "
                    + "run; 'bundles' shows its state, and --raw writes old values unchecked");
        }
    }

    /** Only an interpreter names actions and has changes saved. Without it, its objects would pass for plain keys, and get back an old status or a mark. */
    private static boolean hadObjects(DeletionRecorder recorder) {
        return recorder.changes().bin().completeRevision() > 0 || recorder.groups().stream().anyMatch(group -> group.cause().isPresent());
    }

    private static RuntimeException refusal(StatusCode code, String text) {
        return Refusal.of(code, text).asException();
    }

    UndoResult run(Optional<ByClient> client) throws InterruptedException, IOException {
        by = client;
        var manner = new PlanWriter.Manner(request.mode(), request.leaseless(), options.leased(), KeyRestorer.Existing.REPLACE, options.watch());
        try (ValueSpool spool = new ValueSpool(member.folder()); PlanWriter writer = new PlanWriter(member.node(), installations, manner, listener)) {
            long startRevision = interpretation.history().revision();
            member.objectsTurn().lockInterruptibly();
            try {
                writeOrNameSpan(plan(new UndoSources(member, filter, spool, listener), writer), writer);
            } finally {
                member.objectsTurn().unlock();
            }
            RestoreResult result = writer.keys().result(0, List.of());
            writer.watch(result);
            if (request.mode() == RestoreRequest.Mode.WRITE && !changedPlainKeys.isEmpty()) {
                comparePlainKeys(writer.keys());
            }
            if (request.mode() == RestoreRequest.Mode.WRITE && spanReader.isPresent() && filter.mayMatchObjects()) {
                member.node().catchUp();
                addDeletedMeanwhile(startRevision, new KeyTraces(spool, HeapAccount.taskBytes()));
                compare(spanReader.get(), revisions.orElseThrow());
            }
            return new UndoResult(result, revisions, List.copyOf(unknown));
        }
    }

    /** After {@link #run}: how far the recorded deletions are undone. */
    List<UndoneLines.Mark> marks() {
        return listener.undone(group -> by.isEmpty() && filter.takesAll() && unknown.isEmpty() && isAsked.test(group));
    }

    /** A key that is reported as a conflict is not reported again. */
    private void comparePlainKeys(KeyRestorer restorer) throws InterruptedException {
        member.node().catchUp();
        Set<ByteString> conflicts = kept.stream().filter(item -> item.outcome() == Outcome.CONFLICT).map(RestoreItem::key).collect(Collectors.toSet());
        Set<Long> leases = member.node().leases();
        FinalComparison comparison = new FinalComparison(installations, interpretation.now(), listener);
        changedPlainKeys.stream().filter(plain -> !conflicts.contains(plain.key()) && !restorer.isConflict(plain.key()))
                .forEach(plain -> comparison.compare(plain, leases));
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
        for (KeyTrace trace : by.isEmpty() ? reader.readNewDeletions() : List.<KeyTrace>of()) {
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

    private List<RestorePlan> plan(UndoSources sources, PlanWriter writer) throws InterruptedException, IOException {
        Planning objects = switch (request.target()) {
            case UndoRequest.Span span -> collect(sources.revisions(span), sources);
            case Revisions span -> collect(checked(span), sources);
            case UndoRequest.Lines lines -> collect(lines, sources);
            case UndoRequest.Version version -> collect(sources.read(version));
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
        return objects.planBy(writer);
    }

    private Revisions checked(Revisions asked) {
        long newest = interpretation.history().revision();
        Revisions span = asked.last() == Long.MAX_VALUE ? new Revisions(asked.first(), newest) : asked;
        if (span.first() < 1 || span.last() < span.first() || span.last() > newest) {
            throw refusal(StatusCode.OUT_OF_RANGE, "the revisions " + span.first() + "-" + span.last() + " are no range within 1-" + newest);
        }
        return span;
    }

    private Planning collect(Revisions span, UndoSources sources) throws InterruptedException, IOException {
        if (member.node().hasAuthentication()) {
            listener.onNote("Users, roles and permissions have no history, so no undo sees or restores their changes.");
        }
        if (span.first() > span.last()) {
            return _ -> List.of();
        }
        revisions = Optional.of(span);
        isAsked = group -> group.firstRevision() >= span.first() && (group.lastRevision() <= span.last() || group.cause().isPresent());
        SpanReader reader = sources.read(span, leasedKeys());
        spanReader = Optional.of(reader);
        Optional<ClientChanges> changes = by.isPresent() ? Optional.of(sources.read(by.get(), span, reader)) : Optional.empty();
        GroupIndex index = member.records().recorder().index();
        Map<Long, Group> begunBefore = new TreeMap<>();
        for (KeyTrace trace : reader.traces().all()) {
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
        return writer -> writer.plan(task(span), interpretation.now());
    }

    /** Kubernetes loses keys with their leases all the time, and gets none of them back. */
    private LeasedKeys leasedKeys() {
        if (filter.isForObjects()) {
            return LeasedKeys.UNWANTED;
        }
        if (request.leaseless() == Leaseless.RESTORE_WITHOUT_LEASE) {
            return LeasedKeys.RESTORED;
        }
        return filter.mayMatchObjects() && hadObjects(member.records().recorder()) ? LeasedKeys.UNWANTED : LeasedKeys.LISTED;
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
            if (before.map(old -> !existsAtEnd || !old.hasContentOf(ends.getFirst())).orElse(existsAtEnd && request.created() == UndoRequest.Created.DELETE)) {
                changedPlainKeys.add(new PlainKey(trace.key(), before));
            }
            add(trace.key(), kind, present -> decidePlain(trace, span, present, reader));
        } else if (trace.finalDeletion(span) > 0) {
            // With --raw, an object comes back even if it was created in the span.
            add(trace.key(), kind, present -> PlainUndo.ofDeleted(trace.at(span.first() - 1).or(() -> trace.newest(span)).orElseThrow(), present, trace));
        } else {
            add(trace.key(), kind, present -> PlainUndo.of(trace, span, present));
        }
        return Optional.empty();
    }

    private PlainUndo decidePlain(KeyTrace trace, Revisions span, Optional<KeyValue> present, SpanReader reader) {
        PlainUndo decision = PlainUndo.of(trace, span, present);
        if (!(decision instanceof PlainUndo.Created) || request.created() == UndoRequest.Created.KEEP) {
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

    /** @param rule decides by the key's present version */
    private void add(ByteString key, String kind, Function<Optional<KeyValue>, PlainUndo> rule) {
        Optional<RestorePlan.Replanner> replanner = kind.isEmpty() ? Optional.of(present -> replan(key, rule.apply(Optional.of(present)))) : Optional.empty();
        switch (rule.apply(interpretation.now().get(key))) {
            case PlainUndo.Write(Kept version, long seenRevision) -> writes.add(() -> new WantedKey(version.read(), () -> false, kind,
                    Optional.of(new RestorePlan.Write(new RestoreItem(key, kind, seenRevision == 0 ? Outcome.CREATE : Outcome.OVERWRITE, ""), version.value(),
                            seenRevision, Optional.empty(), RestorePlan.Role.TRANSIENT, replanner))));
            case PlainUndo.Delete(long seenRevision) -> writes.add(() -> new WantedKey(RestorePlan.Write.deletion(
                    new RestoreItem(key, kind, Outcome.OVERWRITE, "it is deleted, because it was created in the span"), seenRevision)
                    .replannedBy(replanner.orElseThrow())));
            case PlainUndo.Keep(Outcome outcome, String reason) -> kept.add(new RestoreItem(key, kind, outcome, reason));
            case PlainUndo.Created _ -> created.add(key);
            case PlainUndo.CreatedAndDeleted _ -> createdAndDeleted.add(key);
            case PlainUndo.Nothing _ -> keys--;
        }
    }

    /**
     * A key that a client writes between the plan and the write is decided by the same rule again. Otherwise a client that repeats its value would cause a
     * conflict in a preview, and the write would then replace the key all the same.
     */
    private static RestorePlan.Replanned replan(ByteString key, PlainUndo decision) {
        RestoreItem written = new RestoreItem(key, "", Outcome.OVERWRITE, "");
        return switch (decision) {
            case PlainUndo.Write write -> new RestorePlan.Replanned(written, Optional.of(write.version().value().get()));
            case PlainUndo.Delete _ -> new RestorePlan.Replanned(written, Optional.of(ByteString.EMPTY));
            case PlainUndo.Keep(Outcome outcome, String reason) -> new RestorePlan.Replanned(new RestoreItem(key, "", outcome, reason), Optional.empty());
            case PlainUndo.Created _, PlainUndo.CreatedAndDeleted _, PlainUndo.Nothing _ ->
                    throw new IllegalStateException("a write was planned for " + KeyPattern.word(key) + ", but its span gives " + decision);
        };
    }

    private Planning collect(UndoRequest.Lines request, UndoSources sources) throws InterruptedException, IOException {
        List<Group> recorded = member.records().recorder().groups();
        Set<Long> numbers = new TreeSet<>(request.numbers());
        List<Group> lines = numbers.stream().map(number -> DeletedGroups.numbered(recorded, number)).toList();
        if (lines.isEmpty()) {
            throw refusal(StatusCode.INVALID_ARGUMENT, "an undo of lines needs at least one");
        }
        isAsked = group -> numbers.contains(group.number());
        List<RestorePlan.Candidate> objects = new ArrayList<>();
        for (KeyTrace trace : sources.read(lines).all()) {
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
                add(trace.key(), kind, present -> PlainUndo.ofDeleted(deleted, present, trace));
            }
        }
        Purpose purpose = lines.stream().anyMatch(Group::isOfSingleKeys) ? Purpose.UNDO_DELETION : Purpose.RECREATE;
        return planner(purpose, lines.stream().mapToLong(Group::firstRevision).min().orElseThrow(), objects);
    }

    private Planning planner(Purpose purpose, long firstRevision, List<RestorePlan.Candidate> objects) {
        return writer -> writer.plan(new RestorePlan.Task(purpose, Optional.empty(), firstRevision, objects), interpretation.now());
    }

    private Planning collect(KeyValue version) {
        ByteString key = version.getKey();
        if (!filter.mayMatch(key) || !takes(List.of(version))) {
            throw refusal(StatusCode.FAILED_PRECONDITION, "the filter or the application excludes " + KeyPattern.word(key));
        }
        Kept wanted = new Kept(version.toBuilder().clearValue().build(), version::getValue);
        if (filter.objectKind(version).isPresent()) {
            return planner(Purpose.ROLL_BACK, 0, List.of(new RestorePlan.Candidate(key, filter.kind(version), List.of(wanted.until(Long.MAX_VALUE)))));
        }
        add(key, filter.kind(version), present -> new PlainUndo.Write(wanted, present.map(KeyValue::getModRevision).orElse(0L)));
        return _ -> List.of();
    }

    /** A time such as "5 minutes ago" means a later span when the command is repeated. That span may have only the writes of this undo, and revert them. */
    private void writeOrNameSpan(List<RestorePlan> objects, PlanWriter writer) throws InterruptedException {
        try {
            write(objects, writer);
        } catch (RefusedException refused) {
            throw revisions.map(span -> refusal(refused.refusal().code(), refused.refusal().text() + "; give the span as --revisions " + span.first() + "-"
                    + span.last() + " then, because a relative time moves")).orElse(refused);
        }
    }

    private void write(List<RestorePlan> objects, PlanWriter writer) throws InterruptedException {
        for (long read = 0; read < keys; read++) {
            writer.keys().countRead();
        }
        note("Created in the span, and left as they are" + (options.handling() == RestoreOptions.Handling.RAW ? "" : " without --delete-created"), created);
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
                && request.filter().kinds().isEmpty() && by.isEmpty()
                && filter.objectPrefixes().stream().allMatch(own -> filter.prefixes().stream().anyMatch(own::startsWith));
    }
}
