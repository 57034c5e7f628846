package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.ComparisonResult.Finding;
import io.tenon.api.config.Compat;
import io.tenon.api.metrics.Histogram;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.status.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What operators are told of a comparison. */
class ComparisonReporterTest {
    private final CorruptionFixture member = new CorruptionFixture();

    @Test
    void alarmFollowsTwoEqualResults() {
        ComparisonReporter reporter = new ComparisonReporter(Optional.of(new CorruptAlarm(member, Compat.V3_6)));
        reporter.accept(result(Verdict.DIFFERS));
        assertEquals(List.of(), member.alarmed);
        reporter.accept(result(Verdict.DIFFERS));
        assertEquals(List.of(2L), member.alarmed);
    }

    @Test
    void alarmNamesNoMemberWithoutMajority() {
        ComparisonReporter reporter = new ComparisonReporter(Optional.of(new CorruptAlarm(member, Compat.V3_6)));
        reporter.accept(result(Verdict.UNDECIDED));
        reporter.accept(result(Verdict.UNDECIDED));
        assertEquals(List.of(0L), member.alarmed);
    }

    @Test
    void metricNamesDifferentMember() {
        ComparisonReporter reporter = new ComparisonReporter(Optional.empty());
        assertEquals(List.of(), metrics(reporter));
        reporter.accept(result(Verdict.LOST_KEYS));
        assertEquals(List.of("tenon_member_differs 0 member=1 name=m1", "tenon_member_differs 1 member=2 name=m2"), metrics(reporter));
    }

    @Test
    void metricHoldsUntilTheMemberAgrees() {
        ComparisonReporter reporter = new ComparisonReporter(Optional.empty());
        ComparedMember lost = new ComparedMember(compared(2, Verdict.LOST_KEYS).member(), "", Optional.empty(), Verdict.LOST_KEYS,
                Optional.of(new ComparedMember.Difference(7, Instant.ofEpochSecond(99), Optional.empty())));
        reporter.accept(new ComparisonResult(8, Instant.EPOCH, 1, Finding.LOST_KEYS, List.of(compared(1, Verdict.AGREES), lost)));
        reporter.accept(result(Verdict.NO_ANSWER));
        assertEquals(List.of("tenon_member_differs 0 member=1 name=m1", "tenon_member_differs 1 member=2 name=m2",
                "tenon_member_differs_since_revision 7 member=2 name=m2", "tenon_member_differs_since_seconds 99 member=2 name=m2"), metrics(reporter));
        reporter.accept(result(Verdict.AGREES));
        assertEquals(List.of("tenon_member_differs 0 member=1 name=m1", "tenon_member_differs 0 member=2 name=m2"), metrics(reporter));
    }

    @Test
    void onlyTheMemberThatDiffersHasAProblem() {
        ComparisonReporter reporter = new ComparisonReporter(Optional.empty());
        reporter.accept(result(Verdict.DIFFERS));
        assertEquals(Optional.empty(), reporter.problem());
        reporter.accept(new ComparisonResult(8, Instant.EPOCH, 2, Finding.MAJORITY, result(Verdict.DIFFERS).members()));
        assertEquals(Optional.of(Problem.Kind.DATA), reporter.problem().map(Problem::kind));
    }

    private static ComparisonResult result(Verdict ofSecond) {
        return new ComparisonResult(8, Instant.EPOCH, 1, Finding.MAJORITY, List.of(compared(1, Verdict.AGREES), compared(2, ofSecond)));
    }

    private static ComparedMember compared(long id, Verdict verdict) {
        return new ComparedMember(ClusterMember.ofBootstrap(id, "m" + id, List.of()), "", Optional.empty(), verdict, Optional.empty());
    }

    private static List<String> metrics(ComparisonReporter reporter) {
        List<String> lines = new ArrayList<>();
        reporter.report(new MetricSink() {

            @Override
            public void counter(String name, String help, Number value, String... labels) {
                throw new AssertionError(name);
            }

            @Override
            public void gauge(String name, String help, Number value, String... labels) {
                lines.add(name + " " + value + " " + labels[0] + "=" + labels[1] + " " + labels[2] + "=" + labels[3]);
            }

            @Override
            public void histogram(String name, String help, Histogram values, String... labels) {
                throw new AssertionError(name);
            }
        });
        return lines;
    }
}
