package io.tenon.console.node;

import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.status.Problem;
import io.tenon.console.node.ClusterState.MemberState;
import io.tenon.console.node.ClusterState.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Something that an operator has to look at.
 *
 * @param text    says what is wrong, and what to do
 * @param command does it; empty if there is none
 * @param page    of the console that helps; empty if there is none
 */
record OverviewNotice(Severity severity, String text, String command, String page) {
    private static final double NEARLY_FULL = 0.8;
    /** A loaded member is some hundred entries behind at any moment. */
    private static final long FAR_BEHIND = 5_000;

    /** With an error, requests fail or data is wrong. */
    enum Severity { ERROR, WARNING }

    /** Replaces the member's problems for a user without the role root: their texts name files, flags and code. */
    static final OverviewNotice HIDDEN = new OverviewNotice(Severity.WARNING, "This member has problems. A user with the role root can see them.", "", "");

    /** One from the member's list. */
    static OverviewNotice of(Problem problem) {
        String text = problem.text().isEmpty() ? problem.subject() : problem.text();
        String sentence = text.replaceFirst("^the ", "The ") + (text.endsWith(".") ? "" : ".");
        String diag = "bin/tenon shell -c diag";
        return switch (problem.kind()) {
            case ALARM, DISK -> new OverviewNotice(Severity.ERROR, sentence, "", "storage");
            case MISSING, PROTECTION -> new OverviewNotice(Severity.ERROR, sentence, diag, "bundles");
            case DATA -> new OverviewNotice(Severity.ERROR, sentence, "", "compare");
            case MEMORY -> new OverviewNotice(Severity.WARNING, sentence, "", "storage");
            case BACKUP, BACKUP_KEYS -> new OverviewNotice(Severity.WARNING, sentence, "", "backups");
            case FAULT, CONFIGURATION -> new OverviewNotice(Severity.WARNING, sentence, diag, "bundles");
        };
    }

    /**
     * The problems of a cluster; causes come before their effects.
     *
     * @param own those of this member
     */
    static List<OverviewNotice> of(ClusterState cluster, List<OverviewNotice> own, Optional<ComparisonResult> comparison) {
        List<OverviewNotice> problems = new ArrayList<>();
        List<MemberState> voters = cluster.members().stream().filter(member -> member.role() != Role.LEARNER).toList();
        List<MemberState> down = voters.stream().filter(member -> member.failure().isPresent()).toList();
        boolean lacksQuorum = 2 * down.size() >= voters.size() && !down.isEmpty();
        if (lacksQuorum) {
            problems.add(new OverviewNotice(Severity.ERROR, "There is no quorum, so nothing can be written. Start "
                    + down.stream().map(MemberState::label).collect(Collectors.joining(" or ")) + " again.", "", ""));
        }
        problems.addAll(own);
        comparison.filter(ComparisonResult::hasDifference).ifPresent(result ->
                problems.add(new OverviewNotice(Severity.ERROR, "The members do not have the same data.", result.nextCommand().orElse(""), "compare")));
        cluster.alarms().stream().map(ClusterState.Alarm::type).distinct().forEach(type -> problems.add(ofAlarm(type, cluster.revision())));
        // Their remedies need a quorum.
        if (!lacksQuorum) {
            cluster.members().forEach(member -> ofMember(member, cluster).ifPresent(problems::add));
        }
        if (problems.isEmpty() && cluster.members().stream().noneMatch(member -> member.role() == Role.LEADER)) {
            problems.add(new OverviewNotice(Severity.ERROR, "This member knows no leader. If that lasts, read the logs of the members.", "", ""));
        }
        return problems;
    }

    private static OverviewNotice ofAlarm(String type, long revision) {
        return type.equals("NOSPACE")
                ? new OverviewNotice(Severity.ERROR,
                        "The storage quota is used up, or the heap is full, so puts are refused. Free space, then disarm the alarm.",
                        freeSpace(revision) + " && etcdctl alarm disarm", "storage")
                : new OverviewNotice(Severity.ERROR, "The alarm " + type + " stops all writes. Replace the member that differs, then disarm the alarm.",
                        "etcdctl alarm disarm", "compare");
    }

    private static String freeSpace(long revision) {
        return "etcdctl compact --physical " + revision + " && etcdctl defrag --cluster";
    }

    private static Optional<OverviewNotice> ofMember(MemberState member, ClusterState cluster) {
        if (member.failure().isPresent()) {
            String what = member.name().isEmpty() ? " was added and has not started. Start it" : " does not answer. Start it again";
            return warning(member.label() + what + ", or remove it if it is lost.", "etcdctl member remove " + member.id(), "");
        }
        if (member.behind().orElse(0L) > FAR_BEHIND) {
            return warning(String.format(Locale.ROOT, "%s is %,d entries behind. Check its disk and its network.",
                    member.label(), member.behind().get()), "", "");
        }
        double used = member.inUseBytes().orElse(0L) / (double) cluster.quotaBytes().orElse(Long.MAX_VALUE);
        return used < NEARLY_FULL || !cluster.alarms().isEmpty() ? Optional.empty()
                : warning(String.format(Locale.ROOT, "%s uses %.0f %% of the storage quota. Compact the history.", member.label(), used * 100),
                        freeSpace(cluster.revision()), "storage");
    }

    private static Optional<OverviewNotice> warning(String text, String command, String page) {
        return Optional.of(new OverviewNotice(Severity.WARNING, text, command, page));
    }
}
