package io.tenon.audit;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.history.ChangeAuthors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory of the audit log, and the names of its files (docs/formats/audit.md). Any thread that may block can use it. */
public record AuditFolder(Path path) {
    private static final String PREFIX = "audit-";
    private static final String SUFFIX = ".jsonl";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{10}" + Pattern.quote(SUFFIX));

    /** The directory that the flags name; it may not exist yet. */
    public static AuditFolder of(NodeConfig config) {
        String given = config.text("tenon-audit-dir");
        return new AuditFolder((given.isEmpty() ? config.dataDirectory().resolve(ChangeAuthors.FOLDER) : Path.of(given)).toAbsolutePath());
    }

    /** True if it is below a directory, by its name or through symbolic links. Neither has to exist. */
    boolean isIn(Path directory) throws IOException {
        return withoutLinks(path).startsWith(withoutLinks(directory.toAbsolutePath()));
    }

    private static Path withoutLinks(Path absolute) throws IOException {
        return Files.exists(absolute) ? absolute.toRealPath() : withoutLinks(absolute.getParent()).resolve(absolute.getFileName()).normalize();
    }

    /** The files of the log, the oldest first. The writer may delete the oldest ones at any time. */
    public List<Path> files() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> NAME.matcher(entry.getFileName().toString()).matches()).sorted().toList();
        } catch (NoSuchFileException notYetCreated) {
            return List.of();
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    Path file(long number) {
        return path.resolve(String.format(Locale.ROOT, "%s%010d%s", PREFIX, number, SUFFIX));
    }

    static long numberOf(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(PREFIX.length(), name.length() - SUFFIX.length()));
    }
}
