package io.tenon.offline.rescue;

import io.tenon.api.config.Compat;
import io.tenon.api.config.Flags;
import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.snapshot.Restoration;
import io.tenon.offline.store.MemberFolder;
import io.tenon.spi.storage.EngineView;
import io.tenon.wal.WalStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Applies log entries to a database with the state machines of a real member, so that they have the effect that they had in the cluster. The member is one of
 * two, has no transport, and so never leads: no lease expires, and nothing is added to the entries.
 */
final class LogReplay {
    private static final String OWN_URL = "http://127.0.0.1:1";
    private static final Map<String, String> CLUSTER = Map.of("name", "replay", "initial-advertise-peer-urls", OWN_URL, "initial-cluster",
            "replay=" + OWN_URL + ",absent=http://127.0.0.1:2");
    private static final String ENGINE = "bolt";
    private static final long POLL_MILLIS = 5;
    /** An apply loop that waits this long has stopped before an entry that this version does not know. */
    private static final Duration ENTRY_TIMEOUT = Duration.ofMinutes(5);

    private LogReplay() {
    }

    /**
     * Writes the database that results from a content's database and entries.
     *
     * @param scratch a folder that this method creates and removes
     */
    static void run(Restoration.Content content, Path database, Path scratch, ProgressLine progress) throws IOException {
        MemberFolder folder = new MemberFolder(scratch, Optional.empty());
        try {
            new Restoration(folder, CLUSTER, progress).run(content, 0, Optional.empty());
            progress.begin("applying the log");
            applyAll(folder, database);
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    private static void applyAll(MemberFolder folder, Path database) throws IOException {
        Map<String, String> flags = new HashMap<>(CLUSTER);
        // The cluster's version decides the effect of an entry; the member's own only has to be as new.
        flags.putAll(Map.of("data-dir", folder.root().toString(), "tenon-storage-engine", ENGINE, "tenon-compat",
                Compat.values()[Compat.values().length - 1].minorVersion()));
        try (OfflineMember member = OfflineMember.start(Flags.parse(flags), new WalStore())) {
            Files.delete(folder.snap().resolve("db.imported"));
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
