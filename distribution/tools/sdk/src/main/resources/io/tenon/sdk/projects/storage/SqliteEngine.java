package __package__;

import io.tenon.mapengine.MapEngine;
import io.tenon.mapengine.OrderedMap;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.sql.SQLException;
import org.osgi.service.component.annotations.Component;
import org.sqlite.SQLiteErrorCode;

/** The service that a node looks for. Its superclass does all the bookkeeping of an engine. */
@Component(service = StorageEngine.class, immediate = true)
public final class SqliteEngine extends MapEngine {
    @Override
    public String id() {
        return "__name__";
    }

    /** Raise this when older versions of the bundle cannot read the files any more. */
    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    protected OrderedMap openMap(Path folder, EngineOptions options) throws SQLException {
        return new SqliteMap(folder.resolve("rows.sqlite"), options);
    }

    @Override
    protected boolean isDamage(Exception failure) {
        return failure instanceof SQLException sql
                && (sql.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code || sql.getErrorCode() == SQLiteErrorCode.SQLITE_NOTADB.code);
    }
}
