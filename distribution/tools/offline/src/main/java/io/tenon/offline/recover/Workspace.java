package io.tenon.offline.recover;

import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.sealed.SealedFileSystem;
import io.tenon.offline.store.GivenKeys;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberKeys;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The temporary files of a recovery, and its progress. Closing it removes the files. One thread. */
final class Workspace implements Closeable {
    private final Path folder;
    private final ProgressLine progress = ProgressLine.onTerminal();
    private final PrintWriter log;
    /** The source that each temporary path stands for. */
    private final Map<Path, String> names = new LinkedHashMap<>();
    private final GivenKeys given;
    private Optional<SealedFileSystem> sealed;

    /** @param log gets a line for each step if there is no terminal */
    Workspace(Path parent, GivenKeys given, PrintWriter log) throws IOException {
        folder = Files.createTempDirectory(parent.toAbsolutePath(), "tenon-recover");
        this.log = log;
        this.given = given;
        sealed = given.temporaryFiles();
    }

    /** Encrypts the files from now on, if a new member with these keys is encrypted. */
    void protectFor(MemberKeys member) {
        sealed = sealed.or(member::temporaryFiles);
    }

    ProgressLine progress() {
        return progress;
    }

    void step(String work) {
        progress.begin(work);
        if (!progress.isShown()) {
            log.println(work + " ...");
        }
    }

    /** The path for a state of this source. */
    Path newFile(String source) {
        Path file = sealed.map(files -> files.view(folder)).orElse(folder).resolve(names.size() + ".db");
        names.put(file, source);
        return file;
    }

    /** A data directory with its keys, whose folder {@code member} is a link to this one, which may have any name. */
    MemberFolder directoryOf(Path member, Optional<Path> log) throws IOException {
        Path root = Files.createDirectory(folder.resolve(names.size() + ".etcd"));
        names.put(Files.createSymbolicLink(root.resolve("member"), member.toAbsolutePath()), member.toString());
        return given.forRescue(new MemberFolder(root, log));
    }

    /** Removes the states of the sources, except this one. */
    void keepOnly(Path file) throws IOException {
        for (Path other : names.keySet()) {
            if (!other.equals(file)) {
                Files.deleteIfExists(other);
            }
        }
    }

    /** A message with the sources in the place of their temporary paths. */
    String withOwnNames(String message) {
        String text = message;
        for (Map.Entry<Path, String> name : names.entrySet()) {
            text = text.replace(name.getKey().toString(), name.getValue());
        }
        return text;
    }

    /** The JDK's exceptions of files name the file alone. */
    static String reason(Exception failure) {
        return switch (failure) {
            case UncheckedIOException wrapper -> reason(wrapper.getCause());
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }

    @Override
    public void close() throws IOException {
        progress.end();
        DurableFiles.deleteTree(folder);
    }
}
