package io.tenon.rollout.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.ClusterRecord.Version;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.SavedState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReplicatedRecordTest {
    private static final long TERM = 4;

    private final ReplicatedRecord record = new ReplicatedRecord(SavedState.NONE, TERM);

    private static ClusterRecord version(long term, long sequence, String engine) {
        ClusterChoices choices = ClusterChoices.NONE.with(List.of(ClusterChoices.NONE.edit(ChoiceSubject.ENGINE, "", Optional.of(engine))));
        return new ClusterRecord(new Version(term, sequence), choices, Optional.empty(), List.of());
    }

    private static MemberReport report(SavedState state) {
        var status = new MemberReport.Status(Map.of(), Optional.empty(), 1, Map.of());
        return new MemberReport(TERM, state.record(), state.isCommitted(), status, Optional.empty(), Map.of(), Optional.empty(), true);
    }

    private static MemberReport stored(ClusterRecord content) {
        return report(new SavedState(content, false, Optional.empty(), Set.of(), Map.of()));
    }

    private static MemberReport committed(ClusterRecord content) {
        return report(new SavedState(content, true, Optional.empty(), Set.of(), Map.of()));
    }

    @Test
    void secondContentOfAVersionCommitsTheFirst() {
        record.follow(TERM, List.of(stored(version(3, 7, "bolt")), committed(version(3, 7, "rocksdb"))));
        assertEquals(Optional.of(version(3, 7, "bolt")), record.committed());
    }

    @Test
    void impossibleVersionsAreIgnored() {
        record.follow(TERM, List.of(committed(version(TERM + 1, 1, "a")), committed(version(TERM, Long.MAX_VALUE, "b")), committed(version(TERM, -1, "c"))));
        assertEquals(ClusterRecord.NONE, record.newest());
    }

    @Test
    void writeWithoutAReadIsABug() {
        assertEquals("the record is written in term 4, but a quorum was last read in term 0",
                assertThrows(IllegalStateException.class, () -> record.write(ClusterRecord.NONE)).getMessage());
    }

    @Test
    void noReportViolatesAnInvariant() {
        var random = new SplittableRandom(1);
        long[] numbers = {Long.MIN_VALUE, -1, 0, 1, 2, TERM, TERM + 1, ReplicatedRecord.MAX_SEQUENCE, Long.MAX_VALUE};
        for (int run = 0; run < 500; run++) {
            var copy = new ReplicatedRecord(SavedState.NONE, TERM);
            for (int step = 0; step < 10; step++) {
                ClusterRecord content = version(numbers[random.nextInt(numbers.length)], numbers[random.nextInt(numbers.length)], "e" + random.nextInt(2));
                copy.follow(TERM - random.nextInt(2), List.of(random.nextBoolean() ? stored(content) : committed(content)));
                List<PeerView> alone = List.of(new PeerView(1, "m1", false, Presence.PRESENT, "", Optional.of(stored(copy.newest()))));
                copy.readQuorum(alone);
                if (random.nextInt(4) == 0 && copy.commit(alone)) {
                    copy.write(content);
                    assertEquals(TERM, copy.newest().version().term());
                }
            }
        }
    }
}
