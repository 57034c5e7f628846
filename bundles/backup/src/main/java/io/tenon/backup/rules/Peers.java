package io.tenon.backup.rules;

import io.tenon.backup.archive.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The recent reports of the other members. A member without this bundle sends none. */
final class Peers {
    /** After this time without a report, the other members do the uploader's upkeep. */
    static final Duration REPORT_TIMEOUT = Duration.ofSeconds(8);
    /** Several reports are missing after this time. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(4);

    private final SortedMap<Long, Heard> byMember = new TreeMap<>();

    private record Heard(PeerReport report, Moment time) {
    }

    /** Returns the last report of that member, if it is recent. */
    Optional<PeerReport> add(PeerReport report, Moment now) {
        byMember.values().removeIf(heard -> now.hasPassed(REPORT_TIMEOUT, heard.time));
        return Optional.ofNullable(byMember.put(report.member(), new Heard(report, now))).map(Heard::report);
    }

    boolean use(Timeline.Name timeline, Moment now) {
        return byMember.values().stream().anyMatch(heard -> !now.hasPassed(REPORT_TIMEOUT, heard.time) && heard.report.timeline().equals(timeline));
    }

    boolean haveWorkingUploader(Head head, Moment now) {
        return byMember.values().stream().anyMatch(heard -> !now.hasPassed(REPORT_TIMEOUT, heard.time) && heard.report.isOfWorkingUploader()
                && heard.report.member() == head.file().member() && head.sharesTargetWith(heard.report));
    }

    /** Whether the uploader has stopped reporting, and the member has not listed since that became clear. */
    boolean hasUploaderGoneSince(Head head, Moment listed, Moment now) {
        return Optional.ofNullable(byMember.get(head.file().member()))
                .filter(heard -> now.hasPassed(SILENCE_TIMEOUT, heard.time) && listed.since(heard.time).compareTo(SILENCE_TIMEOUT) < 0).isPresent();
    }

    /** Whether this member removes old files and saves a missing base. In an idle cluster no member takes the place of an uploader that has gone. */
    boolean leaveUpkeepToThisMember(Head head, Moment now) {
        return head.isOwn() || now.hasPassed(REPORT_TIMEOUT, head.joined()) && !haveWorkingUploader(head, now);
    }
}
