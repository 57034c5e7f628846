package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreCommandTest {
    private static final ZonedDateTime NOW = ZonedDateTime.of(2026, 3, 1, 3, 10, 0, 0, ZoneId.of("Europe/Berlin"));

    private static String time(String word) {
        return RestoreCommand.time(new CommandArguments(new CommandArguments.Syntax("restore", List.of()), List.of(), System.out), word, NOW).toString();
    }

    @Test
    void timesAreReadInTheNodesZone() {
        assertEquals("2026-03-01T01:55:00Z", time("02:55"));
        assertEquals("2026-02-28T22:55:07Z", time("23:55:07"));
        assertEquals("2026-02-28T01:55:00Z", time("2026-02-28T02:55"));
        assertEquals("2026-02-28T02:55:00Z", time("2026-02-28T02:55:00Z"));
        assertEquals("2026-03-01T00:39:30Z", time("1h30m30s"));
        assertEquals("2026-03-01T02:10:00Z", time("now"));
    }

    @Test
    void unknownTimesAreRefused() {
        for (String word : List.of("soon", "", "25:00", "2026-02-30T00:00")) {
            assertThrows(IllegalArgumentException.class, () -> time(word), word);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/ --at 2026-01-31 02:55:30 UTC", "--at 2026-01-31 02:55:30Z /app/", "--at 2026-01-31T03:55:30 +0100 /app/"})
    void timeOfSeveralWordsNeedsNoQuotes(String line) throws InterruptedException {
        String answer = run(line);
        assertTrue(answer.endsWith(" restore /app/ --at 2026-01-31T02:55:30Z --yes"), answer);
    }

    @Test
    void prefixThatCouldContinueTheTimeStaysThePrefix() throws InterruptedException {
        String answer = run("--at 10m 5s");
        assertTrue(answer.contains(" restore 5s --at "), answer);
    }

    private static String run(String line) throws InterruptedException {
        var command = new RestoreCommand(new FixedRecovery(List.of()));
        return command.run(new CommandArguments(command.syntax(), List.of(line.split(" ")), System.out));
    }

    /** In the hour after summer time ends, a local time would be one of two. */
    @Test
    void suggestedCommandHasTheTimeInUtc() throws InterruptedException {
        String answer = run("/app/ --at 10m");
        assertTrue(answer.matches("(?s).* restore /app/ --at [-0-9]+T[:0-9]+Z --yes"), answer);
    }
}
