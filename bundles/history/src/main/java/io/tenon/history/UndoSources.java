package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.KeyRecovery.VersionOption;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.UndoRequest;
import io.tenon.api.history.UndoRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.memory.HeapAccount;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Chooses the sources of an undo. The member's own come first, because they are quick; the {@link SourceChain} is read if they lack something. Used
 * once, by one thread; blocks.
 */
final class UndoSources {
    /** How often a reading is tried if compactions interrupt it. */
    private static final int MAX_ATTEMPTS = 5;
    /** A compaction waits 30 seconds at most for the bin. */
    private static final Duration SAVING_TIMEOUT = Duration.ofSeconds(40);
    /** Lines that no one source has together are read one by one, and each reading takes a whole snapshot. */
    private static final int MAX_SEPARATE_LINES = 10;
    private static final long POLL_MILLIS = 20;

    private final Restoration.Member member;
    private final KeyHistory history;
    private final UndoFilter filter;
    private final ValueSpool spool;
    private final RestoreListener listener;
    private final SourceChain chain;
    private final List<String> unknown = new ArrayList<>();

    /** What an undo does with keys that went with their lease. The recycle bin never has these. */
    enum LeasedKeys { UNWANTED, LISTED, RESTORED }

    private interface Reading {
        void read(SpanReader reader) throws IOException;
    }

    UndoSources(Restoration.Member member, UndoFilter filter, ValueSpool spool, RestoreListener listener) {
        this.member = member;
        this.filter = filter;
        this.spool = spool;
        this.listener = listener;
        chain = new SourceChain(member, listener);
        history = member.records().recorder().earlier().interpretation().history();
    }

    /** Sentences on what the sources that were read lack. */
    List<String> unknown() {
        return List.copyOf(unknown);
    }

    /** The revisions of a span of time. The first is beyond the last if there are none. */
    Revisions revisions(UndoRequest.Span span) throws InterruptedException {
        Instant now = Instant.now();
        if (span.since().isAfter(span.until().orElse(now)) || span.since().isAfter(now)) {
            throw Refusal.of(StatusCode.INVALID_ARGUMENT, "the span begins after its end, or in the future").asException();
        }
        // The newest revisions may have no recorded time yet.
        Optional<Instant> until = span.until().filter(time -> time.isBefore(now.minusSeconds(1)));
        return new Revisions(revisionAt(span.since().minusSeconds(1)) + 1, until.isPresent() ? lastRevisionIn(until.get()) : history.revision());
    }

    /** The keyspace tells its revisions once a second, so a write of the last second may be recorded in the next one. */
    private long lastRevisionIn(Instant second) throws InterruptedException {
        long recorded = revisionAt(second);
        return Math.max(recorded, member.records().times().lookup().revision(second.plusSeconds(1)).orElse(recorded));
    }

    private long revisionAt(Instant time) throws InterruptedException {
        RevisionTimes.Lookup times = member.records().times().lookup();
        OptionalLong recorded = times.revision(time);
        if (recorded.isPresent()) {
            return recorded.getAsLong();
        }
        if (times.isBeforeFirstWrite(time)) {
            return 1;
        }
        String nearest = times.nearest(time).stream().map(known -> local(known.isAfter(time) ? known.plusSeconds(1) : known))
                .collect(Collectors.joining(" and "));
        String reason = "this member did not record the revisions at " + local(time)
                + (nearest.isEmpty() ? "" : "; the nearest times that it knows: " + nearest);
        return chain.<Optional<Long>>fromBackup(archive -> {
            try (HistoryArchive.Keys keys = archive.keysAt(time, KeyPrefix.UNBOUNDED, listener::onReading)) {
                if (!keys.warnings().isEmpty()) {
                    throw new IOException(String.join("; ", keys.warnings()));
                }
                return Optional.of(keys.revision()).filter(revision -> archive.covers(revision, revision + 1));
            }
        }).flatMap(found -> found).orElseThrow(() -> Refusal.of(StatusCode.OUT_OF_RANGE, reason + chain.failures().stream().map(failure -> "; " + failure)
                .collect(Collectors.joining()) + ". Ask another member, or give --revisions").asException());
    }

    private static String local(Instant time) {
        return LocalDateTime.ofInstant(time, ZoneId.systemDefault()).toString();
    }

    SpanReader read(Revisions span, LeasedKeys leased) throws InterruptedException, IOException {
        SpanReader own = read(span, SpanReader::readFromMember);
        boolean lacksLeased = own.compactedPart().isPresent() && leased != LeasedKeys.UNWANTED;
        if (lacksLeased || own.compactedPart().isPresent() && !own.unknown().isEmpty()) {
            Optional<SpanReader> replayed = chain.replay(own.compactedPart().get(), source -> {
                SpanReader reader = read(span, empty -> empty.readFrom(source.replay()));
                announce(source.kind(), source.name(), reader.usesHistory());
                return reader;
            });
            if (replayed.isPresent()) {
                unknown.addAll(replayed.get().unknown());
                return replayed.get();
            }
        }
        unknown.addAll(own.unknown());
        // Without any other change, the operator probably looks for those keys.
        if (lacksLeased && (leased == LeasedKeys.RESTORED || unknown.isEmpty() && own.traces().all().isEmpty())) {
            unknown.add("the recycle bin has no keys that went with their lease, and no backup has the revisions " + span.first() + "-"
                    + own.compactedPart().get().last());
        } else if (lacksLeased) {
            listener.onNote("Keys that went with their lease up to revision " + own.compactedPart().get().last()
                    + " are neither restored nor listed, because the recycle bin does not have them.");
        }
        if (lacksLeased && unknown.isEmpty()) {
            chain.failures().forEach(failure -> listener.onNote("Besides, " + failure + "."));
        } else {
            unknown.addAll(chain.failures());
        }
        long purged = member.records().bin().purgedRevision();
        if (purged >= span.first()) {
            listener.onNote("A purge has removed values from the recycle bin, which then reached to revision " + purged
                    + ". Deletions and changes of the purged keys up to that revision are not undone.");
        }
        announce(own.compactedPart().isPresent() ? RestoreOrigin.Kind.BIN : RestoreOrigin.Kind.HISTORY, own.usesHistory());
        return own;
    }

    /** @throws RefusedException no change of the span is known to be the client's, whose name may be mistyped */
    ClientChanges read(Undoing.ByClient by, Revisions span, SpanReader reader) throws InterruptedException {
        long last = Math.max(span.last(), reader.traces().all().stream().mapToLong(KeyTrace::lastDeletion).max().orElse(0));
        SpanAuthors authors = new SpanAuthors(by.authors(), by.client(), new Revisions(span.first(), last), listener::onReading);
        if (!authors.hasClient()) {
            throw Refusal.of(StatusCode.NOT_FOUND, "nothing was changed, because no change in the revisions " + span.first() + "-" + span.last()
                    + " is known to be of " + word(by.client()) + (authors.others().isEmpty() ? "" : "; the audit logs name "
                    + authors.others().stream().map(UndoSources::word).collect(Collectors.joining(", ")))
                    + authors.gaps().stream().map(gap -> "; " + gap).collect(Collectors.joining())).asException();
        }
        ClientChanges changes = new ClientChanges(history, span, authors, member.node().leases());
        if (reader.compactedPart().isPresent() && chain.replay(reader.compactedPart().get(), source -> {
            changes.readHidden(reader.traces().all(), source.replay(), reader.compactedPart().orElseThrow());
            return source;
        }).isEmpty()) {
            chain.failures().stream().filter(failure -> !unknown.contains(failure)).toList().forEach(unknown::add);
        }
        return changes;
    }

    private static String word(String client) {
        return KeyPattern.word(ByteString.copyFromUtf8(client));
    }

    private SpanReader read(Revisions span, Reading reading) throws InterruptedException, IOException {
        for (int attempt = 1;; attempt++) {
            awaitSaved();
            SpanReader reader = new SpanReader(member.records(), span, filter, new KeyTraces(spool, HeapAccount.taskBytes()));
            try {
                reading.read(reader);
                return reader;
            } catch (RefusedException refused) {
                if (!refused.refusal().equals(Refusals.COMPACTED) || attempt == MAX_ATTEMPTS) {
                    throw refused;
                }
            }
        }
    }

    /** While the bin saves the values of a compaction, neither it nor the history has all of them. After the timeout they are reported as a gap. */
    private void awaitSaved() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SAVING_TIMEOUT.toNanos();
        while (history.deletedFrom() <= history.compactRevision() && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    KeyTraces read(List<Group> lines) throws InterruptedException, IOException {
        KeyTraces traces = new KeyTraces(spool, HeapAccount.taskBytes());
        LineReader reader = new LineReader(member.records(), lines, filter, traces);
        reader.readFromMember();
        boolean usesHistory = reader.revisions().last() >= history.deletedFrom();
        List<Group> lacking = new ArrayList<>(reader.incomplete());
        Map<String, RestoreOrigin.Kind> used = new LinkedHashMap<>();
        if (!lacking.isEmpty() && replay(reader, lacking, used)) {
            lacking.clear();
        } else if (lacking.size() > 1 && lacking.size() <= MAX_SEPARATE_LINES) {
            for (Group line : List.copyOf(lacking)) {
                if (replay(reader, List.of(line), used)) {
                    lacking.remove(line);
                }
            }
        }
        traces.addUnmarked(member.records().recorder().earlier(), filter::phase);
        lacking.forEach(line -> unknown.add("the member lacks " + reader.missingKeys(line) + " of the " + line.keys() + " values of line " + line.number()
                + "; try another member, or 'undelete " + line.number() + "' for the state of an older snapshot"));
        unknown.addAll(lacking.isEmpty() ? List.of() : chain.failures());
        used.forEach((name, kind) -> announce(kind, name, usesHistory));
        if (used.isEmpty() && (lacking.isEmpty() || !traces.all().isEmpty())) {
            announce(reader.revisions().first() < history.deletedFrom() ? RestoreOrigin.Kind.BIN : RestoreOrigin.Kind.HISTORY, usesHistory);
        }
        return traces;
    }

    /** Returns whether one source has had all of these lines, and adds its name to the used ones. */
    private boolean replay(LineReader reader, List<Group> lines, Map<String, RestoreOrigin.Kind> used) throws InterruptedException {
        Revisions lacking = reader.lacking(lines);
        return chain.replay(lacking, source -> {
            reader.readFrom(source.replay(), lacking);
            used.put(source.name(), source.kind());
            return source;
        }).isPresent();
    }

    private void announce(RestoreOrigin.Kind kind, boolean usesHistory) {
        announce(kind, kind == RestoreOrigin.Kind.BIN ? "the recycle bin" : "the continuous backup", usesHistory);
    }

    private void announce(RestoreOrigin.Kind kind, String name, boolean usesHistory) {
        listener.onOrigin(RestoreOrigin.exact(kind));
        listener.onNote("The values come from " + (kind == RestoreOrigin.Kind.HISTORY ? "" : name + (usesHistory ? " and " : ""))
                + (kind == RestoreOrigin.Kind.HISTORY || usesHistory ? "the store's history." : "."));
    }

    /** @throws RefusedException no source has it, or it is a deletion */
    KeyValue read(UndoRequest.Version wanted) throws InterruptedException {
        Optional<KeyValue> inHistory = history.retainedBefore(wanted.key(), wanted.revision() + 1).map(NodeRequests::parse)
                .filter(kv -> kv.getModRevision() == wanted.revision());
        if (inHistory.isPresent()) {
            announce(RestoreOrigin.Kind.HISTORY, true);
            return inHistory.get();
        }
        Optional<KeyValue> found = find(wanted, new KeyVersions(history, member.records(), wanted.key(), Integer.MAX_VALUE - 1)
                .list(EnumSet.of(VersionOption.RECYCLE_BIN)));
        RestoreOrigin.Kind source = found.isPresent() ? RestoreOrigin.Kind.BIN : RestoreOrigin.Kind.BACKUP;
        if (found.isEmpty() && member.archive().isPresent()) {
            found = find(wanted, ArchivedKeys.read(() -> member.archive().get().versions(wanted.key(), Integer.MAX_VALUE, listener::onReading)));
        }
        KeyValue version = found.orElseThrow(() -> Refusal.of(StatusCode.NOT_FOUND, "no source has a value of " + KeyPattern.word(wanted.key())
                + " that was written in revision " + wanted.revision()).asException());
        announce(source, false);
        return version;
    }

    private static Optional<KeyValue> find(UndoRequest.Version wanted, List<KeyVersion> versions) {
        return versions.stream().filter(version -> version.revision() == wanted.revision()).findFirst().flatMap(version -> version.value()
                .map(value -> KeyValue.newBuilder().setKey(wanted.key()).setValue(value).setLease(version.lease()).setModRevision(wanted.revision()).build()));
    }
}
