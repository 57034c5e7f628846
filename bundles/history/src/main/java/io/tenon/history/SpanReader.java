package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.Phase;
import io.tenon.spi.state.Change;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/**
 * Collects the keys of a span of revisions: from the keyspace's history after the last compaction, and before it from the recycle bin or from the continuous
 * backup (ADR 67). Used once, by one thread; blocks.
 */
final class SpanReader {
    private static final int PAGE_REVISIONS = 1_000;
    private static final long PAGE_BYTES = 1 << 20;

    private final RecorderThread.Opened records;
    private final Interpretation interpretation;
    private final KeyHistory history;
    private final Revisions span;
    private final UndoFilter filter;
    private final KeyTraces traces;
    /** The history has the state of this revision, and all later ones. */
    private final long compacted;
    private final Set<String> unknown = new LinkedHashSet<>();
    /** The keys of which the bin has withheld a version that the span needs. */
    private final Set<ByteString> withheld = new HashSet<>();
    private List<CompleteRevisions.Span> changeGaps = List.of();
    /** Whether an object was written between the start of the span and the compaction. */
    private boolean hasWrittenObjects;
    /** Whether the bin may lack deletions of the span. */
    private boolean lacksDeletions;

    SpanReader(RecorderThread.Opened records, Revisions span, UndoFilter filter, KeyTraces traces) {
        this.records = records;
        this.span = span;
        this.filter = filter;
        this.traces = traces;
        interpretation = records.recorder().earlier().interpretation();
        history = interpretation.history();
        compacted = Math.max(history.compactRevision(), span.first() - 1);
    }

    KeyTraces traces() {
        return traces;
    }

    /** Sentences on the changes that the sources lack. */
    List<String> unknown() {
        return List.copyOf(unknown);
    }

    /** False if another source may have more. */
    boolean hasAllValues() {
        return unknown.isEmpty() && traces.all().stream().flatMap(trace -> trace.lostWithLease().stream()).noneMatch(key -> filter.matches(List.of(key)));
    }

    /** Whether a key that seems to be new may have been deleted and created again. */
    boolean mayHaveExisted(KeyValue created) {
        return lacksDeletions && created.getCreateRevision() > span.first();
    }

    /** The part of the span that the keyspace's history lacks. */
    Optional<Revisions> compactedPart() {
        return compacted < span.first() ? Optional.empty() : Optional.of(new Revisions(span.first(), Math.min(span.last(), compacted)));
    }

    /** Whether a version may have other content than the key had at the start or the end of these revisions, which end with the span. */
    boolean isUncertain(KeyTrace trace, Revisions part) {
        boolean isObject = trace.newest(span).flatMap(newest -> filter.objectKind(newest.read())).isPresent();
        return withheld.contains(trace.key()) || isUncertain(trace, part.first() - 1, isObject)
                || trace.finalDeletion(span) == 0 && isUncertain(trace, span.last(), isObject);
    }

    /** The bin skips versions of objects that differ only in their status, and has no replaced values of other keys. */
    private boolean isUncertain(KeyTrace trace, long revision, boolean isObject) {
        return trace.at(revision).filter(kept -> kept.revision() > revision
                && (!isObject || changeGaps.stream().anyMatch(gap -> gap.from() <= kept.revision() && gap.to() > revision))).isPresent();
    }

    /** @throws RefusedException {@link Refusals#COMPACTED} if a compaction has come meanwhile */
    void readFromMember() throws IOException {
        readHistory();
        if (compactedPart().isPresent()) {
            readBin(compactedPart().get());
        }
        readEnd();
        LateDeletions late = new LateDeletions();
        late.readFromMember(span.last() + 1);
        if (late.lastRevision > span.last() && compacted > span.last()) {
            reportGaps("deletions that began in the span", records.bin().gaps(span.last() + 1, Math.min(compacted, late.lastRevision)));
        }
        traces.addUnmarked(records.recorder().earlier(), filter::phase);
        if (compactedPart().isPresent() && unknown.isEmpty() && traces.all().stream()
                .anyMatch(trace -> !withheld.contains(trace.key()) && isUncertain(trace, span) && filter.matches(trace, span))) {
            unknown.add("the member has no overwritten values of plain keys up to its compaction at revision " + compacted
                    + ", so it cannot tell what the span has done to the keys that the conflicts name");
        }
        if (withheld.stream().anyMatch(key -> filter.matches(traces.trace(key), span))) {
            unknown.add("the recycle bin keeps no replaced values of unencrypted Secrets, and the history was compacted at revision " + compacted
                    + ", so the Secrets that the conflicts name are not set back");
        }
    }

    /** As {@link #readFromMember}, with another source in the place of the bin. */
    void readFrom(SourceChain.Replay source) throws IOException {
        readHistory();
        readEnd();
        new ArchivedSpan(traces, compactedPart().orElseThrow(), filter::phase).read(source, new ArchivedSpan.Writes() {
            @Override
            public boolean takesPut(ByteString key) {
                return filter.mayMatch(key);
            }

            @Override
            public boolean takesDeletion(long revision, ByteString key) {
                return filter.mayMatch(key);
            }
        }, span.last());
        LateDeletions late = new LateDeletions();
        long archived = Math.min(late.lastRevision, compacted);
        if (archived > span.last()) {
            new ArchivedSpan(traces, new Revisions(span.last() + 1, archived), filter::phase).read(source, late, archived);
        }
        late.readFromMember(span.last() + 1);
        late.reportUnrecorded();
        traces.addUnmarked(records.recorder().earlier(), filter::phase);
    }

    /** Adds the keys that an action of the span has deleted since the first reading, and returns them. */
    List<KeyTrace> readNewDeletions() throws IOException {
        Set<KeyTrace> known = traces.all().stream().filter(trace -> trace.lastDeletion() > 0).collect(Collectors.toSet());
        new LateDeletions().readFromMember(span.last() + 1);
        return traces.all().stream().filter(trace -> trace.lastDeletion() > 0 && !known.contains(trace)).toList();
    }

    /** Collects the objects from before the span that anyone has deleted since a later revision, apart from those that are made again. */
    void readOlderObjects(long deletedFrom, KeyTraces deleted) throws IOException {
        readDeleted(deletedFrom, history.revision(), (version, revision) -> {
            if (version.getCreateRevision() < span.first() && filter.objectKind(version).isPresent() && !interpretation.isExpendable(version)
                    && filter.matches(List.of(version))) {
                deleted.add(version, revision).deleteAt(revision);
            }
        });
        deleted.addUnmarked(records.recorder().earlier(), filter::phase);
    }

    private void readHistory() {
        for (KeyHistory.Place from = KeyHistory.Place.of(compacted + 1); from.revision() <= span.last();) {
            KeyHistory.Page page = history.read(from, PAGE_REVISIONS, PAGE_BYTES);
            for (KeyHistory.Revision revision : page.revisions()) {
                if (revision.revision() <= span.last()) {
                    revision.changes().stream().filter(change -> filter.mayMatch(change.key())).forEach(change -> add(change, revision.revision()));
                }
            }
            from = page.next();
        }
    }

    private void add(Change change, long revision) {
        KeyTrace trace = traces.trace(change.key());
        boolean isDeletion = change.type() == Change.Type.DELETE;
        if (isDeletion || !trace.hasReplaced(compacted + 1, revision)) {
            Optional<KeyValue> replaced = interpretation.before(revision).get(trace.key());
            replaced.ifPresent(version -> traces.add(version, revision));
            replaced.filter(_ -> isDeletion).ifPresent(_ -> trace.deleteAt(revision));
        }
    }

    /** Adds the versions that the keyspace has at the end of the span, or at the compaction if that came later. */
    private void readEnd() {
        long next = Math.max(span.last(), compacted) + 1;
        for (KeyTrace trace : traces.all()) {
            interpretation.before(next).get(trace.key()).ifPresent(version -> traces.add(version, next));
        }
        if (history.compactRevision() > compacted) {
            throw Refusals.COMPACTED.asException();
        }
    }

    private void readBin(Revisions part) throws IOException {
        readDeleted(part.first(), part.last(), (version, revision) -> traces.add(version, revision).deleteAt(revision));
        if (filter.mayMatchObjects()) {
            records.recorder().changes().inBin(part.first(), part.last(), (version, revision) -> {
                if (filter.mayMatch(version.getKey())) {
                    traces.add(version, revision);
                }
            }, (version, _) -> {
                if (filter.mayMatch(version.getKey()) && version.getCreateRevision() < span.first()) {
                    withheld.add(traces.trace(version.getKey()).key());
                }
            });
        }
        findUnsavedWrites();
        ObjLongConsumer<KeyValue> next = (version, revision) -> traces.find(version.getKey())
                .filter(trace -> !trace.hasReplaced(span.last() + 1, revision)).ifPresent(_ -> traces.add(version, revision));
        if (compacted > span.last()) {
            readDeleted(span.last() + 1, compacted, (version, revision) -> {
                noteUnsavedWrite(version);
                next.accept(version, revision);
            });
            records.recorder().changes().inBin(span.last() + 1, compacted, next, (version, _) -> traces.find(version.getKey())
                    .filter(_ -> version.getCreateRevision() <= span.last()).ifPresent(trace -> withheld.add(trace.key())));
        }
        reportGaps("deletions", records.bin().gaps(part.first(), part.last()));
        if (!filter.isForObjects()) {
            readLeased();
        }
        records.recorder().purges().lastRevisionOfValues(span, filter.prefixes()).ifPresent(last ->
                unknown.add("a purge has removed values that keys had up to revision " + last + ", so their deletions and changes cannot be undone"));
        lacksDeletions = !unknown.isEmpty();
        if (filter.mayMatchObjects() && hasObjects()) {
            changeGaps = records.recorder().changes().bin().gaps(part.first(), compacted);
            reportGaps("changes of objects", changeGaps);
        }
    }

    /** Finds the keys from before the span that have gone with their lease: in the span, or later if the span may have changed them. */
    private void readLeased() throws IOException {
        RecycleBin names = records.recorder().leasedNames();
        try (RecycleBin.Values ended = names.read(KeyHistory.Place.of(span.first()), compacted)) {
            ended.forEachRemaining(deleted -> {
                KeyValue last = DeletionRecorder.keyValue(deleted);
                if (last.getCreateRevision() < span.first() && filter.mayMatch(last.getKey())
                        && (deleted.place().revision() <= span.last() || last.getModRevision() >= span.first())) {
                    traces.trace(last.getKey()).loseWithLease();
                }
            });
        }
        if (unknown.isEmpty()) {
            reportGaps("keys that went with their lease", names.gaps(span.first(), compacted));
        }
    }

    /** The bin follows no changes in a keyspace that the application does not use. */
    private boolean hasObjects() {
        return hasWrittenObjects || interpretation.current().get().isEmpty() || !interpretation.followed().isEmpty()
                || traces.all().stream().flatMap(trace -> trace.newest(span).stream()).anyMatch(newest -> filter.objectKind(newest.read()).isPresent());
    }

    private void reportGaps(String what, List<CompleteRevisions.Span> gaps) {
        if (!gaps.isEmpty()) {
            unknown.add("the recycle bin may lack " + what + " in the revisions " + gaps.stream().limit(5).map(gap -> gap.from() + "-" + gap.to())
                    .collect(Collectors.joining(", ")) + (gaps.size() > 5 ? " and " + (gaps.size() - 5) + " more ranges" : ""));
        }
    }

    /** The bin has no record of a creation, nor of a write to a plain key. */
    private void findUnsavedWrites() {
        KeyInterpreter.KeyReader keys = interpretation.before(compacted + 1);
        for (ByteString prefix : filter.prefixes()) {
            interpretation.read(RangeRequest.newBuilder().setKey(KeyPrefix.first(prefix)).setRangeEnd(KeyPrefix.end(prefix)).setRevision(compacted)
                    .setMinModRevision(span.first()).setKeysOnly(true), written -> {
                        if (filter.mayMatch(written.getKey())) {
                            keys.get(written.getKey()).ifPresent(this::noteUnsavedWrite);
                        }
                    });
        }
    }

    /** @param version the last one of its key before a deletion or the compaction */
    private void noteUnsavedWrite(KeyValue version) {
        if (version.getModRevision() < span.first() || version.getCreateRevision() > span.last()) {
            return;
        }
        boolean isObject = filter.objectKind(version).isPresent();
        hasWrittenObjects |= isObject && version.getVersion() > 1;
        if (!isObject || version.getCreateRevision() >= span.first()) {
            traces.trace(version.getKey());
        }
    }

    private void readDeleted(long from, long to, ObjLongConsumer<KeyValue> visitor) throws IOException {
        try (DeletedValues values = new DeletedValues(history, records.bin(), from, to)) {
            values.forEachRemaining(deleted -> {
                KeyValue version = DeletionRecorder.keyValue(deleted);
                if (filter.mayMatch(version.getKey())) {
                    visitor.accept(version, deleted.place().revision());
                }
            });
        }
    }

    /** The deletions after the span that belong to it: those of the actions that began in it, and of the objects that were marked in it. */
    private final class LateDeletions implements ArchivedSpan.Writes {
        private final GroupIndex index = records.recorder().index();
        private final Set<Long> numbers = new HashSet<>();
        /** The marked objects whose deletion was not found yet, and for those that it was, its revision. */
        private final Map<ByteString, Long> marked = new HashMap<>();
        private long lastRevision;

        LateDeletions() {
            for (KeyTrace trace : traces.all()) {
                if (isMarked(trace, span.last()) && !isMarked(trace, span.first() - 1)) {
                    marked.put(trace.key(), 0L);
                }
            }
            Set<ByteString> titles = new HashSet<>(marked.keySet());
            for (Group group : records.recorder().groups().stream().sorted(Comparator.comparingLong(Group::firstRevision)).toList()) {
                if (group.cause().isPresent() && group.firstRevision() >= span.first()
                        && (group.titleKey().filter(titles::remove).isPresent() || group.firstRevision() <= span.last())) {
                    numbers.add(group.number());
                    lastRevision = Math.max(lastRevision, group.lastRevision());
                }
            }
        }

        /** The member has no lines of the deletions before its start or before a recovery, and so does not know what went with a marked object. */
        void reportUnrecorded() {
            traces.all().stream().map(KeyTrace::key).filter(key -> marked.getOrDefault(key, -1L) == 0)
                    .filter(key -> compacted > span.last() && interpretation.before(compacted + 1).get(key)
                            .filter(version -> version.getCreateRevision() <= span.last()).isEmpty()).findFirst()
                    .ifPresent(key -> unknown.add(KeyPattern.word(key) + " was still being deleted at the end of the span, and this member has no record of "
                            + "the objects that went with it later; give a later --until"));
        }

        private boolean isMarked(KeyTrace trace, long revision) {
            return trace.at(revision).filter(kept -> filter.phase(kept.read()) == Phase.BEING_DELETED).isPresent();
        }

        @Override
        public boolean takesPut(ByteString key) {
            return false;
        }

        @Override
        public boolean takesDeletion(long revision, ByteString key) {
            marked.replace(key, 0L, revision);
            return marked.getOrDefault(key, 0L) == revision
                    || filter.mayMatch(key) && index.find(revision, key).filter(group -> numbers.contains(group.number())).isPresent();
        }

        void readFromMember(long from) throws IOException {
            readDeleted(from, history.revision(), (version, revision) -> {
                if (takesDeletion(revision, version.getKey())) {
                    if (traces.find(version.getKey()).isEmpty() && compacted < span.first()) {
                        interpretation.before(span.first()).get(version.getKey()).ifPresent(before -> traces.add(before, span.last() + 1));
                    }
                    traces.add(version, revision).deleteAt(revision);
                } else {
                    traces.noteOtherDeletion(version.getKey(), revision);
                }
            });
            records.recorder().visitLeased(from, traces::noteOtherDeletion);
        }
    }
}
