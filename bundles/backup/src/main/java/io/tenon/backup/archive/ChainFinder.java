package io.tenon.backup.archive;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.memory.HeapBudget;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the files that lead to a point, from their names. Damage shows only when a file is read, so the finder remembers it, and avoids that file from then
 * on. It never passes a hole. Used for one recovery, by one thread; blocks.
 */
final class ChainFinder {
    /** The names of a recovery's objects take about 600 bytes each, and may have a quarter of the heap. */
    private static final long MAX_OBJECTS = HeapBudget.TASK.bytes() / 600;
    private static final Comparator<BackupFile.State> ORDER = Comparator.<BackupFile.State>comparingLong(state -> state.position().revision())
            .thenComparingLong(state -> state.position().index());

    private final Timeline timeline;
    private final Progress progress;
    /** Listed before any changes, because a base is stored after the changes up to it. */
    private final List<BackupFile> bases;
    private final Map<BackupFile, Damage> damages = new LinkedHashMap<>();
    private final Set<BackupFile> intact = new HashSet<>();

    /** @param lastIntact the last state that the parts before the damaged one give; empty if they give none */
    private record Damage(BadObjectException cause, Optional<BackupFile.State> lastIntact) {
    }

    /**
     * A base and changes that continue one another.
     *
     * @param end      the last state that they give; it is within the last file if that is damaged
     * @param obstacle the damaged file at their end, or else the first file behind a hole there
     */
    record Chain(List<BackupFile> files, BackupFile.State end, Optional<BackupFile> obstacle) {

        BackupFile base() {
            return files.getFirst();
        }

        List<BackupFile> changes() {
            return files.subList(1, files.size());
        }

        /** Where a replay to a point has to stop, so that it reads no damaged part. */
        RecoveryPoint stop(RecoveryPoint point) {
            boolean isCut = obstacle.filter(files.getLast()::equals).isPresent() && includes(point, end);
            return isCut ? new RecoveryPoint.Entry(end.position().index(), end.position().revision()) : point;
        }
    }

    ChainFinder(Timeline timeline, Progress progress) throws IOException {
        this.timeline = timeline;
        this.progress = progress;
        bases = timeline.files(BackupFile.BASES);
    }

    /** Oldest first. */
    List<BackupFile> bases() {
        return bases;
    }

    private static boolean includes(RecoveryPoint point, BackupFile.State state) {
        return point.includes(state.position().index(), state.position().revision(), state.epochMillis());
    }

    private static BackupFile.State endOf(BackupFile file) {
        return new BackupFile.State(file.end(), file.epochMillis());
    }

    private static BackupStatus.Point pointOf(BackupFile.State state) {
        return new BackupStatus.Point(state.position().revision(), Instant.ofEpochMilli(state.epochMillis()));
    }

    /** Reads files. False if one of them is damaged: later chains avoid it. */
    boolean read(Replay replay, List<BackupFile> files) throws IOException {
        try {
            replay.read(files, progress);
            return true;
        } catch (BadObjectException damage) {
            BackupFile file = files.get(replay.finishedFiles());
            // A file that fails a second time is not read again.
            damages.put(file, new Damage(damage, damages.containsKey(file) ? Optional.empty() : replay.lastStateWithinFile()));
            return false;
        } finally {
            intact.addAll(files.subList(0, replay.finishedFiles()));
        }
    }

    /** Empty if the file is not known to be damaged. */
    Optional<BadObjectException> damageOf(BackupFile file) {
        return Optional.ofNullable(damages.get(file)).map(Damage::cause);
    }

    /** A sentence for each damaged file that a chain does without. */
    List<String> warnings(Chain chain) {
        return damages.entrySet().stream().map(found -> found.getValue().cause.getMessage() + (found.getKey().kind() == BackupFile.Kind.BASE
                ? "; an older base was used" : found.getKey().index() <= chain.end.position().index() || chain.obstacle.isEmpty()
                ? "; other objects have the same changes"
                : "; the keys are exact, but changes after revision " + chain.end.position().revision() + " and the last changes of leases, users and roles "
                + "before the next revision are unknown")).toList();
    }

    /**
     * The chain that begins at the newest usable base up to one point, reaches a second one, and continues to a third one if it can.
     *
     * @throws Recovery.UnreachableException there is none
     */
    Chain find(RecoveryPoint start, RecoveryPoint required, RecoveryPoint end) throws IOException {
        if (basesUntil(start).isEmpty()) {
            Optional<BackupStatus.Point> first = bases.stream().findFirst().map(BackupFile::point);
            throw new Recovery.UnreachableException(first.map(point -> "the backup begins later, at " + Recovery.text(point)).orElse("the timeline "
                    + timeline.name() + " has no complete object in " + BackupFile.BASES + ": its first base is still being saved, or is missing"),
                    Optional.empty(), first);
        }
        Optional<Chain> chain = longest(start, end);
        if (chain.isPresent() && reaches(chain.get(), required)) {
            return chain.get();
        }
        Optional<IOException> fault = chain.isPresent() ? faultAtEnd(chain.get()) : Optional.of(damages.get(basesUntil(start).getLast()).cause);
        if (fault.isPresent()) {
            throw refusal(fault.get(), start, required);
        }
        if (required instanceof RecoveryPoint.Revision || required instanceof RecoveryPoint.Entry) {
            BackupStatus.Point last = pointOf(chain.orElseThrow().end);
            throw new Recovery.UnreachableException("the backup ends earlier, at " + Recovery.text(last), Optional.of(last), Optional.empty());
        }
        return chain.orElseThrow();
    }

    private List<BackupFile> basesUntil(RecoveryPoint point) {
        return point instanceof RecoveryPoint.Time(Instant time) ? Catalog.basesUntil(bases, time) : bases.stream().filter(point::includes).toList();
    }

    /** Empty if all bases up to the start are damaged. */
    private Optional<Chain> longest(RecoveryPoint start, RecoveryPoint end) throws IOException {
        Optional<BackupFile> base = basesUntil(start).reversed().stream().filter(file -> !damages.containsKey(file)).findFirst();
        return base.isPresent() ? Optional.of(from(base.get(), end)) : Optional.empty();
    }

    /** Ends with the first file that goes beyond the point, or at an obstacle. */
    Chain from(BackupFile base, RecoveryPoint point) throws IOException {
        List<BackupFile> files = new ArrayList<>(List.of(base));
        List<BackupFile> beyond = new ArrayList<>();
        AtomicLong objects = new AtomicLong(base.size().parts());
        timeline.changesAfter(base.index(), file -> {
            if (file.fromIndex() > files.getLast().index()) {
                // A file of another member that ends later may still close the hole.
                if (beyond.isEmpty()) {
                    beyond.add(file);
                }
            } else if (file.index() > files.getLast().index() && !damages.containsKey(file)) {
                files.add(file);
                beyond.clear();
                if (objects.addAndGet(1L + file.size().parts()) > MAX_OBJECTS) {
                    throw new IOException("more than " + MAX_OBJECTS + " objects follow the base of " + Recovery.text(base.point())
                            + ", too many for the heap; raise TENON_HEAP, and lower --tenon-backup-base-every");
                }
            }
            return point.includes(files.getLast());
        });
        BackupFile last = files.getLast();
        if (!point.includes(last)) {
            return new Chain(files, endOf(last), Optional.empty());
        }
        List<BackupFile> damaged = damages.keySet().stream()
                .filter(file -> file.kind() != BackupFile.Kind.BASE && file.fromIndex() <= last.index() && last.index() < file.index()).toList();
        Optional<BackupFile> begun = damaged.stream().filter(file -> damages.get(file).lastIntact.filter(state -> ORDER.compare(state, endOf(last)) > 0)
                .isPresent()).max(Comparator.comparing(file -> damages.get(file).lastIntact.orElseThrow(), ORDER));
        if (begun.isPresent()) {
            BackupFile.State end = damages.get(begun.get()).lastIntact.orElseThrow();
            files.add(begun.get());
            // The index does not advance within a bridge.
            Position position = new Position(Math.max(last.index(), end.position().index()), end.position().term(), end.position().revision(), 0);
            return new Chain(files, new BackupFile.State(position, end.epochMillis()), begun);
        }
        return new Chain(files, endOf(last), damaged.stream().findFirst().or(() -> beyond.stream().findFirst())
                .or(() -> bases.stream().filter(later -> later.index() > last.index()).findFirst()));
    }

    /** A time reaches the end of a chain only if it is that of the end: at any later one, a lost change may have been made. */
    private static boolean reaches(Chain chain, RecoveryPoint point) {
        Position end = chain.end.position();
        return !includes(point, chain.end) || switch (point) {
            case RecoveryPoint.Revision wanted -> end.revision() == wanted.revision();
            case RecoveryPoint.Entry wanted -> end.index() == wanted.index() && end.revision() == wanted.revision();
            case RecoveryPoint.Time wanted -> chain.end.epochMillis() == wanted.time().toEpochMilli();
            case RecoveryPoint.Newest _ -> false;
        };
    }

    /** Says why a chain does not continue; empty at the end of the timeline. */
    private Optional<IOException> faultAtEnd(Chain chain) throws IOException {
        BackupFile last = chain.files.getLast();
        String missing = "the objects that follow " + timeline.fullName(last.name()) + " are missing";
        if (chain.obstacle.isEmpty()) {
            // Only a later hash shows that the newest changes were removed.
            Optional<BackupFile> hash = timeline.files(BackupFile.HASHES).stream().filter(file -> file.index() > last.index()).findFirst();
            return hash.isPresent() && timeline.head().filter(head -> head.index() >= hash.get().index()).isEmpty() ? Optional.of(new IOException(missing))
                    : Optional.empty();
        }
        BackupFile obstacle = chain.obstacle.get();
        if (obstacle.kind() != BackupFile.Kind.BASE && damages.containsKey(obstacle)) {
            return Optional.of(damages.get(obstacle).cause);
        }
        if (chain.changes().isEmpty() && chain.base().index() < oldestChangesIndex(timeline)) {
            return Optional.of(new IOException("the backup has only single bases of that time, without the changes between them"));
        }
        try {
            return Optional.of(obstacle.kind() == BackupFile.Kind.BASE ? new IOException(missing) : Catalog.holeBefore(timeline, obstacle));
        } catch (BadObjectException damage) {
            return Optional.of(new IOException(missing + " or were never uploaded, and " + damage.getMessage(), damage));
        }
    }

    /** The index that the oldest changes continue; 0 without changes. Retention keeps the bases before it alone. */
    static long oldestChangesIndex(Timeline timeline) throws IOException {
        List<BackupFile> oldest = new ArrayList<>();
        timeline.changesAfter(-1, file -> !oldest.add(file));
        return oldest.isEmpty() ? 0 : oldest.getFirst().fromIndex();
    }

    /** Once there is damage, the states that the refusal names are read first. A recorded gap alone is refused without a download. */
    private Recovery.UnreachableException refusal(IOException fault, RecoveryPoint start, RecoveryPoint required) throws IOException {
        boolean isChecked = !damages.isEmpty() || fault instanceof BadObjectException || fault.getCause() instanceof BadObjectException;
        Optional<Chain> chain = longest(start, required);
        while (isChecked && chain.isPresent() && !isIntact(chain.get(), required)) {
            chain = longest(start, required);
        }
        Optional<BackupStatus.Point> before = chain.map(found -> pointOf(found.end));
        long lastIndex = Math.max(basesUntil(start).getLast().index(), chain.map(found -> found.end.position().index()).orElse(0L));
        Optional<BackupStatus.Point> after = Optional.empty();
        for (BackupFile base : bases) {
            if (base.index() > lastIndex && !damages.containsKey(base)
                    && (!isChecked || isIntact(new Chain(List.of(base), endOf(base), Optional.empty()), required))) {
                after = Optional.of(base.point());
                break;
            }
        }
        List<String> faults = new ArrayList<>(List.of(fault.getMessage()));
        damages.values().stream().filter(damage -> !damage.cause.equals(fault)).forEach(damage -> faults.add(damage.cause.getMessage()));
        return new Recovery.UnreachableException(String.join("; ", faults)
                + before.map(point -> "; the last state before is " + Recovery.text(point)).orElse("; no earlier state is usable")
                + after.map(point -> ", and the first one after is " + Recovery.text(point)).orElse(", and no later one is usable")
                + (before.isPresent() || after.isPresent() ? "; --revision takes that number" : ""), before, after);
    }

    private boolean isIntact(Chain chain, RecoveryPoint point) throws IOException {
        return chain.files.stream().allMatch(file -> intact.contains(file) || damages.containsKey(file))
                || read(new Replay(timeline, chain.base(), chain.stop(point), _ -> { }), chain.files);
    }
}
