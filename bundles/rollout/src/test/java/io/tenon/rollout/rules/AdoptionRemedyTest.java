package io.tenon.rollout.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.SavedState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member whose start waits for a jar. No time passes, so no regular retry is due. */
class AdoptionRemedyTest {
    private static final ChoiceSubject JAR = ChoiceSubject.jar("guard");
    private static final String VALUE = "1.0.0 sha256:" + "0".repeat(64);

    private final ChoiceAdoption adoption = new ChoiceAdoption(SavedState.NONE);

    @BeforeEach
    void failOnce() {
        adoption.want(new ClusterChoices(List.of(new ClusterChoices.Entry(JAR, "", VALUE))), "m1");
        fail(adoption.nextTask(0).orElseThrow());
        assertEquals(Optional.empty(), adoption.nextTask(0));
    }

    private void fail(MemberTask task) {
        adoption.onResult((MemberTask.Keep) task, new MemberTask.Kept(Map.of(), Map.of(JAR, "it is missing")), 0);
    }

    @Test
    void retryOutlastsAnAttemptThatIsUnderWay() {
        MemberTask running = adoption.nextTask(ChoiceAdoption.MAX_RETRY_MILLIS).orElseThrow();
        adoption.retryNow();
        fail(running);
        fail(adoption.nextTask(0).orElseThrow());
        assertEquals(Optional.empty(), adoption.nextTask(0));
    }

    @Test
    void peerThatGetsTheJarCausesOneAttempt() {
        adoption.onPeers(List.of(Map.of(JAR, VALUE)));
        fail(adoption.nextTask(0).orElseThrow());
        adoption.onPeers(List.of(Map.of(JAR, VALUE)));
        assertEquals(Optional.empty(), adoption.nextTask(0));
    }

    @Test
    void waivedJarStaysAProblem() {
        assertTrue(adoption.startObstacle().orElseThrow().contains("jar of guard"));
        adoption.waive(List.of(JAR));
        assertEquals(Optional.empty(), adoption.startObstacle());
        assertEquals(Map.of(JAR, "it is missing"), adoption.problems());
    }
}
