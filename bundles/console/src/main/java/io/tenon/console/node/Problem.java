package io.tenon.console.node;

import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.status.Lack;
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
record Problem(Severity severity, String text, String command, String page) {
    private static final double NEARLY_FULL = 0.8;
    /** A loaded member is some hundred entries behind at any moment. */
    private static final long FAR_BEHIND = 5_000;

    /** With an error, requests fail or data is wrong. */
    enum Severity { ERROR, WARNING }

    static Problem of(Lack lack) {
        return new Problem(Severity.ERROR, "This member lacks " + lack.missing() + ": " + lack.reason() + ".", "bin/tenon shell -c diag", "bundles");
    }

    /** The problems of a cluster; causes come before their effects. */
    static List<Problem> of(ClusterState cluster, List<Lack> lacks, Optional<ComparisonResult> comparison) {
        List<Problem> problems = new ArrayList<>();
        List<MemberState> voters = cluster.members().stream().filter(member -> member.role() != Role.LEARNER).toList();
        List<MemberState> down = voters.stream().filter(member -> member.failure().isPresent()).toList();
        boolean lacksQuorum = 2 * down.size() >= voters.size() && !down.isEmpty();
        if (lacksQuorum) {
            problems.add(new Problem(Severity.ERROR, "There is no quorum, so nothing can be written. Start "
                    + down.stream().map(MemberState::label).collect(Collectors.joining(" or ")) + " again.", "", ""));
        }
        lacks.forEach(lack -> problems.add(of(lack)));
        comparison.filter(ComparisonResult::hasDifference).ifPresent(result ->
                problems.add(new Problem(Severity.ERROR, "The members do not have the same data.", result.nextCommand().orElse(""), "compare")));
        cluster.alarms().stream().map(ClusterState.Alarm::type).distinct().forEach(type -> problems.add(ofAlarm(type, cluster.revision())));
        // Their remedies need a quorum.
        if (!lacksQuorum) {
            cluster.members().forEach(member -> ofMember(member, cluster).ifPresent(problems::add));
        }
        if (problems.isEmpty() && cluster.members().stream().noneMatch(member -> member.role() == Role.LEADER)) {
            problems.add(new Problem(Severity.ERROR, "This member knows no leader. If that lasts, read the logs of the members.", "", ""));
        }
        return problems;
    }

    private static Problem ofAlarm(String type, long revision) {
        return type.equals("NOSPACE")
                ? new Problem(Severity.ERROR, "The storage quota is used up, or the heap is full, so puts are refused. Free space, then disarm the alarm.",
                        freeSpace(revision) + " && etcdctl alarm disarm", "storage")
                : new Problem(Severity.ERROR, "The alarm " + type + " stops all writes. Replace the member that differs, then disarm the alarm.",
                        "etcdctl alarm disarm", "compare");
    }

    private static String freeSpace(long revision) {
        return "etcdctl compact --physical " + revision + " && etcdctl defrag --cluster";
    }

    private static Optional<Problem> ofMember(MemberState member, ClusterState cluster) {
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

    private static Optional<Problem> warning(String text, String command, String page) {
        return Optional.of(new Problem(Severity.WARNING, text, command, page));
    }
}
