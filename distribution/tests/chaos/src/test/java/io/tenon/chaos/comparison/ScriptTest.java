package io.tenon.chaos.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptTest {
    private static final int SEEDS = 300;
    private static final ClusterValues SCENE = new SceneAt(100, 40, true);
    private static final ClusterValues WITH_OLD_ETCD = new SceneAt(100, 40, false);

    @Test
    void sameSeedGivesSameRequests() {
        assertEquals(calls(7), calls(7));
        assertNotEquals(calls(7), calls(8));
    }

    @Test
    void requestsCoverEveryService() {
        Set<String> services = ofAllSeeds().map(send -> send.requestTemplate().in(SCENE).method()).map(method -> method.substring(0, method.indexOf('/')))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(new TreeSet<>(Set.of("Auth", "Cluster", "KV", "Lease", "Maintenance", "Watch", "v3electionpb.Election", "v3lockpb.Lock")), services);
    }

    @Test
    void requestsThatCrashEtcdAreMarked() {
        List<Script.Send> marked = ofAllSeeds().filter(send -> endsEtcd(send.requestTemplate().in(SCENE))).toList();
        marked.forEach(send -> assertEquals(KnownDifference.Treatment.TENON_REFUSES, send.harms().orElseThrow().treatment()));
        assertTrue(marked.size() > 10, "hardly any of these is sent: " + marked.size());
    }

    @Test
    void txnsForAllMembersReadExistingRevisions() {
        ofAllSeeds().filter(send -> send.harms().isEmpty()).forEach(send -> {
            if (send.requestTemplate().in(SCENE).message() instanceof TxnRequest transaction) {
                ranges(transaction).forEach(range -> assertTrue(range.getRevision() == 0
                        || range.getRevision() >= SCENE.compacted() && range.getRevision() <= SCENE.revision(), range::toString));
            }
        });
    }

    @Test
    void usersSendUncheckedPartsOnlyIfAllMembersCheckThem() {
        List<Script.Send> ofUsers = ofAllSeeds().filter(send -> send.harms().isEmpty() && send.requestUser().user().equals("ann")).toList();
        assertEquals(0, ofUsers.stream().filter(send -> hasUncheckedPart(send.requestTemplate().in(WITH_OLD_ETCD))).count());
        assertTrue(ofUsers.stream().filter(send -> hasUncheckedPart(send.requestTemplate().in(SCENE))).count() > 10);
    }

    private static boolean hasUncheckedPart(MethodCall call) {
        return call.message() instanceof TxnRequest transaction && Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                .anyMatch(operation -> operation.hasRequestTxn() || operation.getRequestPut().getPrevKv() || operation.getRequestPut().getLease() != 0);
    }

    private static boolean endsEtcd(MethodCall call) {
        return switch (call.message()) {
            case RangeRequest range -> isUnknown(range);
            case TxnRequest transaction -> ranges(transaction).anyMatch(ScriptTest::isUnknown) || deletesFromKey(transaction);
            case AlarmRequest alarm -> alarm.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
                    || alarm.getAction() == AlarmRequest.AlarmAction.ACTIVATE && alarm.getAlarm() == AlarmType.UNRECOGNIZED;
            default -> false;
        };
    }

    private static boolean isUnknown(RangeRequest range) {
        return range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
    }

    /** Such a transaction may put one of these keys again. */
    private static boolean deletesFromKey(TxnRequest transaction) {
        return operations(transaction).anyMatch(operation -> operation.getRequestDeleteRange().getRangeEnd().equals(RequestValues.bytes(0)));
    }

    private static Stream<RangeRequest> ranges(TxnRequest transaction) {
        return operations(transaction).filter(RequestOp::hasRequestRange).map(RequestOp::getRequestRange);
    }

    private static Stream<RequestOp> operations(TxnRequest transaction) {
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                .flatMap(operation -> operation.hasRequestTxn() ? operations(operation.getRequestTxn()) : Stream.of(operation));
    }

    private static List<String> calls(long seed) {
        return requests(seed).stream().map(send -> send.requestTemplate().in(SCENE).toString()).toList();
    }

    private static Stream<Script.Send> ofAllSeeds() {
        return LongStream.range(0, SEEDS).boxed().flatMap(seed -> requests(seed).stream());
    }

    private static List<Script.Send> requests(long seed) {
        return Script.of(seed, EnumSet.allOf(Subject.class)).steps().stream().map(Script.Step::act).filter(Script.Send.class::isInstance)
                .map(Script.Send.class::cast).toList();
    }

    private record SceneAt(long revision, long compacted, boolean checksWholeTransactions) implements ClusterValues {

        @Override
        public long member(int number) {
            return 1L + number % 3;
        }

        @Override
        public boolean bearsAnotherVoter() {
            return true;
        }

        @Override
        public boolean agreesOnLearners() {
            return true;
        }

        @Override
        public long stranger(int number) {
            return 9;
        }

        @Override
        public String emptyUrl(int number) {
            return "http://empty" + number;
        }

        @Override
        public String ownUrl(int number) {
            return "http://own" + number;
        }
    }
}
