package io.tenon.offline.snapshot;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.storage.bolt.file.DatabaseLock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot as a file: etcd's database and 32 bytes behind it, its SHA-256. A database that was copied from a data directory lacks them.
 *
 * @param content       a scheduled snapshot may be encrypted
 * @param databaseBytes size of the database alone
 * @param hashed        whether the SHA-256 is there
 */
public record SnapshotFile(EncryptableFile content, long databaseBytes, boolean hashed) {

    /** A file that is not encrypted. */
    public static SnapshotFile of(Path path) throws IOException {
        return of(path, Optional.empty());
    }

    /** @param keyFile has the backup's key, and is read only for an encrypted snapshot */
    public static SnapshotFile of(Path path, Optional<Path> keyFile) throws IOException {
        if (Files.isDirectory(path)) {
            throw new CommandException("open " + path + ": is a directory");
        }
        Optional<Path> member = memberWithOwnStore(path);
        if (member.isPresent()) {
            throw new CommandException(noDatabase(path, member.get()));
        }
        if (DatabasePlaceholder.isAt(path) && Files.readString(path, StandardCharsets.ISO_8859_1).equals(DatabasePlaceholder.TEXT)) {
            throw new CommandException(path + " has no data: it is the placeholder that Tenon keeps at member/snap/db. A backup needs a snapshot, or the "
                    + "whole folder member");
        }
        requireUnused(path);
        EncryptableFile content = withKey(path, keyFile);
        long size = content.sizeBytes();
        boolean hashed = SnapshotTrailer.isPresent(size);
        return new SnapshotFile(content, hashed ? size - SnapshotTrailer.BYTES : size, hashed);
    }

    private static EncryptableFile withKey(Path path, Optional<Path> keyFile) throws IOException {
        Optional<MasterKey> key = keyFile.isPresent() && EncryptableFile.keyIdOf(path).isPresent() ? Optional.of(MasterKey.read(keyFile.get())) : Optional.empty();
        try {
            return EncryptableFile.existing(path, key);
        } catch (MissingKeyException missing) {
            var refusal = new CommandException(path + " is encrypted with the backup's key " + missing.keyId()
                    + key.map(other -> ", and " + keyFile.orElseThrow() + " has the key " + other.id()).orElse("") + "; give its key with --key-file");
            refusal.initCause(missing);
            throw refusal;
        }
    }

    public Path path() {
        return content.path();
    }

    /** The folder {@code member}, or a copy of it, if the path is its {@code snap/db}, which has no data because another engine keeps the data. */
    static Optional<Path> memberWithOwnStore(Path path) {
        Path file = path.toAbsolutePath().normalize();
        return Optional.of(file).filter(_ -> file.endsWith(Path.of("snap", "db")) && (Files.notExists(file) || DatabasePlaceholder.isAt(file)))
                .map(_ -> file.getParent().getParent()).filter(member -> Files.exists(member.resolve("tenon").resolve("MANIFEST")));
    }

    /** The message for such a path, with the command that makes a file from the store. */
    static String noDatabase(Path path, Path member) {
        String directory = member.endsWith("member") ? member.getParent().toString() : "DIR, after moving " + member + " to DIR/member";
        return path + ": no database, because the store of this member is in " + member.resolve("tenon") + ". To get a file, stop the member and run: "
                + "tenon util snapshot save FILE --data-dir " + directory + " (with its --wal-dir, if it has one)";
    }

    /** A database that a member has open changes while it is read. */
    private static void requireUnused(Path path) throws IOException {
        if (!Files.isWritable(path)) {
            return;
        }
        try (DatabaseLock _ = DatabaseLock.take(path)) {
            // No other process has it open.
        } catch (DatabaseLock.LockedException running) {
            throw new CommandException(running.getMessage() + "; ask the running member for a snapshot: tenon util snapshot save");
        }
    }

    /** @throws CommandException the SHA-256 does not match the database */
    public void check(ProgressLine progress) throws IOException {
        if (hashed) {
            progress.begin("comparing the hash", databaseBytes);
            read(OutputStream.nullOutputStream(), progress, HashCheck.REQUIRED);
        }
    }

    /**
     * Checks the SHA-256 and all pages. Unlike {@link #check}, which a recovery uses, this refuses a complete database whose SHA-256 is cut off.
     *
     * @throws CommandException the file is truncated or damaged
     */
    SnapshotStatus checkedStatus(ProgressLine progress) throws IOException {
        check(progress);
        SnapshotStatus status = SnapshotStatus.of(content, progress);
        if (!hashed && !SnapshotTrailer.isBareDatabase(databaseBytes)) {
            throw new CommandException(content + " is truncated or extended: its " + databaseBytes + " bytes are neither whole pages nor pages with a SHA-256");
        }
        return status;
    }

    /** Whether a wrong or missing SHA-256 matters. */
    public enum HashCheck {
        REQUIRED, SKIPPED
    }

    /** Copies the database alone into a new file; durable on return. */
    public void copyDatabase(Path target, ProgressLine progress, HashCheck check) throws IOException {
        if (!hashed && check == HashCheck.REQUIRED) {
            throw new CommandException("snapshot missing hash but --skip-hash-check=false");
        }
        progress.begin("copying", databaseBytes);
        try (FileChannel file = FileChannel.open(target, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PrivateFiles.OWNER_FILE)) {
            read(Channels.newOutputStream(file), progress, check);
            file.force(true);
        }
    }

    private void read(OutputStream target, ProgressLine progress, HashCheck check) throws IOException {
        SnapshotTrailer.Pieces copy = (piece, count) -> {
            target.write(piece, 0, count);
            progress.advance(count);
        };
        try {
            switch (check) {
                case REQUIRED -> SnapshotTrailer.readChecked(content, databaseBytes, copy);
                case SKIPPED -> SnapshotTrailer.readUnchecked(content, databaseBytes, copy);
            }
        } catch (SnapshotTrailer.MismatchException damaged) {
            throw new CommandException("expected sha256 " + numbers(damaged.stored()) + ", got " + numbers(damaged.computed()));
        }
    }

    /** As Go prints bytes. */
    private static String numbers(byte[] bytes) {
        StringBuilder text = new StringBuilder("[");
        for (byte one : bytes) {
            text.append(text.length() == 1 ? "" : " ").append(Byte.toUnsignedInt(one));
        }
        return text.append(']').toString();
    }
}
