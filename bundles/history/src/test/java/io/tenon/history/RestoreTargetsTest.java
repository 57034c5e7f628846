package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.history.RestoreResult;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A restore of compacted revisions says what differs, and what it cannot know. */
class RestoreTargetsTest extends RestoringMember {

    /** As its superclass, but follows the changes, and takes each value for a secret. */
    private static final class OfSecrets extends WithoutUndo {
        @Override
        public List<KeyRange> followed(KeyReader keys) {
            return List.of(new KeyRange(prefix(), bytes("/app0")));
        }

        @Override
        public boolean isPlainSecret(KeyValue stored) {
            return true;
        }
    }

    private Optional<Revisions> revisionsOf(long sinceSeconds, long untilSeconds) throws InterruptedException, IOException {
        return undo(new RestoreRequest.Span(Instant.ofEpochSecond(sinceSeconds), Optional.of(Instant.ofEpochSecond(untilSeconds))), Handling.RAW).revisions();
    }

    @Test
    void changeThatAnOldInterpreterDidNotKeepIsUnknown() throws Exception {
        put("/app/web", "good");
        long bad = put("/app/web", "bad");
        compact();
        assertEquals(List.of("the recycle bin may lack changes of objects in the revisions 3-3"), undo(bad, Handling.INTERPRETED).unknown());
    }

    @Test
    void secretThatTheSpanHasReplacedIsAConflict() throws Exception {
        interpreter = Optional.of(new OfSecrets());
        put("/app/token", "good");
        put("/app/later", "good");
        long bad = put("/app/token", "bad");
        put("/app/later", "rotated");
        compact();
        List<String> unknown = undo(bad, Handling.INTERPRETED).unknown();
        assertTrue(unknown.size() == 1 && unknown.getFirst().contains("no replaced values of unencrypted Secrets"), unknown::toString);
        assertEquals(List.of("CONFLICT /app/token"), told.stream().filter(line -> line.contains("/app/")).toList());
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void objectsAreNotWrittenWhileTheirInterpreterIsAway() throws Exception {
        put("/app/web", "marked");
        long deleted = delete("/app/web");
        compact();
        interpreter = Optional.empty();
        RefusedException refused = assertThrows(RefusedException.class, () -> undo(deleted, Handling.INTERPRETED));
        assertTrue(refused.refusal().text().contains("--raw"), refused::getMessage);
        assertEquals(List.of(), keyspace.revisions);
        undo(deleted, Handling.RAW);
        assertEquals(List.of("/app/web"), keyspace.revisions);
    }

    @Test
    void objectOfAnUnknownInstallationNeedsRaw() throws Exception {
        interpreter = Optional.of(new WithoutUndo() {
            @Override
            public Optional<ByteString> installationKey() {
                return Optional.of(bytes("root"));
            }

            @Override
            public boolean isOwnValue(ByteString value) {
                return value.equals(bytes("object"));
            }
        });
        long written = put("/tenant/a", "object");
        put("/tenant/b", "plain");
        deleteRange("/tenant/a", "/tenant/b");
        assertEquals(List.of("/tenant/a NONE"), differences(undo(new RestoreRequest.Version(bytes("/tenant/a"), written), Handling.INTERPRETED)));
        compact();
        assertEquals(List.of("/tenant/a NONE"), differences(undoLines(1L)));
        assertEquals(List.of("/tenant/b"), keyspace.revisions);
        assertTrue(undo(new RestoreRequest.Lines(List.of(1L)), Handling.RAW).isComplete());
        assertEquals(Optional.of("object"), keyspace.value("/tenant/a"));
    }

    @Test
    void plainKeysNeedNoInterpreter() throws Exception {
        interpreter = Optional.empty();
        put("/plain", "good");
        long deleted = delete("/plain");
        compact();
        assertEquals(List.of(), undo(deleted, Handling.INTERPRETED).unknown());
        assertEquals(Optional.of("good"), keyspace.value("/plain"));
    }

    private RestoreResult undoPlainKeys(long first) throws InterruptedException, IOException {
        interpreter = Optional.empty();
        compact();
        return undo(new Revisions(first, revision), Handling.INTERPRETED);
    }

    @Test
    void keyThatWasCreatedAndDeletedIsNamedAndStaysAway() throws Exception {
        long first = put("/wrong", "bad");
        delete("/wrong");
        undoPlainKeys(first);
        assertEquals(List.of(), keyspace.revisions);
        assertTrue(told.contains("Created and deleted in the span, and not restored: /wrong."), told::toString);
    }

    @Test
    void keyThatIsLeftOutDiffersInTheEnd() throws Exception {
        put("/member", "good");
        live.put("/member", live.get("/member").toBuilder().setLease(7).build());
        long first = delete("/member");
        history.versions.clear();
        assertEquals(List.of("/member LEASE_ENDED"), differences(undoPlainKeys(first)));
    }

    @Test
    void oneLineAndSeveralHaveTheSameDifferences() throws Exception {
        List.of("/a/back", "/a/leased", "/a/mine", "/a/twice", "/b/1", "/b/2").forEach(key -> put(key, "good"));
        live.put("/a/leased", live.get("/a/leased").toBuilder().setLease(7).build());
        deleteRange("/a/back", "/a/leased", "/a/mine", "/a/twice");
        deleteRange("/b/1", "/b/2");
        put("/a/twice", "again");
        delete("/a/twice");
        keyspace.put("/a/mine", "mine");
        compact();
        for (RestoreResult result : List.of(undoLines(1L), undoLines(1L, 2L))) {
            assertFalse(result.isComplete());
            assertEquals(List.of("/a/leased LEASE_ENDED", "/a/mine OTHER_VALUE", "/a/twice DELETED_LATER"), differences(result).stream().sorted().toList());
        }
        assertEquals(List.of("/a/back", "/b/1", "/b/2"), keyspace.revisions);
        assertTrue(undoLines(2L).isComplete());
    }

    @Test
    void lineWithoutValuesIsUnknown() throws Exception {
        put("/plain", "good");
        delete("/plain");
        history.readable = revision + 1;
        assertEquals(List.of("this member no longer has 1 of the deleted values; try another member"), undoLines(1L).unknown());
    }

    /** Deletes three keys, and writes the second one again. Returns the revision of the deletion. */
    private long deleteAndWriteAgain() throws IOException {
        List.of("/k/a", "/k/b", "/k/c").forEach(key -> put(key, "good"));
        long first = deleteRange("/k/a", "/k/b", "/k/c");
        put("/k/b", "again");
        return first;
    }

    @Test
    void keyStaysAwayIfTheBackupEndsBeforeItsNextDeletion() throws Exception {
        long first = deleteAndWriteAgain();
        Iterator<KeyValue> saved = List.copyOf(history.versions.subList(0, 3)).iterator();
        long again = delete("/k/b");
        history.readable = revision + 1;
        HistoryArchive.Keys keys = fake(HistoryArchive.Keys.class, Map.of("revision", _ -> first, "warnings", _ -> List.of(), "close", _ -> "",
                "next", _ -> saved.hasNext() ? Optional.of(new HistoryArchive.Key(saved.next(), false)) : Optional.empty()));
        archive = Optional.of(fake(HistoryArchive.class, Map.of("covers", _ -> true, "deleted", arguments -> {
            assertEquals(again, ((HistoryArchive.Deletion) arguments[0]).endRevision());
            return keys;
        })));
        assertEquals(List.of("/k/b DELETED_LATER"), differences(undoLines(1L)));
        assertEquals(List.of("/k/a", "/k/c"), keyspace.revisions);
    }

    @Test
    void keysStayAwayIfTheMemberHasNotSeenLaterRevisions() throws Exception {
        deleteAndWriteAgain();
        compact();
        // The member catches up by a snapshot, in which the second deletion is compacted.
        live.remove("/k/b");
        toldRevision = ++revision;
        history.readable = revision + 1;
        tell(List.of());
        assertEquals(List.of("/k/a DELETED_LATER", "/k/b DELETED_LATER", "/k/c DELETED_LATER"), differences(undoLines(1L)));
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void spanReadsLaterDeletionsThatTheBinLacks() throws Exception {
        long first = deleteAndWriteAgain();
        compact();
        List.of("/k/a2", "/k/d").forEach(key -> put(key, "other"));
        long again = deleteRange("/k/a2", "/k/b", "/k/d");
        history.readable = revision + 1;
        history.versions.retainAll(live.values());
        mode = Mode.DRY_RUN;
        assertEquals(List.of("/k/b DELETED_LATER", "/k/c DELETED_LATER"), differences(undo(first, Handling.INTERPRETED)));
        archive = Optional.of(fake(HistoryArchive.class, Map.of("replay", arguments -> {
            if ((long) arguments[1] != again) {
                throw Refusals.COMPACTED.asException();
            }
            ((HistoryArchive.Rows) arguments[2]).onDeletion(again, bytes("/k/b"));
            return "";
        })));
        assertEquals(List.of("/k/b DELETED_LATER"), differences(undo(first, Handling.INTERPRETED)));
    }

    @Test
    void valueThatAClientRepeatsIsNoConflictInAPreview() throws Exception {
        created = RestoreRequest.Created.DELETE;
        mode = Mode.DRY_RUN;
        long first = put("/new", "bad");
        keyspace.put("/new", "bad");
        keyspace.put("/new", "bad");
        undoPlainKeys(first);
        assertEquals("OVERWRITE /new", told.getLast());
        keyspace.put("/new", "other");
        undoPlainKeys(first);
        assertEquals("CONFLICT /new", told.getLast());
    }

    @Test
    void keyIsNotDeletedIfItsEarlierDeletionMayBeMissing() throws Exception {
        created = RestoreRequest.Created.DELETE;
        put("/plain", "good");
        live.remove("/plain");
        tell(List.of(new Deletion(++revision, 1, bytes("/plain"), bytes("/plain"), HistoryKeeper.Request.KEY, "")));
        put("/plain", "again");
        List.of("/other", "/other", "/plain").forEach(key -> keyspace.put(key, "again"));
        undoPlainKeys(3);
        assertEquals(Optional.of("again"), keyspace.value("/plain"));
    }

    @Test
    void keyIsNotDeletedIfItMayHaveGoneWithItsLease() throws Exception {
        created = RestoreRequest.Created.DELETE;
        put("/member", "good");
        long revoked = expire("/member");
        put("/member", "repaired");
        List.of("/other", "/other", "/member").forEach(key -> keyspace.put(key, "repaired"));
        undoPlainKeys(revoked);
        assertEquals(Optional.of("repaired"), keyspace.value("/member"));
        assertEquals("CONFLICT /member", told.getLast());
    }

    @Test
    void keyThatWentWithItsLeaseIsNamedAfterACompaction() throws Exception {
        mode = Mode.DRY_RUN;
        put("/member", "good");
        long first = put("/short", "new");
        expire("/short");
        expire("/member");
        RestoreResult result = undoPlainKeys(first);
        assertEquals(List.of("/member NONE"), differences(result));
        assertEquals(List.of(), result.unknown());
        put("/plain", "good");
        assertTrue(undoPlainKeys(delete("/plain")).isComplete());
    }

    @Test
    void nameOfALeasedKeyIsKeptWithoutItsValueUntilAPurge() throws Exception {
        put("/token", "secret");
        expire("/token");
        compact();
        assertTrue(isOnDisk("/token"));
        assertFalse(isOnDisk("secret"));
        open.recorder().purge(new PurgeTarget.OneKey(bytes("/token")), Mode.WRITE);
        assertFalse(isOnDisk("/token"));
    }

    @Test
    void namesOfLeasedKeysAreWrittenAsTheGoldenFiles() throws Exception {
        put("/member", "good");
        expire("/member");
        compact();
        for (String name : List.of("leased/complete", "leased/0000000000000003-0000000000000000-0000000000000003.bin")) {
            assertEquals(-1, Files.mismatch(Path.of(RestoreTargetsTest.class.getResource("/format-4/" + name).toURI()), folder.resolve(name)), name);
        }
    }

    private boolean isOnDisk(String text) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** An earlier release has kept no such names. */
    @Test
    void leasedKeysAreUnknownWithoutTheirNames() throws Exception {
        put("/member", "good");
        long revoked = expire("/member");
        compact();
        stop();
        Files.delete(folder.resolve("leased/complete"));
        start();
        assertEquals(List.of("the recycle bin may lack keys that went with their lease in the revisions 3-3"), undo(revoked, Handling.RAW).unknown());
    }

    @Test
    void usersAreMentionedWhileAuthenticationIsOn() throws Exception {
        long first = put("/plain", "good");
        undoPlainKeys(first);
        assertFalse(told.toString().contains("Users, roles"), told::toString);
        keyspace.hasAuthentication = true;
        undoPlainKeys(first);
        assertTrue(told.toString().contains("Users, roles"), told::toString);
    }

    @Test
    void keyThatWasOverwrittenAndLaterDeletedIsAConflict() throws Exception {
        put("/plain", "good");
        long bad = put("/plain", "bad");
        delete("/plain");
        compact();
        undo(bad, Handling.INTERPRETED);
        assertTrue(told.contains("CONFLICT /plain"), told::toString);
    }

    @Test
    void purgeIsMentionedForSpansThatItMayHaveTouched() throws Exception {
        mode = Mode.DRY_RUN;
        put("/token", "secret");
        long purged = delete("/token");
        compact();
        open.recorder().purge(new PurgeTarget.OneKey(bytes("/token")), Mode.WRITE);
        put("/plain", "good");
        long later = delete("/plain");
        compact();
        assertTrue(undo(later, Handling.INTERPRETED).isComplete());
        assertTrue(undo(purged, Handling.INTERPRETED).unknown().toString().contains("purge"));
    }

    @Test
    void valueThatAnInterruptedCompactionRemovedIsUnknown() throws Exception {
        put("/plain", "good");
        live.remove("/plain");
        tell(List.of(new Deletion(++revision, 1, bytes("/plain"), bytes("/plain"), HistoryKeeper.Request.KEY, "")));
        compact();
        assertEquals(List.of("the recycle bin may lack deletions in the revisions 3-3"), undo(3, Handling.INTERPRETED).unknown());
    }

    /** Each revision up to the last one is recorded in the second of its number. */
    private void writeEachSecond(long lastRevision) throws IOException {
        while (revision < lastRevision) {
            put("/key" + revision, "value");
            tell(List.of());
        }
        compact();
    }

    @Test
    void spanHasTheWritesThatWereRecordedASecondLate() throws Exception {
        writeEachSecond(9);
        assertEquals(Optional.of(new Revisions(4, 7)), revisionsOf(4, 6));
    }

    @Test
    void spanMayBeginBeforeTheFirstWrite() throws Exception {
        toldRevision = 1;
        writeEachSecond(5);
        assertEquals(Optional.of(new Revisions(2, 5)), revisionsOf(0, 5));
    }

    @Test
    void spanBeforeTheRecordsOfAnOlderKeyspaceIsRefused() throws Exception {
        toldRevision = put("/older", "value");
        writeEachSecond(5);
        assertThrows(RefusedException.class, () -> revisionsOf(0, 5));
    }

    @Test
    void deletionThatBeganBeforeTheSpanIsNamedAndLeft() throws Exception {
        put("/app/first", "good");
        delete("/app/first");
        put("/app/second", "good");
        long second = delete("/app/second");
        compact();
        assertTrue(undo(second, Handling.RAW).unknown().toString().contains("(namespace shop) began before the span"));
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void readingThatACompactionOvertakesIsRepeated() throws Exception {
        put("/plain", "good");
        long deleted = delete("/plain");
        compact();
        onRange = () -> {
            onRange = () -> { };
            throw Refusals.COMPACTED.asException();
        };
        assertEquals(List.of(), undo(deleted, Handling.INTERPRETED).unknown());
        assertEquals(List.of("/plain"), keyspace.revisions);
    }

    @Test
    void refusalWhileWritingNamesTheRevisionsToRepeat() throws Exception {
        put("/plain", "good");
        long deleted = delete("/plain");
        compact();
        keyspace.onTransaction = _ -> {
            throw Refusals.NO_SPACE.asException();
        };
        RefusedException refused = assertThrows(RefusedException.class, () -> undo(deleted, Handling.INTERPRETED));
        assertTrue(refused.refusal().text().contains("--revisions 3-3"), refused::getMessage);
    }
}
