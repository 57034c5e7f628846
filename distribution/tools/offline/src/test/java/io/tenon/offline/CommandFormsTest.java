package io.tenon.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** The forms of command lines that etcdutl accepts. */
class CommandFormsTest {
    @TempDir
    private Path folder;

    @Test
    void formatOptionMayPrecedeOrFollowTheCommand() throws IOException {
        Path file = TestSnapshots.snapshot(folder);
        String json = UtilResult.of("snapshot", "status", file, "-w", "json").ok();
        assertTrue(json.startsWith("{\"hash\":"), json);
        for (List<Object> words
                : List.<List<Object>>of(List.of("-w", "json", "snapshot", "status", file), List.of("--write-out=json", "snapshot", "status", file),
                List.of("-wjson", "snapshot", "status", file), List.of("snapshot", "-w", "json", "status", file),
                List.of("snapshot", "status", "-w=json", file))) {
            assertEquals(json, UtilResult.of(words.toArray()).ok(), words.toString());
        }
        assertTrue(UtilResult.of("--write-out=table", "snapshot", "status", file).ok().contains("TOTAL KEYS"));
        assertTrue(UtilResult.of("--write-out=fields", "hashkv", file).ok().contains("\"HashRevision\" : "));
    }

    /** The first line is that of the page "Operating etcd clusters for Kubernetes", whose line for the status is in the test above. */
    @ParameterizedTest
    @ValueSource(strings = {"--data-dir DIR snapshot restore FILE", "snapshot --data-dir DIR restore FILE",
        "--skip-hash-check snapshot restore FILE --data-dir DIR", "snapshot restore FILE --data-dir FILE --wal-dir= --engine= --data-dir DIR"})
    void restoreTakesItsOptionsAnywhere(String line) throws IOException {
        Path file = TestSnapshots.snapshot(folder);
        Path data = folder.resolve("restored");
        UtilResult result = UtilResult.of(Stream.of(line.split(" ")).map(word -> word.equals("DIR") ? data : word.equals("FILE") ? file : word).toArray());
        assertEquals(0, result.exit(), result.err());
        assertTrue(Files.isDirectory(data.resolve("member/wal")));
    }

    @Test
    void misspelledOptionBeforeTheCommandIsNamed() {
        assertEquals("Error: Unknown option: '--datadir' (see tenon util snapshot restore --help)",
                UtilResult.of("--datadir", "a", "snapshot", "restore", "b").err());
    }

    @Test
    void valueMayLookLikeAnOptionOrACommand() {
        for (String value : List.of("--", "--help", "status", "@file", "a=b", "")) {
            ParseResult parsed = Util.line().parseArgs("--name", value, "snapshot", "restore", "--data-dir=a", "--", "-b").subcommand().subcommand();
            assertEquals(value, parsed.matchedOptionValue("--name", "none"));
            assertEquals(Path.of("-b"), parsed.matchedPositionalValue(0, Path.of("none")));
        }
    }

    @Test
    void onlyTheRevisionOfAHashMayBeNegative() {
        assertEquals(-16L, Util.line().parseArgs("--rev", "-0x10", "hashkv", "a").subcommand().matchedOptionValue("--rev", 0L));
        assertTrue(UtilResult.of("snapshot", "restore", "a", "--data-dir=b", "--mark-compacted", "--bump-revision=-1").err().contains("without a sign"));
    }

    @Test
    void unknownFormatIsRefusedOnlyIfUsed() {
        assertEquals(new UtilResult(4, "", "Error: protobuf not supported as output format"),
                UtilResult.of("-w", "protobuf", "snapshot", "status", "nothere"));
        assertEquals(new UtilResult(4, "", "Error: unsupported output format"), UtilResult.of("-w", "", "snapshot", "status", "nothere"));
        assertTrue(UtilResult.of("-w", "protobuf", "version").ok().startsWith("etcdutl version: 3.5."));
    }

    @Test
    void helpPrintsTheHelpOfACommand() {
        assertEquals(UtilResult.of("snapshot", "status", "--help").ok(), UtilResult.of("help", "snapshot", "status").ok());
        assertEquals(UtilResult.of("--help").ok(), UtilResult.of("help").ok());
        assertEquals("unknown command \"no\" for \"tenon util\"", UtilResult.of("help", "no").err());
    }

    @Test
    void completionKnowsCommandsAndOptions() {
        for (String shell : List.of("bash", "zsh", "fish")) {
            String script = UtilResult.of("completion", shell).ok();
            assertTrue(script.contains("snapshot") && script.contains("skip-hash-check"), shell);
        }
        assertTrue(UtilResult.of("completion").ok().contains("bash"));
    }

    @Test
    void timeoutIsAGoDuration() throws CommandException {
        assertEquals(Duration.ofMillis(1_500), Util.duration("1.5s"));
        assertEquals(Duration.ofSeconds(90), Util.duration("1m30s"));
        assertEquals("Error: --timeout must be a duration such as 5s (set to soon)", UtilResult.of("--timeout", "soon", "version").err());
    }
}
