package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectorySetupTest {

    @TempDir
    Path temp;

    @Test
    void isCreatedForItsOwnerAlone() throws IOException {
        var directory = new DataDirectorySetup(temp.resolve("a/b"));
        directory.create();
        directory.create();
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(temp.resolve("a/b"))));
    }

    @Test
    void existingFileIsNamedInTheError() throws IOException {
        Path file = Files.createFile(temp.resolve("file"));
        var failure = assertThrows(IOException.class, () -> new DataDirectorySetup(file).create());
        assertEquals("cannot create data directory " + file + ": " + file + ": not a directory", failure.getMessage());
        var below = assertThrows(IOException.class, () -> new DataDirectorySetup(file.resolve("x")).create());
        assertTrue(below.getMessage().startsWith("cannot create data directory " + file.resolve("x") + ": "), below.getMessage());
    }

    @Test
    void memberHasLogOnceAWalFileExists() throws IOException {
        var directory = new DataDirectorySetup(temp);
        NodeConfig config = Flags.parse(Map.of("data-dir", directory.path().toString()));
        Path wal = directory.path().resolve("member/wal");
        assertFalse(DataDirectorySetup.hasLog(config));
        Files.createDirectories(wal);
        Files.createFile(wal.resolve("0.tmp"));
        assertFalse(DataDirectorySetup.hasLog(config));
        Files.createFile(wal.resolve("0000000000000000-0000000000000000.wal"));
        assertTrue(DataDirectorySetup.hasLog(config));
    }

    @Test
    void cacheIsEmptyWhenClaimedAndGoneWhenClosed() throws IOException {
        var directory = new DataDirectorySetup(temp);
        Path left = temp.resolve("member/tenon/felix-0/bundle1/left");
        Files.createDirectories(left.getParent());
        Files.createFile(left);
        try (var cache = directory.claimCache()) {
            assertEquals(temp.resolve("member/tenon/felix-0"), cache.folder());
            assertFalse(Files.exists(cache.folder()));
            Files.createDirectories(cache.folder().resolve("bundle2"));
        }
        assertFalse(Files.exists(temp.resolve("member/tenon/felix-0")));
    }

    @Test
    void newCacheCanBeClaimedAfterTheOldOneIsClosed() throws IOException {
        var directory = new DataDirectorySetup(temp);
        Path first;
        try (var cache = directory.claimCache()) {
            first = cache.folder();
        }
        try (var cache = directory.claimCache()) {
            assertEquals(first, cache.folder());
        }
        assertNotEquals(temp, first);
    }

    @Test
    void restoredChoicesReplaceTheCopiesOfAnEarlierCluster() throws IOException {
        var own = new Choice(Choices.Kind.SETTING, "log-level", "warn", Map.of());
        ChoiceStore.in(temp).write(Choices.NONE.with(own).with(own.by(Scope.CLUSTER, "bob")));
        Path recovered = temp.resolve("recovery/data");
        Path restored = ChoiceFiles.restored(recovered.resolve("member"));
        Files.createFile(Files.createDirectories(restored.getParent()).resolve(restored.getFileName()));
        Choice key = new Choice(Choices.Kind.SETTING, "tenon-encryption-key-file", "/data.key", Map.of()).by(Scope.CLUSTER, "a recovery");
        ChoiceStore.in(recovered).write(Choices.NONE.with(key));
        DataDirectorySetup.installRecovered(recovered, Flags.parse(Map.of("data-dir", temp.toString())));
        assertEquals(Set.of(own, key), Set.copyOf(ChoiceStore.in(temp).read().all()));
    }
}
