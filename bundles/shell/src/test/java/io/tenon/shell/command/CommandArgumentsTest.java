package io.tenon.shell.command;

import java.time.Duration;
import java.util.List;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandArgumentsTest {
    private static final CommandArguments.Syntax SYNTAX =
            new CommandArguments.Syntax("storage", List.of("--yes", "--rate N", "--wait DURATION", "--at TIME..."));

    private static CommandArguments arguments(String... words) {
        return new CommandArguments(SYNTAX, List.of(words), System.out);
    }


    private static String complaint(Runnable look) {
        return assertThrows(IllegalArgumentException.class, look::run).getMessage();
    }

    @Test
    void optionsMayStandAnywhere() {
        CommandArguments commandArguments = arguments("swap", "--rate", "64", "rocksdb", "--json", "--yes");
        assertTrue(commandArguments.wantsJson());
        assertEquals(OptionalLong.of(64), commandArguments.number("--rate"));
        assertTrue(commandArguments.flag("--yes"));
        assertFalse(commandArguments.flag("--yes"));
        assertEquals(Optional.of("swap"), commandArguments.next());
        assertEquals(Optional.of("rocksdb"), commandArguments.next());
        assertEquals(Optional.empty(), commandArguments.next());
        commandArguments.end();
    }

    @ParameterizedTest
    @CsvSource({"8, 8388608", "1GiB, 1073741824", "12.5 MiB/s, 13107200"})
    void rateIsInMibOrHasAUnit(String word, long expected) {
        assertEquals(expected, arguments("--rate", word).bytesPerSecond("takes", 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1KiB", "fast", "8EiB"})
    void unusableRateIsRefused(String word) {
        assertThrows(CommandArguments.UsageException.class, () -> arguments("--rate", word).bytesPerSecond("takes", 1));
    }

    @ParameterizedTest
    @CsvSource({"90, PT90S", "2m, PT2M", "1m30s, PT90S"})
    void durationIsInSecondsOrHasAUnit(String word, Duration expected) {
        assertEquals(Optional.of(expected), arguments("--wait", word).duration("--wait"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "10ms", "1h30", "soon"})
    void unusableDurationIsRefused(String word) {
        assertThrows(CommandArguments.UsageException.class, () -> arguments("--wait", word).duration("--wait"));
    }

    @Test
    void phraseTakesAllWordsIfNoneIsNeededLater() {
        CommandArguments arguments = arguments("--at", "10", "minutes", "ago");
        assertEquals(Optional.of("10 minutes ago"), arguments.phraseOption("--at", _ -> true, 0));
        arguments.end();
    }

    @Test
    void wordsBehindAPhraseAreOperands() {
        CommandArguments arguments = arguments("--at", "10", "minutes", "/app/", "--yes");
        assertEquals(Optional.of("10 minutes"), arguments.phraseOption("--at", phrase -> phrase.endsWith("minutes"), 1));
        assertEquals(Optional.of("/app/"), arguments.next());
    }

    @ParameterizedTest
    @ValueSource(strings = {"@pom.xml", "@@a", "${sys:user.home}", "\"a\"", "%s", "a=b,c", "-1", "--", "--ye", ""})
    void valuesAndOperandsStayAsTheyAreTyped(String word) {
        assertEquals(Optional.of(word), arguments("--rate", word).option("--rate"));
        assertEquals(Optional.of(word), arguments("--rate=" + word, "a").option("--rate"));
        assertEquals(List.of("a", word, "b"), arguments("a", word, "b").all());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--yes=false", "--yes=true", "--yes --yes", "--rate 1 --rate 2", "--rate --yes", "--at 1h --at 30m"})
    void ambiguousOptionIsRefused(String line) {
        assertThrows(CommandArguments.UsageException.class, () -> arguments(line.split(" ")).option("--rate"));
    }

    @Test
    void optionOfAnotherFormIsRefused() {
        assertEquals("tenon:storage: does not know --yes; help storage tells more", complaint(() -> arguments("--yes").end()));
    }

    @Test
    void errorIsOneLineWithCommandName() {
        assertEquals("tenon:storage: does not know --wiat; help storage tells more", complaint(() -> arguments("--wiat").end()));
        assertEquals("tenon:storage: --rate needs a value; help storage tells more",
                complaint(() -> arguments("--rate").number("--rate")));
        assertEquals("tenon:storage: --rate takes a number, not fast; help storage tells more",
                complaint(() -> arguments("--rate", "fast").number("--rate")));
        assertEquals("tenon:storage: --rate takes at least 1, not 0; help storage tells more",
                complaint(() -> arguments("--rate", "0").number("--rate")));
    }
}
