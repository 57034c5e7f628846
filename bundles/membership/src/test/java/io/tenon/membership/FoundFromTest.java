package io.tenon.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundFromTest {

    private static NodeConfig config(String flag, String value) {
        Map<String, String> flags = new HashMap<>(Map.of("tenon-peers", "localhost", "tenon-found-from", "-saved, 1.db",
                "tenon-found-options", "--revision=7"));
        flags.put(flag, value);
        return Flags.parse(flags);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tenon-found-from    | ''              | needs --tenon-found-from
            tenon-peers         | ''              | needs --tenon-peers
            wal-dir             | /wal            | does not work with --wal-dir
            tenon-found-options | --dry-run       | but takes only
            tenon-found-options | --data-dir=/etc | but takes only
            tenon-found-options | --at=           | but takes only
            """)
    void unusableFlagsAreRefused(String flag, String value, String reason) {
        String refusal = assertThrows(BadFlagException.class, () -> new PeersFlagCheck().check(config(flag, value))).getMessage();
        assertTrue(refusal.contains(reason), refusal);
    }

    @Test
    void sourceIsOneWordAndNeverAnOption() {
        NodeConfig config = config("tenon-found-options", "--at=2026-12-25 14:02, --skip-unreadable");
        List<String> words = FoundFrom.of(config).orElseThrow().arguments(config, Path.of("new"));
        assertEquals(List.of("--at=2026-12-25 14:02", "--skip-unreadable", "--", "-saved, 1.db"), words.subList(words.size() - 4, words.size()));
    }

    @Test
    void configuredEngineIsGivenInCaseAChoiceEncryptsTheDirectory() {
        NodeConfig config = config("tenon-storage-engine", "rocksdb");
        List<String> words = FoundFrom.of(config).orElseThrow().arguments(config, Path.of("new"));
        assertTrue(words.contains("--engine=rocksdb"), words.toString());
    }

    @Test
    void encryptedMemberIsRecoveredWithItsKeyAndEngine() {
        List<BundleFlags> before = List.copyOf(DeclaredFlags.bundles());
        DeclaredFlags.replace(Stream.concat(before.stream(), Stream.of(BundleFlags.parse("cipher", "encrypts-with = test-key\n[test-key]\nhelp = a key\n"))).toList());
        try {
            NodeConfig config = config("test-key", "/keys/first");
            List<String> words = FoundFrom.of(config).orElseThrow().arguments(config, Path.of("new"));
            assertTrue(words.containsAll(List.of("--encryption-key-file=/keys/first", "--engine=mvstore")), words.toString());
        } finally {
            DeclaredFlags.replace(before);
        }
    }

    @Test
    void eachAttemptGetsOtherIds() {
        NodeConfig config = config("name", "m1");
        FoundFrom from = FoundFrom.of(config).orElseThrow();
        assertNotEquals(from.arguments(config, Path.of("new")), from.arguments(config, Path.of("new")));
    }
}
