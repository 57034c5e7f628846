package io.tenon.offline.store;

import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the files of a store, so that an engine can open the copy and the original stays as it is. Large files are symbolic links: RocksDB never changes a
 * {@code *.sst}, the memory engine replaces its file by a rename, and the others write through a {@link CopyOnWriteDisk}. So a copy needs little space.
 * An added engine may write to any of its files, so it gets a full copy.
 */
public final class StoreCopy {
    private static final Pattern LINKED = Pattern.compile("data\\.mv|checkpoint|db|.*\\.snap\\.db|.*\\.sst");
    private static final int PIECE_BYTES = 1 << 20;

    private StoreCopy() {
    }

    /** The engine that opens a copy. */
    public static StorageEngine engine(String id, MemberFolder member) throws CommandException {
        StorageEngine engine = Engines.of(id, member);
        return !Engines.isShipped(engine) ? engine : switch (id) {
            case "bolt" -> new BoltEngine(file -> CopyOnWriteDisk.open(file, member.keys()));
            case "mvstore" -> new MvStoreEngine(file -> CopyOnWriteDisk.open(file, member.keys()));
            default -> engine;
        };
    }

    /** Copies all that a start reads of a data directory, except the log. */
    public static void member(MemberFolder from, MemberFolder to, StorageEngine engine) throws IOException {
        files(from.snap(), to.snap(), name -> LINKED.matcher(name).matches());
        if (!Engines.isShipped(engine) && engine.keepsEtcdDatabase()) {
            replaceLinks(to.snap());
        }
        files(from.engines(), to.engines(), name -> name.equals(Manifest.FILE) || name.equals(LogFingerprint.FILE));
        for (Path entry : entries(from.engines())) {
            if (Files.isDirectory(entry) && entry.getFileName().toString().matches("[0-9]+-.+")) {
                generation(entry, to.engines().resolve(entry.getFileName()), engine);
            }
        }
    }

    /** Copies the folder of one engine, for a start with the given one. */
    public static void generation(Path from, Path to, StorageEngine engine) throws IOException {
        if (Engines.isShipped(engine) || !from.toString().endsWith("-" + engine.id())) {
            files(from, to, _ -> true);
        } else {
            tree(from, to);
        }
    }

    private static void tree(Path from, Path to) throws IOException {
        files(from, to, _ -> true);
        replaceLinks(to);
        for (Path entry : entries(from)) {
            if (Files.isDirectory(entry)) {
                tree(entry, to.resolve(entry.getFileName()));
            }
        }
    }

    private static void replaceLinks(Path folder) throws IOException {
        for (Path link : entries(folder).stream().filter(Files::isSymbolicLink).toList()) {
            Path original = Files.readSymbolicLink(link);
            Files.delete(link);
            copyFile(original, link);
        }
    }

    private static void copyFile(Path from, Path to) throws IOException {
        try (InputStream source = Files.newInputStream(from); OutputStream target = Files.newOutputStream(to)) {
            copy(source, target);
        }
    }

    private static void files(Path from, Path to, Predicate<String> wanted) throws IOException {
        PrivateFiles.create(to);
        for (Path file : entries(from)) {
            String name = file.getFileName().toString();
            if (!Files.isRegularFile(file) || !wanted.test(name)) {
                continue;
            }
            if (LINKED.matcher(name).matches()) {
                Files.createSymbolicLink(to.resolve(name), file.toAbsolutePath());
            } else {
                copyFile(file, to.resolve(name));
            }
        }
    }

    private static List<Path> entries(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    /** A source that cannot be read is a damaged store. A target that cannot be written, such as a full disk, ends the command. */
    public static void copy(InputStream source, OutputStream target) throws IOException {
        byte[] part = new byte[PIECE_BYTES];
        for (int count = source.read(part); count >= 0; count = source.read(part)) {
            try {
                target.write(part, 0, count);
            } catch (IOException full) {
                throw new CommandException("the store cannot be copied to a temporary folder: " + full.getMessage());
            }
        }
    }
}
