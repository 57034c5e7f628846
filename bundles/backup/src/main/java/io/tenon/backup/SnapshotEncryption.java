package io.tenon.backup;

import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.status.Problem;
import io.tenon.backup.SnapshotFolder.Saved;
import io.tenon.backup.archive.FailureText;
import io.tenon.spi.encryption.MasterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps scheduled snapshots as protected as the store (ADR 102). While the member encrypts, new ones get the backup's key, and so do its plain ones of earlier
 * times. Any other plain file is a problem for as long as it exists. Thread-safe; only {@link #problem} does not block.
 */
final class SnapshotEncryption {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotEncryption.class);
    private static final Duration SEARCH_INTERVAL = Duration.ofMinutes(1);

    private final SnapshotFolder folder;
    private final Keyring keys;
    private final KeyFile keyFile;
    private volatile long nextSearchNanos = System.nanoTime();
    private volatile Optional<String> problem = Optional.empty();

    SnapshotEncryption(SnapshotFolder folder, Keyring keys, KeyFile keyFile) {
        this.folder = folder;
        this.keys = keys;
        this.keyFile = keyFile;
    }

    /** As {@link SnapshotFolder#save}. A change of the member's key waits for it, and then finds the file if it is plain. */
    Saved save(SnapshotFolder.Opener opener, Instant time) throws IOException, InterruptedException {
        try (Keyring.Use use = keys.use()) {
            return folder.save(opener, time, use.key().isPresent() ? Optional.of(keyFile.required()) : Optional.empty());
        }
    }

    /** False for a file with another key than the backup's. After a change of that key, or a rollout that was taken back, the operator may discard the other. */
    boolean canOpen(Saved saved) throws IOException {
        Optional<String> needed = EncryptableFile.keyIdOf(saved.file());
        return needed.isEmpty() || needed.equals(keyFile.key().map(MasterKey::id));
    }

    /** Encrypts at most one file, so that the schedule goes on between two. True if it should be called again at once. */
    boolean step() {
        if (keys.current().isEmpty()) {
            problem = Optional.empty();
            nextSearchNanos = System.nanoTime();
            return false;
        }
        return System.nanoTime() - nextSearchNanos >= 0 && encryptNext();
    }

    /** Encrypts all files that can be. The others are a {@link #problem}. */
    void encryptAll() {
        boolean mayHaveMore = true;
        while (mayHaveMore && keys.current().isPresent()) {
            mayHaveMore = encryptNext();
        }
    }

    private synchronized boolean encryptNext() {
        try {
            folder.removeUnfinished();
            List<Path> plain = folder.plainFiles();
            String reason = "the member has not saved them, and so leaves them alone";
            for (Path file : folder.list().stream().map(Saved::file).filter(plain::contains).toList()) {
                report(plain, "the member is encrypting them. Wait for that");
                try {
                    MasterKey key = keyFile.required();
                    folder.encrypt(file, key);
                    LOG.info("encrypted an earlier scheduled snapshot path={} key={}", file, key.id());
                    return true;
                } catch (IOException failure) {
                    reason = "they cannot be encrypted (" + FailureText.of(failure) + ")";
                }
            }
            report(plain, reason + ". Remove them, or move them to a protected place");
        } catch (IOException unreadable) {
            problem = Optional.of("cannot search " + folder.path() + " for snapshots that are not encrypted: " + FailureText.of(unreadable));
        }
        nextSearchNanos = System.nanoTime() + SEARCH_INTERVAL.toNanos();
        return false;
    }

    private void report(List<Path> plain, String advice) {
        problem = plain.stream().findFirst().map(first -> "the store is encrypted, but the snapshot " + first
                + (plain.size() == 1 ? " is" : " and " + (plain.size() - 1) + " more in that folder are") + " not: " + advice);
    }

    /** The files were there before the change that turns encryption on, so their kind does not fail its trial. */
    Optional<Problem> problem() {
        return problem.map(text -> new Problem(Problem.Kind.CONFIGURATION, "plain snapshots in " + folder.path(), text));
    }
}
