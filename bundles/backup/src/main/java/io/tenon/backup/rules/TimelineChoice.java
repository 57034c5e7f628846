package io.tenon.backup.rules;

import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.Evidence.Match;
import io.tenon.backup.rules.Outcome.Candidate;
import io.tenon.backup.rules.Outcome.Remembered;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the timeline that a member continues, or the name of a new one.
 *
 * @param left a timeline in which the member has just found files of another cluster
 */
public record TimelineChoice(BackupSettings settings, long clusterId, Outcome.Examined found, Optional<Timeline.Name> left) {
    /** The number of the cluster's newest timelines that are examined, beside the remembered one. */
    private static final int MAX_EXAMINED = 8;

    /**
     * The timelines that a member could continue, newest first.
     *
     * @param all oldest first
     */
    public static List<Timeline.Name> toExamine(List<Timeline.Name> all, long clusterId, String keyId, Optional<Remembered> remembered) {
        List<Timeline.Name> own = all.reversed().stream().filter(name -> name.clusterId() == clusterId && name.keyId().equals(keyId)).toList();
        return Stream.concat(own.stream().limit(MAX_EXAMINED), inThisTarget(remembered).filter(own::contains).stream()).distinct().toList();
    }

    private static Optional<Timeline.Name> inThisTarget(Optional<Remembered> remembered) {
        return remembered.filter(Remembered::isInThisTarget).map(Remembered::timeline);
    }

    private boolean isRemembered(Candidate candidate) {
        return inThisTarget(found.remembered()).equals(Optional.of(candidate.timeline()));
    }

    /**
     * The member has caught up after the listing, so a later head is not of its cluster. A copy leaves the timeline to its original. A member whose peer is on
     * that timeline has only moved inside its cluster ({@code moved-member.txt}).
     */
    private boolean isForeign(Candidate candidate, Predicate<Timeline.Name> isUsedByPeer) {
        return candidate.match() == Match.DIFFERENT || candidate.match() == Match.LATER || left.equals(Optional.of(candidate.timeline()))
                || found.remembered().filter(Remembered::mayBeCopy).map(Remembered::timeline).equals(Optional.of(candidate.timeline()))
                && !isUsedByPeer.test(candidate.timeline());
    }

    /** @param isUsedByPeer whether another member of this cluster says that it is on a timeline */
    Action.OfChanges choose(Predicate<Timeline.Name> isUsedByPeer, MemberKeys keys) {
        Optional<Candidate> continued = continued(isUsedByPeer);
        // A cluster that was restored without its key flag may have another id, so no plain timeline begins beside any encrypted one.
        Optional<Timeline.Name> encrypted = Stream.concat(found.all().stream(), found.remembered().map(Remembered::timeline).stream())
                .filter(name -> !name.keyId().isEmpty() && (name.clusterId() == clusterId || continued.isEmpty())).findFirst();
        if (found.keyId().isEmpty() && encrypted.isPresent() && !settings.allowsPlain()) {
            return new Action.Refuse("the timeline " + encrypted.get() + " is encrypted, and this member has no key: give it --tenon-backup-key-file, "
                    + "or --tenon-backup-allow-plain to upload without encryption");
        }
        return refusal(keys).<Action.OfChanges>map(Action.Refuse::new)
                .or(() -> continued.map(candidate -> new Action.Continue(candidate.timeline(), candidate.head())))
                .orElseGet(() -> new Action.Begin(nextName()));
    }

    /**
     * No backup begins while the keys differ ({@code keys-differ.txt}). One that the target already has goes on with encryption, because the keys also differ
     * while the members restart with a new one ({@code key-changed.txt}).
     */
    private Optional<String> refusal(MemberKeys keys) {
        if (!found.keyId().isEmpty()) {
            boolean hasBackup = found.all().stream().anyMatch(name -> name.clusterId() == clusterId);
            return Optional.of("the members have different keys in --tenon-backup-key-file").filter(_ -> keys.differ() && !hasBackup);
        } else if (settings.allowsPlain()) {
            return Optional.empty();
        } else if (keys.hasPeerWithKey()) {
            return Optional.of("another member has a key, and this member lacks --tenon-backup-key-file");
        }
        // A member that is down does not stop a cluster whose data is in a backup without encryption already (key-unknown.txt).
        return keys.silent().stream().findFirst().filter(_ -> found.all().isEmpty() && found.remembered().isEmpty())
                .map(member -> "member " + Long.toHexString(member) + " has not told whether it has a key: start or remove it, or set "
                        + "--tenon-backup-allow-plain to upload without encryption");
    }

    /** True if the member would write the first object to the target, and a missing answer may forbid that. */
    boolean dependsOnKeys(MemberKeys keys) {
        return found.all().isEmpty() && !keys.areAllKnown() && !keys.differ();
    }

    /**
     * No timeline is taken that is older than the remembered one, or than one that may be this cluster's. A copy has the log of its original, so only the word
     * of a peer counts for it ({@code copied-disk.txt}).
     */
    private Optional<Candidate> continued(Predicate<Timeline.Name> isUsedByPeer) {
        boolean mayBeOlder = found.remembered().filter(Remembered::mayBeCopy).isEmpty();
        for (Candidate candidate : found.candidates()) {
            if (isRemembered(candidate)) {
                return Optional.of(candidate).filter(_ -> !isForeign(candidate, isUsedByPeer));
            }
            if (isForeign(candidate, isUsedByPeer)) {
                continue;
            }
            if (mayBeOlder && candidate.match() == Match.PROVEN || isUsedByPeer.test(candidate.timeline())) {
                return Optional.of(candidate);
            }
            mayBeOlder = false;
        }
        return Optional.empty();
    }

    /** True if the word of a peer would change the choice. */
    boolean dependsOnPeers(Predicate<Timeline.Name> isUsedByPeer) {
        return !continued(isUsedByPeer).equals(continued(_ -> true));
    }

    /** The number of the remembered timeline is not used again: the target may be a share that is not mounted at the moment. */
    private Timeline.Name nextName() {
        int last = Stream.of(found.all().stream(), inThisTarget(found.remembered()).stream(), left.stream()).flatMap(names -> names)
                .filter(name -> name.clusterId() == clusterId).mapToInt(Timeline.Name::number).max().orElse(0);
        return new Timeline.Name(clusterId, last + 1, found.keyId());
    }

    /** The remembered timeline, if the target no longer has it. */
    Optional<Timeline.Name> lost() {
        return inThisTarget(found.remembered()).filter(name -> !left.equals(Optional.of(name))).filter(name -> !found.all().contains(name)
                || name.keyId().equals(found.keyId()) && name.clusterId() == clusterId && found.candidates().stream().noneMatch(this::isRemembered));
    }
}
