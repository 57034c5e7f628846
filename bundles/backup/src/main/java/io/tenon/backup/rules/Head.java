package io.tenon.backup.rules;

import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Inventory;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.Evidence.Match;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The end of the timeline that a member is on, and what the member knows of that timeline. The target has all changes up to the head, apart from gaps. Each
 * join makes a new object, so an outcome that belongs to an earlier one is recognized.
 */
final class Head {
    /** A listing costs as much as an upload, so the uploader lists once for this number of delays. */
    private static final int DELAYS_PER_CHECK = 10;
    private static final int MAX_UNCHECKED = 1_000;

    private final Timeline.Name timeline;
    private final long self;
    private final Duration delay;
    private final Moment joined;
    /** The members whose files this member has listed: they write to the same target, so their reports count. */
    private final Set<Long> writers = new TreeSet<>();
    /** This member's own files after {@link #checked}. Another cluster may have written beside them. */
    private final List<BackupFile> unchecked = new ArrayList<>();
    private BackupFile file;
    private BackupFile checked;
    private Moment checkedAt;
    private boolean hasUploaded;
    /** The first upload after a join, or after another member's, is checked at once. */
    private boolean hasTakenOver;
    private Sight sight = new Sight.Outdated();
    /** Until the first listing, only the changes that the head has passed. */
    private Inventory inventory;
    private boolean isListed;

    /** What the member knows of the files after the head. */
    sealed interface Sight {

        /** It has to list before it uploads. */
        record Outdated() implements Sight {
        }

        /** It has to list now. */
        record Incomplete() implements Sight {
        }

        /** There were none at this time. */
        record Clear(Moment time) implements Sight {
        }

        /** They follow a hole that this member can close. */
        record Hole() implements Sight {
        }

        /**
         * They ended at an index that the member had not applied at this time.
         *
         * @param beside see {@link #filesBeside}
         */
        record Behind(long index, Moment time, List<BackupFile> beside) implements Sight {
        }
    }

    /** What a listing means for the member. */
    enum Finding { OWN_HISTORY, MISSING_FILES, OTHER_HISTORY }

    Head(Outcome.Joined start, long self, Duration delay, Moment now) {
        timeline = start.timeline();
        file = start.head();
        checked = file;
        this.self = self;
        this.delay = delay;
        joined = now;
        checkedAt = now;
        writers.add(file.member());
        inventory = new Inventory.Builder(Set.of()).build().withChanges(file);
    }

    /** The member has just written the head as the start of the timeline. Another cluster may have chosen the same name. */
    void onBegun() {
        unchecked.add(file);
        hasTakenOver = true;
    }

    Timeline.Name timeline() {
        return timeline;
    }

    BackupFile file() {
        return file;
    }

    Moment joined() {
        return joined;
    }

    Sight sight() {
        return sight;
    }

    /** Whether this member has written the head. */
    boolean isOwn() {
        return file.member() == self;
    }

    boolean hasUnchecked() {
        return !unchecked.isEmpty();
    }

    /** The member's own files that lie beside those of a listing which may be foreign. A cluster on a copied disk continues the earlier ones. */
    List<BackupFile> filesBeside(Outcome.Looked found) {
        long commonIndex = found.files().stream().filter(seen -> seen.match() != Match.PROVEN).mapToLong(seen -> seen.file().fromIndex()).min()
                .orElse(file.index());
        return unchecked.stream().filter(own -> own.index() > commonIndex || own.kind() == BackupFile.Kind.START).toList();
    }

    /** True if the changes up to an index are in the target, and no other history is beside them. */
    boolean isCheckedUpTo(long index) {
        return checked.index() >= index && (unchecked.isEmpty() || unchecked.getFirst().index() > index);
    }

    /** Empty until the timeline was listed. */
    Optional<Inventory> inventory() {
        return Optional.of(inventory).filter(_ -> isListed);
    }

    /** Applies a change that this member makes in the target. */
    void changeInventory(UnaryOperator<Inventory> change) {
        inventory = change.apply(inventory);
    }

    /** The head may have moved since the listing began. */
    void onListed(Inventory found) {
        inventory = found.withLaterChangesOf(inventory);
        isListed = true;
    }

    boolean isCheckDue(Moment now) {
        return !unchecked.isEmpty() && (hasTakenOver || unchecked.size() >= MAX_UNCHECKED || now.hasPassed(delay.multipliedBy(DELAYS_PER_CHECK), checkedAt));
    }

    /** The uploader does not list between two uploads, unless it has paused. Files of other members may then overlap with its own, which does no harm. */
    boolean mayUpload(Moment now) {
        Duration validity = isOwn() ? delay.multipliedBy(2).plusSeconds(1) : Duration.ofSeconds(1);
        return sight instanceof Sight.Hole || sight instanceof Sight.Clear(Moment time) && !now.hasPassed(validity, time);
    }

    Action.Look look(boolean withTimelines) {
        return new Action.Look(timeline, checked, Stream.concat(Stream.of(checked, file), unchecked.stream()).toList(), withTimelines);
    }

    /** Moves the head over the files that other members have written. */
    Finding onLooked(Action.Look asked, Outcome.Looked found, Backlog backlog, Moment now) {
        if (found.files().stream().anyMatch(seen -> seen.match() == Match.DIFFERENT)) {
            return Finding.OTHER_HISTORY;
        }
        if (!found.isPartial() && !asked.known().stream().allMatch(known -> found.files().stream().anyMatch(seen -> seen.file().index() == known.index()))) {
            return Finding.MISSING_FILES;
        }
        sight = found.isPartial() ? new Sight.Incomplete() : new Sight.Clear(now);
        boolean hasHole = false;
        for (Outcome.Seen seen : found.files()) {
            writers.add(seen.file().member());
            if (!isAfterHead(seen.file())) {
                continue;
            }
            if (seen.match() == Match.LATER) {
                sight = new Sight.Behind(seen.file().index(), now, filesBeside(found));
                break;
            }
            // A file that ends later may still close the hole.
            hasHole = seen.file().fromIndex() > file.index() && backlog.start().index() <= file.index();
            if (!hasHole) {
                advance(seen.file());
            }
        }
        if (sight instanceof Sight.Behind && !unchecked.isEmpty()) {
            return Finding.OWN_HISTORY;
        }
        sight = hasHole && !(sight instanceof Sight.Behind) ? new Sight.Hole() : sight;
        unchecked.clear();
        hasTakenOver = false;
        checked = file;
        checkedAt = now;
        return Finding.OWN_HISTORY;
    }

    /** If two members have uploaded up to the same index, one of them must give way. */
    private boolean isAfterHead(BackupFile other) {
        return other.index() > file.index() || other.index() == file.index() && other.member() > file.member();
    }

    private void advance(BackupFile next) {
        file = next;
        inventory = inventory.withChanges(next);
    }

    /** @param continued the head when the upload was chosen */
    void onUploaded(BackupFile continued, BackupFile written, Moment now) {
        hasTakenOver |= !isOwn() || !hasUploaded;
        hasUploaded = true;
        writers.add(self);
        unchecked.add(written);
        if (written.index() < file.index()) {
            // A report has moved the head during the upload, and has released the entries before it. The next listing still has to cover this file.
            checked = continued.index() < checked.index() ? continued : checked;
            inventory = inventory.withChanges(written);
            return;
        }
        advance(written);
        sight = new Sight.Clear(now);
    }

    /** The failed upload may be stored all the same, and another member may have taken over meanwhile. */
    void onFailure() {
        sight = new Sight.Outdated();
    }

    boolean sharesTargetWith(PeerReport report) {
        return report.timeline().equals(timeline) && writers.contains(report.head().member());
    }

    /** Moves the head as a listing would, also beyond the entries that this member has applied. */
    void onReport(PeerReport report) {
        if (!sharesTargetWith(report) || !isAfterHead(report.head())) {
            return;
        }
        if (report.runFromIndex() > file.index()) {
            sight = sight instanceof Sight.Behind || sight instanceof Sight.Hole ? sight : new Sight.Incomplete();
            return;
        }
        if (report.head().fromIndex() > file.index()) {
            inventory = inventory.withChanges(report.head().continuing(file.index()));
        }
        advance(report.head());
        checked = unchecked.isEmpty() ? file : checked;
        sight = new Sight.Outdated();
    }

    /** The index from which the changes up to the head are known to have no hole. */
    long runFromIndex() {
        return inventory.changeRuns().stream()
                .filter(run -> run.first().fromIndex() <= file.index() && file.index() <= run.last().index()).mapToLong(run -> run.first().fromIndex()).min()
                .orElse(file.fromIndex());
    }
}
