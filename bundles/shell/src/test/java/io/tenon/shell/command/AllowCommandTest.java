package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.DeleteLimit;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AllowCommandTest {
    private final TestLimit limit = new TestLimit();
    private boolean deployed = true;
    private final AllowCommand command = new AllowCommand(new Contracts() {
        @Override
        public <T> T slot(Class<T> contract) {
            return contract.cast(limit);
        }

        @Override
        public boolean isProvided(Class<?> contract) {
            return deployed;
        }

        @Override
        public boolean awaitProvider(Class<?> contract) {
            return deployed;
        }
    });

    private static final class TestLimit implements DeleteLimit {
        private Duration allowed = Duration.ZERO;

        @Override
        public State state() {
            return new State(OptionalLong.of(1_000), List.of("/registry/"), allowed, 2);
        }

        @Override
        public void allow(Duration time) {
            allowed = time;
        }
    }

    private String run(String... words) {
        return command.run(new CommandArguments(command.syntax(), List.of(words), System.out));
    }

    @Test
    void stateIsShown() {
        assertEquals("""
                keys in one request  1,000
                protected prefixes   /registry/
                in force             yes
                refused requests     2""", run());
        assertEquals("{\"mostKeys\":1000,\"protected\":[\"/registry/\"],\"allowedSeconds\":300,\"refused\":2}", run("deletes", "5m", "--json"));
        assertTrue(run().contains("no, suspended for another 300 s"), run());
    }

    @Test
    void timeMayBeWrittenInSeveralWays() {
        run("deletes", "5", "min");
        assertEquals(Duration.ofMinutes(5), limit.allowed);
        run("deletes", "1h30m");
        assertEquals(Duration.ofMinutes(90), limit.allowed);
        run("deletes", "1", "hour", "5", "minutes");
        assertEquals(Duration.ofMinutes(65), limit.allowed);
        run("deletes", "24h");
        assertEquals(Duration.ofHours(24), limit.allowed);
        run("deletes", "off");
        assertEquals(Duration.ZERO, limit.allowed);
        for (String bad : List.of("", "5", "0x5m", "25h", "9999999s", "-5m")) {
            assertThrows(IllegalArgumentException.class, () -> run("deletes", bad), bad);
        }
        assertThrows(IllegalArgumentException.class, () -> run("puts", "5m"));
        assertEquals(Duration.ZERO, limit.allowed);
    }

    @Test
    void nodeWithoutLimitTellsHowToGetOne() {
        deployed = false;
        assertTrue(run().contains("--tenon-delete-limit"), run());
        assertEquals("{\"mostKeys\":null}", run("--json"));
        assertThrows(IllegalStateException.class, () -> run("deletes", "5m"));
    }
}
