package io.tenon.backup;

import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.KeyRows;
import io.tenon.backup.archive.Timeline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the timeline that this member's history continues, or begins a new one. The id of a cluster does not decide that: a restored or recreated cluster with
 * the same flags has the same id. Used by one thread; blocks.
 */
final class TimelineChoice {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineChoice.class);
    /** The number of the cluster's newest timelines that a join examines, beside the remembered one. */
    private static final int MAX_EXAMINED = 8;

    private final MemberState member;
    private final BackupSettings settings;
    private volatile Optional<Loss> loss = Optional.empty();

    /** The member has found its timeline missing from the target at this time. */
    record Loss(Timeline.Name timeline, Instant time) {
    }

    /** @param head the changes that end last; this member has applied them */
    record Joined(Timeline timeline, BackupFile head) {
    }

    /** What this member's history says of the head of a timeline. */
    private enum Relation {
        /** The member had that revision at that index, still has it, or has the same row in it. */
        PROVEN,
        /** Index, term and revision fit, and no row can be compared. */
        POSSIBLE,
        DIFFERENT
    }

    TimelineChoice(MemberState member, BackupSettings settings) {
        this.member = member;
        this.settings = settings;
    }

    /** The last one since the bundle's start. Thread-safe. */
    Optional<Loss> loss() {
        return loss;
    }

    Joined join(BackupStore store) throws IOException, InterruptedException {
        Optional<Timeline.Name> remembered = remembered();
        long clusterId = member.backlog().node().clusterId();
        List<Timeline.Name> all = store.timelines();
        List<Timeline.Name> own = all.reversed().stream().filter(name -> name.clusterId() == clusterId && name.keyId().equals(store.keyId())).toList();
        List<Joined> candidates = new ArrayList<>();
        for (Timeline.Name name : Stream.concat(own.stream().limit(MAX_EXAMINED), remembered.filter(own::contains).stream()).distinct().toList()) {
            store.open(name).head().ifPresent(head -> candidates.add(new Joined(store.open(name), head)));
        }
        // After the listing: a head that this member lacks even then is not of its cluster.
        member.catchUp();
        Optional<Joined> chosen = choose(candidates, remembered);
        // Its number is not used again: the target may be a share that is not mounted at the moment.
        List<Timeline.Name> used = Stream.concat(all.stream(), remembered.stream()).toList();
        Joined joined = chosen.isPresent() ? chosen.get() : begin(store, store.nextName(clusterId, used));
        if (remembered.isPresent() && store.open(remembered.get()).head().isEmpty()) {
            loss = Optional.of(new Loss(remembered.get(), Instant.now()));
            LOG.error("the target has lost the timeline of this member, and a new one begins timeline={} url={}", remembered.get(), settings.url());
        }
        if (!remembered.equals(Optional.of(joined.timeline.name()))) {
            Files.writeString(settings.createFolder().resolve("timeline"), joined.timeline.name() + "\n" + settings.url().toASCIIString() + "\n");
        }
        return joined;
    }

    /**
     * No timeline is taken that is older than the remembered one, or than one that may be this cluster's: a cluster that was restored from the end of a
     * timeline still has its last row.
     *
     * @param candidates newest first
     */
    private Optional<Joined> choose(List<Joined> candidates, Optional<Timeline.Name> remembered) throws InterruptedException {
        boolean mayBeOlder = true;
        for (Joined candidate : candidates) {
            Relation relation = relation(candidate.head.end());
            if (remembered.equals(Optional.of(candidate.timeline.name()))) {
                return Optional.of(candidate).filter(_ -> relation != Relation.DIFFERENT);
            }
            if (relation == Relation.PROVEN && mayBeOlder) {
                return Optional.of(candidate);
            }
            mayBeOlder &= relation == Relation.DIFFERENT;
        }
        return Optional.empty();
    }

    /** Empty for another target. A file that a crash has left empty may cost a new timeline, and nothing else. */
    private Optional<Timeline.Name> remembered() throws IOException {
        Path file = settings.folder().resolve("timeline");
        List<String> lines = Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
        return lines.size() == 2 && lines.getLast().equals(settings.url().toASCIIString()) ? Timeline.Name.parse(lines.getFirst()) : Optional.empty();
    }

    private Relation relation(Position head) throws InterruptedException {
        Position applied = member.backlog().applied();
        if (head.index() > applied.index() || head.term() > applied.term() || head.revision() > applied.revision()) {
            return Relation.DIFFERENT;
        }
        Optional<Position> own = member.feed().position(head.index());
        if (own.isPresent() ? !own.get().mayEqual(head) : head.revision() > member.backlog().start().revision()) {
            return Relation.DIFFERENT;
        }
        if (own.isPresent() && (head.anchor() == 0 || own.get().anchor() != 0)) {
            return Relation.PROVEN;
        }
        Relation withoutRow = own.isPresent() || head.revision() == applied.revision() ? Relation.PROVEN : Relation.POSSIBLE;
        if (head.anchor() == 0) {
            return withoutRow;
        }
        try (StoreView view = member.view()) {
            int anchor = KeyRows.anchor(view.rows(), head.revision());
            if (anchor == head.anchor()) {
                return Relation.PROVEN;
            }
            return anchor == 0 && KeyRows.compactRevision(view.rows()) >= head.revision() ? withoutRow : Relation.DIFFERENT;
        }
    }

    private Joined begin(BackupStore store, Timeline.Name name) throws IOException, InterruptedException {
        Timeline timeline = store.open(name);
        // The folder has files if its entry in the list of timelines was removed, or is about to be written by another member.
        Optional<BackupFile> unlisted = timeline.head();
        if (unlisted.isPresent()) {
            store.announce(name);
            return join(store);
        }
        Backlog backlog = member.backlog();
        BackupFile head;
        try (StoreView view = member.view()) {
            BackupFile.State state = MemberState.stateOf(view, backlog.applied().index());
            head = new FileUpload(timeline).marker(BackupFile.draft(BackupFile.Kind.START, state.position().index(), state, backlog.node().memberId()),
                    "the timeline began again");
        }
        store.announce(name);
        LOG.info("began a new timeline of the backup timeline={} revision={}", name, head.revision());
        return new Joined(timeline, head);
    }
}
