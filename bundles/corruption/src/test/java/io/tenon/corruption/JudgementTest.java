package io.tenon.corruption;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult.Finding;
import io.tenon.corruption.Judgement.Vote;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Which members are wrong, by their hashes. */
class JudgementTest {
    private static final String ETCD = "etcd 3.5.16";
    private static final String TENON = "tenon 0.1.0";

    @Test
    void equalHashesAgree() {
        assertJudged(Finding.AGREEMENT, Map.of(1L, Verdict.AGREES, 2L, Verdict.AGREES), new Vote(1, ETCD, 7), new Vote(2, TENON, 7));
    }

    @Test
    void minorityDiffers() {
        assertJudged(Finding.MAJORITY, Map.of(1L, Verdict.DIFFERS, 2L, Verdict.AGREES, 3L, Verdict.AGREES),
                new Vote(1, ETCD, 8), new Vote(2, ETCD, 7), new Vote(3, TENON, 7));
    }

    @Test
    void groupsOfEqualSizeAreUndecided() {
        assertJudged(Finding.NO_MAJORITY, Map.of(1L, Verdict.UNDECIDED, 2L, Verdict.UNDECIDED, 3L, Verdict.UNDECIDED, 4L, Verdict.UNDECIDED),
                new Vote(1, ETCD, 8), new Vote(2, ETCD, 7), new Vote(3, TENON, 7), new Vote(4, ETCD, 8));
    }

    @Test
    void majorityOfOneProgramProvesNothing() {
        assertJudged(Finding.PROGRAMS_DIFFER, Map.of(1L, Verdict.UNDECIDED, 2L, Verdict.UNDECIDED, 3L, Verdict.UNDECIDED),
                new Vote(1, ETCD, 7), new Vote(2, ETCD, 7), new Vote(3, TENON, 8));
    }

    @Test
    void versionsOfOneProgramShareDefects() {
        assertJudged(Finding.PROGRAMS_DIFFER, Map.of(1L, Verdict.UNDECIDED, 2L, Verdict.UNDECIDED, 3L, Verdict.UNDECIDED),
                new Vote(1, "etcd 3.5.33", 7), new Vote(2, "etcd 3.7.1", 7), new Vote(3, TENON, 8));
    }

    @Test
    void unknownProgramIsNoFurtherOne() {
        assertJudged(Finding.PROGRAMS_DIFFER, Map.of(1L, Verdict.UNDECIDED, 2L, Verdict.UNDECIDED, 3L, Verdict.UNDECIDED),
                new Vote(1, ETCD, 7), new Vote(2, "", 7), new Vote(3, TENON, 8));
    }

    @Test
    void minorityOfTwoProgramsIsNotOutvotedByOne() {
        assertEquals(Finding.PROGRAMS_DIFFER, Judgement.of(List.of(new Vote(1, ETCD, 7), new Vote(2, ETCD, 7), new Vote(3, ETCD, 7),
                new Vote(4, ETCD, 8), new Vote(5, TENON, 8)), Set.of()).finding());
    }

    @Test
    void majorityOfOneProgramOutvotesItsOwnMember() {
        assertJudged(Finding.MAJORITY, Map.of(1L, Verdict.AGREES, 2L, Verdict.AGREES, 3L, Verdict.DIFFERS),
                new Vote(1, ETCD, 7), new Vote(2, ETCD, 7), new Vote(3, ETCD, 8));
    }

    @Test
    void emptyMajorityHasLostItsKeys() {
        assertJudged(Finding.LOST_KEYS, Map.of(1L, Verdict.LOST_KEYS, 2L, Verdict.LOST_KEYS, 3L, Verdict.AGREES),
                new Vote(1, ETCD, Judgement.NO_KEYS), new Vote(2, ETCD, Judgement.NO_KEYS), new Vote(3, TENON, 8));
    }

    @Test
    void newKeysDoNotReplaceLostOnes() {
        List<Vote> votes = List.of(new Vote(1, ETCD, 7), new Vote(2, ETCD, 7), new Vote(3, TENON, 8));
        assertEquals(Finding.LOST_KEYS, Judgement.of(votes, Set.of(1L, 2L)).finding());
        assertEquals(Finding.MAJORITY, Judgement.of(List.of(new Vote(1, ETCD, 7), new Vote(2, ETCD, 8), new Vote(3, TENON, 7)), Set.of(1L)).finding(),
                "a member that agrees again has its keys back");
    }

    @Test
    void membersWithoutKeysAgree() {
        CRC32C bucketName = new CRC32C();
        bucketName.update("key".getBytes(StandardCharsets.UTF_8));
        assertEquals(bucketName.getValue(), Judgement.NO_KEYS);
        assertJudged(Finding.AGREEMENT, Map.of(1L, Verdict.AGREES, 2L, Verdict.AGREES),
                new Vote(1, ETCD, Judgement.NO_KEYS), new Vote(2, TENON, Judgement.NO_KEYS));
    }

    private static void assertJudged(Finding finding, Map<Long, Verdict> verdicts, Vote... votes) {
        assertEquals(new Judgement(finding, verdicts), Judgement.of(List.of(votes), Set.of()));
    }
}
