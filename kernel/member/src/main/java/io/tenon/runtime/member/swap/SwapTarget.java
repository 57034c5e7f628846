package io.tenon.runtime.member.swap;

import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.runtime.member.storage.Spool;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The new store of a swap: a generation of its own, and beside it the folder of the spool. MANIFEST names neither, so a start after a crash
 * removes both. Used by one thread at a time.
 */
final class SwapTarget {
    private static final Logger LOG = LoggerFactory.getLogger(SwapTarget.class);
    /** Takes the place of an engine's id in the folder's name; no engine has this id. */
    private static final String SPOOL = "spool";
    /** Two segments of the log. */
    static final long RESERVE_BYTES = 128L << 20;

    private final EngineGenerations generations;
    private final StorageEngine engine;
    /** Present for an added engine. All calls before the switch then go through it. */
    private final Optional<EngineGuard> guard;
    private final Manifest spoolPlace;
    private final Spool spool;
    private EngineGenerations.Opened opened;
    private ImportBatch batch = new ImportBatch();

    /** Makes both folders, or none if that fails. */
    SwapTarget(EngineGenerations generations, StorageEngine engine, Optional<EngineGuard> guard, long maxSpoolBytes) throws IOException {
        this.generations = generations;
        this.engine = engine;
        this.guard = guard;
        opened = generations.begin(guard.map(calls -> calls.guarded(StorageEngine.class, engine)).orElse(engine));
        spoolPlace = new Manifest(SPOOL, 0, opened.manifest().generation());
        try {
            generations.directory().create(generations.directory().folder(spoolPlace));
            spool = Spool.in(generations.directory().folder(spoolPlace), maxSpoolBytes, generations.keys());
        } catch (IOException | RuntimeException failure) {
            generations.discard(spoolPlace, Optional.empty());
            generations.discard(opened.manifest(), Optional.of(opened.session()));
            throw failure;
        }
    }

    /** Thread-safe. */
    Optional<EngineGuard> guard() {
        return guard;
    }

    /** The scratch store is removed with the spool. */
    void probe() throws IOException {
        new EngineProbe().run(generations, opened.by(), generations.directory().folder(spoolPlace));
    }

    /** Names the store in MANIFEST, as {@link EngineGenerations#serveFrom}. Its calls are no longer guarded afterwards. */
    void serve(Optional<Manifest.Previous> previous) throws IOException {
        generations.serveFrom(manifest().withPrevious(previous), engine);
        opened = new EngineGenerations.Opened(manifest().withPrevious(previous), EngineGuard.unguarded(session()), engine);
    }

    /** @throws EngineException the disk is nearly full, and the node needs the rest, or the spool has failed */
    void requireSpace() throws IOException {
        spool.requireWhole();
        long free = generations.directory().freeBytes();
        if (free < RESERVE_BYTES) {
            throw new EngineException("the disk has only " + (free >> 20) + " MiB left, which the node needs to go on");
        }
    }

    EngineGenerations.Opened opened() {
        return opened;
    }

    Manifest manifest() {
        return opened.manifest();
    }

    StorageEngine engine() {
        return engine;
    }

    EngineSession session() {
        return opened.session();
    }

    Spool spool() {
        return spool;
    }

    /** Adds a row of the copy. */
    void add(Bucket bucket, byte[] key, byte[] value) {
        batch.add(bucket, key, value);
    }

    /** Commits the added rows without a log position, because the store is incomplete. */
    void commitRows() throws EngineException {
        if (batch.operations() > 0) {
            session().commit(batch, LogMark.ZERO);
            batch = new ImportBatch();
        }
    }

    /** The copy is complete: sets the store's log position, makes everything durable, and opens the store again as a start would. */
    void finishCopy(LogMark mark) throws EngineException {
        commitRows();
        session().commit(batch, mark);
        session().flush();
        session().close();
        opened = new EngineGenerations.Opened(manifest(), generations.open(opened.by(), generations.directory().folder(manifest())), opened.by());
    }

    /** Commits what was written to the serving engine since the copy, as far as the spool has it. @return bytes */
    long catchUp(long mostBytes) throws IOException {
        long bytes = 0;
        while (bytes < mostBytes) {
            Optional<Spool.Record> next = spool.next();
            if (next.isEmpty()) {
                return bytes;
            }
            SealedBatch changes = next.get().batch();
            session().commit(changes, next.get().mark());
            bytes += Math.max(1, changes.sizeBytes());
        }
        return bytes;
    }

    /** @throws EngineCorruptException the stores differ in log position, counts or digests */
    void compare(EngineSession serving) {
        try (EngineView theirs = serving.view(); EngineView ours = session().view()) {
            compare(theirs, ours);
        }
    }

    static void compare(EngineView theirs, EngineView ours) {
        if (!theirs.applied().equals(ours.applied())) {
            throw new EngineCorruptException("the copy is at " + ours.applied() + ", the serving engine at " + theirs.applied());
        }
        for (Bucket bucket : RowCursor.BUCKETS) {
            if (!RowCursor.recorded(theirs, bucket).equals(RowCursor.recorded(ours, bucket))) {
                throw new EngineCorruptException("bucket " + bucket.bucketName() + " has " + RowCursor.recorded(ours, bucket)
                        + " in the copy, the serving engine has " + RowCursor.recorded(theirs, bucket));
            }
        }
    }

    /** Removes the spool, which is no longer needed. */
    void removeSpool() {
        try {
            spool.close();
        } catch (IOException failure) {
            LOG.warn("cannot close the spool of a swap error=\"{}\"", failure.getMessage());
        }
        generations.discard(spoolPlace, Optional.empty());
    }

    /** Closes the store and leaves it on the disk: the next start decides whether it is used. */
    void keep() {
        try (EngineSession _ = session()) {
            spool.close();
        } catch (IOException | RuntimeException failure) {
            LOG.warn("cannot close the new store of a swap error=\"{}\"", failure.getMessage());
        }
    }

    /** Removes the store. */
    void discard() {
        removeSpool();
        generations.discard(opened.manifest(), Optional.of(session()));
    }
}
