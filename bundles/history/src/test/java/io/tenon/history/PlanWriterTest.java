package io.tenon.history;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.history.LoggedKeyspace.Fate;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Replanned;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.spi.history.RestorePlan.Write;
import io.tenon.wire.mvccpb.KeyValue;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanWriterTest {
    /** Takes values that begin with "object" for objects, and the value "bad" for a change back. The key "set" shares the revision of its owner. */
    private static final KeyInterpreter INTERPRETER = (KeyInterpreter) Proxy.newProxyInstance(KeyInterpreter.class.getClassLoader(),
            new Class<?>[] {KeyInterpreter.class}, (_, method, arguments) -> {
                if (method.getName().equals("sharesRevision")) {
                    return arguments[1].equals(copyFromUtf8("set"));
                }
                if (method.getName().equals("prefix")) {
                    return ByteString.EMPTY;
                }
                if (method.getName().equals("delay")) {
                    return Optional.of("not ready").filter(_ -> arguments[0].equals(copyFromUtf8("webhook")));
                }
                String value = ((KeyValue) arguments[arguments.length - 1]).getValue().toStringUtf8();
                return switch (method.getName()) {
                    case "needsOwnRevision" -> value.startsWith("object");
                    case "phase" -> KeyInterpreter.Phase.LIVE;
                    case "lostChange" -> Optional.of("was " + ((KeyValue) arguments[0]).getValue().toStringUtf8()).filter(_ -> value.equals("bad"));
                    default -> throw new AssertionError(method);
                };
            });

    private static final KeyInterpreter.KeyReader UNREAD = new Interpretation(Optional::empty, new PastDeletions(), (_, _) -> { }).now();

    private final LoggedKeyspace keyspace = new LoggedKeyspace();
    private final List<String> items = new ArrayList<>();

    private PlanWriter writer(Optional<KeyInterpreter> interpreter, Mode mode) throws InterruptedException {
        return new PlanWriter(keyspace.node(), new Installations(interpreter, Set.of()),
                new PlanWriter.Manner(mode, Leaseless.LEAVE_OUT, Leased.LEAVE, Duration.ofMillis(1)), new RestoreListener() {
            @Override
            public void onProgress(RestoreCounts soFar) {
                // The items tell more.
            }

            @Override
            public void onItem(RestoreItem item) {
                items.add(item.outcome() + " " + item.key().toStringUtf8());
            }
        });
    }

    private PlanWriter write(Mode mode, List<Write> unit) throws InterruptedException {
        PlanWriter writer = writer(Optional.of(INTERPRETER), mode);
        writer.write(new RestorePlan(List.of(new RestorePlan.Stage(Duration.ZERO, List.of(unit))), List.of(), List.of(), List.of()), true, UNREAD);
        return writer;
    }

    private PlanWriter write(Write... unit) throws InterruptedException {
        return write(Mode.WRITE, List.of(unit));
    }

    private static RestoreItem item(String key, Outcome outcome) {
        return new RestoreItem(copyFromUtf8(key), "Thing", outcome, "");
    }

    private static Write create(String key, Role role, Optional<ByteString> absentKey) {
        return new Write(item(key, Outcome.CREATE), () -> copyFromUtf8("old"), 0, absentKey, role);
    }

    private static Write create(String key) {
        return create(key, Role.OBJECT, Optional.empty());
    }

    private static Write volume() {
        return create("volume", Role.OBJECT, Optional.of(copyFromUtf8("claim")));
    }

    private Write rollBack(String key) {
        return new Write(item(key, Outcome.OVERWRITE), () -> copyFromUtf8("old"), keyspace.put(key, "bad"), Optional.empty(), Role.OBJECT);
    }

    private static Replanned keepingStatus(KeyValue present) {
        return new Replanned(item("a", Outcome.OVERWRITE), Optional.of(copyFromUtf8(present.getValue().toStringUtf8().replace("bad", "old"))));
    }

    private void atFirstTransaction(String key, Supplier<Fate> event) {
        AtomicBoolean happened = new AtomicBoolean();
        keyspace.onTransaction = sent -> sent.equals(key) && !happened.getAndSet(true) ? event.get() : Fate.ANSWERED;
    }

    private void clientWritesFirst(String key, String value) {
        atFirstTransaction(key, () -> {
            keyspace.put(key, value);
            return Fate.ANSWERED;
        });
    }

    private void addUnplanned(Optional<KeyInterpreter> interpreter, String... values) throws InterruptedException {
        KeyRestorer keys = writer(interpreter, Mode.WRITE).keys();
        for (String value : values) {
            KeyValue kv = KeyValue.newBuilder().setKey(copyFromUtf8(value)).setValue(copyFromUtf8(value)).build();
            keys.add(new WantedKey(kv, "", present -> PlainUndo.ofDeleted(KeyTrace.Kept.of(kv), present, () -> false)));
        }
        keys.awaitAll();
    }

    @Test
    void eachObjectHasItsOwnRevisionInOrder() throws InterruptedException {
        List<String> keys = IntStream.range(0, 1_000).mapToObj(number -> "k" + number).toList();
        write(Mode.WRITE, keys.stream().map(PlanWriterTest::create).toList());
        assertEquals(keys, keyspace.revisions);
    }

    private void writeWithCleanup(Write first, boolean isWhole) throws InterruptedException {
        Write removal = Write.deletion(item("added", Outcome.OVERWRITE), keyspace.put("added", "new"));
        writer(Optional.of(INTERPRETER), Mode.WRITE).write(new RestorePlan(List.of(new RestorePlan.Stage(Duration.ZERO, List.of(List.of(first))),
                new RestorePlan.Stage(Duration.ZERO, List.of(List.of(removal)), true)), List.of(), List.of(), List.of()), isWhole, UNREAD);
    }

    @Test
    void cleanupFollowsACompleteUndo() throws InterruptedException {
        writeWithCleanup(rollBack("a"), true);
        assertEquals(List.of("OVERWRITE a", "OVERWRITE added"), items);
    }

    @Test
    void cleanupIsAConflictInAnUndoOfAPart() throws InterruptedException {
        writeWithCleanup(rollBack("a"), false);
        assertEquals(List.of("OVERWRITE a", "CONFLICT added"), items);
    }

    @Test
    void cleanupIsAConflictAfterAFailedWrite() throws InterruptedException {
        Write first = rollBack("a");
        clientWritesFirst("a", "later");
        writeWithCleanup(first, true);
        assertEquals(List.of("CONFLICT a", "CONFLICT added"), items);
    }

    @Test
    void onlyPlainKeysShareARevision() throws InterruptedException {
        addUnplanned(Optional.of(INTERPRETER), "a", "b", "object1", "object2", "c", "d");
        assertEquals(List.of("a+b", "object1", "object2", "c+d"), keyspace.revisions);
    }

    @Test
    void withoutInterpreterNoKeysShareARevision() throws InterruptedException {
        addUnplanned(Optional.empty(), "a", "b");
        assertEquals(List.of("a", "b"), keyspace.revisions);
    }

    @Test
    void dependentWaitsForItsLostOwner() throws InterruptedException {
        atFirstTransaction("owner", () -> Fate.LOST);
        write(create("owner"), create("dependent"));
        assertEquals(List.of("owner", "dependent"), keyspace.revisions);
        assertEquals(List.of("CREATE owner", "CREATE dependent"), items);
    }

    @Test
    void controllerCannotComeBetweenAnOwnerAndItsPartner() throws InterruptedException {
        keyspace.onTransaction = _ -> {
            if (keyspace.value("owner").isPresent() && keyspace.value("set").isEmpty()) {
                keyspace.put("set", "of the controller");
            }
            return Fate.ANSWERED;
        };
        write(create("owner"), create("set"), create("other"));
        assertEquals(List.of("CREATE owner", "CREATE set", "CREATE other"), items);
        assertEquals(List.of("owner+set", "other"), keyspace.revisions);
    }

    @Test
    void lostPairIsRepeatedInOrder() throws InterruptedException {
        atFirstTransaction("owner", () -> Fate.LOST);
        write(create("owner"), create("set"), create("other"));
        assertEquals(List.of("owner", "set", "other"), keyspace.revisions);
    }

    @Test
    void pairWhoseAnswerIsLostCountsOnce() throws InterruptedException {
        atFirstTransaction("owner", () -> Fate.ANSWER_LOST);
        write(create("owner"), create("set"));
        assertEquals(List.of("owner+set"), keyspace.revisions);
        assertEquals(List.of("CREATE owner", "CREATE set"), items);
    }

    @Test
    void conflictOfItsPartnerKeepsNoOwnerAway() throws InterruptedException {
        atFirstTransaction("owner", () -> {
            keyspace.put("set", "new");
            return Fate.ANSWERED;
        });
        write(create("owner"), create("set"), create("other"));
        assertEquals(List.of("owner", "other"), keyspace.revisions);
        assertEquals(List.of("CONFLICT set", "CREATE owner", "CREATE other"), items);
    }

    @Test
    void pairThatIsTooLargeIsWrittenApart() throws InterruptedException {
        ByteString large = ByteString.copyFrom(new byte[keyspace.node().mostRequestBytes() / 2]);
        write(create("owner"), new Write(item("set", Outcome.CREATE), () -> large, 0, Optional.empty(), Role.OBJECT));
        assertEquals(List.of("owner", "set"), keyspace.revisions);
    }

    @Test
    void writeWhoseAnswerIsLostCountsOnce() throws InterruptedException {
        atFirstTransaction("a", () -> Fate.ANSWER_LOST);
        write(create("a"));
        assertEquals(List.of("a"), keyspace.revisions);
        assertEquals(List.of("CREATE a"), items);
    }

    @Test
    void volumeFollowsItsClaimInAnyOrderOfTheUnit() throws InterruptedException {
        write(create("owner"), volume(), create("claim"));
        assertEquals(List.of("owner", "claim", "volume"), keyspace.revisions);
    }

    @Test
    void volumeStaysAwayIfANewClaimTakesTheName() throws InterruptedException {
        clientWritesFirst("claim", "new");
        write(create("owner"), create("claim"), volume());
        assertEquals(List.of("CREATE owner", "CONFLICT claim", "CONFLICT volume"), items);
        assertEquals(Optional.empty(), keyspace.value("volume"));
    }

    @Test
    void volumeStaysAwayIfItsClaimIsReplaced() throws InterruptedException {
        atFirstTransaction("volume", () -> {
            keyspace.delete("claim");
            keyspace.put("claim", "new");
            return Fate.ANSWERED;
        });
        write(create("claim"), volume());
        assertEquals(List.of("CREATE claim", "CONFLICT volume"), items);
    }

    @Test
    void serviceIsAConflictIfItsAddressIsTaken() throws InterruptedException {
        keyspace.put("address", "of another");
        write(create("service", Role.OBJECT, Optional.of(copyFromUtf8("address"))));
        assertEquals(List.of("CONFLICT service"), items);
    }

    @Test
    void changedKeyIsPlannedAgain() throws InterruptedException {
        Write planned = rollBack("a").replannedBy(PlanWriterTest::keepingStatus);
        keyspace.put("a", "bad, first status");
        clientWritesFirst("a", "bad, second status");
        write(planned);
        assertEquals(Optional.of("old, second status"), keyspace.value("a"));
        assertEquals(List.of("OVERWRITE a"), items);
    }

    @Test
    void changedKeyWithoutReplannerIsAConflict() throws InterruptedException {
        clientWritesFirst("a", "newer");
        write(rollBack("a"));
        assertEquals(List.of("CONFLICT a"), items);
    }

    @Test
    void keyThatAlwaysChangesIsAConflict() throws InterruptedException {
        keyspace.onTransaction = key -> {
            keyspace.put(key, "bad");
            return Fate.ANSWERED;
        };
        write(rollBack("a").replannedBy(PlanWriterTest::keepingStatus));
        assertEquals(List.of("CONFLICT a"), items);
    }

    @Test
    void keyThatWasDeletedSinceThePlanStaysAway() throws InterruptedException {
        Write planned = rollBack("a").replannedBy(PlanWriterTest::keepingStatus);
        keyspace.delete("a");
        write(planned);
        assertEquals(List.of("CONFLICT a"), items);
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void planDeletesAKeyAndNeverGivesItsValue() throws InterruptedException {
        Write deletion = Write.deletion(item("a", Outcome.OVERWRITE), keyspace.put("a", "bad"));
        write(deletion);
        assertEquals(List.of("-a"), keyspace.revisions);
        assertThrows(IllegalStateException.class, deletion.value()::get);
    }

    @Test
    void dryRunReportsTheItemsAndWritesNothing() throws InterruptedException {
        write(Mode.DRY_RUN, List.of(create("claim"), volume()));
        assertEquals(List.of("CREATE claim", "CREATE volume"), items);
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void watchFindsLostObjectsSpecsAndAddresses() throws InterruptedException {
        PlanWriter writer = write(create("stays"), create("replaced"), rollBack("reverted"), create("lost", Role.DERIVED, Optional.empty()),
                create("derived", Role.DERIVED, Optional.empty()));
        items.clear();
        List.of("replaced", "lost", "derived").forEach(keyspace::delete);
        List.of("stays", "replaced", "derived").forEach(key -> keyspace.put(key, "new"));
        keyspace.put("reverted", "bad");
        writer.watch(writer.keys().counts(0, List.of()));
        assertEquals(List.of("DELETED_AGAIN replaced", "CONFLICT reverted", "DELETED_AGAIN lost"), items);
    }

    @Test
    void writeThatStaysDelayedIsAConflict() throws InterruptedException {
        write(create("webhook"));
        assertEquals(List.of("CONFLICT webhook"), items);
        assertEquals(List.of(), keyspace.revisions);
    }
}
