package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DeletedGroup.Request;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.history.ScheduledSnapshots.Listing;
import io.tenon.history.ScheduledSnapshots.Saved;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.KeyInterpreter.Action;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key was deleted in revision 3, and its value has left the history and the bin. */
class GroupRetentionTest {
    private static final Optional<Listing> NO_SNAPSHOTS = Optional.of(new Listing(List.of(), List.of()));

    @TempDir
    private Path folder;
    private final GroupRetention retention = new GroupRetention();
    private RecordedMember member;

    @BeforeEach
    void deleteAndExpire() throws IOException {
        member = new RecordedMember(folder);
        member.delete("value", "/app/secret-name");
        member.compact();
        member.open.recorder().expire(Instant.now().plus(Duration.ofHours(2)));
    }

    @AfterEach
    void stop() throws IOException {
        member.close();
    }

    /** A backup with these revisions, of which no object may be read. */
    private static List<HistoryArchive> backup(long first, long last) {
        return List.of((HistoryArchive) Proxy.newProxyInstance(HistoryArchive.class.getClassLoader(), new Class<?>[] {HistoryArchive.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "isConfigured" -> true;
                    case "covers" -> first <= (long) arguments[0] && (long) arguments[1] <= last;
                    default -> throw new AssertionError(method.getName() + " may block");
                }));
    }

    private Optional<Listing> snapshot(long first, long last) {
        return Optional.of(new Listing(List.of(new Saved(folder, Instant.EPOCH, first, last, true)), List.of()));
    }

    private boolean isNameOnDisk() throws IOException {
        return Files.readString(folder.resolve("deletions"), StandardCharsets.ISO_8859_1).contains("secret-name");
    }

    private boolean stays(List<HistoryArchive> archives, Optional<Listing> snapshots) throws IOException {
        for (int round = 0; round < 3; round++) {
            member.open.recorder().forget(retention.round(archives, snapshots, 50));
        }
        return isNameOnDisk();
    }

    @Test
    void recordStaysUntilTheBackupHasDroppedIt() throws IOException {
        assertTrue(stays(backup(1, 50), NO_SNAPSHOTS));
        assertTrue(stays(backup(1, 2), NO_SNAPSHOTS), "the backup lags");
        assertTrue(stays(List.of(), NO_SNAPSHOTS), "the bundle is updated");
        assertFalse(stays(backup(10, 50), NO_SNAPSHOTS));
    }

    @Test
    void recordStaysWhileASnapshotMayHaveIt() throws IOException {
        assertTrue(stays(List.of(), snapshot(1, 9)));
        assertTrue(stays(List.of(), snapshot(1, 2)), "an older snapshot");
        assertTrue(stays(List.of(), Optional.empty()), "the folder hangs");
        assertTrue(stays(List.of(), Optional.of(new Listing(List.of(), List.of("a file cannot be read")))));
        assertFalse(stays(List.of(), snapshot(5, 9)));
    }

    @Test
    void recordStaysWhileTheFolderOfSnapshotsFails() throws IOException {
        var failing = (HistoryArchive) Proxy.newProxyInstance(HistoryArchive.class.getClassLoader(), new Class<?>[] {HistoryArchive.class}, (_, _, _) -> {
            throw new IOException("Stale file handle");
        });
        assertTrue(stays(List.of(), Optional.of(new ScheduledSnapshots().list(List.of(failing), member.open.times(), 50))));
    }

    @Test
    void purgeRemovesANameWhoseValueIsOnlyInTheBackup() throws IOException {
        assertTrue(stays(backup(1, 50), NO_SNAPSHOTS));
        member.open.recorder().purge(new PurgeTarget.OneKey(ByteString.copyFromUtf8("/app/secret-name")), Mode.WRITE);
        assertFalse(isNameOnDisk());
    }

    @Test
    void purgeFindsANameThatOnlyATitleHas() throws IOException {
        ByteString owner = ByteString.copyFromUtf8("/registry/jobs/shop/secret-name");
        for (PurgeTarget target : List.of(new PurgeTarget.OneKey(owner), new PurgeTarget.AllKeys(owner.substring(0, 20)))) {
            DeletedGroups groups = new DeletedGroups(List.of(), 1);
            long revision = 0;
            for (ByteString key : List.of(owner, ByteString.copyFromUtf8("/registry/configmaps/shop/a"), ByteString.copyFromUtf8("/registry/pods/shop/b"))) {
                groups.add(0, new HistoryKeeper.Deletion(++revision, 1, key, key, HistoryKeeper.Request.KEY, ""), Request.KEYS,
                        new Action("1 jobs/shop/secret-name", "Job shop/secret-name", "shop"));
            }
            KeyPurge purge = new KeyPurge(target, groups.all(), new GroupIndex(groups.all(), _ -> true), revision);
            purge.plan(member.open.bin(), member.open.recorder().earlier(), member.open.recorder().leasedNames());
            purge.change(groups);
            assertEquals(List.of(), groups.all());
        }
    }
}
