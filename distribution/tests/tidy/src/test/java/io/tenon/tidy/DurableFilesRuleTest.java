package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only {@code DurableFiles} renames atomically, syncs directories and deletes trees (ADR 62). */
@Tag("full")
class DurableFilesRuleTest {
    private static final String RENAME = "an atomic or replacing rename";
    private static final String SYNC = "a sync of a directory";
    private static final String DELETION = "a deletion of a tree";
    private static final Map<String, Pattern> JOBS = Map.of(
            RENAME, Pattern.compile("ATOMIC_MOVE|\\.renameTo\\(|Files\\.move\\([^;]*REPLACE_EXISTING"),
            // A directory can be opened only for reading, and a channel for reading has nothing else to force.
            SYNC, Pattern.compile("(?s)(\\w+) = FileChannel\\.open\\((?![^;{]*(?:WRITE|APPEND|[oO]ptions)).{0,800}?\\b\\1\\.force\\("),
            DELETION, Pattern.compile("(?s)Files\\.(?:walk|find)\\(.{0,400}?(?:reverseOrder|reversed)\\(.{0,800}?[dD]elete|postVisitDirectory.{0,400}?delete"
                    + "|void (\\w*(?:[dD]elete|[rR]emove)\\w*)\\((?:Path|File) \\w+\\)[^}]{0,400}?(?:list|listFiles|newDirectoryStream)\\([^}]{0,400}?"
                    + "(?:\\s\\1\\(|(?<!Files)::\\1\\b)"));
    private static final List<String> EXEMPT = List.of(
            "/io/tenon/api/disk/DurableFiles.java",
            // It unpacks the jar of kernel/api, in an application that must not see that jar.
            "/io/tenon/embedded/UnpackedFiles.java",
            // Tools of tests and benchmarks, which also run against etcd and have no classes of the server.
            "/io/tenon/servers/",
            // It simulates these operations.
            "/io/tenon/testkit/disk/");

    private static List<String> jobs(String source) {
        return JOBS.keySet().stream().filter(job -> JOBS.get(job).matcher(source).find()).sorted().toList();
    }

    @Test
    void mainCodeLeavesTheseJobsToDurableFiles() throws IOException {
        SourceTree tree = SourceTree.here();
        List<String> breaches = new ArrayList<>();
        List<Path> sources = tree.sources().stream().filter(file -> tree.root().relativize(file).toString().contains("/src/main/")).toList();
        assertTrue(sources.size() > 100, "only " + sources.size() + " sources found");
        for (Path source : sources) {
            String name = tree.root().relativize(source).toString();
            if (EXEMPT.stream().noneMatch(name::contains)) {
                jobs(Files.readString(source)).forEach(job -> breaches.add(name + " has " + job + "; use io.tenon.api.disk.DurableFiles"));
            }
        }
        assertEquals("", String.join("\n", breaches));
    }

    @Test
    void ruleFindsTheUsualFormsOfEachJob() {
        assertEquals(List.of(RENAME), jobs("Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);"));
        assertEquals(List.of(RENAME), jobs("Files.move(next, folder.resolve(name),\n REPLACE_EXISTING);"));
        assertEquals(List.of(RENAME), jobs("next.renameTo(file);"));
        assertEquals(List.of(SYNC), jobs("try (var names = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {\n names.force(true); }"));
        assertEquals(List.of(SYNC), jobs("try (FileChannel names = FileChannel.open(folder)) { write(); names.force(false); }"));
        assertEquals(List.of(DELETION), jobs("try (var all = Files.walk(folder)) {\n all.sorted(reverseOrder()).map(Path::toFile).forEach(File::delete); }"));
        assertEquals(List.of(DELETION), jobs("FileVisitResult postVisitDirectory(Path folder, IOException e) { Files.delete(folder);"));
        assertEquals(List.of(DELETION), jobs("void remove(File folder) { for (File each : folder.listFiles()) { remove(each); } folder.delete(); }"));
    }

    @Test
    void ruleAllowsSyncsOfWrittenFilesAndPlainMoves() {
        assertEquals(List.of(), jobs("try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) { file.force(true); }"));
        assertEquals(List.of(), jobs("Files.move(part, file); Files.copy(file, other, REPLACE_EXISTING);"));
        assertEquals(List.of(), jobs("try (var all = Files.walk(folder)) { return all.count(); }"));
    }
}
