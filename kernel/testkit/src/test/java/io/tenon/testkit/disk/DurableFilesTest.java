package io.tenon.testkit.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a class of {@code kernel/api}, which cannot depend on the test kit. */
class DurableFilesTest {
    private static final String ABSENT = "absent";
    private static final byte[] NEW = "new text".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path folder;
    private PowerLossDisk disk;
    private Path file;

    @BeforeEach
    void prepareDisk() throws IOException {
        disk = new PowerLossDisk(folder);
        file = Files.writeString(disk.root().resolve("file"), "old text");
        disk.syncAll();
    }

    private static Set<String> contents(Set<DiskState> states, String path) {
        return states.stream().map(state -> state.file(path).orElse(ABSENT)).collect(Collectors.toSet());
    }

    @Test
    void replacedFileIsOldOrNewAtEveryMoment() throws IOException {
        DurableFiles.replace(file, NEW);
        assertEquals(Set.of("old text", "new text"), contents(disk.statesSoFar(), "file"));
        assertEquals(Set.of("new text"), contents(disk.statesNow(), "file"));
    }

    @Test
    void createdFileIsAbsentOrCompleteAtEveryMoment() throws IOException {
        DurableFiles.replace(file.resolveSibling("other"), NEW);
        assertEquals(Set.of(ABSENT, "new text"), contents(disk.statesSoFar(), "other"));
        assertEquals(Set.of("new text"), contents(disk.statesNow(), "other"));
    }

    @Test
    void replaceSucceedsAfterEveryCrashOfAnEarlierOne() throws IOException {
        DurableFiles.replace(file, "a longer text than the next one".getBytes(StandardCharsets.US_ASCII));
        for (DiskState state : disk.statesSoFar()) {
            Path again = state.writeBelow(folder).resolve("file");
            DurableFiles.replace(again, NEW, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            assertEquals("new text", Files.readString(again), state.toString());
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(again)), state.toString());
        }
    }

    /** The steps: create, write, sync, rename, sync the directory. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void failedReplaceThrowsAndLeavesACompleteFile(int step) {
        disk.failStep(step);
        assertThrows(IOException.class, () -> DurableFiles.replace(file, NEW));
        assertEquals(step < 5 ? Set.of("old text") : Set.of("old text", "new text"), contents(disk.statesSoFar(), "file"));
    }

    @Test
    void renameWithoutSyncsCanLoseTheContent() throws IOException {
        DurableFiles.renameUnsynced(Files.write(file.resolveSibling("next"), NEW), file);
        assertEquals(Set.of("old text", "", "new ", "new text"), contents(disk.statesNow(), "file"));
    }

    @Test
    void renameIntoAnotherDirectoryIsDurableOnReturn() throws IOException {
        Path other = Files.createDirectory(disk.root().resolve("other"));
        disk.syncAll();
        DurableFiles.rename(file, other.resolve("file"));
        assertEquals(Set.of("old text"), contents(disk.statesNow(), "other/file"));
    }

    @Test
    void deletedTreeStaysAwayAfterASyncOfItsParent() throws IOException {
        Files.write(Files.createDirectories(disk.root().resolve("tree/branch")).resolve("leaf"), NEW);
        disk.syncAll();
        DurableFiles.deleteTree(disk.root().resolve("tree"));
        assertEquals(Set.of(ABSENT, "new text"), contents(disk.statesNow(), "tree/branch/leaf"));
        DurableFiles.sync(disk.root());
        assertEquals(Set.of(Set.of()), disk.statesNow().stream().map(DiskState::directories).collect(Collectors.toSet()));
        for (DiskState state : disk.statesSoFar()) {
            Path left = state.writeBelow(folder);
            DurableFiles.deleteTree(left.resolve("tree"));
            assertFalse(Files.exists(left.resolve("tree")), state.toString());
            assertEquals("old text", Files.readString(left.resolve("file")));
        }
    }

    @Test
    void deleteTreeRemovesLinksAndKeepsTheirTargets() throws IOException {
        Path kept = Files.write(Files.createDirectory(folder.resolve("outside")).resolve("kept"), NEW);
        Path tree = Files.createDirectory(folder.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("link"), kept.getParent());
        Path link = Files.createSymbolicLink(folder.resolve("link"), kept.getParent());
        Path dangling = Files.createSymbolicLink(folder.resolve("dangling"), folder.resolve("nothing"));
        for (Path root : new Path[] {tree, link, dangling}) {
            DurableFiles.deleteTree(root);
            assertFalse(Files.exists(root, LinkOption.NOFOLLOW_LINKS), root.toString());
        }
        assertTrue(Files.exists(kept));
    }
}
