package io.tenon.offline.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.offline.UtilResult;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands read a temporary copy of a store, which is gone when the user reads their message. */
class DamageMessageTest {
    private static final int STEP_BYTES = 2_048;

    @TempDir
    private Path folder;

    /** Changes a byte of the file that only a read of the keys finds. */
    private static void damageKeys(MemberFolder member, Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        for (int at = STEP_BYTES / 2; at < bytes.length; at += STEP_BYTES) {
            bytes[at] ^= 1;
            Files.write(file, bytes);
            if (opensWithDamagedKeys(member)) {
                return;
            }
            bytes[at] ^= 1;
        }
        throw new AssertionError("no damage of " + file + " shows only in the keys");
    }

    private static boolean opensWithDamagedKeys(MemberFolder member) {
        try (MemberStore store = MemberStore.open(member); EngineView view = store.session().view()) {
            view.scanVerified(Bucket.KEY, (_, _) -> true);
            return false;
        } catch (EngineCorruptException found) {
            return true;
        } catch (IOException foundAtTheStart) {
            return false;
        }
    }

    @Test
    void damageFoundByAReadNamesTheFileOfTheMember() throws IOException {
        Path data = folder.resolve("data");
        UtilResult.of("snapshot", "restore", TestSnapshots.snapshot(folder), "--data-dir", data).ok();
        MemberFolder member = new MemberFolder(data, Optional.empty());
        try (OfflineLog log = OfflineLog.open(member.log()); var store = MemberStore.takeOver(member, log, Engines.of("mvstore"))) {
            store.session().flush();
        }
        Path file;
        try (Stream<Path> files = Files.walk(member.engines())) {
            file = files.filter(each -> each.endsWith("data.mv")).findFirst().orElseThrow();
        }
        damageKeys(member, file);
        for (UtilResult result : List.of(UtilResult.of("hashkv", data), UtilResult.of("snapshot", "save", folder.resolve("saved.db"), "--data-dir", data),
                UtilResult.of("backup", "--data-dir", data, "--backup-dir", folder.resolve("backup")),
                UtilResult.of("snapshot", "restore", member.database(), "--data-dir", folder.resolve("restored")))) {
            assertEquals(1, result.exit(), result::toString);
            assertFalse(result.err().contains("tenon-util"), result::toString);
            assertTrue(result.err().contains(file.getParent().toString()), result::toString);
        }
    }
}
