package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.KeyRecovery.VersionOption;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreOrigin.Kind;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.memory.HeapAccount;
import io.tenon.commands.KeyPattern;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.history.ScheduledSnapshots.Saved;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Chooses the sources of every restore, names them, and keeps track of what they lack. The member's own come first, because they are quick: the keyspace's
 * history with the recycle bin. Then follows the {@link SourceChain}, and last an older snapshot, which is inexact. A past state or one deletion is
 * {@link Opened} as a stream; a span or several deletions are read into {@link KeyTraces}. Used once, by one thread; blocks.
 */
final class SourceChoice {
    /** How often a reading is tried if compactions interrupt it. */
    private static final int MAX_ATTEMPTS = 5;
    /** A compaction waits 30 seconds at most for the bin. */
    private static final Duration SAVING_TIMEOUT = Duration.ofSeconds(40);
    /** Lines that no one source has together are read one by one, and each reading takes a whole snapshot. */
    private static final int MAX_SEPARATE_LINES = 10;
    private static final long POLL_MILLIS = 20;
    private static final String BACKUP = "the continuous backup";
    private static final String HISTORY = "the store's history";
    private static final String OTHER_HISTORY = ". It may be of an ABANDONED HISTORY, with values that this cluster never had: it does not fit this member's "
            + "record of times, so it may be from before the cluster was restored or recovered";

    private final Restoration.Member member;
    private final KeyHistory history;
    private final UndoFilter filter;
    private final ValueSpool spool;
    private final RestoreListener listener;
    private final SourceChain chain;
    private final List<String> unknown = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private UnreadDeletions unread = UnreadDeletions.NONE;
    private LongSupplier gone = () -> 0;

    private interface Reading {
        void read(SpanReader reader) throws IOException;
    }

    /**
     * The keys of a source.
     *
     * @param name empty if it has no values
     */
    record Opened(PastKey.Source keys, Closeable resource, RestoreOrigin origin, Optional<String> name) implements Closeable {

        Opened(PastKey.Source keys, Closeable resource, Kind kind, String name) {
            this(keys, resource, RestoreOrigin.exact(kind), Optional.of(name));
        }

        @Override
        public void close() throws IOException {
            resource.close();
        }
    }

    SourceChoice(Restoration.Member member, UndoFilter filter, ValueSpool spool, RestoreListener listener) {
        this.member = member;
        this.filter = filter;
        this.spool = spool;
        this.listener = listener;
        chain = new SourceChain(member, listener);
        history = member.records().recorder().earlier().interpretation().history();
    }

    /** After the last key: sentences on what the sources lack. */
    List<String> unknown() {
        return Stream.concat(unknown.stream(), Stream.of(gone()).filter(keys -> keys > 0)
                .map(keys -> "this member no longer has " + keys + " of the deleted values; try another member")).toList();
    }

    /** After the last key of a streamed deletion: how many of its keys the source lacks. */
    long gone() {
        return gone.getAsLong();
    }

    /** About the sources that were read, and those that have failed. */
    List<String> warnings() {
        return Stream.concat(warnings.stream(), chain.failures().stream()).distinct().toList();
    }

    /** The later deletions that the sources have not shown. */
    UnreadDeletions unread() {
        return unread;
    }

    void announce(RestoreOrigin origin, String name) {
        listener.onOrigin(origin);
        listener.onNote("The values come from " + name + ".");
    }

    /** Names a source of compacted revisions, or the keyspace's history if it has all of them. */
    private void announce(Kind kind, String name, Revisions read) {
        boolean isCompacted = read.first() <= history.compactRevision();
        announce(RestoreOrigin.exact(isCompacted ? kind : Kind.HISTORY),
                !isCompacted ? HISTORY : name + (read.last() > history.compactRevision() ? " and " + HISTORY : ""));
    }

    /** The keys with a prefix in a snapshot file that the operator has named. */
    Opened in(RestoreRequest.Backup backup, ByteString prefix, Predicate<KeyValue> wanted) throws IOException {
        BackupKeys keys = open(backup.file(), BackupKeys.newest(prefix, Long.MAX_VALUE, wanted));
        return new Opened(() -> keys.next().map(PastKey::new), keys, Kind.SNAPSHOT, "the snapshot " + backup.file());
    }

    private BackupKeys open(Path snapshot, BackupKeys.RowChoice choice) throws IOException {
        BackupKeys keys = BackupKeys.open(snapshot, member.access(), choice);
        warnings.addAll(keys.warnings());
        return keys;
    }

    /**
     * The keys with a prefix at a time.
     *
     * @param wanted chooses keys of a snapshot, whose names are in the heap
     */
    Opened at(Instant time, ByteString prefix, Predicate<KeyValue> wanted) throws InterruptedException {
        RevisionTimes.Lookup times = member.records().times().lookup();
        OptionalLong revision = time.isBefore(Instant.now().minusSeconds(1)) ? times.revision(time) : OptionalLong.of(history.revision());
        Optional<Opened> exact = revision.isPresent() ? exact(revision.getAsLong(), prefix, wanted)
                : chain.fromBackup(archive -> pastKeys(archive, time, prefix));
        if (exact.isPresent()) {
            return exact.get();
        }
        if (revision.isEmpty()) {
            chain.addFailure(unrecorded(time, times));
        }
        return older(saved -> !saved.time().isAfter(time) && (!saved.isOwn() || saved.lastRevision() <= revision.orElse(Long.MAX_VALUE)), prefix, wanted)
                .orElseThrow(() -> revision.isPresent() ? compacted(revision.getAsLong()) : refusal(chain.failures()));
    }

    /** As {@link #at(Instant, ByteString, Predicate)}, by a revision. */
    Opened at(long revision, ByteString prefix, Predicate<KeyValue> wanted) throws InterruptedException {
        Optional<Opened> exact = exact(revision, prefix, wanted);
        return exact.isPresent() ? exact.get() : older(saved -> saved.isBefore(revision), prefix, wanted).orElseThrow(() -> compacted(revision));
    }

    private RefusedException compacted(long revision) {
        return refusal(Stream.of(List.of("a compaction has removed the state of that time (revision " + revision + ", the history begins at "
                + history.compactRevision() + ")"), chain.failures(),
                List.of("'deleted' lists deletions that can still be undone, and --from takes a snapshot"))
                .flatMap(List::stream).toList());
    }

    private static RefusedException refusal(List<String> reasons) {
        return Refusal.of(StatusCode.OUT_OF_RANGE, String.join("; ", reasons)).asException();
    }

    private Optional<Opened> exact(long revision, ByteString prefix, Predicate<KeyValue> wanted) throws InterruptedException {
        if (revision >= history.compactRevision()) {
            try {
                PastKeys past = new PastKeys(member.node().read(prefix, revision));
                return Optional.of(new Opened(() -> past.next().map(PastKey::new), past::close, Kind.HISTORY, HISTORY + ", at revision " + revision));
            } catch (RefusedException refused) {
                // A compaction may have come since the comparison.
                if (!refused.refusal().equals(Refusals.COMPACTED)) {
                    throw refused;
                }
            }
        }
        Optional<Opened> archived = chain.fromBackup(archive -> pastKeys(archive.keysAt(revision, prefix, listener::onReading), warnings));
        return archived.isPresent() ? archived : chain.fromSnapshot(saved -> saved.has(revision), saved -> {
            BackupKeys keys = open(saved.file(), BackupKeys.newest(prefix, revision, wanted));
            return new Opened(() -> keys.next().map(PastKey::new), keys, Kind.SNAPSHOT,
                    "the snapshot " + saved.file() + ", which still has revision " + revision);
        });
    }

    /** A backup that lags answers every later time with its last state, and its warnings may mean that it has chosen a wrong revision. */
    private Opened pastKeys(HistoryArchive archive, Instant time, ByteString prefix) throws IOException {
        HistoryArchive.Keys found = archive.keysAt(time, prefix, listener::onReading);
        if (found.revision() < history.revision() && !archive.covers(found.revision(), found.revision() + 1)) {
            unknown.add("the backup has no revision after " + found.revision() + " yet, so it may lack changes made before that time");
        }
        return pastKeys(found, unknown);
    }

    /** @param remarks gets the warnings of the backup */
    private static Opened pastKeys(HistoryArchive.Keys found, List<String> remarks) {
        ArchivedKeys keys = new ArchivedKeys(found, _ -> false);
        remarks.addAll(found.warnings());
        return new Opened(keys, keys, Kind.BACKUP, BACKUP + ", at revision " + found.revision());
    }

    private Optional<Opened> older(Predicate<Saved> fits, ByteString prefix, Predicate<KeyValue> wanted) throws InterruptedException {
        return chain.fromSnapshot(fits, saved -> {
            BackupKeys keys = open(saved.file(), BackupKeys.newest(prefix, saved.lastRevision(), wanted));
            return inexact(saved, keys, () -> keys.next().map(PastKey::new), "no source has the state that was asked for. This is the older state of "
                    + saved.state() + ", without the changes made after it" + (saved.isOwn() ? "" : OTHER_HISTORY));
        });
    }

    private Opened inexact(Saved saved, BackupKeys file, PastKey.Source keys, String warning) {
        warnings.addFirst("NOT EXACT: " + warning);
        return new Opened(keys, file, new RestoreOrigin(Kind.SNAPSHOT, OptionalLong.of(saved.lastRevision())),
                Optional.of("the older snapshot " + saved.file()));
    }

    /**
     * The keys of a deletion. If the member has only some of their values, and no other source has all, these are the ones that it has.
     *
     * @param mayBelong false for a key of an older snapshot that the deletion cannot have had
     */
    Opened deleted(Group group, Predicate<KeyValue> mayBelong, Handling handling) throws InterruptedException, IOException {
        UndeletedKeys own = new UndeletedKeys(history, member.records().bin(), member.records().recorder(), group);
        boolean isUsed = false;
        try {
            boolean hasAny = own.gone() < group.keys();
            boolean isInBackup = member.archive().filter(archive -> archive.covers(group.firstRevision() - 1, group.lastRevision())).isPresent();
            Optional<Opened> other = Optional.empty();
            boolean lacksLater = !unreadByMember(group.lastRevision(), _ -> false).doubts().isEmpty();
            if (isInBackup && (own.gone() > 0 || lacksLater) || !hasAny) {
                other = chain.fromBackup(archive -> deletedInBackup(archive, group));
            }
            if (own.gone() > 0 && other.isEmpty()) {
                other = chain.fromSnapshot(saved -> saved.has(group), saved -> deletedInSnapshot(saved, group));
            }
            if (!hasAny && other.isEmpty()) {
                other = chain.fromSnapshot(saved -> saved.isBefore(group.firstRevision()), saved -> deletedAfterSnapshot(saved, group, mayBelong));
            }
            if (other.isPresent()) {
                return other.get();
            }
            if (!hasAny && (isInBackup || chain.hasFailedSnapshot())) {
                throw refusal(Stream.concat(Stream.of("this member no longer has these values"), chain.failures().stream()).toList());
            }
            isUsed = true;
            return ofMember(own, group, own.goneButUnwanted(handling));
        } finally {
            if (!isUsed) {
                own.close();
            }
        }
    }

    private Opened ofMember(UndeletedKeys own, Group group, long unwanted) {
        long readable = history.deletedFrom();
        boolean usesBin = group.firstRevision() < readable && member.records().bin().has(group.firstRevision(), Math.min(group.lastRevision(), readable - 1));
        String name = !usesBin ? HISTORY : group.lastRevision() < readable ? "the recycle bin" : "the recycle bin and " + HISTORY;
        if (unwanted > 0) {
            warnings.add("the recycle bin has given up the values of " + unwanted + " objects that only --raw would restore, such as pods of controllers");
        }
        gone = () -> own.gone() - unwanted;
        unread = unreadByMember(group.lastRevision(), _ -> false);
        return new Opened(own, own, RestoreOrigin.exact(usesBin ? Kind.BIN : Kind.HISTORY), Optional.of(name).filter(_ -> own.gone() < group.keys()));
    }

    /** The deletions after a revision that the recycle bin lacks, except those that are undone. */
    private UnreadDeletions unreadByMember(long afterRevision, Predicate<Group> isAsked) {
        return UnreadDeletions.in(member.records().bin().gaps(afterRevision + 1, history.deletedFrom() - 1), member.records().recorder(), isAsked);
    }

    private Opened deletedInBackup(HistoryArchive archive, Group group) throws IOException {
        GroupIndex index = member.records().recorder().index();
        long compacted = Math.max(group.lastRevision(), history.compactRevision());
        HistoryArchive.Keys found = archive.deleted(new HistoryArchive.Deletion(group.firstRevision(), group.lastRevision(), compacted,
                (revision, key) -> index.contains(group, revision, key)), listener::onReading);
        ArchivedKeys keys = new ArchivedKeys(found, key -> isDeletedInHistory(key, group));
        warnings.addAll(found.warnings());
        gone = () -> Math.max(0, group.keys() - keys.count());
        // The backup may end earlier, and a compaction may have come while it was read.
        unread = found.revision() >= history.compactRevision() ? UnreadDeletions.NONE
                : UnreadDeletions.in(List.of(new CompleteRevisions.Span(found.revision() + 1, history.compactRevision())), member.records().recorder(),
                        _ -> false);
        return new Opened(keys, keys, Kind.BACKUP, BACKUP);
    }

    private boolean isDeletedInHistory(ByteString key, Group group) {
        return history.revisions(key).stream().anyMatch(later -> later.deleted() && later.revision() > group.lastRevision());
    }

    private Opened deletedInSnapshot(Saved saved, Group group) throws IOException {
        SnapshotDeletion deletion = new SnapshotDeletion(member.records().recorder().index(), group);
        BackupKeys keys = open(saved.file(), deletion);
        PastKey.Source source = unlessDeletedAgain(keys, group, deletion::isDeletedAgain);
        gone = () -> Math.max(0, group.keys() - keys.names().size());
        unread = unreadByMember(saved.lastRevision(), _ -> false);
        return new Opened(source, keys, Kind.SNAPSHOT, "the snapshot " + saved.file() + ", which still has the revisions of this deletion");
    }

    /** The record of a deletion has only its first and its last key, so the keys are those between them that are absent now. */
    private Opened deletedAfterSnapshot(Saved saved, Group group, Predicate<KeyValue> mayBelong) throws IOException {
        BackupKeys keys = open(saved.file(), BackupKeys.newest(group.prefix(), saved.lastRevision(), kv -> group.spans(kv.getKey())
                && mayBelong.test(kv) && history.revisions(kv.getKey()).stream().findFirst().map(KeyHistory.KeyRevision::deleted).orElse(true)));
        return inexact(saved, keys, unlessDeletedAgain(keys, group, _ -> false), "no source has this deletion of " + group.keys()
                + (group.keys() == 1 ? " key" : " keys") + ". These are the absent keys of its range in the older state of " + saved.state()
                + ". They lack the changes made after that, and may include keys that were deleted on purpose");
    }

    /** Reads the later deletions that the member has. Closes the keys if that fails. */
    private PastKey.Source unlessDeletedAgain(BackupKeys keys, Group group, Predicate<ByteString> isDeletedInSnapshot) throws IOException {
        Set<ByteString> later = new HashSet<>();
        Consumer<ByteString> note = key -> Optional.of(key).filter(keys.names()::contains).ifPresent(_ -> later.add(ByteString.copyFrom(key.toByteArray())));
        try (DeletedValues values = new DeletedValues(history, member.records().bin(), group.lastRevision() + 1, history.revision())) {
            values.forEachRemaining(deleted -> note.accept(DeletionRecorder.keyValue(deleted).getKey()));
            member.records().recorder().visitLeased(group.lastRevision() + 1, (key, _) -> note.accept(key));
        } catch (IOException | RuntimeException failure) {
            keys.close();
            throw failure;
        }
        return () -> keys.next().map(kv -> new PastKey(kv,
                () -> isDeletedInSnapshot.test(kv.getKey()) || later.contains(kv.getKey()) || isDeletedInHistory(kv.getKey(), group)));
    }

    /** The revisions of a span of time. The first is beyond the last if there are none. */
    Revisions revisions(RestoreRequest.Span span) throws InterruptedException {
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
        return chain.<Optional<Long>>fromBackup(archive -> {
            try (HistoryArchive.Keys keys = archive.keysAt(time, KeyPrefix.UNBOUNDED, listener::onReading)) {
                if (!keys.warnings().isEmpty()) {
                    throw new IOException(String.join("; ", keys.warnings()));
                }
                return Optional.of(keys.revision()).filter(revision -> archive.covers(revision, revision + 1));
            }
        }).flatMap(found -> found).orElseThrow(() -> Refusal.of(StatusCode.OUT_OF_RANGE, unrecorded(time, times)
                + chain.failures().stream().map(failure -> "; " + failure).collect(Collectors.joining())
                + ". Ask another member, or give --revisions").asException());
    }

    private static String unrecorded(Instant time, RevisionTimes.Lookup times) {
        String nearest = times.nearest(time).stream().map(known -> local(known.isAfter(time) ? known.plusSeconds(1) : known))
                .collect(Collectors.joining(" and "));
        return "this member did not record the revisions at " + local(time) + (nearest.isEmpty() ? "" : "; the nearest times that it knows: " + nearest);
    }

    private static String local(Instant time) {
        return LocalDateTime.ofInstant(time, ZoneId.systemDefault()).toString();
    }

    SpanReader read(Revisions span) throws InterruptedException, IOException {
        SpanReader own = read(span, SpanReader::readFromMember);
        if (own.compactedPart().isPresent() && !own.hasAllValues()) {
            Optional<SpanReader> replayed = chain.replay(own.compactedPart().get(), source -> {
                SpanReader reader = read(span, empty -> empty.readFrom(source.replay()));
                announce(source.kind(), source.name(), span);
                return reader;
            });
            if (replayed.isPresent()) {
                unknown.addAll(replayed.get().unknown());
                return replayed.get();
            }
        }
        unknown.addAll(own.unknown());
        announce(Kind.BIN, "the recycle bin", span);
        return own;
    }

    /** @throws RefusedException no change of the span is known to be the client's, whose name may be mistyped */
    ClientChanges read(String client, Revisions span, SpanReader reader) throws InterruptedException {
        long last = Math.max(span.last(), reader.traces().all().stream().mapToLong(KeyTrace::lastDeletion).max().orElse(0));
        SpanAuthors authors = new SpanAuthors(member.authors(), client, new Revisions(span.first(), last), listener::onReading);
        if (!authors.hasClient()) {
            throw Refusal.of(StatusCode.NOT_FOUND, "nothing was changed, because no change in the revisions " + span.first() + "-" + span.last()
                    + " is known to be of " + word(client) + (authors.others().isEmpty() ? "" : "; the audit logs name "
                    + authors.others().stream().map(SourceChoice::word).collect(Collectors.joining(", ")))
                    + authors.gaps().stream().map(gap -> "; " + gap).collect(Collectors.joining())).asException();
        }
        ClientChanges changes = new ClientChanges(history, span, authors, member.node().leases());
        if (reader.compactedPart().isPresent()) {
            chain.replay(reader.compactedPart().get(), source -> {
                changes.readHidden(reader.traces().all(), source.replay(), reader.compactedPart().orElseThrow());
                return source;
            });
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

    /** Empty for a single line of which no source has a wanted value: {@link #deleted} may still find an older state. */
    Optional<KeyTraces> read(List<Group> lines) throws InterruptedException, IOException {
        KeyTraces traces = new KeyTraces(spool, HeapAccount.taskBytes());
        LineReader reader = new LineReader(member.records(), lines, filter, traces);
        reader.readFromMember();
        List<Group> lacking = new ArrayList<>(reader.incomplete());
        Map<String, Kind> used = new LinkedHashMap<>();
        if (!lacking.isEmpty() && replay(reader, lacking, used)) {
            lacking.clear();
        } else if (lacking.size() > 1 && lacking.size() <= MAX_SEPARATE_LINES) {
            for (Group line : List.copyOf(lacking)) {
                if (replay(reader, List.of(line), used)) {
                    lacking.remove(line);
                }
            }
        }
        if (lines.size() == 1 && !lacking.isEmpty() && traces.all().isEmpty() && !filter.hasWords()) {
            return Optional.empty();
        }
        traces.addUnmarked(member.records().recorder().earlier(), filter::phase);
        lacking.forEach(line -> unknown.add("the member lacks " + reader.missingKeys(line) + " of the " + line.keys() + " values of line " + line.number()
                + "; try another member, or 'undelete " + line.number() + "' for the state of an older snapshot"));
        used.forEach((name, kind) -> announce(kind, name, reader.revisions()));
        if (used.isEmpty() && (lacking.isEmpty() || !traces.all().isEmpty())) {
            announce(Kind.BIN, "the recycle bin", reader.revisions());
        }
        return Optional.of(traces);
    }

    /** Searches the later deletions that the member lacks for those of plain keys. If no source has them, they stay {@link #unread}. */
    void readLaterDeletions(KeyTraces traces, Predicate<Group> isAsked) throws InterruptedException {
        unread = unreadByMember(traces.all().stream().mapToLong(KeyTrace::lastDeletion).filter(revision -> revision > 0).min()
                .orElse(history.compactRevision()), isAsked);
        LongSummaryStatistics needed = new LongSummaryStatistics();
        for (KeyTrace trace : unread.doubts().isEmpty() ? List.<KeyTrace>of() : traces.all()) {
            trace.lastDeleted().filter(deleted -> filter.objectKind(deleted.read()).isEmpty()).flatMap(_ -> unread.find(trace.key(), trace.lastDeletion()))
                    .ifPresent(doubt -> LongStream.of(trace.lastDeletion() + 1, doubt.lastRevision()).forEach(needed));
        }
        Revisions later = new Revisions(needed.getMin(), needed.getMax());
        if (needed.getCount() > 0 && chain.replay(later, source -> traces.noteDeletions(source.replay(), later)).isPresent()) {
            unread = UnreadDeletions.NONE;
        }
    }

    /** Returns whether one source has had all of these lines, and adds its name to the used ones. */
    private boolean replay(LineReader reader, List<Group> lines, Map<String, Kind> used) throws InterruptedException {
        Revisions lacking = reader.lacking(lines);
        return chain.replay(lacking, source -> {
            reader.readFrom(source.replay(), lacking);
            used.put(source.name(), source.kind());
            return source;
        }).isPresent();
    }

    /** @throws RefusedException no source has it, or it is a deletion */
    KeyValue read(RestoreRequest.Version wanted) throws InterruptedException {
        Optional<KeyValue> inHistory = history.retainedBefore(wanted.key(), wanted.revision() + 1).map(NodeRequests::parse)
                .filter(kv -> kv.getModRevision() == wanted.revision());
        if (inHistory.isPresent()) {
            announce(RestoreOrigin.exact(Kind.HISTORY), HISTORY);
            return inHistory.get();
        }
        Optional<KeyValue> found = find(wanted, new KeyVersions(history, member.records(), wanted.key(), Integer.MAX_VALUE - 1)
                .list(EnumSet.of(VersionOption.RECYCLE_BIN)));
        Kind source = found.isPresent() ? Kind.BIN : Kind.BACKUP;
        if (found.isEmpty() && member.archive().isPresent()) {
            found = find(wanted, ArchivedKeys.read(() -> member.archive().get().versions(wanted.key(), Integer.MAX_VALUE, listener::onReading)));
        }
        KeyValue version = found.orElseThrow(() -> Refusal.of(StatusCode.NOT_FOUND, "no source has a value of " + KeyPattern.word(wanted.key())
                + " that was written in revision " + wanted.revision()).asException());
        announce(RestoreOrigin.exact(source), source == Kind.BIN ? "the recycle bin" : BACKUP);
        return version;
    }

    private static Optional<KeyValue> find(RestoreRequest.Version wanted, List<KeyVersion> versions) {
        return versions.stream().filter(version -> version.revision() == wanted.revision()).findFirst().flatMap(version -> version.value()
                .map(value -> KeyValue.newBuilder().setKey(wanted.key()).setValue(value).setLease(version.lease()).setModRevision(wanted.revision()).build()));
    }
}
