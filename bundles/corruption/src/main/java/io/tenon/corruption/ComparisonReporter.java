package io.tenon.corruption;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.status.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators which members differ: in the log, by a metric, and by the alarm CORRUPT if it is wanted. Results come from one loop. */
final class ComparisonReporter implements Consumer<ComparisonResult> {
    private static final Logger LOG = LoggerFactory.getLogger(ComparisonReporter.class);

    private final Optional<CorruptAlarm> alarm;
    private volatile Optional<ComparisonResult> latest = Optional.empty();
    /** By member, the last verdict that found a difference. It holds while the member does not answer: one that has lost its values crashes. */
    private volatile Map<Long, ComparedMember> differing = Map.of();

    /** @param alarm empty if none shall be raised */
    ComparisonReporter(Optional<CorruptAlarm> alarm) {
        this.alarm = alarm;
    }

    @Override
    public void accept(ComparisonResult result) {
        Set<Long> before = latest.map(ComparisonReporter::different).orElse(Set.of());
        Set<Long> now = different(result);
        differing = result.members().stream().filter(member -> member.verdict() != Verdict.AGREES)
                .flatMap(member -> member.verdict().isDifference() ? Stream.of(member) : Stream.ofNullable(differing.get(member.member().id())))
                .collect(Collectors.toMap(member -> member.member().id(), member -> member));
        latest = Optional.of(result);
        if (!now.equals(before)) {
            result.members().stream().filter(member -> member.verdict().isDifference()).forEach(member -> log(result, member));
            if (result.members().stream().filter(member -> before.contains(member.member().id())).allMatch(member -> member.verdict() == Verdict.AGREES)
                    && now.isEmpty()) {
                LOG.info("members agree again revision={}", result.revision());
            }
        } else if (!now.isEmpty()) {
            // Found by two results in a row: an alarm stops writes, so it must not follow from a moment.
            alarm.ifPresent(raised -> raise(raised, result));
        }
    }

    private static Set<Long> different(ComparisonResult result) {
        return result.members().stream().filter(member -> member.verdict().isDifference()).map(member -> member.member().id()).collect(Collectors.toSet());
    }

    private static void log(ComparisonResult result, ComparedMember member) {
        LOG.error("a member differs from others member={} name={} program=\"{}\" verdict={} finding={} revision={} next=\"{}\"",
                MemberIds.hex(member.member().id()), member.member().name(), member.program(), member.verdict(), result.finding(), result.revision(),
                result.nextCommand().orElse(""));
    }

    private static void raise(CorruptAlarm alarm, ComparisonResult result) {
        List<ComparedMember> members = result.members();
        String why = "hashes differ at revision " + result.revision();
        members.stream().filter(member -> member.verdict() == Verdict.DIFFERS || member.verdict() == Verdict.LOST_KEYS)
                .forEach(member -> alarm.impossible(member.member().id(), why));
        if (members.stream().anyMatch(member -> member.verdict() == Verdict.UNDECIDED)) {
            alarm.undecided(why);
        }
    }

    /** Present while this member is one of those that differ. The difference of another member is no reason to take a change of this one back. */
    Optional<Problem> problem() {
        return latest.filter(result -> differing.containsKey(result.self()))
                .map(_ -> new Problem(Problem.Kind.DATA, "comparison",
                        "the data of this member differ from those of others; the command compare says what to do"));
    }

    void report(MetricSink sink) {
        for (ComparedMember member : latest.map(ComparisonResult::members).orElse(List.of())) {
            String[] labels = {"member", MemberIds.hex(member.member().id()), "name", member.member().name()};
            Optional<ComparedMember> found = Optional.ofNullable(differing.get(member.member().id()));
            sink.gauge("tenon_member_differs", "1 if the data of a member differs from that of others, until it agrees.", found.isPresent() ? 1 : 0, labels);
            found.flatMap(ComparedMember::difference).ifPresent(since -> {
                sink.gauge("tenon_member_differs_since_revision", "The revision at which the difference was first found.", since.revision(), labels);
                sink.gauge("tenon_member_differs_since_seconds", "When it was first found, in seconds since 1970.", since.time().getEpochSecond(), labels);
            });
        }
    }
}
