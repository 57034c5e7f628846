package io.tenon.offline.snapshot;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.sealed.SealedFileSystem;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.LogTail;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberKeys;
import io.tenon.offline.store.RowChanges;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.wal.WalStore;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Applies log entries to a database with the state machines of a real member, so that they have the effect that they had in the cluster. The member is one of
 * two, has no transport, and so never leads: no lease expires, and nothing is added to the entries.
 */
public final class LogReplay {
    private static final String OWN_URL = "http://127.0.0.1:1";
    private static final Map<String, String> CLUSTER = Map.of("name", "replay", "initial-advertise-peer-urls", OWN_URL, "initial-cluster",
            "replay=" + OWN_URL + ",absent=http://127.0.0.1:2");
    private static final long POLL_MILLIS = 5;
    /** An apply loop that waits this long has stopped before an entry that this version does not know. */
    private static final Duration ENTRY_TIMEOUT = Duration.ofMinutes(5);

    private LogReplay() {
    }

    /** Writes the database that results from a content's database and entries. The member is beside that file meanwhile, and is encrypted if the file is. */
    public static void run(Restoration.Content content, Path database, ProgressLine progress) throws IOException {
        Path scratch = SealedFileSystem.stored(database.resolveSibling("replay"));
        MemberFolder folder = new MemberFolder(scratch, Optional.empty()).with(MemberKeys.like(database));
        try {
            new Restoration(folder, CLUSTER, progress).run(content, 0, Optional.empty());
            progress.begin("applying the log");
            applyAll(folder, database);
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    /** Adds an entry of the member's log, unless it is about the members of its cluster or about a key of the v2 API. */
    public static void add(Entry entry, LogTail tail) throws IOException {
        if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
            return;
        }
        InternalRaftRequest request = RequestCodec.parse(entry.data());
        switch (RequestCodec.kindOf(request).orElseThrow(() -> new IOException("entry " + entry.index() + " is of a later version of etcd"))) {
            case V2 -> {
                if (request.getV2().getPath().equals("/0/version")) {
                    tail.add(entry.data());
                }
            }
            case CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> { }
            // The cluster's version decides the effect of later entries.
            case CLUSTER_VERSION_SET, RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH ->
                    tail.add(entry.data());
        }
    }

    /** Replaces the place and the members of the temporary cluster in a result of {@link #run}. */
    public static void putPlaceAndMembers(LogMark place, List<ClusterMember> members, Path database) throws IOException {
        try (EngineSession session = new BoltEngine().openInUse(database.resolveSibling("replay-companions"), database, Engines.OPTIONS)) {
            RowChanges changes = new RowChanges();
            try (EngineView view = session.view()) {
                view.scanVerified(Bucket.MEMBERS, (key, _) -> {
                    changes.delete(Bucket.MEMBERS, key);
                    return true;
                });
            }
            for (ClusterMember member : members) {
                changes.put(Bucket.MEMBERS, MemberIds.hex(member.id()).getBytes(StandardCharsets.UTF_8), MemberJson.write(member).getBytes(StandardCharsets.UTF_8));
            }
            session.commit(changes, place);
            session.flush();
        }
    }

    private static void applyAll(MemberFolder folder, Path database) throws IOException {
        Map<String, String> flags = new HashMap<>(CLUSTER);
        // The cluster's version decides the effect of an entry; the member's own only has to be as new. An encrypted member has its engine already.
        flags.putAll(Map.of("data-dir", folder.root().toString(), "tenon-storage-engine", "bolt", "tenon-compat",
                Compat.values()[Compat.values().length - 1].minorVersion()));
        try (OfflineMember member = OfflineMember.start(Flags.parse(flags), new WalStore(), folder.keys().keyring())) {
            Files.deleteIfExists(folder.snap().resolve("db.imported"));
            awaitApplied(member);
            member.flush();
            try (EngineView view = member.parts().storage().openView()) {
                Restoration.Content.export(view, database);
            }
        } catch (IOException failed) {
            throw new IOException("the entries of the log cannot be applied: " + failed.getMessage(), failed);
        }
    }

    private static void awaitApplied(OfflineMember member) throws IOException {
        long last = member.parts().log().lastIndex();
        long applied = 0;
        long progressNanos = System.nanoTime();
        while (applied < last) {
            member.await(new CompletableFuture<>().completeOnTimeout(last, POLL_MILLIS, TimeUnit.MILLISECONDS));
            long index = member.parts().applyLoop().applied().index();
            if (index > applied) {
                applied = index;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > ENTRY_TIMEOUT.toNanos()) {
                throw new IOException("the last " + (last - applied) + " of them need a later version");
            }
        }
    }
}
