package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fatal error log ({@code hs_err}) that a JVM writes when it crashes, as it does for a bad pointer in a native library. */
record CrashReport(Path file) {
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final int MAX_CAUSE_LINES = 3;
    private static final int MAX_FRAMES = 10;
    /** Frames of the JDK, and stubs of the JVM. A call through the foreign function API has a dozen of them above its caller. */
    private static final Pattern JDK_FRAME = Pattern.compile("v .*|[jJ] .*\\s(?:java\\.lang|jdk\\.internal)\\..*");

    /** The earliest report in a folder. Later crashes may be its consequences. */
    static Optional<CrashReport> first(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.min(Comparator.comparingLong(file -> file.toFile().lastModified())).map(CrashReport::new);
        }
    }

    /** Copies the report to a new file in this folder. Only its owner may read the copy, because it has parts of the memory. */
    CrashReport keepIn(Path folder) throws IOException {
        Path copy = Files.createTempFile(folder, "hs_err_tenon-check-", ".log");
        try (OutputStream out = Files.newOutputStream(copy)) {
            Files.copy(file, out);
        }
        return new CrashReport(copy);
    }

    /** The signal or error, the innermost native and Java frames, and the place of the report. */
    String summary() throws IOException {
        List<String> lines;
        try (InputStream content = Files.newInputStream(file)) {
            lines = new String(content.readNBytes(MAX_READ_BYTES), ISO_8859_1).lines().toList();
        }
        Stream<String> cause = lines.stream().takeWhile(line -> line.startsWith("#") && !line.contains("JRE version")).map(line -> line.substring(1).strip())
                .filter(line -> !line.isEmpty() && !line.startsWith("A fatal error")).limit(MAX_CAUSE_LINES);
        Stream<String> frames = Stream.concat(section(lines, "Native frames:").takeWhile(frame -> frame.matches("[CV] .*")).limit(MAX_FRAMES),
                section(lines, "Java frames:").filter(JDK_FRAME.asMatchPredicate().negate()).limit(MAX_FRAMES));
        return Stream.concat(cause, frames).collect(Collectors.joining("\n  ", "the JVM has crashed:\n  ", "\nIts report is " + file));
    }

    private static Stream<String> section(List<String> lines, String heading) {
        return lines.stream().dropWhile(line -> !line.startsWith(heading)).skip(1).takeWhile(line -> line.matches("\\w .*"));
    }
}
