package io.tenon.shell;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.tenon.commands.KeyPattern;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyWordsTest {

    @Test
    void patternsAndEscapesAreQuoted() {
        assertEquals("deleted '/registry/*/shop/' | grep a*", KeyWords.quote("deleted /registry/*/shop/ | grep a*"));
        assertEquals("undelete 1 --key '/a\\x20b' --yes", KeyWords.quote("undelete 1 --key /a\\x20b --yes"));
    }

    @Test
    void wordsAreQuotedBehindQuotesAndInLaterCommands() {
        assertEquals("restore '/my dir/' --at \"5 min\" --into '/a\\x00/'", KeyWords.quote("restore '/my dir/' --at \"5 min\" --into /a\\x00/"));
        assertEquals("ls a*; purge 'C:\\a' && purge 'C:\\b'", KeyWords.quote("ls a*; purge C:\\a && purge C:\\b"));
    }

    @Test
    void everyKeyCanBeTypedAsItIsPrinted() throws Exception {
        var processor = new CommandProcessorImpl(null);
        processor.addCommand("tenon", (Function) (_, words) -> words.stream().map(String::valueOf).toList(), "history");
        Random random = new Random(1);
        List<String> parts = Stream.concat(IntStream.range(0, 128).filter(one -> !Character.isLetterOrDigit(one)).mapToObj(Character::toString),
                Stream.of("\\", "\\", "x20", "x41", "a", "a", "/*/", "ä", "\u3000")).toList();
        try (CommandSession session = processor.createSession(InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream())) {
            for (int round = 0; round < 2_000; round++) {
                ByteString key = ByteString.copyFromUtf8(random.ints(1 + random.nextInt(4), 0, parts.size()).mapToObj(parts::get).collect(joining()));
                String word = KeyPattern.word(key);
                List<?> typed = (List<?>) session.execute(KeyWords.quote("history " + word + " 'a b' " + word));
                assertEquals(List.of(List.of(key), List.of(ByteString.copyFromUtf8("a b")), List.of(key)),
                        typed.stream().map(one -> KeyPattern.parse((String) one).parts()).toList(), word);
                assertFalse(((String) typed.getFirst()).startsWith("-"), word);
            }
        } finally {
            processor.stop();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"update /opt/*.jar", "restore /a/ --from /backup/*.db", "deleted \"/registry/*/shop/\"", "history /a\\ b",
        "restore /a/ --from '/my dir'/*.db", "history 'a; purge b*'", "history \"a\\\" b*\""})
    void otherLinesStayAsTheyAre(String line) {
        assertEquals(line, KeyWords.quote(line));
    }
}
