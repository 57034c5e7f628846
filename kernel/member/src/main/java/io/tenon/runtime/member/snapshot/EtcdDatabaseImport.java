package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.runtime.member.snapshot.IncomingState.IncomingDatabase;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills an empty store from a database that etcd left. Used once. */
public final class EtcdDatabaseImport {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdDatabaseImport.class);
    private static final long BYTES_BETWEEN_LINES = 256L << 20;
    private static final int ROWS_BETWEEN_REPORTS = 1 << 12;

    private final Path file;
    private final EtcdDatabaseFiles databaseFiles;
    private long rows;
    private long bytes;
    private long saidAtBytes;

    /** @param databaseFiles gets reports of the progress */
    public EtcdDatabaseImport(Path file, EtcdDatabaseFiles databaseFiles) {
        this.file = file;
        this.databaseFiles = databaseFiles;
    }

    /** Finds the configuration at the log position of a database. */
    @FunctionalInterface
    public interface Configuration {

        /**
         * @param members ids of the members that the database or the v2 store name
         * @throws IOException a member cannot continue from there
         */
        ConfState at(LogMark mark, Set<Long> members) throws IOException;
    }

    /**
     * Durable on return; a partly filled store has no log position.
     *
     * @param tree the v2 store as JSON of the log's snapshot, empty without one
     * @param place gives the store's log position for that of the database
     * @throws IOException with a whole sentence: what is wrong and with which file
     */
    public void into(EngineSession session, String tree, UnaryOperator<LogMark> place, Configuration configuration) throws IOException {
        databaseFiles.importing();
        LOG.info("importing etcd's database file={} size={}", file, Files.size(file));
        try {
            LogMark mark = new StoreImport(session, this::progress)
                    .read(new IncomingDatabase(databaseFiles.form(), EncryptableFile.plain(file), place, configuration, tree));
            LOG.info("imported etcd's database file={} applied-index={} applied-term={}", file, mark.index(), mark.term());
        } catch (IOException | EngineCorruptException refused) {
            throw new IOException("etcd's database " + file + " cannot be imported: " + refused.getMessage()
                    + "; \"tenon util recover\" reads what is left of a damaged data directory (docs/recovery.md)", refused);
        }
    }

    private void progress(Bucket bucket, byte[] key, byte[] value) {
        rows++;
        if (rows % ROWS_BETWEEN_REPORTS == 0) {
            databaseFiles.importing();
        }
        bytes += key.length + value.length;
        if (bytes - saidAtBytes >= BYTES_BETWEEN_LINES) {
            LOG.info("importing etcd's database rows={} bytes={}", rows, bytes);
            saidAtBytes = bytes;
        }
    }
}
