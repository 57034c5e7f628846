package io.tenon.cli.log;

import io.tenon.api.config.LogRotation;
import io.tenon.api.disk.DurableFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * A log file that is renamed when it is full: {@code etcd.log} becomes {@code etcd-2026-01-31T23-59-59.999.log}, as by etcd, and the next
 * line starts a new one. Old files are compressed and deleted on a thread of its own. Logback's appender lets one thread in at a time.
 */
final class RotatingFile extends OutputStream {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS");
    private static final String COMPRESSED = ".gz";
    private static final String UNFINISHED = ".part";

    private final Path file;
    private final LogRotation rotation;
    private FileOutputStream out;
    private long bytes;
    private long lastBackupMillis;
    /** Thread of the last clean-up; the next one waits for it. */
    private Thread cleanUp = Thread.ofPlatform().unstarted(() -> { });

    RotatingFile(Path file, LogRotation rotation) throws IOException {
        this.file = file;
        this.rotation = rotation;
        out = LoggingSetup.append(file);
        bytes = Files.size(file);
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] line, int from, int length) throws IOException {
        if (bytes > 0 && bytes + length > rotation.maxBytes()) {
            rotate();
        }
        out.write(line, from, length);
        bytes += length;
    }

    /** If the file cannot be renamed, logging continues in it; the next attempt follows when it has grown by the limit again. */
    private void rotate() throws IOException {
        bytes = 0;
        try {
            // The file is missing if it could not be created after the last rotation, or was deleted.
            if (Files.exists(file)) {
                Files.move(file, backup(Instant.now()));
            }
        } catch (IOException e) {
            out.write(JsonEncoder.line("warn", Instant.now(), RotatingFile.class.getName()).text("msg", "cannot rotate the log file")
                    .text("error", String.valueOf(e)).bytes());
            return;
        }
        FileOutputStream full = out;
        out = LoggingSetup.append(file);
        full.close();
        Thread before = cleanUp;
        cleanUp = Thread.ofPlatform().daemon().name("tenon-log-rotation").start(() -> cleanUpAfter(before));
    }

    /** Each name is later than the last one, whose file may have been compressed meanwhile and would be overwritten. */
    private Path backup(Instant now) {
        lastBackupMillis = Math.max(now.toEpochMilli(), lastBackupMillis + 1);
        ZoneId zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
        Path backup = file.resolveSibling(prefix() + TIME.withZone(zone).format(Instant.ofEpochMilli(lastBackupMillis)) + extension());
        return Files.exists(backup) ? backup(now) : backup;
    }

    private String extension() {
        String name = file.getFileName().toString();
        int dot = name.lastIndexOf('.');
        return dot <= 0 ? "" : name.substring(dot);
    }

    private String prefix() {
        String name = file.getFileName().toString();
        return name.substring(0, name.length() - extension().length()) + "-";
    }

    private void cleanUpAfter(Thread before) {
        try {
            before.join();
            deleteAndCompress(Instant.now());
        } catch (IOException e) {
            org.slf4j.LoggerFactory.getLogger(RotatingFile.class).warn("cannot compress or delete old log files", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Newest first: the names differ only in the time. */
    private List<Path> kept() throws IOException {
        String name = Pattern.quote(prefix()) + "\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}" + Pattern.quote(extension()) + "(\\.gz)?";
        try (Stream<Path> files = Files.list(file.toAbsolutePath().getParent())) {
            return files.filter(each -> each.getFileName().toString().matches(name)).sorted(Comparator.reverseOrder()).toList();
        }
    }

    private void deleteAndCompress(Instant now) throws IOException {
        int place = 0;
        for (Path each : kept()) {
            place++;
            boolean tooMany = rotation.maxBackups() > 0 && place > rotation.maxBackups();
            boolean tooOld = rotation.maxAge().isPositive() && Files.getLastModifiedTime(each).toInstant().isBefore(now.minus(rotation.maxAge()));
            if (tooMany || tooOld) {
                Files.delete(each);
            } else if (rotation.compress() && !each.toString().endsWith(COMPRESSED)) {
                compress(each);
            }
        }
    }

    private static void compress(Path full) throws IOException {
        Path unfinished = full.resolveSibling(full.getFileName() + COMPRESSED + UNFINISHED);
        try (OutputStream compressed = new GZIPOutputStream(Files.newOutputStream(unfinished))) {
            Files.copy(full, compressed);
        }
        Files.setPosixFilePermissions(unfinished, Files.getPosixFilePermissions(full));
        Files.setLastModifiedTime(unfinished, Files.getLastModifiedTime(full));
        DurableFiles.renameUnsynced(unfinished, full.resolveSibling(full.getFileName() + COMPRESSED));
        Files.delete(full);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
