package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.simulator.check.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * No deletion takes a revision out of the backup that was the present one within the last {@code --tenon-backup-keep} of true time, by the flag of the member
 * that deletes. The member may rely on an object that it has read intact, whatever has happened to that since. Source: ADR 51.
 */
final class RetentionIsSafe {
    private static final String NAME = "RetentionIsSafe";
    /** Modification times have whole seconds. */
    private static final long TOLERANCE_NANOS = SECOND;

    private final BackupWorld world;
    private final SimulatedTarget target;
    private final Map<String, BackupProcess> authors = new HashMap<>();
    private final Map<String, Map<Long, Removal>> removals = new HashMap<>();
    private final List<Removal> deletions = new ArrayList<>();
    private Optional<ModelMember> lastUploader = Optional.empty();

    /** A deletion that has had its effect. */
    record Removal(BackupProcess by, long atNanos) {
    }

    RetentionIsSafe(BackupWorld world, SimulatedTarget target) {
        this.world = world;
        this.target = target;
    }

    void onPut(BackupProcess by, String name) {
        authors.put(name, by);
        if (name.contains("/changes/")) {
            lastUploader = Optional.of(by.member());
        }
    }

    /** The member that has sent the last changes, of any cluster. */
    Optional<ModelMember> lastUploader() {
        return lastUploader;
    }

    List<Removal> deletions() {
        return deletions;
    }

    /** The deletion that has cost a revision. */
    Optional<Removal> removalOf(String timeline, long revision) {
        return Optional.ofNullable(removals.getOrDefault(timeline, Map.of()).get(revision));
    }

    /** By {@code --tenon-backup-keep-timelines}, a timeline goes if no member has used it for that time, or none could say so because of a fault. */
    private boolean isExpired(String timeline, TrueHistory history, BackupProcess by) {
        long keepNanos = by.flags().settings().keep().oldTimelines().toNanos();
        long sinceNanos = world.nowNanos() - keepNanos;
        Predicate<BackupProcess> isOnIt = process -> process.status().timeline().equals(Optional.of(timeline));
        return keepNanos > 0 && !isOnIt.test(by) && Coverage.within(target.objects(), timeline).stream()
                .noneMatch(object -> object.atNanos() > sinceNanos && object.file().filter(StoredFile::hasChanges).isPresent())
                && (world.disturbedUntilNanos() > sinceNanos || authors.values().stream().filter(author -> author.history().equals(history))
                .flatMap(author -> author.member().cluster().processes().stream()).noneMatch(isOnIt));
    }

    void onDelete(BackupProcess by, String name, TargetRoute.Effect<Boolean> deletion) throws IOException {
        String timeline = name.substring(0, name.indexOf('/'));
        Set<Long> lost = Coverage.of(target, timeline).revisions();
        Set<Long> claimable = target.damaged().isEmpty() ? new TreeSet<>(lost) : Coverage.of(target, timeline, _ -> true).revisions();
        deletion.happen();
        Set<Long> left = Coverage.of(target, timeline, by::hasReadIntact).revisions();
        lost.removeAll(left);
        claimable.removeAll(target.damaged().isEmpty() ? left : Coverage.of(target, timeline, _ -> true).revisions());
        Removal removal = new Removal(by, world.nowNanos());
        deletions.add(removal);
        Stream.concat(lost.stream(), claimable.stream()).forEach(revision -> removals.computeIfAbsent(timeline, _ -> new HashMap<>()).put(revision, removal));
        if (lost.isEmpty()) {
            return;
        }
        TrueHistory history = authors.get(name).history();
        world.count(lastUploader.filter(by.member()::equals).isPresent() ? "check: removal by the uploader" : "check: removal by another member");
        if (isExpired(timeline, history, by)) {
            world.count("check: removal of an old timeline");
            return;
        }
        Duration keep = by.flags().settings().keep().changes();
        for (long revision : lost) {
            long ageNanos = world.nowNanos() - history.supersededNanos(revision).orElse(world.nowNanos());
            if (ageNanos + TOLERANCE_NANOS < keep.toNanos()) {
                world.report(new Violation(NAME, "%s, which keeps %s, deletes %s. That costs revision %d of %s, which was the present one %s ago".formatted(
                        by.name(), keep, name, revision, history.name(), Duration.ofNanos(ageNanos))));
            }
        }
    }
}
