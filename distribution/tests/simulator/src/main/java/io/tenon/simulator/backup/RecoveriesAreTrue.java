package io.tenon.simulator.backup;

import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.world.RandomStream;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A recovery gives the true state or is refused. It is refused only if the revision depends on an object that is damaged or absent, and then names the nearest
 * revisions that do not. All states of a timeline are those of one history. Source: ADR 51.
 */
final class RecoveriesAreTrue {
    static final String MIXED = "HistoriesNeverMix";
    private static final String DAMAGE = "DamageIsContained";
    private static final Pattern REVISION = Pattern.compile("revision (\\d+)");

    private final BackupSite site;
    private final List<ModelCluster> clusters;
    private final RandomStream random;

    /** @param clusters all that there are or were; the list grows */
    RecoveriesAreTrue(BackupSite site, List<ModelCluster> clusters, RandomStream random) {
        this.site = site;
        this.clusters = clusters;
        this.random = random;
    }

    /** Returns the state, which is that of some history; empty if the revision was rightly refused. */
    Optional<BackupReader.Snapshot> checkRevision(String timeline, long revision) {
        return switch (site.reader().recover(timeline, new RecoveryPoint.Revision(revision))) {
            case BackupReader.Snapshot snapshot -> {
                if (snapshot.revision() != revision || historiesOf(List.of(snapshot)).isEmpty()) {
                    throw new Violation(clusters.size() > 1 ? MIXED : "RecoveriesAreTrue",
                            "revision %d of %s recovers to a state of revision %d that no cluster had: %s".formatted(revision, timeline, snapshot.revision(),
                                    differences(snapshot)));
                }
                site.world().count(snapshot.hasExactTables() ? "check: true state recovered" : "check: true state recovered within a bridge");
                yield Optional.of(snapshot);
            }
            case BackupReader.Refused refused -> {
                checkRefusal(timeline, revision, refused.message());
                yield Optional.empty();
            }
        };
    }

    private List<TrueHistory> historiesOf(List<BackupReader.Snapshot> snapshots) {
        return clusters.stream().map(ModelCluster::history)
                .filter(history -> snapshots.stream().allMatch(snapshot -> snapshot.differenceFrom(history).isEmpty())).toList();
    }

    private List<String> differences(BackupReader.Snapshot snapshot) {
        return clusters.stream().flatMap(cluster -> snapshot.differenceFrom(cluster.history()).stream()).toList();
    }

    /** The intact parts of a damaged file may give a revision that is nearer than those of intact files. */
    private void checkRefusal(String timeline, long revision, String message) {
        Coverage coverage = Coverage.of(site.target(), timeline);
        if (coverage.has(revision)) {
            throw new Violation(DAMAGE, "revision %d of %s depends only on intact objects, but is refused: %s".formatted(revision, timeline, message));
        }
        List<Long> named = REVISION.matcher(message).results().map(found -> Long.parseLong(found.group(1))).toList();
        NavigableSet<Long> listed = Coverage.of(site.target(), timeline, name -> name.contains("/parts/") || site.target().objects().containsKey(name))
                .revisions();
        // A revision in a recorded gap, or outside of all listed files, is refused without a download. Damage beside it then stays unknown.
        boolean isRefusedByNames = listed.floor(revision) == null || listed.ceiling(revision) == null
                || !Coverage.of(site.target(), timeline, _ -> true).has(revision);
        LongPredicate isUsable = other -> isRefusedByNames && listed.contains(other)
                || site.reader().recover(timeline, new RecoveryPoint.Revision(other)) instanceof BackupReader.Snapshot;
        for (long nearest : Stream.concat(Stream.ofNullable(coverage.revisions().lower(revision)), Stream.ofNullable(coverage.revisions().higher(revision)))
                .toList()) {
            if (named.stream().noneMatch(other -> other == nearest || Long.signum(other - nearest) == Long.signum(revision - other) && isUsable.test(other))) {
                throw new Violation(DAMAGE, "the refusal of revision %d of %s does not name revision %d, the nearest usable one: %s".formatted(revision,
                        timeline, nearest, message));
            }
            site.world().count("check: refusal names the nearest revision");
        }
    }

    /** Recovers the revisions at both ends of a damaged object, and one that depends on it. */
    void checkAround(StoredFile file) {
        Coverage coverage = Coverage.of(site.target(), file.timeline());
        site.world().count("check: revisions around damage");
        Stream.concat(Stream.ofNullable(coverage.revisions().lower(file.revision())), Stream.of(file.revision()))
                .forEach(revision -> checkRevision(file.timeline(), revision));
    }

    /** Recovers the last revision of each stretch of a timeline, its first one, one at random, and one that it lacks. */
    void checkTimeline(String timeline) {
        NavigableSet<Long> covered = Coverage.of(site.target(), timeline).revisions();
        if (covered.isEmpty()) {
            return;
        }
        List<Long> ends = covered.stream().filter(revision -> !covered.contains(revision + 1)).toList();
        List<BackupReader.Snapshot> snapshots = Stream.concat(ends.stream(), Stream.of(covered.first(), random.of(List.copyOf(covered)), random.of(ends) + 1))
                .distinct().flatMap(revision -> checkRevision(timeline, revision).stream()).toList();
        if (historiesOf(snapshots).isEmpty()) {
            throw new Violation(MIXED, "the revisions %s of %s are states of different clusters".formatted(
                    snapshots.stream().map(BackupReader.Snapshot::revision).toList(), timeline));
        }
        site.world().count(clusters.size() > 1 ? "check: timeline of one history among several" : "check: timeline");
    }
}
