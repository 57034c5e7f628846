package io.tenon.history;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.history.LoggedKeyspace.Fate;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No command moves a lock, because all of them write through {@link KeyRestorer}. */
class LeasedKeysTest {
    private static final long OLD_LEADER = 1;
    private static final long NEW_LEADER = 2;
    private static final long ENDED = 3;
    private static final String LOCK = "/leader";

    private final LoggedKeyspace keyspace = new LoggedKeyspace();
    private final List<String> told = new ArrayList<>();

    @BeforeEach
    void grantLeases() {
        keyspace.leases.addAll(List.of(OLD_LEADER, NEW_LEADER));
    }

    private static WantedKey old(long lease) {
        KeyValue kv = KeyValue.newBuilder().setKey(copyFromUtf8(LOCK)).setValue(copyFromUtf8("old")).setLease(lease).build();
        return new WantedKey(kv, "", _ -> new PlainUndo.Write(KeyTrace.Kept.of(kv)));
    }

    private void restore(WantedKey key, Mode mode, Leased leased) throws InterruptedException {
        var settings = new KeyRestorer.Settings(mode, Leaseless.RESTORE_WITHOUT_LEASE, leased, _ -> false, (_, _) -> false);
        KeyRestorer restorer = new KeyRestorer(keyspace.node(), settings, new RestoreListener() {
            @Override
            public void onProgress(RestoreCounts soFar) {
                // The items tell more.
            }

            @Override
            public void onItem(RestoreItem item) {
                told.add(item.outcome() + " " + item.detail());
            }

            @Override
            public void onRisk(String sentence) {
                told.add(sentence);
            }

            @Override
            public void onOverwrite(RestoreItem item, Supplier<List<String>> diff) {
                told.addAll(diff.get());
            }
        });
        restorer.add(key);
        restorer.awaitAll();
        restorer.reportRisks();
    }

    private void assertLeftAlone(WantedKey key) throws InterruptedException {
        told.clear();
        restore(key, Mode.WRITE, Leased.LEAVE);
        assertEquals(List.of("CONFLICT LEASED"), told);
        assertEquals(List.of(), keyspace.revisions);
    }

    @Test
    void heldKeyStaysWhateverLeaseItHadBefore() throws Exception {
        keyspace.put(LOCK, "new", NEW_LEADER);
        for (long lease : new long[] {0, OLD_LEADER, NEW_LEADER, ENDED}) {
            assertLeftAlone(old(lease));
        }
    }

    @Test
    void sameValueWithAnotherLeaseIsNotTheEarlierState() throws Exception {
        keyspace.put(LOCK, "old", NEW_LEADER);
        assertLeftAlone(old(0));
        assertLeftAlone(old(OLD_LEADER));
        told.clear();
        restore(old(ENDED), Mode.WRITE, Leased.LEAVE);
        restore(old(0), Mode.WRITE, Leased.FORCE);
        restore(old(0), Mode.WRITE, Leased.LEAVE);
        assertEquals(List.of("UNCHANGED NONE", "OVERWRITE NONE", "UNCHANGED NONE"), told);
    }

    @Test
    void heldKeyIsNotDeleted() throws Exception {
        keyspace.put(LOCK, "new", NEW_LEADER);
        assertLeftAlone(WantedKey.absent(copyFromUtf8(LOCK), _ -> new PlainUndo.Delete()));
    }

    @Test
    void releasedKeyDoesNotComeBack() throws Exception {
        assertLeftAlone(old(OLD_LEADER));
    }

    @Test
    void keyThatIsTakenBeforeTheTransactionStays() throws Exception {
        keyspace.put(LOCK, "free");
        keyspace.onTransaction = _ -> {
            keyspace.put(LOCK, "free", NEW_LEADER);
            return Fate.ANSWERED;
        };
        assertLeftAlone(old(0));
    }

    @Test
    void objectIsWrittenWithItsLivingLease() throws Exception {
        restore(new WantedKey(old(OLD_LEADER).kv(), "Event", old(OLD_LEADER).rule().orElseThrow()), Mode.WRITE, Leased.LEAVE);
        assertEquals(Optional.of("old"), keyspace.value(LOCK));
    }

    @Test
    void forcedWriteIsPreviewedWithItsRiskAndDiff() throws Exception {
        keyspace.put(LOCK, "new", NEW_LEADER);
        restore(old(OLD_LEADER), Mode.DRY_RUN, Leased.FORCE);
        assertEquals(List.of("- new", "+ old", "  its lease is 0000000000000002 now, and 0000000000000001 afterwards", "OVERWRITE NONE",
                "it changes keys of living leases, which may be locks: /leader", "it overwrites: /leader"), told);
        restore(old(OLD_LEADER), Mode.WRITE, Leased.FORCE);
        assertEquals(Optional.of("old"), keyspace.value(LOCK));
    }
}
