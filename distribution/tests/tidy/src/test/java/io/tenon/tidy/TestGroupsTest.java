package io.tenon.tidy;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code .ci/select} in a small git repository, and compares {@code .ci/groups} with the sources. */
@Tag("full")
class TestGroupsTest {
    private static final String TOUCHED = "run .* has changed";
    private static final String ROTATED = "run .* rotation";

    @TempDir
    private Path tree;

    @BeforeEach
    void createRepository() throws IOException {
        write(".ci/groups", "# Three groups.\n[a]\npaths a/\ntests a.OneIT a.TwoIT\n\n[b]\npaths b/ # c/\ntests b.OneIT\n[c]\npaths c/\ntests c.OneIT\n");
        write(".ci/class-times", "");
        Files.copy(SourceTree.here().root().resolve(".ci/select"), tree.resolve(".ci/select"), COPY_ATTRIBUTES);
        CommandResult.of("git", "init", "-q", tree.toString()).ok();
        commit("a/old", 0);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(tree.resolve(file).getParent());
        Files.writeString(tree.resolve(file), text);
    }

    private void commit(String file, int hour) throws IOException {
        write(file, file + " at " + hour);
        String commands = "cd \"$0\" && git add . && git -c user.name=test -c user.email=test@example.com commit -qm change";
        CommandResult.of(List.of("sh", "-c", commands, tree.toString()),
                Map.of("GIT_COMMITTER_DATE", (1_700_000_000 + hour * 3600) + " +0000", "GIT_CONFIG_GLOBAL", "/dev/null"), "").ok();
    }

    private CommandResult select(String... arguments) {
        return CommandResult.of(Stream.concat(Stream.of(tree.resolve(".ci/select").toString()), Stream.of(arguments)).toList());
    }

    private List<String> groups(String linePattern, String... arguments) {
        return select(arguments).ok().lines().filter(line -> line.matches(linePattern)).map(line -> line.split(" +")[1]).toList();
    }

    @Test
    void changeBeginsADayBeforeTheNewestCommit() throws IOException {
        commit("a/file", 75);
        commit("b/file", 77);
        commit("c/file", 100);
        assertEquals(List.of("b", "c"), groups(TOUCHED));
        assertEquals(List.of("c"), groups(TOUCHED, "--base", "HEAD~"));
    }

    @Test
    void commitWithAnOldDateHidesNoEarlierOne() throws IOException {
        commit("b/file", 99);
        commit("other", 1);
        commit("c/file", 100);
        assertEquals(List.of("b", "c"), groups(TOUCHED));
    }

    @Test
    void shallowCloneRotatesByTheTimeOfItsCommit() throws IOException {
        write(".ci/class-times", "900 io.tenon.a.OneIT\n900 io.tenon.b.OneIT\n900 io.tenon.c.OneIT\n");
        assertEquals(List.of("b"), groups("run .*"));
        write(".git/shallow", CommandResult.of("git", "-C", tree.toString(), "rev-parse", "HEAD").ok() + "\n");
        assertEquals(List.of("c"), groups("run .*"));
    }

    @Test
    void movedFileTouchesBothGroups() throws IOException {
        Files.move(tree.resolve("a"), tree.resolve("b"));
        commit("other", 100);
        assertEquals(List.of("a", "b"), groups(TOUCHED));
    }

    @Test
    void uncommittedFilesAndOwnClassesTouchAGroup() throws IOException {
        write("a/old", "changed");
        write("any \"module\"/src/test/java/io/tenon/c/OneIT.java", "");
        assertEquals(List.of("a", "c"), groups(TOUCHED, "--base", "HEAD"));
    }

    @Test
    void eachCommitAddsTheNextUntouchedGroup() throws IOException {
        List<String> rotated = new ArrayList<>();
        for (int hour = 100; hour < 103; hour++) {
            commit("other", hour);
            rotated.addAll(groups(ROTATED));
        }
        assertEquals(List.of("c", "a", "b"), rotated);
        assertEquals("io/tenon/a/OneIT.java\nio/tenon/a/TwoIT.java\nio/tenon/c/OneIT.java", select("--excluded").ok());
        write("b/file", "");
        assertEquals(List.of("c"), groups(ROTATED));
    }

    @Test
    void everyGroupRunsIfTheHistoryHasNoBase() throws IOException {
        assertEquals(List.of("a", "b", "c"), groups("run .*"));
        Files.move(tree.resolve(".git"), tree.resolve("former"));
        assertEquals(List.of("a", "b", "c"), groups("run .*"));
    }

    @Test
    void groupBeyondTheTimeLimitIsNamed() throws IOException {
        write(".ci/class-times", "450 io.tenon.a.OneIT\n450 io.tenon.a.TwoIT\n900 io.tenon.b.OneIT\n");
        assertEquals(List.of("a"), groups("skip .* exceeds the time limit.*"));
        assertEquals(List.of(), groups("skip .*", "--runners", "2"));
    }

    @Test
    void unknownBaseAndMalformedLineAreRefused() throws IOException {
        assertEquals(2, select("--base", "missing").exitCode());
        assertEquals(2, select("--runners", "0").exitCode());
        write(".ci/groups", "[a]\npath a/\n");
        CommandResult result = select();
        assertEquals(2, result.exitCode());
        assertTrue(result.err().startsWith(".ci/groups:2: "), result.err());
    }

    private static List<String> listed(String kind) throws IOException {
        List<String> words = Files.readAllLines(SourceTree.here().root().resolve(".ci/groups")).stream().filter(line -> line.startsWith(kind))
                .flatMap(line -> Stream.of(line.split(" +")).skip(1)).toList();
        assertFalse(words.isEmpty());
        return words;
    }

    /** After a folder has moved, its changes would silently stop selecting the group. */
    @Test
    void groupsNameExistingPaths() throws IOException {
        Path root = SourceTree.here().root();
        assertEquals(List.of(), listed("paths").stream().filter(path -> !Files.exists(root.resolve(path))).toList());
    }

    @Test
    void groupsNameEachClassOnceAndNoneOfTheFirstLevel() throws IOException {
        List<Path> sources = SourceTree.here().sources();
        List<String> classes = listed("tests");
        assertEquals(classes.stream().distinct().toList(), classes);
        for (String name : classes) {
            Path source = sources.stream().filter(file -> file.endsWith("io/tenon/" + name.replace('.', '/') + ".java")).findFirst()
                    .orElseThrow(() -> new AssertionError("there is no class " + name));
            assertTrue(name.endsWith("IT") && !Files.readString(source).contains("@Tag(\"smoke\")"), name);
        }
    }
}
