package io.tenon.backup;

import io.tenon.api.encryption.Keyring;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FailureText;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTargetProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the target with the bundle that provides its scheme at the moment. Thread-safe. */
final class TargetConnection implements BackupStore.TargetSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TargetConnection.class);

    private final BackupFlags flags;
    private final Supplier<List<BackupTargetProvider>> providers;
    private final Object storeLock = new Object();
    /** Guarded by this object. */
    private Optional<Opened> opened = Optional.empty();
    private volatile Optional<BackupStore> store = Optional.empty();
    private volatile boolean isClosed;

    private record Opened(BackupTargetProvider provider, BackupTarget target) {
    }

    TargetConnection(BackupFlags flags, Supplier<List<BackupTargetProvider>> providers) {
        this.flags = flags;
        this.providers = providers;
    }

    BackupFlags flags() {
        return flags;
    }

    /** True if the backup would be less protected than the store. The check of the flags refuses that, so this is a second guard. */
    boolean lacksKey(Keyring keys) {
        return keys.current().isPresent() && !flags.keyFile().isGiven();
    }

    /**
     * Each call of the target fails while the backup {@linkplain #lacksKey lacks a key}, also one of an upload that has begun before.
     *
     * @throws IOException the key file cannot be used; nothing is uploaded without it
     */
    BackupStore store(Keyring keys) throws IOException {
        synchronized (storeLock) {
            if (store.isEmpty()) {
                store = Optional.of(new BackupStore(() -> {
                    if (lacksKey(keys)) {
                        throw new IOException(KeyFile.LACK);
                    }
                    return get();
                }, flags.keyFile().key()));
            }
            if (isClosed) {
                store.get().close();
            }
            return store.get();
        }
    }

    @Override
    public synchronized BackupTarget get() throws IOException {
        if (isClosed) {
            throw new InterruptedIOException("the bundle backup has stopped");
        }
        BackupTargetProvider provider = provider().orElseThrow(() -> new IOException(lackOfProvider()));
        if (opened.filter(now -> now.provider.equals(provider)).isEmpty()) {
            closeTarget();
            opened = Optional.of(new Opened(provider, provider.open(flags.settings().url())));
        }
        return opened.get().target;
    }

    String lackOfProvider() {
        return "no running bundle provides targets of the scheme " + flags.settings().url().getScheme()
                + "; backup-s3 provides s3, and backup-directory provides directories";
    }

    /** Empty while no running bundle provides the scheme of the URL. */
    Optional<BackupTargetProvider> provider() {
        return providers.get().stream().filter(one -> one.scheme().equals(flags.settings().url().getScheme())).findFirst();
    }

    private synchronized void closeTarget() {
        try {
            if (opened.isPresent()) {
                opened.get().target.close();
            }
        } catch (IOException failure) {
            LOG.warn("the target of the backup does not close error=\"{}\"", FailureText.of(failure));
        }
        opened = Optional.empty();
    }

    /** Cancels all calls. Does not block: a call may be opening the target. */
    @Override
    public void close() {
        isClosed = true;
        store.ifPresent(BackupStore::close);
        Thread.ofPlatform().daemon().name("tenon-backup-close").start(this::closeTarget);
    }
}
