package __package__;

import io.tenon.mapengine.OrderedMap;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.RowVisitor;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import org.sqlite.jdbc4.JDBC4Connection;

/** One table of blobs, which SQLite compares as unsigned bytes. With its write-ahead log, the reading connection does not wait for the writing one. */
final class SqliteMap implements OrderedMap {
    private final Connection writer;
    private final Connection reader;

    SqliteMap(Path file, EngineOptions options) throws SQLException {
        writer = connect(file);
        try {
            useWriteAheadLog();
            execute("PRAGMA synchronous = " + (options.sync() ? "FULL" : "OFF"));
            execute("CREATE TABLE IF NOT EXISTS map (key BLOB PRIMARY KEY, value BLOB NOT NULL)");
            reader = connect(file);
        } catch (SQLException failure) {
            writer.close();
            throw failure;
        }
    }

    /** SQLite reports a refused mode only by answering with another one. */
    private void useWriteAheadLog() throws SQLException {
        try (Statement statement = writer.createStatement(); ResultSet mode = statement.executeQuery("PRAGMA journal_mode = WAL")) {
            if (!mode.next() || !"wal".equals(mode.getString(1))) {
                throw new SQLException("SQLite cannot use a write-ahead log on this file system");
            }
        }
    }

    /** Avoids DriverManager, which would keep each old version of this bundle in memory. */
    private static Connection connect(Path file) throws SQLException {
        return new JDBC4Connection("jdbc:sqlite:" + file.toUri(), file.toUri().toString(), new Properties());
    }

    /** Returns the number that the statement yields, or 0. */
    private long execute(String sql) throws SQLException {
        try (Statement statement = writer.createStatement()) {
            return statement.execute(sql) ? statement.getResultSet().getLong(1) : 0;
        }
    }

    /** One scan at a time: overlapping scans of a connection share a transaction, and would miss later commits. */
    @Override
    public synchronized void scan(byte[] from, byte[] toExclusive, RowVisitor visitor) throws SQLException {
        try (PreparedStatement select = reader.prepareStatement("SELECT key, value FROM map WHERE key >= ? AND key < ? ORDER BY key")) {
            select.setBytes(1, from);
            select.setBytes(2, toExclusive);
            for (ResultSet rows = select.executeQuery(); rows.next(); ) {
                if (!visitor.row(rows.getBytes(1), rows.getBytes(2))) {
                    return;
                }
            }
        }
    }

    /** After a failure, closing the map rolls the transaction back. */
    @Override
    public void commit(List<OrderedMap.Change> changes) throws SQLException {
        execute("BEGIN IMMEDIATE");
        try (PreparedStatement put = writer.prepareStatement("REPLACE INTO map VALUES (?, ?)");
                PreparedStatement delete = writer.prepareStatement("DELETE FROM map WHERE key = ?")) {
            for (OrderedMap.Change change : changes) {
                if (change.value().isPresent()) {
                    put.setBytes(1, change.key());
                    put.setBytes(2, change.value().get());
                    put.addBatch();
                } else {
                    delete.setBytes(1, change.key());
                    delete.addBatch();
                }
            }
            delete.executeBatch();
            put.executeBatch();
        }
        execute("COMMIT");
    }

    /**
     * With {@code synchronous = FULL}, each commit is durable already, so this only shortens SQLite's log. Most other libraries have to sync here. A running
     * scan may keep the log as it is. That is no failure: the answer is then 1, and the next call tries again.
     */
    @Override
    public void sync() throws SQLException {
        execute("PRAGMA wal_checkpoint(TRUNCATE)");
    }

    @Override
    public EngineSize size() throws SQLException {
        long pageBytes = execute("PRAGMA page_size");
        long pages = execute("PRAGMA page_count");
        return new EngineSize(pages * pageBytes, (pages - execute("PRAGMA freelist_count")) * pageBytes);
    }

    @Override
    public void compact() throws SQLException {
        try {
            execute("VACUUM");
        } finally {
            // A failed attempt may have filled the disk with SQLite's log.
            sync();
        }
    }

    @Override
    public void close() throws SQLException {
        try (writer) {
            reader.close();
        }
    }
}
