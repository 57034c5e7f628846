package io.tenon.offline.snapshot;

import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The state of a stopped member after the last entry of its log. The store of a killed member lacks acknowledged writes, and the commit index in its log may
 * be too low as well. So all entries count, as in a recovery. No file of the member changes.
 */
final class AppliedStore {

    /** Reads the rows, which are valid until it returns. */
    @FunctionalInterface
    interface Reading<T> {
        T of(EngineView rows) throws IOException;
    }

    private AppliedStore() {
    }

    /** @throws IOException a node runs on the directory, it is damaged, or an entry cannot be applied */
    static <T> T read(MemberFolder folder, ProgressLine progress, Reading<T> reading) throws IOException {
        return MemberStore.read(folder, store -> {
            if (store.entriesBehind() <= 0) {
                return read(store.session(), reading);
            }
            Path database = folder.keys().temporary(store.scratch().resolve("applied.db"));
            read(store.session(), rows -> {
                LoggedMembers members = membersOf(rows, store);
                LogReplay.run(new Restoration.Content(folder.root().toString(), copy -> Restoration.Content.export(rows, copy),
                        tail -> store.forEachUnapplied(entry -> LogReplay.add(entry, tail))), database, progress);
                LogReplay.putPlaceAndMembers(store.lastEntry(), members.list(), database);
                return database;
            });
            try (EngineSession applied = new BoltEngine().openInUse(database.resolveSibling("applied"), database, Engines.OPTIONS)) {
                return read(applied, reading);
            }
        });
    }

    private static <T> T read(EngineSession session, Reading<T> reading) throws IOException {
        try (EngineView rows = session.view()) {
            return reading.of(rows);
        }
    }

    private static LoggedMembers membersOf(EngineView rows, MemberStore store) throws IOException {
        LoggedMembers members = new LoggedMembers();
        for (Bucket bucket : List.of(Bucket.MEMBERS, Bucket.MEMBERS_REMOVED)) {
            rows.scanVerified(bucket, (key, value) -> {
                members.row(bucket, key, value);
                return true;
            });
        }
        store.forEachUnapplied(members::apply);
        return members;
    }
}
