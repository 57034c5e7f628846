package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.tenon.api.consensus.ConsensusStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A tick is a second here. */
class NoLeaderWarningTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(NoLeaderWarning.class);
    private final ListAppender<ILoggingEvent> recorded = new ListAppender<>();

    @BeforeEach
    void record() {
        recorded.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(recorded);
    }

    @AfterEach
    void restore() {
        logger.setLevel(null);
        logger.detachAppender(recorded);
    }

    private List<String> linesOfOutages(int electionTicks, int... outageTicks) {
        var warning = new NoLeaderWarning(Duration.ofSeconds(1), electionTicks);
        for (int ticks : outageTicks) {
            for (int tick = 0; tick < ticks + 2; tick++) {
                warning.tick(new ConsensusStatus(1, ConsensusStatus.Role.FOLLOWER, tick < ticks ? 0 : 2, 7, 0, 0, false, Set.of(), 0));
            }
        }
        return recorded.list.stream().map(event -> event.getLevel() + " " + event.getFormattedMessage().replaceFirst(" hint=.*", "")).toList();
    }

    @Test
    void shortOutagesAreNotLogged() {
        assertEquals(List.of(), linesOfOutages(1, 14, 14));
    }

    @Test
    void slowElectionsAreNotLogged() {
        assertEquals(List.of(), linesOfOutages(10, 49));
    }

    @Test
    void lastingOutageIsRepeatedAndEnded() {
        assertEquals(List.of("WARN this member has no leader member=1 term=7 for-seconds=15", "WARN this member has no leader member=1 term=7 for-seconds=75",
                "INFO this member has a leader again member=1 term=7 leader=2 after-seconds=100"), linesOfOutages(1, 100));
    }
}
