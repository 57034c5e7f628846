package io.tenon.backup;

import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.DamageCheck;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.KeyRows;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Retention;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.TimelineClaim;
import io.tenon.backup.rules.Action;
import io.tenon.backup.rules.BackupSettings;
import io.tenon.backup.rules.Evidence;
import io.tenon.backup.rules.Evidence.Match;
import io.tenon.backup.rules.Outcome;
import io.tenon.backup.rules.TimelineChoice;
import io.tenon.spi.storage.EngineClosedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the actions that choose a timeline and upload changes. Used by one thread, which is never interrupted; blocks. */
final class ChangesExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangesExecutor.class);
    private static final String TIMELINE_MEMORY = "timeline";
    private static final String PLACE_MEMORY = "place";
    private static final Duration ORIGIN_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_SEEN = 5_000;
    /** The checksums of a listing's last files are read. Each one proves all earlier entries, but files of another cluster may lie between them. */
    private static final int MAX_COMPARED = 8;

    private final BackupSettings settings;
    private final BackupMember member;
    private final ChangeFeed feed;
    private final Surroundings surroundings;
    private final Runnable onEntriesRead;
    private Optional<Origin> origin = Optional.empty();
    private Optional<TimelineClaim> claim = Optional.empty();
    /** Keeps its buffer from one file to the next. */
    private Optional<Writer> writer = Optional.empty();

    /** The store as it was before the feed's first entry. */
    private record Origin(StoreView view, long takenNanos, int attempts) {

        /** Each attempt has its own millisecond, and so its own names of parts. The deletion after a failed attempt may reach the target after the next one. */
        BackupFile.State end() {
            BackupFile.State state = BackupMember.stateOf(view, 0);
            return new BackupFile.State(state.position(), state.epochMillis() + attempts);
        }
    }

    private record Writer(Timeline.Name timeline, Timeline.Space space, FileUpload upload) {
    }

    ChangesExecutor(BackupSettings settings, BackupMember member, Surroundings surroundings, Runnable onEntriesRead) {
        this.onEntriesRead = onEntriesRead;
        this.settings = settings;
        this.member = member;
        this.surroundings = surroundings;
        feed = member.feed();
    }

    /** Takes a new origin from the feed, or closes one that is no longer needed. True if there is a new one. */
    boolean followOrigin(Optional<BackupFile> head) {
        long nowNanos = surroundings.clocks().nanos().getAsLong();
        Optional<StoreView> taken = feed.takeOrigin();
        if (taken.isPresent() || origin.filter(old -> nowNanos - old.takenNanos > ORIGIN_TIMEOUT.toNanos()
                || head.filter(file -> file.index() >= old.view.position().index()).isPresent()).isPresent()) {
            close();
            origin = taken.map(view -> new Origin(view, nowNanos, 0));
        }
        return taken.isPresent();
    }

    Outcome execute(Action.OfChanges action) throws IOException, InterruptedException {
        return switch (action) {
            case Action.CatchUp _ -> {
                member.catchUp();
                yield new Outcome.Done();
            }
            case Action.Examine _ -> examine();
            case Action.Refuse(String reason) -> new Outcome.Failed(reason);
            case Action.Continue(Timeline.Name timeline, BackupFile head) -> join(timeline, head);
            case Action.Begin(Timeline.Name timeline) -> begin(timeline);
            case Action.Look look -> look(look);
            case Action.Upload upload -> new Outcome.Uploaded(upload(upload));
            case Action.Withdraw(Timeline.Name timeline, List<BackupFile> files) -> {
                LOG.error("another cluster writes to the timeline of this member, which leaves it timeline={} removed-files={}", timeline, files.size());
                new Retention(store().open(timeline)).removeFiles(files.reversed());
                yield new Outcome.Done();
            }
            case Action.MakeRoom room -> makeRoom(room);
        };
    }

    private BackupStore store() throws IOException {
        return surroundings.store().get();
    }

    private Backlog backlog() {
        return feed.backlog().orElseThrow();
    }

    private Outcome examine() throws IOException, InterruptedException {
        BackupStore store = store();
        Optional<Outcome.Remembered> remembered = remembered();
        List<Timeline.Name> all = store.timelines();
        Map<Timeline.Name, BackupFile> heads = new LinkedHashMap<>();
        for (Timeline.Name name : TimelineChoice.toExamine(all, backlog().node().clusterId(), store.keyId(), remembered)) {
            store.open(name).head().ifPresent(head -> heads.put(name, head));
        }
        // After the listing: a head that this member lacks even then is not of its cluster.
        member.catchUp();
        List<Outcome.Candidate> candidates = new ArrayList<>();
        for (Map.Entry<Timeline.Name, BackupFile> head : heads.entrySet()) {
            candidates.add(new Outcome.Candidate(head.getKey(), head.getValue(), matchThoroughly(store.open(head.getKey()), head.getValue())));
        }
        return new Outcome.Examined(store.keyId(), all, remembered, candidates);
    }

    /** An unreadable text may cost a new timeline, and nothing else. */
    private Optional<Outcome.Remembered> remembered() throws IOException {
        List<String> lines = surroundings.memory().read(TIMELINE_MEMORY).orElse("").lines().toList();
        boolean mayBeCopy = hasMoved();
        return lines.size() != 2 ? Optional.empty() : Timeline.Name.parse(lines.getFirst())
                .map(name -> new Outcome.Remembered(name, lines.getLast().equals(settings.url().toASCIIString()), mayBeCopy));
    }

    /** Whether the member has joined its last timeline in another place. */
    private boolean hasMoved() throws IOException {
        Optional<String> joinedAt = surroundings.memory().read(PLACE_MEMORY);
        return joinedAt.isPresent() && !joinedAt.get().equals(surroundings.memory().place());
    }

    private void remember(String name, String text) throws IOException {
        if (!surroundings.memory().read(name).equals(Optional.of(text))) {
            surroundings.memory().write(name, text);
        }
    }

    private Evidence evidence(BackupFile file, OptionalInt fileChecksum) {
        return new Evidence(file.end(), feed.position(file.index()), backlog(), fileChecksum, feed.checksum(file.index()));
    }

    /** Downloads the file only if its checksum can decide. */
    private Match match(Timeline timeline, BackupFile file) throws IOException {
        Match byName = evidence(file, OptionalInt.empty()).match();
        return byName == Match.POSSIBLE && feed.checksum(file.index()).isPresent() ? evidence(file, timeline.checksum(file)).match() : byName;
    }

    private Match matchThoroughly(Timeline timeline, BackupFile file) throws IOException, InterruptedException {
        Match match = match(timeline, file);
        if (match != Match.POSSIBLE) {
            return match;
        }
        try (StoreView view = member.view()) {
            return evidence(file, OptionalInt.empty()).matchInStore(KeyRows.anchor(view.rows(), file.revision()), KeyRows.compactRevision(view.rows()));
        }
    }

    private Outcome join(Timeline.Name timeline, BackupFile head) throws IOException {
        remember(TIMELINE_MEMORY, timeline + "\n" + settings.url().toASCIIString() + "\n");
        // In this order, a crash never leaves a copy with its own place and the timeline of its original.
        remember(PLACE_MEMORY, surroundings.memory().place());
        LOG.info("the continuous backup is connected timeline={} revision={}", timeline, head.revision());
        return new Outcome.Joined(timeline, head);
    }

    private Outcome begin(Timeline.Name name) throws IOException, InterruptedException {
        // The folder has files if its entry in the list of timelines was removed, or is about to be written by another member.
        if (store().open(name).head().isPresent()) {
            store().announce(name);
            return new Outcome.Done();
        }
        if (!claim().acquire(store().open(name))) {
            return new Outcome.Contested(name);
        }
        FileUpload upload = writer(name, Timeline.Space.USUAL);
        if (hasMoved()) {
            LOG.info("the member has other peer URLs, another token or a copied data directory, so it leaves the earlier timeline of the backup");
            // The last entry may be one of the original too, for which its checksum would prove this timeline.
            upload = new FileUpload(store().open(name), _ -> OptionalInt.empty());
        }
        BackupFile start = writeMarker(upload, BackupFile.Kind.START, "the timeline began again");
        store().announce(name);
        LOG.info("began a new timeline of the backup timeline={} revision={}", name, start.revision());
        return join(name, start);
    }

    /** Members of two clusters may have the same id, so the token also has the times of both clocks. */
    private TimelineClaim claim() {
        claim = claim.or(() -> Optional.of(new TimelineClaim(Long.toHexString(backlog().node().memberId()) + "-"
                + surroundings.clocks().wallMillis().getAsLong() + "-" + Long.toHexString(surroundings.clocks().nanos().getAsLong()))));
        return claim.orElseThrow();
    }

    private BackupFile writeMarker(FileUpload upload, BackupFile.Kind kind, String reason) throws IOException, InterruptedException {
        long seenIndex = backlog().applied().index();
        BackupFile.State state;
        try (StoreView view = member.view()) {
            state = BackupMember.stateOf(view, seenIndex);
        }
        return upload.marker(draft(kind, state.position().index(), state), reason);
    }

    private Outcome look(Action.Look look) throws IOException {
        Timeline timeline = store().open(look.timeline());
        List<BackupFile> files = new ArrayList<>();
        // Another cluster may have begun the same timeline at an earlier index.
        timeline.changesAfter(look.from().kind() == BackupFile.Kind.START ? -1 : look.from().index() - 1, file -> files.add(file) && files.size() < MAX_SEEN);
        List<Outcome.Seen> seen = new ArrayList<>();
        int compared = 0;
        for (BackupFile file : files.reversed()) {
            Match match = look.known().contains(file) ? Match.PROVEN : evidence(file, OptionalInt.empty()).match();
            if (match == Match.POSSIBLE && compared++ < MAX_COMPARED) {
                match = match(timeline, file);
            }
            seen.add(new Outcome.Seen(file, match));
        }
        return new Outcome.Looked(seen.reversed(), files.size() == MAX_SEEN, look.withTimelines() ? store().timelines() : List.of());
    }

    private FileUpload writer(Timeline.Name timeline, Timeline.Space space) throws IOException {
        if (writer.filter(last -> last.timeline.equals(timeline) && last.space == space).isEmpty()) {
            writer = Optional.of(new Writer(timeline, space, new FileUpload(store().open(timeline).using(space), feed::checksum)));
        }
        return writer.get().upload;
    }

    private BackupFile draft(BackupFile.Kind kind, long fromIndex, BackupFile.State end) {
        return BackupFile.draft(kind, fromIndex, end, backlog().node().memberId());
    }

    private BackupFile upload(Action.Upload action) throws IOException, InterruptedException {
        FileUpload upload = writer(action.timeline(), action.space());
        BackupFile head = action.head();
        Backlog before = backlog();
        Optional<List<ChangeFeed.Entry>> entries = feed.read(head.index(), settings.fileBytes()).map(ChangesExecutor::ofOneFile);
        Optional<BackupFile.State> end = entries.map(read -> endOf(read, head, before));
        onEntriesRead.run();
        try {
            if (end.isPresent()) {
                BackupFile draft = draft(BackupFile.Kind.CHANGES, head.index(), end.get());
                if (entries.orElseThrow().stream().noneMatch(ChangesExecutor::isLarge)) {
                    return upload.changes(draft, head, entries.get(), action.lateRevision());
                }
                try (StoreView view = member.view()) {
                    var large = new FileUpload.LargeEntry(entries.get().getFirst(), view.rows(), diskGuard(member));
                    if (large.isComplete()) {
                        return upload.largeChange(draft, head, large, action.lateRevision());
                    }
                }
            }
            return uploadFromStore(upload, head, before);
        } catch (EngineClosedException replaced) {
            close();
            throw new IOException("the storage engine was replaced during the upload", replaced);
        }
    }

    /** A large entry gets a file of its own, so that the entries before it are uploaded even if a compaction has removed its rows. */
    private static List<ChangeFeed.Entry> ofOneFile(List<ChangeFeed.Entry> entries) {
        long usual = entries.stream().takeWhile(entry -> !isLarge(entry)).count();
        return entries.stream().limit(Math.max(1, usual)).toList();
    }

    private static boolean isLarge(ChangeFeed.Entry entry) {
        return entry.storedKeyRows() > 0;
    }

    /** Without entries, the file closes a hole in which no row was written. */
    private BackupFile.State endOf(List<ChangeFeed.Entry> entries, BackupFile head, Backlog before) {
        Position end = before.applied();
        long endMillis = surroundings.clocks().wallMillis().getAsLong();
        if (!entries.isEmpty()) {
            ChangeFeed.Entry last = entries.getLast();
            end = feed.position(last.index()).orElseGet(() -> new Position(last.index(), last.term(), last.revision(), 0));
            endMillis = last.epochMillis();
        }
        // The feed knows no row from before the start.
        int anchor = end.anchor() == 0 && end.revision() == head.revision() ? head.end().anchor() : end.anchor();
        return new BackupFile.State(new Position(end.index(), end.term(), end.revision(), anchor), endMillis);
    }

    /** The feed lacks changes after the head. The store still has their keys, unless a compaction has passed them. */
    private BackupFile uploadFromStore(FileUpload upload, BackupFile head, Backlog before) throws IOException, InterruptedException {
        // After a failure the view of the origin is kept for the next attempt: a compaction may have followed it.
        if (origin.isPresent() && origin.get().view.position().index() > head.index()) {
            Origin from = origin.get();
            origin = Optional.of(new Origin(from.view, from.takenNanos, from.attempts + 1));
            return bridgeOrGap(upload, head, from.view, from.end());
        }
        close();
        try (StoreView view = member.view()) {
            return bridgeOrGap(upload, head, view, BackupMember.stateOf(view, before.applied().index()));
        }
    }

    private BackupFile bridgeOrGap(FileUpload upload, BackupFile head, StoreView view, BackupFile.State end) throws IOException {
        String cause = "a compaction had removed them from the store";
        if (KeyRows.compactRevision(view.rows()) <= head.revision() || end.position().revision() == head.revision()) {
            try {
                return upload.bridge(draft(BackupFile.Kind.BRIDGE, head.index(), end), head, view.rows(), diskGuard(member));
            } catch (FileUpload.MissingRevisionException missing) {
                cause = missing.getMessage();
            }
        }
        String reason = "the changes after revision " + head.revision() + " were not in the buffer of member "
                + Long.toHexString(backlog().node().memberId()) + ", and " + cause;
        BackupFile marker = upload.marker(draft(BackupFile.Kind.GAP, end.position().index(), end), reason);
        LOG.warn("the backup has a gap, and continues with a new base after-revision={} revision={} reason=\"{}\"", head.revision(), marker.revision(), reason);
        return marker;
    }

    /** For an upload from a view, during which the engine cannot reuse space. It ends the upload when half of the disk's free space is gone. */
    static FileUpload.Watcher diskGuard(BackupMember member) throws IOException {
        long freeBytes = member.usableBytes();
        return _ -> {
            if (member.usableBytes() < freeBytes / 2) {
                throw new IOException("the target is too slow: half of the free space in the data directory was used during the upload");
            }
        };
    }

    private Outcome makeRoom(Action.MakeRoom room) throws IOException, InterruptedException {
        Timeline timeline = store().open(room.timeline());
        boolean fits = room.triesReserve() && store().space().filter(space -> space.freeBytes() + space.reserveBytes() > room.base().size().totalBytes())
                .isPresent();
        if (!fits && !removeChanges(timeline, room)) {
            return Outcome.RoomMade.NONE;
        }
        BackupFile marker = writeMarker(writer(room.timeline(), Timeline.Space.RESERVE), BackupFile.Kind.GAP, "the target was full");
        LOG.warn("the target has been full for longer than --tenon-backup-keep, so the backup continues after a gap with a new base revision={}",
                marker.revision());
        return fits ? Outcome.RoomMade.RESERVE : Outcome.RoomMade.REMOVED;
    }

    private boolean removeChanges(Timeline timeline, Action.MakeRoom room) throws IOException {
        DamageCheck check = new DamageCheck(timeline, new Progress(_ -> { }));
        if (!check.checkBase(room.base())) {
            check.mark();
            return false;
        }
        LOG.error("the target is full, so the expired changes after the newest base are removed for a new one base-revision={} last-revision={}",
                room.base().revision(), room.head().revision());
        return new Retention(timeline).removeAfter(room.base(), room.head().index(), room.refusedBytes());
    }

    /** Closes the view of the origin. */
    @Override
    public void close() {
        origin.ifPresent(old -> old.view.close());
        origin = Optional.empty();
    }
}
