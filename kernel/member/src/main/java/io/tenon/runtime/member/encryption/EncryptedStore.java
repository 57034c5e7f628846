package io.tenon.runtime.member.encryption;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.api.memory.HeapBudget;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A session of any engine whose rows are encrypted with one key (ADR 102). It has the threads and the guarantees of that engine's session. */
public final class EncryptedStore implements EngineSession {
    /** The plain rows get half of the heap's part for the cache, and the engine the other half. */
    private static final long CACHE_BYTES = HeapBudget.ENGINE_CACHE.bytes() / 2;

    private final EngineSession stored;
    private final EncryptedRows rows;
    private final OpenedRowCache cache = new OpenedRowCache(CACHE_BYTES);
    /** That of the last commit. */
    private volatile StoreHeader header;
    /** Owned by the thread that commits. */
    private boolean hasFailed;

    private EncryptedStore(EngineSession stored, EncryptedRows rows, StoreHeader header) {
        this.stored = stored;
        this.rows = rows;
        this.header = header;
    }

    /** Opens a store as {@link #around} sees it. */
    public static EngineSession open(StorageEngine engine, Path folder, EngineOptions options, Keyring keys) throws EngineException {
        return around(engine, engine.open(folder, optionsOfEngine(options, keys)), keys);
    }

    /** The options for a store that may be encrypted. */
    public static EngineOptions optionsOfEngine(EngineOptions options, Keyring keys) {
        return keys.hasKeys() && options.cacheBytes() == 0 ? new EngineOptions(CACHE_BYTES, options.sync()) : options;
    }

    /**
     * The plain rows of a session. A store has the key that it names; an empty store gets the current key. A plain store is returned as it is.
     *
     * @throws EngineException the session is closed then. If the key is missing, the cause is a {@link MissingKeyException}
     */
    public static EngineSession around(StorageEngine engine, EngineSession stored, Keyring keys) throws EngineException {
        try (EngineView view = stored.view()) {
            Optional<DataKey> key = keyOf(view, keys);
            if (key.isPresent() && engine.keepsEtcdDatabase()) {
                throw new EngineException(refusal(engine));
            }
            return key.isEmpty() ? stored : new EncryptedStore(stored, new EncryptedRows(key.get()), StoreHeader.of(view, key.get()));
        } catch (EngineException | RuntimeException failure) {
            try (stored) {
                throw failure;
            }
        }
    }

    /** Why an engine that {@linkplain StorageEngine#keepsEtcdDatabase keeps etcd's database} cannot be combined with a key. */
    public static String refusal(StorageEngine engine) {
        return "the engine " + engine.id() + " cannot be encrypted, because its store is etcd's own database file";
    }

    /** The key of the store that an engine's view shows, as {@link #around} selects it. */
    public static Optional<DataKey> keyOf(EngineView view, Keyring keys) throws EngineException {
        Optional<byte[]> header = view.get(Bucket.META, EncryptedRows.HEADER);
        if (header.isEmpty()) {
            return keys.current().filter(_ -> isEmpty(view));
        }
        try {
            return Optional.of(keys.find(Keyring.idOf(StoreHeader.sealedPart(header.get()))));
        } catch (MissingKeyException missing) {
            throw new EngineException("the store is encrypted with the key " + missing.keyId() + ", which was not given", missing);
        } catch (BrokenSealException cutOff) {
            throw new EngineCorruptException("the row that names the key of the store is cut off", cutOff);
        }
    }

    /** @throws EngineException there is a current key, with which this engine must not serve */
    public static void requireFit(StorageEngine engine, Keyring keys) throws EngineException {
        if (keys.current().isPresent() && engine.keepsEtcdDatabase()) {
            throw new EngineException(refusal(engine) + "; turn encryption off first");
        }
    }

    private static boolean isEmpty(EngineView view) {
        return view.applied().index() == 0 && RowCursor.BUCKETS.stream().mapToLong(view::count).sum()
                == EncryptedRows.POSITION.stream().filter(key -> view.get(Bucket.META, key).isPresent()).count();
    }

    /** The id of a session's key; empty for a plain store. */
    public static Optional<String> keyId(EngineSession session) {
        return session instanceof EncryptedStore encrypted ? Optional.of(encrypted.rows.key().id()) : Optional.empty();
    }

    /** The same session, with another object for the engine's one. The given session is no longer used. */
    public static EngineSession replacingInner(EngineSession session, UnaryOperator<EngineSession> replacement) {
        return session instanceof EncryptedStore encrypted ? new EncryptedStore(replacement.apply(encrypted.stored), encrypted.rows, encrypted.header)
                : replacement.apply(session);
    }

    @Override
    public LogMark applied() {
        return stored.applied();
    }

    @Override
    public void commit(SealedBatch batch, LogMark applied) throws EngineException {
        if (hasFailed) {
            throw new EngineException("the store takes no more commits, because one has failed");
        }
        hasFailed = true;
        EncryptedBatch sealed;
        try (EngineView before = stored.view()) {
            sealed = new EncryptedBatch(rows, before, header);
            batch.replay(sealed);
        }
        stored.commit(sealed.finish(), applied);
        header = sealed.header();
        hasFailed = false;
    }

    @Override
    public LogMark flush() throws EngineException {
        return stored.flush();
    }

    @Override
    public EngineView view() {
        return new EncryptedView(stored.view(), rows, cache);
    }

    @Override
    public EngineSize size() {
        EngineSize size = stored.size();
        return new EngineSize(size.allocatedBytes(), size.inUseBytes(), size.savedBytes() + header.savedBytes());
    }

    @Override
    public long heapBytes() {
        return stored.heapBytes();
    }

    @Override
    public boolean reclaim(long budgetNanos) throws EngineException {
        return stored.reclaim(budgetNanos);
    }

    @Override
    public void defragment() throws EngineException {
        stored.defragment();
    }

    @Override
    public long checkFiles(long maxBytes) throws EngineException {
        return stored.checkFiles(maxBytes);
    }

    @Override
    public void close() throws EngineException {
        stored.close();
    }
}
