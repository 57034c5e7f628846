package io.tenon.cli.file;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.FileKey;
import io.tenon.api.config.Flags;
import io.tenon.testkit.TestEffort;
import io.tenon.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any content of the file gives flags, or a message of one line that begins with the file's name. */
@Tag("full")
class ConfigFileFuzzTest {
    private static final int ROUNDS = TestEffort.of(8_000, 50_000);
    private static final List<String> PIECES = List.of(": ", ":", "\n", "\n  ", "\n\t", "- ", "[", "]", "{", "}", ", ", "\"", "'", "&a ", "*a", "<<: ",
            "!!binary ", "%",
            "|\n", ">-\n", "#", "---\n", "...\n", "? ", "~", "true", "5s", "-1", "99999999999999999999", "http://127.0.0.1:1", "\\x", "\u00a0", "\u2028", "ü",
            "\ud83d\ude00");

    @Test
    void randomTextIsReadOrRefusedInOneLine() {
        List<String> keys = List.copyOf(new TreeSet<>(Flags.names()));
        for (long seed = 0; seed < ROUNDS; seed++) {
            var random = new Random(seed);
            var text = new StringBuilder();
            for (int pieces = random.nextInt(30); pieces > 0; pieces--) {
                FileKey key = FileKey.of(keys.get(random.nextInt(keys.size())));
                text.append(switch (random.nextInt(4)) {
                    case 0 -> "\n" + key.name() + ": ";
                    case 1 -> key.section().isEmpty() ? key.name() : "\n" + key.section() + ":\n  " + key.name() + ": ";
                    default -> PIECES.get(random.nextInt(PIECES.size()));
                });
            }
            check("seed " + seed, text.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void randomBytesAreReadOrRefusedInOneLine() {
        for (long seed = 0; seed < ROUNDS; seed++) {
            var random = new Random(seed);
            byte[] bytes = new byte[random.nextInt(64)];
            random.nextBytes(bytes);
            check("seed " + seed, bytes);
        }
    }

    /** One character a million times: the scanner must not repeat its look-ahead. */
    @Test
    void repetitiveTextIsParsedInTime() {
        for (String piece : PIECES) {
            byte[] bytes = piece.repeat(YamlReader.MAX_BYTES / 2 / piece.length()).getBytes(StandardCharsets.UTF_8);
            assertTimeoutPreemptively(Duration.ofSeconds(60), () -> check(piece, bytes), piece);
        }
    }

    private static void check(String which, byte[] bytes) {
        try {
            ConfigFile file = ConfigFile.parse("f.yml", FileText.decode("f.yml", bytes));
            assertTrue(Flags.names().containsAll(file.flags().keySet()), which);
        } catch (ConfigFileException e) {
            assertTrue(e.getMessage().startsWith("f.yml: "), which + e.getMessage());
            assertFalse(e.getMessage().contains("\n"), which + e.getMessage());
        }
    }
}
