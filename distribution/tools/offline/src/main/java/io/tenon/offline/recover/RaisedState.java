package io.tenon.offline.recover;

import io.tenon.bolt.BoltFile;
import io.tenon.offline.snapshot.SnapshotFile;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.RowChanges;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.RowKeys;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * The database that every member of the new cluster begins with.
 *
 * @param digest of its rows. The ids of the new cluster are made from it, so members with different states refuse one another
 */
record RaisedState(Path database, String digest) {
    private static final List<Bucket> REPLICATED = List.of(Bucket.KEY, Bucket.LEASE, Bucket.AUTH, Bucket.AUTH_USERS, Bucket.AUTH_ROLES, Bucket.ALARM, Bucket.CLUSTER);

    /** The first revision of the new cluster: beyond every one that a source knows of, whatever its history, because a client may have seen any of them. */
    static long revisionAfter(Source chosen, List<Source> sources, long bump) throws CommandException {
        long highest = Math.max(chosen.revision(), sources.stream().mapToLong(source -> source.reach().revision()).max().orElse(0));
        if (highest + bump < highest) {
            throw new CommandException("--bump-revision " + bump + " exceeds the highest possible revision");
        }
        return bump == 0 ? chosen.revision() : highest + bump;
    }

    /** Copies the chosen state. If the revision is higher than its own, adds the row and the mark of a compaction, as etcdutl does. */
    static RaisedState write(Source chosen, long revision, Workspace workspace) throws IOException {
        Path database = workspace.newFile(chosen.name());
        SnapshotFile snapshot = SnapshotFile.of(chosen.usable().file());
        snapshot.copyDatabase(database, workspace.progress(), snapshot.hashed() ? SnapshotFile.HashCheck.REQUIRED : SnapshotFile.HashCheck.SKIPPED);
        workspace.keepOnly(database);
        if (revision > chosen.revision()) {
            try (EngineSession session = new BoltEngine().openInUse(database.resolveSibling("companions"), database, Engines.OPTIONS)) {
                RowChanges changes = new RowChanges();
                changes.put(Bucket.KEY, RowKeys.first(revision), new byte[0]);
                changes.put(Bucket.META, Contents.bytes(Contents.SCHEDULED_COMPACTION), RowKeys.first(revision));
                session.commit(changes, chosen.usable().contents().place());
                session.flush();
            } catch (EngineCorruptException damage) {
                throw new IOException(damage.getMessage(), damage);
            }
        }
        return new RaisedState(database, digestOf(database));
    }

    private static String digestOf(Path database) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException("every Java platform has SHA-256", absent);
        }
        Contents contents = Contents.of(database);
        digest.update(RowKeys.put(contents.revision(), contents.compacted()));
        try (BoltFile file = BoltFile.open(database)) {
            for (Bucket bucket : REPLICATED) {
                digest.update(Contents.bytes(bucket.bucketName()));
                Contents.scan(file, bucket, (key, value) -> {
                    digest.update(ByteBuffer.allocate(2 * Integer.BYTES).putInt(key.length).putInt(value.length).array());
                    digest.update(key);
                    digest.update(value);
                    return true;
                });
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
