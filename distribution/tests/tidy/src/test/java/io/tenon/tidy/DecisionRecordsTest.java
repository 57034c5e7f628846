package io.tenon.tidy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The index of {@code docs/adr} is complete, and every cited number leads to a record. */
class DecisionRecordsTest {
    private static final String INDEX = "README.md";
    private static final Pattern RECORD_LINK = Pattern.compile("\\]\\((\\d{4}-[^)#]+)");
    /** A line may end before the number, also within a comment. */
    private static final Pattern CITATION = Pattern.compile("(?:ADR[\\s*/#]+|adr/)(\\d{1,4})\\b");
    /** Outputs of builds, and the data of a server that was started in the root. */
    private static final Pattern SKIPPED_FOLDER = Pattern.compile("target|node_modules|\\.git|.*\\.etcd");
    private static final long MAX_SOURCE_BYTES = 1 << 20;

    @Test
    void indexLinksEveryRecordOnce() throws IOException {
        assertEquals(records().stream().map(record -> record.getFileName().toString()).toList(),
                RECORD_LINK.matcher(index()).results().map(link -> link.group(1)).sorted().toList());
    }

    @Test
    void noNumberIsUsedTwice() throws IOException {
        Set<Integer> seen = new HashSet<>();
        assertEquals(List.of(), knownNumbers().stream().filter(number -> !seen.add(number)).toList());
    }

    @Test
    void citedNumbersAreRecords() throws IOException {
        Path root = SourceTree.here().root();
        List<Integer> known = knownNumbers();
        List<String> unknown = new ArrayList<>();
        int cited = 0;
        for (Path file : files(root)) {
            // Some files are binary, and this charset decodes any bytes.
            List<Integer> numbers = citations(Files.readString(file, ISO_8859_1));
            numbers.stream().filter(number -> !known.contains(number)).forEach(number -> unknown.add(root.relativize(file) + " cites " + number));
            cited += numbers.size();
        }
        assertEquals(List.of(), unknown);
        assertTrue(cited >= 300, "only " + cited + " citations found");
    }

    @Test
    void citationsAreFoundInEveryNotation() {
        assertEquals(List.of(7, 24, 15, 46, 52), citations("(ADR 7), ADR 0024, docs/adr/0015, (ADR\n * 46), ADR\n  // 52, an ADR. 9"));
    }

    private static List<Integer> citations(String text) {
        return CITATION.matcher(text).results().map(found -> Integer.valueOf(found.group(1))).toList();
    }

    private static List<Integer> knownNumbers() throws IOException {
        return records().stream().map(DecisionRecordsTest::number).toList();
    }

    private static int number(Path record) {
        return Integer.parseInt(record.getFileName().toString().substring(0, 4));
    }

    private static String index() throws IOException {
        return Files.readString(folder().resolve(INDEX));
    }

    private static List<Path> records() throws IOException {
        try (Stream<Path> files = Files.list(folder())) {
            return files.filter(file -> file.toString().endsWith(".md") && !file.endsWith(INDEX)).sorted().toList();
        }
    }

    private static Path folder() throws IOException {
        return SourceTree.here().root().resolve("docs/adr");
    }

    /** Files of every kind, because scripts, POMs and scenarios cite records too. */
    private static List<Path> files(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean isSkipped = SKIPPED_FOLDER.matcher(folder.getFileName().toString()).matches();
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && attributes.size() <= MAX_SOURCE_BYTES) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
