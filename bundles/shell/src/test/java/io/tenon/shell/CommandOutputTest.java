package io.tenon.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.shell.command.TextFilters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pipes and redirections, with the real Gogo. {@code FILE} in a line stands for a file that has one line. */
@Timeout(60)
class CommandOutputTest extends ShellServerFixture {
    private static final String OLD = "of last week\n";

    private SocketChannel channel;
    private Path file;

    /** Stands in for Gogo's bundle of commands, which the integration tests use. */
    public static final class GogoShell {

        public void cat() throws IOException {
            System.in.transferTo(System.out);
        }

        public List<Object> each(CommandSession session, List<Object> items, Function body) throws Exception {
            List<Object> results = new ArrayList<>();
            for (Object item : items) {
                results.add(body.execute(session, List.of(item)));
            }
            return results;
        }

        public boolean grep(String[] words) throws IOException {
            assertEquals(words.length == 1 ? List.of() : List.of("-v"), List.of(words).subList(0, words.length - 1));
            Predicate<String> matches = Pattern.compile(words[words.length - 1]).asPredicate();
            List<String> lines = new String(System.in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(words.length == 1 ? matches : matches.negate())
                    .toList();
            lines.forEach(System.out::println);
            return !lines.isEmpty();
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        List.of("cat", "each", "grep").forEach(name -> processor.addCommand("gogo", new GogoShell(), name));
        List.of("head", "grep").forEach(name -> processor.addCommand("tenon", new TextFilters(), name));
        file = Files.writeString(Files.createDirectory(directory.resolve("out")).resolve("a file"), OLD);
        channel = connect();
    }

    @AfterEach
    void disconnect() throws IOException {
        channel.close();
    }

    private String run(String line) throws IOException {
        return ask(channel, line.replace("FILE", "'" + file + "'"));
    }

    private void assertFile(String content) throws IOException {
        assertEquals(content, Files.readString(file));
        try (Stream<Path> files = Files.list(file.getParent())) {
            assertEquals(List.of(file), files.toList(), "no temporary file stays");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"greet päper", "print 'a > b | c'", "move near", "move near --json", "greet you | grep hello", "greet (print me)", "x = ''",
        "each [a b] { greet $it }", "each [a b] { print $it | cat }"})
    void screenPipeAndFileGetTheSameOutput(String command) throws IOException {
        String answer = run(command);
        assertTrue(answer.endsWith("|0"), answer);
        String output = answer.substring(0, answer.length() - "|0".length());
        assertEquals(answer, run(command + " | cat"));
        assertEquals("|0", run(command + " >> FILE"));
        assertFile(OLD + output);
        assertEquals("|0", run(command + " > FILE # a comment"));
        assertFile(output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fail", "nonsense", "move", "fail | cat", "greet you | grep nobody", "each [a] { fail | cat }", "greet you > FILE"})
    void failedCommandLeavesTheFile(String command) throws IOException {
        for (String operator : List.of(" > ", " >> ")) {
            String answer = run(command + operator + "FILE");
            assertTrue(answer.endsWith("\n|1"), answer);
            assertFile(OLD);
        }
        Files.delete(file);
        run(command + " > FILE");
        assertFalse(Files.exists(file));
    }

    @Test
    void outputOfAFailedCommandIsShown() throws IOException {
        assertEquals("so far\ndoes not work\n|1", run("each [a] { print 'so far'; fail } > FILE"));
    }

    @Test
    void interruptLeavesTheFileAndTheNextRedirectionWorks() throws IOException {
        channel.write(ByteBuffer.wrap(("move far > '" + file + "'\n").getBytes(StandardCharsets.UTF_8)));
        awaitPrinted(channel, "moving\n");
        assertEquals("interrupted; it goes on\n|1", ask(channel, String.valueOf(ShellSession.INTERRUPT)));
        assertEquals(OLD, Files.readString(file));
        assertEquals("|0", run("greet you > FILE"));
        assertEquals("hello you\n", Files.readString(file));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '~', textBlock = """
            greet a > FILE; greet b >> FILE                     => hello a,hello b,
            greet a>FILE&&greet b>>FILE                         => hello a,hello b,
            f = FILE; > $f greet a                              => hello a,
            > FILE; each [a b] { greet $it >> FILE } > /dev/null => hello a,hello b,
            greet a > FILE | cat                                => hello a,
            cat < FILE | grep week > FILE                       => of last week,
            """)
    void redirectionWorksAnywhereInALine(String line, String content) throws IOException {
        assertEquals("|0", run(line));
        assertFile(content.replace(',', '\n'));
    }

    @Test
    void linkAndPermissionsStay() throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        assertEquals("|0", run("greet you > " + link));
        assertFile("hello you\n");
        assertTrue(Files.isSymbolicLink(link));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void commandDoesNotRunIfItsFileCannotBeWritten() throws IOException {
        assertEquals(directory + "/no/file cannot be written: the node sees no such folder\n|1", run("x = ran > " + directory + "/no/file"));
        assertEquals(directory + " cannot be written: it is no regular file\n|1", run("x = ran > " + directory));
        assertEquals("the word after > has to name one file\n|1", run("x = ran > $unset"));
        assertEquals("|0", run("$x"));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            head                        => 1,2,3,4,5,6,7,8,9,10,
            head -n 2                   => 1,2,
            head -1                     => 1,
            grep -E '^(2|11)$'          => 2,11,
            grep -vE '[0-9]{2,}' | head => 1,2,3,4,5,6,7,8,9,
            grep 1999 | head -n 5       => 1999,
            """)
    void filtersSelectLines(String filter, String lines) throws IOException {
        Files.write(file, Stream.iterate(1, number -> number + 1).limit(2_000).map(String::valueOf).toList());
        assertEquals(lines.replace(',', '\n') + "|0", run("cat < FILE | " + filter));
    }

    @Test
    void headRefusesOtherWords() throws IOException {
        assertTrue(run("greet you | head -n x").matches("usage: head .*\n\\|1"));
    }
}
