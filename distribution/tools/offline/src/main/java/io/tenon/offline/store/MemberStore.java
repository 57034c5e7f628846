package io.tenon.offline.store;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Log and store of a stopped member, of Tenon or etcd. Both are locked until this is closed, and the entries are not changed. A directory of etcd stays one:
 * the engine's own files beside etcd's database are in the system's folder for temporary files meanwhile.
 */
public final class MemberStore implements AutoCloseable {
    private final OfflineLog log;
    private final EngineSession session;
    private final Path scratch;

    private MemberStore(OfflineLog log, EngineSession session, Path scratch) {
        this.log = log;
        this.session = session;
        this.scratch = scratch;
    }

    /** Opens a store beside its log. */
    private interface Opening {
        EngineSession with(OfflineLog log, Path scratch) throws IOException;
    }

    /**
     * Opens a {@link StoreCopy}, and checks it against the log as a start does. No file of the directory changes.
     *
     * @throws IOException a node runs on it, it is damaged, or it is no data directory
     */
    public static MemberStore open(MemberFolder folder) throws IOException {
        Optional<Manifest> manifest = manifest(folder);
        StorageEngine engine = StoreCopy.engine(manifest.map(Manifest::engine).orElse("bolt"), folder);
        return open(folder, (log, scratch) -> {
            MemberFolder copy = new MemberFolder(scratch, folder.walElsewhere()).with(folder.keys());
            StoreCopy.member(folder, copy, engine);
            try {
                return manifest.isPresent() ? takeOver(copy, log, engine).session() : ofEtcd(copy, log, engine, scratch.resolve("companions"));
            } catch (IOException | EngineCorruptException damaged) {
                throw new IOException(withOwnFiles(damaged, scratch, folder), damaged);
            }
        });
    }

    /** Reads an open store. */
    public interface Reading<T> {
        T of(MemberStore store) throws IOException;
    }

    /** Opens as {@link #open}, reads and closes. A failure names the member's files, and not their copies, which are deleted by then. */
    public static <T> T read(MemberFolder folder, Reading<T> reading) throws IOException {
        MemberStore store = open(folder);
        try (store) {
            return reading.of(store);
        } catch (IOException | RuntimeException failed) {
            if (String.valueOf(failed.getMessage()).contains(store.scratch.toString())) {
                Exception reason = failed instanceof UncheckedIOException wrapper ? wrapper.getCause() : failed;
                throw new IOException(withOwnFiles(reason, store.scratch, folder), failed);
            }
            throw failed;
        }
    }

    private static String withOwnFiles(Exception failed, Path scratch, MemberFolder folder) {
        return String.valueOf(failed.getMessage()).replace(scratch.resolve("member").toString(), folder.member().toString())
                .replace(scratch.toString(), folder.root().toString());
    }

    /** As {@link #open}, but the store itself. */
    public static MemberStore openForChange(MemberFolder folder) throws IOException {
        Optional<Manifest> manifest = manifest(folder);
        StorageEngine engine = Engines.of(manifest.map(Manifest::engine).orElse("bolt"), folder);
        return open(folder, (log, scratch) -> manifest.isPresent() ? takeOver(folder, log, engine).session() : ofEtcd(folder, log, engine, scratch));
    }

    /** The MANIFEST, which names the engine; empty for a directory of etcd. */
    public static Optional<Manifest> manifest(MemberFolder folder) throws IOException {
        Optional<Manifest> manifest = Manifest.read(folder.engines());
        if (manifest.isEmpty() && DatabasePlaceholder.isAt(folder.database())) {
            throw new CommandException(folder.root() + " is a data directory of Tenon without its member/tenon/MANIFEST; run \"tenon util recover\" "
                    + "(docs/recovery.md)");
        }
        if (manifest.isEmpty() && !Files.isRegularFile(folder.database())) {
            throw new CommandException(folder.root() + " is not a data directory: it has neither " + folder.root().relativize(folder.database()) + " nor "
                    + folder.root().relativize(folder.engines().resolve("MANIFEST"))
                    + (Files.isDirectory(folder.member()) ? "; if it is a damaged one, run \"tenon util recover\" (docs/recovery.md)" : ""));
        }
        return manifest;
    }

    private static MemberStore open(MemberFolder folder, Opening opening) throws IOException {
        OfflineLog log = OfflineLog.open(folder.log());
        Optional<Path> scratch = Optional.empty();
        try {
            scratch = Optional.of(Files.createTempDirectory("tenon-util"));
            return new MemberStore(log, opening.with(log, scratch.get()), scratch.get());
        } catch (IOException | RuntimeException | Error failed) {
            log.close();
            if (scratch.isPresent()) {
                DurableFiles.deleteTree(scratch.get());
            }
            throw failed;
        }
    }

    /**
     * Opens the store as a start of Tenon does, which makes a directory of etcd one of Tenon's.
     *
     * @param engine that keeps the data, or will
     */
    public static OfflineStore takeOver(MemberFolder folder, OfflineLog log, StorageEngine engine) throws IOException {
        return takeOver(folder, folder.snap(), log, engine);
    }

    /** @param databases the folder of etcd's database, if that is not {@code member/snap} */
    public static OfflineStore takeOver(MemberFolder folder, Path databases, OfflineLog log, StorageEngine engine) throws IOException {
        try {
            return OfflineStore.open(folder, databases, log.inspected(), engine);
        } catch (StartRefusedException refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }

    private static EngineSession ofEtcd(MemberFolder folder, OfflineLog log, StorageEngine bolt, Path companions) throws IOException {
        EtcdDatabaseFiles.in(folder.snap()).putReceivedInPlace(log.inspected().recovery().snapshot().index());
        EngineSession session = bolt.openInUse(companions, folder.database(), Engines.OPTIONS);
        try {
            log.inspected().requireSnapshotFile(session);
            SplitCommit.rollBack(session, session.applied().index());
            return session;
        } catch (IOException | RuntimeException refused) {
            try (session) {
                throw refused;
            }
        }
    }

    /** See {@link OfflineLog#repair}. Only for a store that was opened for a change. */
    public void repairLog() throws IOException {
        log.repair();
    }

    public EngineSession session() {
        return session;
    }

    /** Entries that are in the log and not in the store: a start would apply them, or ask the other members about them. */
    public long entriesBehind() {
        return log.inspected().recovery().lastIndex() - session.applied().index();
    }

    /** Passes those entries. */
    public void forEachUnapplied(OfflineLog.EntryVisitor visitor) throws IOException {
        log.forEachAfter(session.applied().index(), visitor);
    }

    /** The last of those entries; the place of the store if there are none. */
    public LogMark lastEntry() throws IOException {
        LogMark[] last = {session.applied()};
        forEachUnapplied(entry -> last[0] = new LogMark(entry.term(), entry.index()));
        return last[0];
    }

    /** A folder for temporary files, which {@link #close} deletes. */
    public Path scratch() {
        return scratch;
    }

    @Override
    public void close() throws IOException {
        try (log) {
            session.close();
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }
}
