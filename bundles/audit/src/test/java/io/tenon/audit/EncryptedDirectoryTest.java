package io.tenon.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.Keyring;
import io.tenon.testkit.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptedDirectoryTest {
    private static final String KEY_FLAG = "tenon-encryption-key-file";

    @TempDir
    private Path temporary;
    private final List<BundleFlags> declared = List.copyOf(DeclaredFlags.bundles());

    @BeforeEach
    void declareTheKey() {
        BundleFlags cipher = BundleFlags.parse("cipher", "encrypts-with = " + KEY_FLAG + "\n[" + KEY_FLAG + "]\nhelp = a key");
        DeclaredFlags.replace(Stream.concat(declared.stream(), Stream.of(cipher)).toList());
    }

    @AfterEach
    void restoreTheFlags() {
        DeclaredFlags.replace(declared);
    }

    private NodeConfig config(String auditDirectory, String keyFile) {
        return Flags.parse(Map.of("data-dir", temporary.resolve("data").toString(), "tenon-audit", "true", "tenon-audit-dir", auditDirectory,
                KEY_FLAG, keyFile));
    }

    @Test
    void keyNeedsALogOutsideOfTheDataDirectory() throws IOException {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), Files.createDirectory(temporary.resolve("data")));
        for (String inside : List.of("", temporary.resolve("data/audit").toString(), link.resolve("new/audit").toString())) {
            new AuditFlagCheck().check(config(inside, ""));
            assertTrue(assertThrows(BadFlagException.class, () -> new AuditFlagCheck().check(config(inside, "/key"))).getMessage()
                    .contains("set --tenon-audit-dir"), inside);
        }
        new AuditFlagCheck().check(config(temporary.resolve("data-audit").toString(), "/key"));
        assertTrue(DeclaredFlags.reads("audit", KEY_FLAG), "a change of the key runs the check");
    }

    @Test
    void writerWithAKeyFailsInTheDataDirectory() throws IOException {
        NodeConfig inside = config("", "");
        assertTrue(failsWithAKey(inside));
        assertEquals(0, Files.size(AuditFolder.of(inside).files().getFirst()));
        assertFalse(failsWithAKey(config(temporary.resolve("audit").toString(), "")));
    }

    private static boolean failsWithAKey(NodeConfig config) {
        AuditWriter writer = new AuditFilter(config, Calls.lines(), AuditFilter.disk(config, Keyring.of(new TestKey(1))), () -> 0).writer();
        writer.step();
        boolean fails = writer.isFailing();
        writer.finish();
        return fails;
    }
}
