package io.tenon.offline.store;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LogMark;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.EngineOpener;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The store of a data directory, opened as at a start, while no node runs. For tools: one thread, and calls block on the disk. */
public final class OfflineStore implements AutoCloseable {
    private final EngineOpener folder;
    private EngineSession session;

    private OfflineStore(EngineOpener folder, EngineSession session) {
        this.folder = folder;
        this.session = session;
    }

    /**
     * Opens the engine that MANIFEST names. A directory of etcd is taken over first: the engine is filled from etcd's database, and MANIFEST
     * written.
     *
     * @param databases the folder of etcd's database
     * @param log       the log of this directory
     * @param engine    the one that MANIFEST names, or that is to keep the data from now on
     * @throws StartRefusedException no node could start on this directory; the message says why
     */
    static OfflineStore open(MemberFolder member, Path databases, InspectedLog log, StorageEngine engine) throws IOException, StartRefusedException {
        Map<String, String> flags = new HashMap<>(Map.of("data-dir", member.root().toString(), "tenon-storage-engine", engine.id()));
        member.walElsewhere().ifPresent(wal -> flags.put("wal-dir", wal.toString()));
        NodeConfig config = Flags.parse(flags);
        DataDirectory data = DataDirectory.of(config);
        data.create();
        EtcdDatabaseFiles databaseFiles = EtcdDatabaseFiles.in(databases);
        databaseFiles.form(Optional.of(new EtcdDatabase()));
        EngineOpener folder = new EngineOpener(config, new LocalEngineDirectory(data, member.keys().keyring()), databaseFiles);
        boolean imports = folder.generations().directory().manifest().isEmpty();
        EngineSession session = folder.openFor(log, engine, Optional.empty()).session();
        if (imports && !engine.keepsEtcdDatabase() && databaseFiles.inherited(0).isEmpty()) {
            // An import has moved etcd's database aside, and an init container looks for the placeholder before the first start.
            folder.generations().inUse(engine, session);
        }
        return new OfflineStore(folder, session);
    }

    /** The open session; another one after {@link #moveTo}. */
    public EngineSession session() {
        return session;
    }

    /** Copies all rows to another engine, which keeps the data from now on. After a crash either the old store or the complete new one is in use. */
    public void moveTo(StorageEngine engine) throws IOException {
        EngineGenerations generations = folder.generations();
        Manifest before = generations.directory().manifest().orElseThrow();
        EngineGenerations.Opened next = generations.begin(engine);
        boolean moved = false;
        try {
            fill(next.session());
            generations.serveFrom(next.manifest(), engine);
            moved = true;
        } finally {
            if (!moved) {
                generations.discard(next.manifest(), Optional.of(next.session()));
            }
        }
        generations.retire(before, session, next);
        session = next.session();
        // An interrupted attempt has left a folder, too.
        folder.removeLeftovers(engine);
    }

    /** The store gets its log position with the last batch, after all rows were compared with their digests. */
    private void fill(EngineSession next) throws EngineException {
        try (EngineView view = session.view()) {
            RowCursor rows = new RowCursor(view);
            ImportBatch[] batch = {new ImportBatch()};
            while (!rows.isAtEnd()) {
                rows.step((bucket, key, value) -> {
                    batch[0].add(bucket, key, value);
                    return batch[0].operations() < ImportBatch.MOST_ROWS && batch[0].sizeBytes() < ImportBatch.MOST_BYTES;
                });
                next.commit(batch[0], LogMark.ZERO);
                batch[0] = new ImportBatch();
            }
            next.commit(batch[0], view.applied());
            next.flush();
        }
    }

    @Override
    public void close() throws EngineException {
        session.close();
    }
}
