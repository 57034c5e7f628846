package io.tenon.chaos.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.versus.PlaySeries.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlaySeriesTest {

    /** @param plays a letter for each play: t for a difference in throughput, e in elections, w in watches, and a dot for none */
    private static PlaySeries after(int planned, String plays) {
        PlaySeries series = new PlaySeries(planned);
        for (int index = 0; index < plays.length(); index++) {
            char play = plays.charAt(index);
            assertFalse(series.isDecided(), plays);
            Harm.Measure measure = play == 't' ? Harm.Measure.THROUGHPUT : play == 'e' ? Harm.Measure.ELECTIONS : Harm.Measure.WATCHES;
            series.add(play == '.' ? List.of() : List.of(new Harm.Difference(measure, "text " + play)));
        }
        return series;
    }

    private static void assertDecides(Verdict verdict, int planned, String plays) {
        PlaySeries series = after(planned, plays);
        assertTrue(series.isDecided(), plays);
        assertEquals(verdict, series.verdict(), plays);
    }

    /** The probability of the verdict WORSE after these plays, if each further play has a difference with the given probability. */
    private static double worse(int planned, String plays, double probability) {
        PlaySeries series = after(planned, plays);
        if (series.isDecided()) {
            return series.verdict() == Verdict.WORSE ? 1 : 0;
        }
        return probability * worse(planned, plays + "t", probability) + (1 - probability) * worse(planned, plays + ".", probability);
    }

    @Test
    void playsWithoutDifferenceEndAsPlanned() {
        assertDecides(Verdict.NOT_WORSE, 1, ".");
        assertDecides(Verdict.NOT_WORSE, 3, "...");
    }

    @Test
    void lostWatchNeedsNoReplay() {
        assertDecides(Verdict.WORSE, 3, "w");
    }

    @Test
    void goodPlaysDoNotCancelADifference() {
        assertDecides(Verdict.WORSE, 1, "t..e");
        assertEquals(" | in 2 of 4 plays: text t; text e", after(1, "t..e").text());
    }

    @Test
    void singleDifferenceStaysUnconfirmed() {
        assertDecides(Verdict.UNCONFIRMED, 1, "t...");
        assertDecides(Verdict.UNCONFIRMED, 3, "..t...");
    }

    @Test
    void faultOfEverySecondPlayIsMostlyFound() {
        assertEquals(0.875, worse(1, "t", 0.5));
        assertEquals(0.44, worse(1, "", 0.5), 0.005);
        assertEquals(0.77, worse(3, "", 0.5), 0.005);
    }

    @Test
    void rareNoiseSeldomFailsASchedule() {
        assertEquals(0.007, worse(1, "", 0.05), 0.0005);
        assertEquals(0.02, worse(3, "", 0.05), 0.0005);
    }
}
