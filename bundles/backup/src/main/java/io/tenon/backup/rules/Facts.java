package io.tenon.backup.rules;

import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.config.RetentionWait;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What both lanes of a machine know: the last observation of the member, its peers, the ages, and whether the target is full. */
final class Facts {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_FLOORS = 1_000;

    private final BackupSettings settings;
    private final Peers peers = new Peers();
    private final Ages ages = new Ages();
    /** The {@link #floor} of recent heads, by their index. */
    private final NavigableMap<Long, Moment> floors = new TreeMap<>();
    /** The last former retention that each peer has reported. A member that was replaced since the change does not know it otherwise. */
    private final Map<Long, FormerKeep> formerKeeps = new TreeMap<>();
    private Restrictions restrictions = Restrictions.UNKNOWN;
    private Moment now;
    private Backlog backlog;
    /** The member has applied all that was committed before this time. */
    private Moment current;
    /** No change that the target lacks is older. */
    private Moment floor;
    private Optional<Waiting> waiting;
    private Shortage shortage = new Shortage.None();
    /** The member had applied this index when it last found the target full. */
    private long fullIndex;
    private long lastHeadIndex;

    /** @param afterIndex the head that the changes follow; empty before the first join */
    private record Waiting(Optional<Long> afterIndex, Moment since) {
    }

    private record FormerKeep(BackupSettings.Keep keep, Moment heard) {
    }

    Facts(BackupSettings settings, Moment start, Backlog backlog) {
        this.settings = settings;
        this.backlog = backlog;
        now = start;
        current = start;
        floor = start;
        waiting = Optional.of(new Waiting(Optional.empty(), start));
    }

    /** @param head the feed has released the entries up to it */
    void observe(Moment time, Backlog seen, Optional<Head> head) {
        now = time;
        backlog = seen;
        formerKeeps.values().removeIf(former -> now.hasPassed(RetentionWait.LENGTH, former.heard));
        if (head.isEmpty()) {
            waiting = waiting.or(() -> Optional.of(new Waiting(Optional.empty(), now)));
            return;
        }
        long headIndex = head.get().file().index();
        if (headIndex < lastHeadIndex) {
            // The newest changes were removed from the target, and those after the head are no older than it.
            Moment headTime = now.minus(Duration.ofMillis(Math.max(0, now.wall().toEpochMilli() - head.get().file().epochMillis())));
            floor = floor.since(headTime).isPositive() ? headTime : floor;
            // A clock that was ahead may have named the head.
            floor = Optional.ofNullable(floors.floorEntry(headIndex)).map(Map.Entry::getValue).filter(old -> floor.since(old).isPositive()).orElse(floor);
            floors.tailMap(headIndex, false).clear();
        }
        lastHeadIndex = headIndex;
        boolean isDropped = backlog.start().index() > headIndex;
        if (!isDropped && (backlog.oldestEpochMillis() == 0 || backlog.applied().index() <= headIndex)) {
            waiting = Optional.empty();
            floor = now;
        } else if (waiting.flatMap(Waiting::afterIndex).filter(index -> index == headIndex).isEmpty()) {
            floor = isDropped ? floor : oldestEntry();
            waiting = Optional.of(new Waiting(Optional.of(headIndex), floor));
        }
        floors.put(headIndex, floor);
        if (floors.size() > MAX_FLOORS) {
            floors.pollFirstEntry();
        }
    }

    /** The feed has the wall clock's time, which may have jumped since. A time in the future shows such a jump, and says nothing of the age. */
    private Moment oldestEntry() {
        if (backlog.oldestEpochMillis() > now.wall().plusSeconds(1).toEpochMilli()) {
            return floor;
        }
        return now.minus(Duration.ofMillis(Math.clamp(now.wall().toEpochMilli() - backlog.oldestEpochMillis(), 0, Math.max(0, now.since(floor).toMillis()))));
    }

    void onCurrent(Moment asked) {
        current = asked.since(current).isPositive() ? asked : current;
    }

    boolean wasCurrentAfter(Moment time) {
        return current.since(time).isPositive();
    }

    /** Present if the member has not reached the leader for some time: it then does not know which changes the cluster has. */
    Optional<Duration> cutOffTime() {
        return Optional.of(now.since(current)).filter(time -> time.compareTo(LEADER_TIMEOUT) > 0);
    }

    /** The age of the oldest change after the head; empty if there is none. */
    Optional<Duration> waitingTime() {
        return waiting.map(changes -> now.since(changes.since));
    }

    /** With the longest retention that still applies. */
    BackupSettings settings() {
        if (restrictions.formerKeep().isEmpty() && formerKeeps.isEmpty()) {
            return settings;
        }
        return settings.withKeep(Stream.concat(restrictions.formerKeep().stream(), formerKeeps.values().stream().map(FormerKeep::keep))
                .reduce(settings.keep(), BackupSettings.Keep::longest));
    }

    void noteFormerKeep(PeerReport report) {
        report.formerKeep().ifPresentOrElse(keep -> formerKeeps.put(report.member(), new FormerKeep(keep, now)), () -> formerKeeps.remove(report.member()));
    }

    Restrictions restrictions() {
        return restrictions;
    }

    void restrict(Restrictions next) {
        restrictions = next;
    }

    Moment now() {
        return now;
    }

    Backlog backlog() {
        return backlog;
    }

    long self() {
        return backlog.node().memberId();
    }

    Peers peers() {
        return peers;
    }

    Ages ages() {
        return ages;
    }

    Shortage shortage() {
        return shortage;
    }

    void setShortage(Shortage next) {
        shortage = next;
        fullIndex = next instanceof Shortage.None ? fullIndex : backlog.applied().index();
    }

    boolean wasFullAfter(long index) {
        return fullIndex > index;
    }
}
