package io.tenon.runtime.member.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.WholeStoreFlusher;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's folders, one for each generation. MANIFEST names the one in use; a newer one is filled beside it. Calls block on the disk; one
 * at a time.
 */
public final class EngineGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(EngineGenerations.class);
    /** Narrower than {@link EngineDirectory#folders}: folders that an operator renamed to longer names are never removed. */
    private static final Pattern NAME = Pattern.compile("([0-9]{1,18})-([a-z][a-z0-9-]*)");
    private static final String NO_WAY_BACK =
            ". The previous store cannot be used: run 'storage accept' if the added engine is sound, otherwise see docs/recovery.md";

    private final EngineDirectory directory;
    private final EngineOptions options;
    /** The engine for new sessions, while its bundle is there. Written by the lifecycle thread. */
    private volatile Optional<StorageEngine> engine = Optional.empty();
    private volatile String engineId = "";
    /** The key of each folder that was opened; empty for a plain store. */
    private final Map<Path, Optional<String>> keyIds = new ConcurrentHashMap<>();
    private final GenerationLock lock = new GenerationLock();
    private volatile Optional<Manifest.Previous> previous = Optional.empty();
    /** The last generation of a swap. Its number is not used again, because a call of an engine that hangs may still write to its folder. */
    private long swapGeneration;

    public EngineGenerations(EngineDirectory directory, EngineOptions options) {
        this.directory = directory;
        this.options = options;
    }

    /** A folder with its open session. MANIFEST names it, or will. */
    public record Opened(Manifest manifest, EngineSession session, StorageEngine by) {
    }

    /** False if the bundle that opened a session has stopped since. */
    public boolean isCurrent(Opened opened) {
        return engine.isPresent() && engine.get() == opened.by;
    }

    public EngineDirectory directory() {
        return directory;
    }

    /** Sets the engine for new sessions, while its bundle runs. */
    public void engine(Optional<StorageEngine> now) {
        now.ifPresent(there -> engineId = there.id());
        engine = now;
    }

    /** Id of the engine that keeps the data, also while its bundle is away; empty before the first was opened. Thread-safe. */
    public String engineId() {
        return engineId;
    }

    /** The lock for filling a generation. */
    public GenerationLock lock() {
        return lock;
    }

    /** True if a flush costs as much as the store is large. Thread-safe. */
    public boolean flushesWholeStore() {
        return engine.filter(WholeStoreFlusher.class::isInstance).isPresent();
    }

    /** Thread-safe. */
    public boolean canOpen() {
        return engine.isPresent();
    }

    /** @throws EngineException also without the engine's bundle */
    public EngineSession open(Manifest manifest) throws EngineException {
        return open(present(), directory.folder(manifest));
    }

    /** Opens a store of any engine with the node's options. */
    public EngineSession open(StorageEngine with, Path folder) throws EngineException {
        return withKey(with, folder, with.open(folder, EncryptedStore.optionsOfEngine(options, keys())));
    }

    /** As {@link #open(StorageEngine, Path)}, but never encrypted, for a test of the engine itself. */
    public EngineSession openScratch(StorageEngine with, Path folder) throws EngineException {
        return with.open(folder, options);
    }

    private EngineSession withKey(StorageEngine with, Path folder, EngineSession stored) throws EngineException {
        EngineSession session = EncryptedStore.around(with, stored, keys());
        keyIds.put(folder, EncryptedStore.keyId(session));
        return session;
    }

    /** The keys of the data directory. */
    public Keyring keys() {
        return directory.keys();
    }

    /** True if the store that MANIFEST names was opened with the current key, or is plain and there is none. Thread-safe. */
    public boolean hasCurrentKey() throws IOException {
        return keys().current().map(DataKey::id).equals(keyIds.get(directory.folder(directory.manifest().orElseThrow())));
    }

    /** As {@link #open(Manifest)}, for the generation that MANIFEST names. */
    public EngineSession openInUse(Manifest manifest) throws EngineException {
        Optional<Path> database = directory.etcdDatabase();
        StorageEngine with = present();
        Path folder = directory.folder(manifest);
        return database.isEmpty() ? open(with, folder)
                : withKey(with, folder, with.openInUse(folder, database.get(), EncryptedStore.optionsOfEngine(options, keys())));
    }

    /**
     * MANIFEST names this session's folder from now on, and the previous session is closed. Puts etcd's database file in its place if this
     * engine uses it, and otherwise the placeholder. A failure is only a warning, because the next start repeats this. Called on any
     * thread.
     */
    public void inUse(StorageEngine by, EngineSession session) {
        Optional<Path> database = directory.etcdDatabase();
        if (database.isEmpty()) {
            return;
        }
        try {
            if (by.keepsEtcdDatabase()) {
                session.inUse(database.get());
            } else {
                putPlaceholder(database.get());
            }
        } catch (EngineClosedException closed) {
            LOG.info("the engine went away before its database was in its place; the next session puts it there");
        } catch (IOException failure) {
            LOG.warn("cannot update etcd's database file; the next start tries again file={} error=\"{}\"", database.get(),
                    failure.getMessage());
        }
    }

    /** Replaces a database that is no longer needed. A full disk may prevent the placeholder, but not a start. */
    public static void putPlaceholder(Path database) throws IOException {
        if (!DatabasePlaceholder.isAt(database)) {
            GradualDeletion.delete(database);
            orWarn("given a placeholder", database.getParent(), () -> DurableFiles.replace(database, DatabasePlaceholder.TEXT.getBytes(US_ASCII),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
        }
    }

    /**
     * Closes the previous session, and then removes its folder. In this order, because the folder shows that the database file in etcd's
     * place is this engine's, not one that etcd left.
     */
    public void retire(Manifest before, EngineSession old, Opened now) {
        orWarn("closed", directory.folder(before), old::close);
        inUse(now.by, now.session);
        if (!now.manifest.keeps(before)) {
            discard(before, Optional.empty());
        }
        if (now.manifest.previous().isEmpty()) {
            removePrevious();
        }
    }

    /** The store that is kept during the trial of an engine. No Raft snapshot may be saved while there is one. Thread-safe. */
    public Optional<Manifest.Previous> previous() {
        return previous;
    }

    /** Ends a trial, if there is one. MANIFEST no longer names the previous store. */
    public void removePrevious() {
        previous.ifPresent(kept -> {
            previous = Optional.empty();
            LOG.info("the trial of the engine has ended, and the previous store is removed folder={}", directory.folder(kept.store()));
            discard(kept.store(), Optional.empty());
        });
    }

    /**
     * Checks the whole previous store, and names it in MANIFEST. The next start applies the log to it, and removes the other store.
     *
     * @param with          the engine of the previous store
     * @param snapshotIndex of the log's newest snapshot, from which a start reads the log
     * @throws IOException as {@link EngineDirectory#replaceManifest}
     */
    public void revert(StorageEngine with, long snapshotIndex) throws IOException {
        EncryptedStore.requireFit(with, keys());
        Manifest store = directory.manifest().flatMap(this::existingPrevious).orElseThrow(() -> new IOException("no previous store is kept")).store();
        try (EngineSession session = new StoreFormat(directory, store, with).open(() -> open(with, directory.folder(store))); EngineView view = session.view()) {
            if (view.applied().index() < snapshotIndex) {
                throw new IOException("the previous store ends at entry " + view.applied().index() + ", but the log has a snapshot at " + snapshotIndex
                        + NO_WAY_BACK);
            }
            RowCursor.checkAll(view);
        } catch (EngineCorruptException damaged) {
            throw new IOException(damaged.getMessage() + NO_WAY_BACK, damaged);
        }
        // The engine may have raised the format of that store.
        readTrial();
        directory.replaceManifest(previous.orElseThrow().store());
    }

    /** Called before the engine is opened, so that a start that fails knows of the trial too. */
    public void readTrial() throws IOException {
        previous = directory.manifest().flatMap(this::existingPrevious);
    }

    /** A release that knows no trials removes the folder, and leaves MANIFEST as it is. */
    private Optional<Manifest.Previous> existingPrevious(Manifest current) {
        return current.previous().filter(kept -> directory.exists(directory.folder(kept.store())));
    }

    /** Whether there is a generation older than MANIFEST's that was to be removed. */
    public boolean hasReplaced(Manifest current) throws IOException {
        return named().stream().anyMatch(other -> other.generation() < current.generation() && !current.keeps(other));
    }

    /** Opens a generation later, with the engine that is there now. */
    public Opening opening(Manifest manifest) throws EngineException {
        StorageEngine with = present();
        return () -> open(with, directory.folder(manifest));
    }

    /** A session that is to be opened. */
    @FunctionalInterface
    public interface Opening {

        EngineSession open() throws EngineException;
    }

    /** The engine that keeps the data. Thread-safe. */
    public StorageEngine present() throws EngineException {
        return engine.orElseThrow(() -> new EngineException("the storage engine's bundle is away"));
    }

    /** Makes the folder of a new generation for the current engine, and opens an empty store in it. */
    public Opened begin() throws IOException {
        return begin(present());
    }

    /** As {@link #begin()}, for any engine. */
    public synchronized Opened begin(StorageEngine with) throws IOException {
        long newest = Math.max(swapGeneration, directory.manifest().map(Manifest::generation).orElse(0L));
        for (Path folder : directory.folders()) {
            newest = Math.max(newest, parse(folder).map(Manifest::generation).orElse(0L));
        }
        Manifest next = new Manifest(with.id(), with.formatVersion(), newest + 1);
        swapGeneration = engine.orElse(with) == with ? swapGeneration : next.generation();
        directory.create(directory.folder(next));
        boolean open = false;
        try {
            Opened opened = new Opened(next, open(with, directory.folder(next)), with);
            open = true;
            return opened;
        } finally {
            if (!open) {
                // The sender retries, and each attempt would leave one more folder.
                discard(next, Optional.empty());
            }
        }
    }

    /**
     * MANIFEST names this generation from now on, and new sessions are opened with this engine. Durable on return.
     *
     * @throws IOException as {@link EngineDirectory#replaceManifest}
     */
    public void serveFrom(Manifest next, StorageEngine with) throws IOException {
        directory.replaceManifest(next);
        previous = next.previous().or(() -> previous);
        engine(Optional.of(with));
    }

    /**
     * Closes a session and removes its folder, even if closing fails: its data is no longer needed. A failure is only a warning, because the
     * next start removes the rest.
     */
    public void discard(Manifest manifest, Optional<EngineSession> session) {
        Path folder = directory.folder(manifest);
        keyIds.remove(folder);
        session.ifPresent(open -> orWarn("closed", folder, open::close));
        orWarn("removed", folder, () -> {
            if (directory.exists(folder)) {
                directory.remove(folder);
            }
        });
    }

    /** A step that the next start repeats if it fails. */
    private interface Disposal {
        void run() throws IOException;
    }

    private static void orWarn(String done, Path folder, Disposal disposal) {
        try {
            disposal.run();
        } catch (IOException | RuntimeException failure) {
            LOG.warn("engine folder cannot be {} folder={} error=\"{}\"", done, folder, failure.getMessage());
        }
    }

    /** The newest folder after MANIFEST's whose store has exactly this mark: a completely received snapshot. An incomplete one has no mark. */
    public Optional<Opened> complete(Manifest current, LogMark mark) throws IOException {
        List<Manifest> newer = named().stream().filter(one -> one.generation() > current.generation() && one.engine().equals(current.engine()))
                .sorted(Comparator.comparingLong(Manifest::generation).reversed()).toList();
        for (Manifest candidate : newer) {
            Optional<EngineSession> session = tryOpen(candidate);
            if (session.isPresent() && session.get().applied().equals(mark)) {
                return Optional.of(new Opened(withFormat(candidate), session.get(), present()));
            }
            if (session.isPresent()) {
                session.get().close();
            }
        }
        return Optional.empty();
    }

    /**
     * Removes a folder that MANIFEST does not name yet, unless its store is complete: then it has a log position.
     *
     * @return false when it is complete and stays
     */
    public boolean discardUnfinished(Manifest first) throws IOException {
        if (directory.exists(directory.folder(first))) {
            Optional<EngineSession> session = tryOpen(first);
            boolean complete = session.isPresent() && session.get().applied().index() > 0;
            if (session.isPresent()) {
                session.get().close();
            }
            if (complete) {
                return false;
            }
            LOG.info("removing an incomplete engine folder folder={}", directory.folder(first));
            directory.remove(directory.folder(first));
        }
        return true;
    }

    /**
     * The format is not in the folder's name; the version of the bundle that finishes an installation is the one that received the snapshot,
     * or a newer one.
     */
    private Manifest withFormat(Manifest named) throws EngineException {
        return new Manifest(named.engine(), present().formatVersion(), named.generation());
    }

    /** A folder that was being filled during a crash may be in any state. */
    private Optional<EngineSession> tryOpen(Manifest candidate) throws EngineException {
        try {
            return Optional.of(open(candidate));
        } catch (EngineCorruptException unfinished) {
            LOG.warn("skipped an unreadable engine folder folder={} error=\"{}\"", directory.folder(candidate), unfinished.getMessage());
            return Optional.empty();
        }
    }

    /** Removes every generation that MANIFEST does not name. Called only when log and engine are consistent, so that no other is needed. */
    public void removeLeftovers(Manifest current) throws IOException {
        previous = existingPrevious(current);
        for (Manifest other : named()) {
            if (!current.keeps(other)) {
                LOG.info("removing an old engine folder folder={}", directory.folder(other));
                discard(other, Optional.empty());
            }
        }
    }

    private List<Manifest> named() throws IOException {
        return directory.folders().stream().map(EngineGenerations::parse).flatMap(Optional::stream).toList();
    }

    /** Parses a folder's name, which does not contain the format. */
    private static Optional<Manifest> parse(Path folder) {
        Matcher name = NAME.matcher(folder.getFileName().toString());
        return name.matches() ? Optional.of(new Manifest(name.group(2), 0, Long.parseLong(name.group(1)))) : Optional.empty();
    }

    /**
     * A lock for filling a new generation, by a snapshot from the leader or a swap. The snapshot takes precedence: without it this member cannot
     * catch up. Thread-safe.
     */
    public static final class GenerationLock {
        private boolean taken;
        private Runnable giveWay = () -> { };

        /** False if it is taken. */
        public boolean take() {
            return take(() -> { });
        }

        /** @param cancel cancels the work of the holder, and returns when the turn was {@link #release released} or the work can no longer be cancelled */
        public synchronized boolean take(Runnable cancel) {
            if (taken) {
                return false;
            }
            taken = true;
            giveWay = cancel;
            return true;
        }

        /** Takes it, and cancels the work of a holder that allows it; false if that fails. Blocks until the holder has released it. */
        public boolean takeFirst() {
            Runnable other;
            synchronized (this) {
                other = giveWay;
            }
            // Not under the lock, because the holder needs it for the release.
            other.run();
            return take();
        }

        public synchronized void release() {
            taken = false;
            giveWay = () -> { };
        }
    }
}
