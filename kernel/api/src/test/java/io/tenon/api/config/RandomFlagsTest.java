package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Any value of a flag gives a configuration, or a refusal that names the flag or quotes the value. */
class RandomFlagsTest {
    private static final int ROUNDS = Boolean.getBoolean("tenon.test.long") ? 100_000 : 15_000;
    private static final List<String> PIECES = List.of("", "0", "1", "-1", "9", "99999999999999999999", "18446744073709551615", "0x", "true", "f", "s", "h",
            "ms", ".", ",", "=",
            " ", "\0", "\n", "http://", "https://", "unix://", "127.0.0.1", "[::1]", ":", "65536", "a", "ü", "%", "/", "{", "}", "\"maxsize\"", "jwt",
            "sign-method", "ttl",
            "InitialCorruptCheck", "stderr", "new");

    @Test
    void randomValueIsAcceptedOrRefusedWithItsCause() {
        List<String> names = List.copyOf(new TreeSet<>(Flags.names()));
        for (long seed = 0; seed < ROUNDS; seed++) {
            var random = new Random(seed);
            var given = new HashMap<>(Map.of("tenon-compat", List.of("3.5", "3.6", "3.7").get(random.nextInt(3)), "enable-log-rotation", "true", "log-outputs",
                    "/x"));
            String name = names.get(random.nextInt(names.size()));
            var value = new StringBuilder();
            for (int pieces = random.nextInt(6); pieces > 0; pieces--) {
                value.append(PIECES.get(random.nextInt(PIECES.size())));
            }
            given.put(name, value.toString());
            check("seed " + seed + " --" + name + "=" + value, given, name);
        }
    }

    private static void check(String which, Map<String, String> given, String name) {
        try {
            NodeConfig config = Flags.parse(given);
            assertTrue(config.equals(Flags.parse(config.flags())), which);
        } catch (BadFlagException e) {
            assertTrue(tellsTheCause(e.getMessage(), name, given.get(name)), () -> which + ": " + e.getMessage());
        } catch (RuntimeException crash) {
            throw new AssertionError(which, crash);
        }
    }

    /** Etcd's texts have a word of the flag's name, or quote the value; a name with a comma makes an initial cluster that cannot be read. */
    private static boolean tellsTheCause(String message, String flag, String value) {
        Stream<String> words = Stream.of((flag.equals("name") ? "name-cluster" : flag).split("-")).filter(word -> word.length() > 3)
                .map(word -> word.replaceFirst("s$", ""));
        return message.contains(flag) || words.anyMatch(message.toLowerCase(Locale.ROOT)::contains)
                || Stream.of(value.split("[,=]")).anyMatch(part -> !part.isBlank() && message.contains(part.strip()));
    }
}
