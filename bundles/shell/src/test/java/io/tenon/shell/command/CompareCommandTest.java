package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Data;
import io.tenon.api.comparison.ComparedMember.Difference;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.ComparisonResult.Finding;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CompareCommandTest {
    private static final Instant TIME = Instant.parse("2026-12-22T02:55:10Z");
    private static final Difference SINCE = new Difference(104_200, Instant.parse("2026-12-22T02:41:10Z"), Optional.of(104_100L));

    @Test
    void differentMemberIsNamedWithCommand() {
        ComparisonResult result = new ComparisonResult(104_221, TIME, 0x30, Finding.MAJORITY, List.of(
                compared(0x2c90, "m1", 0x9c01b7aaL, Verdict.DIFFERS), compared(0x20, "m2", 0x5c86d468L, Verdict.AGREES),
                new ComparedMember(member(0x21, "m3"), "", Optional.empty(), Verdict.NO_ANSWER, Optional.empty()),
                compared(0x30, "watch", 0x5c86d468L, Verdict.AGREES)));
        assertEquals("""
                compared at revision  104221
                time                  02:55
                finding               a majority agrees, and the other members are wrong

                MEMBER   PROGRAM      REVISION  HASH      VERDICT
                m1       etcd 3.5.16    104221  9c01b7aa  differs since revision 104200 (02:41)
                m2       etcd 3.5.16    104221  5c86d468  agrees
                m3       -            -         -         does not answer
                watch *  etcd 3.5.16    104221  5c86d468  agrees

                next: etcdctl member remove 2c90""", CompareCommand.report(result, ZoneOffset.UTC, TIME).text());
    }

    @Test
    void timeOfOtherDayHasDate() {
        ComparisonResult result = new ComparisonResult(104_221, TIME, 1, Finding.NO_MAJORITY, List.of(compared(1, "m1", 1, Verdict.UNDECIDED)));
        assertEquals("""
                compared at revision  104221
                time                  2026-12-22 02:55
                finding               members differ, and no majority agrees: it is not known which of them is wrong

                MEMBER  PROGRAM      REVISION  HASH      VERDICT
                m1 *    etcd 3.5.16    104221  00000001  differs since revision 104200 (2026-12-22 02:41)

                next: ETCDCTL_ENDPOINTS=http://m1:2379 etcdctl snapshot save keys.db""",
                CompareCommand.report(result, ZoneOffset.UTC, TIME.plusSeconds(86_400)).text());
    }

    @Test
    void memberBehindIsNotRemoved() {
        ComparisonResult result = new ComparisonResult(104_221, TIME, 1, Finding.AGREEMENT, List.of(compared(1, "m1", 1, Verdict.AGREES),
                compared(3, "m3", 1, Verdict.AGREES), new ComparedMember(member(2, "m2"), "", Optional.empty(), Verdict.BEHIND, Optional.of(SINCE))));
        assertEquals("""
                compared at revision  104221
                time                  02:55
                finding               all members that could be compared have the same data

                MEMBER  PROGRAM      REVISION  HASH      VERDICT
                m1 *    etcd 3.5.16    104221  00000001  agrees
                m2      -            -         -         not compared, it has been behind since revision 104200 (02:41)
                m3      etcd 3.5.16    104221  00000001  agrees""",
                CompareCommand.report(result, ZoneOffset.UTC, TIME).text());
    }

    @Test
    void programsGetEveryValue() {
        ComparisonResult result = new ComparisonResult(104_221, TIME, 1, Finding.LOST_KEYS, List.of(compared(1, "m1", 1, Verdict.LOST_KEYS)));
        assertEquals("{\"revision\":104221,\"time\":\"2026-12-22T02:55:10Z\",\"finding\":\"lost keys\",\"members\":[{\"member\":\"m1\",\"id\":\"1\","
                + "\"program\":\"etcd 3.5.16\",\"revision\":104221,\"hash\":\"00000001\",\"verdict\":\"lost keys\",\"sinceRevision\":104200,"
                + "\"sinceTime\":\"2026-12-22T02:41:10Z\",\"agreedRevision\":104100}],"
                + "\"text\":\"a member had no keys at a revision at which others had some: it has lost them\",\"next\":null}",
                CompareCommand.report(result, ZoneOffset.UTC, TIME).json());
    }

    private static ComparedMember compared(long id, String name, long hash, Verdict verdict) {
        return new ComparedMember(member(id, name), "etcd 3.5.16", Optional.of(new Data(104_221, hash)), verdict,
                verdict == Verdict.AGREES ? Optional.empty() : Optional.of(SINCE));
    }

    private static ClusterMember member(long id, String name) {
        return new ClusterMember(id, List.of(), false, name, List.of("http://" + name + ":2379", "http://" + name + ".example:2379"));
    }
}
