package io.tenon.chaos.comparison;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.v3electionpb.CampaignRequest;
import io.tenon.wire.v3electionpb.LeaderKey;
import io.tenon.wire.v3electionpb.LeaderRequest;
import io.tenon.wire.v3electionpb.ProclaimRequest;
import io.tenon.wire.v3electionpb.ResignRequest;
import io.tenon.wire.v3lockpb.LockRequest;
import io.tenon.wire.v3lockpb.UnlockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes one script. Each has its own mixture of subjects, since bugs are mostly found where a few of them meet often, and not where all meet
 * rarely.
 */
final class ScriptGenerator {
    private static final int ROUNDS = 4;
    private static final int TURNS = 12;
    private static final int MOST_AT_ONCE = 4;
    private static final int DEEPEST = 2;
    private static final int SUBJECT_PERCENT = 35;
    private static final int RARE_PERCENT = 8;
    /** Scripts have so many requests that with these pauses the shortest leases end first. */
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

    private final RequestValues random;
    private final Map<Subject, Integer> subjects = new EnumMap<>(Subject.class);
    private final boolean withUsers;
    private final boolean expiring;
    private final boolean withProcesses;
    private final List<Script.Step> steps = new ArrayList<>();
    private final KeyRequests keys;
    private final LeaseRequests leases;
    private final UserRequests users;
    private final ClusterRequests cluster;
    private int turn;

    ScriptGenerator(RequestValues random, Set<Subject> allowed) {
        this.random = random;
        for (Subject subject : Subject.values()) {
            // Drawn for all subjects, so that a script keeps most of its requests when one is left out.
            boolean chosen = subject == Subject.KEYS || random.percent(isRare(subject) ? RARE_PERCENT : SUBJECT_PERCENT);
            int weight = subject.weight() * random.one(1, 1, 3);
            if (chosen && allowed.contains(subject)) {
                subjects.put(subject, weight);
            }
        }
        expiring = subjects.remove(Subject.EXPIRY) != null;
        withProcesses = subjects.remove(Subject.PROCESSES) != null;
        withUsers = allowed.contains(Subject.SWITCH) && (subjects.containsKey(Subject.SWITCH) || random.percent(25));
        if (subjects.isEmpty()) {
            subjects.put(Subject.UPKEEP, 1);
        }
        // Known.NESTED_PUT_WITHOUT_SPACE
        keys = new KeyRequests(random, subjects.containsKey(Subject.ALARMS) || subjects.containsKey(Subject.SPACE) ? 0 : DEEPEST);
        leases = new LeaseRequests(random, expiring);
        users = new UserRequests(random);
        cluster = new ClusterRequests(random);
    }

    /** True for subjects whose requests take seconds. */
    private static boolean isRare(Subject subject) {
        return subject == Subject.SPACE || subject == Subject.EXPIRY || subject == Subject.PROCESSES;
    }

    Script write(long seed) {
        furnish();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < TURNS; i++) {
                turn(round);
            }
            if (withUsers && subjects.containsKey(Subject.LEASES) && random.percent(50)) {
                revokeLate(round);
            }
            if (withProcesses && random.percent(50)) {
                add(round, random.percent(70) ? new Script.Restart() : new Script.Join());
            }
        }
        if (subjects.containsKey(Subject.USERS)) {
            users.overlappingPermissions().forEach(requestTemplate -> add(ROUNDS - 1, by(RequestUser.ROOT, requestTemplate)));
        }
        return new Script(seed, List.copyOf(steps), expiring ? PAUSE : Duration.ZERO);
    }

    /** Adds keys, leases and users first, since most requests have no effect without them. */
    private void furnish() {
        for (int i = random.below(3); i > 0; i--) {
            add(0, by(RequestUser.NOBODY, leases.grant()));
        }
        for (int i = random.below(4); i > 0; i--) {
            PutRequest put = keys.put();
            add(0, by(RequestUser.NOBODY, clusterValues -> new MethodCall("KV/Put", put)));
        }
        if (withUsers) {
            users.prologue().forEach(requestTemplate -> add(0, by(RequestUser.NOBODY, requestTemplate)));
            if (random.percent(70)) {
                add(0, by(RequestUser.NOBODY, UserRequests.enable()));
                // Root logs in for this, so that root's first token is an old one from then on.
                add(0, by(RequestUser.ROOT, UserRequests.anotherUser()));
            }
        }
    }

    /** A lease with a key is revoked by root with an old auth revision, as a leader does with an expired lease while users change. */
    private void revokeLate(int round) {
        long lease = random.lease();
        add(round, by(RequestUser.ROOT, LeaseRequests.grant(lease)));
        PutRequest put = PutRequest.newBuilder().setKey(random.key()).setLease(lease).build();
        add(round, by(RequestUser.ROOT, clusterValues -> new MethodCall("KV/Put", put)));
        add(round, by(RequestUser.OLD_ROOT, LeaseRequests.revoke(lease)));
    }

    private void turn(int round) {
        int together = random.percent(75) ? 1 : 2 + random.below(MOST_AT_ONCE - 1);
        int same = turn;
        Subject first = subject();
        add(round, act(first));
        // A transaction at the same time might read a revision that is being compacted: Known.UNREADABLE_RANGE_BESIDE_WRITES.
        for (int i = 1; i < together && first != Subject.COMPACTION; i++) {
            turn = same;
            Subject subject = subject();
            // The second of two changes of the members is lost.
            boolean alone = subject == Subject.COMPACTION || subject == Subject.MEMBERS;
            add(round, act(alone ? Subject.KEYS : subject));
        }
    }

    private void add(int round, Script.Action act) {
        steps.add(new Script.Step(steps.size() + 1, round, turn++, random.below(60), act));
    }

    private Subject subject() {
        int left = random.below(subjects.values().stream().mapToInt(Integer::intValue).sum());
        for (Map.Entry<Subject, Integer> subject : subjects.entrySet()) {
            left -= subject.getValue();
            if (left < 0) {
                return subject.getKey();
            }
        }
        throw new IllegalStateException("weights changed");
    }

    private Script.Action act(Subject subject) {
        RequestUser requestUser = withUsers ? RequestUser.any(random) : RequestUser.NOBODY;
        return switch (subject) {
            case KEYS -> checkedByAll(requestUser, keys.any());
            case COMPACTION -> by(requestUser, keys.compact());
            case LEASES -> by(requestUser, leases.any());
            case USERS -> by(requestUser, users.any());
            case SWITCH -> by(requestUser, random.percent(60) ? UserRequests.enable() : UserRequests.disable());
            case ALARMS -> by(requestUser, cluster.alarm());
            case MEMBERS -> by(requestUser, cluster.members());
            case DOWNGRADE -> by(requestUser, cluster.downgrade());
            case LOCKS -> checkedByAll(requestUser, new LockRequests(random).any());
            case WATCHES -> by(requestUser, new WatchRequests(random).any());
            case UPKEEP -> by(requestUser, cluster.upkeep());
            case HARM -> new CrashingRequests(random, keys).any(requestUser);
            case SPACE -> {
                PutRequest put = PutRequest.newBuilder().setKey(random.key()).setValue(LARGE).build();
                yield by(requestUser, clusterValues -> new MethodCall("KV/Put", put));
            }
            case EXPIRY, PROCESSES -> throw new IllegalStateException(subject + " is no kind of request");
        };
    }

    private Script.Action checkedByAll(RequestUser requestUser, RequestTemplate<MethodCall> requestTemplate) {
        return by(requestUser, withUsers ? UncheckedPermissions.avoid(requestUser, requestTemplate) : requestTemplate);
    }

    private static Script.Action by(RequestUser requestUser, RequestTemplate<MethodCall> requestTemplate) {
        return new Script.Send(requestUser, requestTemplate, Optional.empty());
    }

    /** Requests of the services Lock and Election. A request for a lock of another lease waits until its timeout. */
    private static final class LockRequests {
        private static final String LOCKS = "v3lockpb.Lock/";
        private static final String ELECTIONS = "v3electionpb.Election/";

        private final RequestValues random;

        LockRequests(RequestValues random) {
            this.random = random;
        }

        RequestTemplate<MethodCall> any() {
            MethodCall call = call();
            return clusterValues -> call;
        }

        private MethodCall call() {
            ByteString name = RequestValues.text(random.one("a", "b"));
            long lease = 1L + random.below(3);
            ByteString key = name.concat(RequestValues.text("/" + Long.toHexString(lease)));
            LeaderKey.Builder leader = LeaderKey.newBuilder().setName(name).setKey(key).setLease(lease).setRev(random.count());
            return switch (random.below(7)) {
                case 0, 1 -> new MethodCall(LOCKS + "Lock", LockRequest.newBuilder().setName(name).setLease(lease).build());
                case 2 -> new MethodCall(LOCKS + "Unlock", UnlockRequest.newBuilder().setKey(key).build());
                case 3 -> new MethodCall(ELECTIONS + "Campaign", CampaignRequest.newBuilder().setName(name).setLease(lease)
                        .setValue(random.content()).build());
                case 4 -> new MethodCall(ELECTIONS + "Proclaim", ProclaimRequest.newBuilder().setLeader(leader).setValue(random.content())
                        .build());
                case 5 -> new MethodCall(ELECTIONS + "Resign", ResignRequest.newBuilder().setLeader(leader).build());
                default -> new MethodCall(ELECTIONS + "Leader", LeaderRequest.newBuilder().setName(name).build());
            };
        }
    }

    /** Requests of the service Watch that are answered at once. */
    private static final class WatchRequests {
        private final RequestValues random;

        WatchRequests(RequestValues random) {
            this.random = random;
        }

        RequestTemplate<MethodCall> any() {
            RelativeRevision from = RelativeRevision.any(random);
            WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(random.key()).setRangeEnd(random.end())
                    .addFiltersValue(random.choice(2)).setPrevKv(random.percent(50)).setProgressNotify(random.percent(50)).setFragment(random.percent(50))
                    .setWatchId(random.count()).build();
            return clusterValues -> new MethodCall("Watch/Watch",
                    WatchRequest.newBuilder().setCreateRequest(create.toBuilder().setStartRevision(from.in(clusterValues))).build());
        }
    }

    /** Requests that members of etcd 3.5 must not get. */
    private static final class CrashingRequests {
        private static final List<KnownDifference> HARMFUL = Stream.of(KnownDifference.values()).filter(KnownDifference::harms).toList();

        private final RequestValues random;
        private final KeyRequests keys;

        CrashingRequests(RequestValues random, KeyRequests keys) {
            this.random = random;
            this.keys = keys;
        }

        Script.Action any(RequestUser requestUser) {
            KnownDifference why = random.one(HARMFUL);
            return new Script.Send(requestUser, switch (why) {
                case UNKNOWN_SORT_TARGET -> sorted();
                case UNKNOWN_ALARM_ACTION -> alarm(random.one(3, 77, -1), AlarmType.NOSPACE_VALUE);
                case UNKNOWN_ALARM_TYPE -> alarm(AlarmRequest.AlarmAction.ACTIVATE_VALUE, random.one(3, 77, -1));
                case PUT_BESIDE_DELETION_FROM_KEY -> twice();
                case UNREADABLE_RANGE_BESIDE_WRITES -> random.percent(50) ? unreadable() : keys.transactionAtAnyMoment();
                case UPDATED_LEARNER, NESTED_PUT_WITHOUT_SPACE, DELETION_AFTER_NESTED_PUT, LIMIT_WITHOUT_SORT_ORDER, UNCHECKED_PARTS_OF_TRANSACTION,
                        DENIED_RANGE_BESIDE_WRITES, ALARM_SINCE_START, DOWNGRADE_AFTER_UNKNOWN_PERMISSION ->
                    throw new IllegalStateException(why + " is harmless");
            }, Optional.of(why));
        }

        private static RequestTemplate<MethodCall> alarm(int action, int type) {
            AlarmRequest alarm = AlarmRequest.newBuilder().setActionValue(action).setAlarmValue(type).build();
            return clusterValues -> new MethodCall("Maintenance/Alarm", alarm);
        }

        private RequestTemplate<MethodCall> twice() {
            PutRequest put = PutRequest.newBuilder().setKey(RequestValues.text("b/1")).setIgnoreValue(random.percent(50)).build();
            DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder().setKey(RequestValues.text("a")).setRangeEnd(RequestValues.bytes(0)).build();
            TxnRequest transaction = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(deletion))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
            return clusterValues -> new MethodCall("KV/Txn", transaction);
        }

        /** A put and a range that cannot be read, in either order. */
        private RequestTemplate<MethodCall> unreadable() {
            RequestOp put = RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(random.key()).setValue(random.content())).build();
            RangeRequest range = RangeRequest.newBuilder().setKey(random.key()).setRangeEnd(random.end()).build();
            RelativeRevision at = RelativeRevision.unreadable(random);
            boolean readsFirst = random.percent(50);
            return clusterValues -> {
                RequestOp read = RequestOp.newBuilder().setRequestRange(range.toBuilder().setRevision(at.in(clusterValues))).build();
                return new MethodCall("KV/Txn", TxnRequest.newBuilder().addSuccess(readsFirst ? read : put).addSuccess(readsFirst ? put : read).build());
            };
        }

        private RequestTemplate<MethodCall> sorted() {
            RangeRequest range = RangeRequest.newBuilder().setKey(RequestValues.text("a")).setRangeEnd(RequestValues.text("z"))
                    .setSortOrderValue(random.below(3)).setSortTargetValue(random.one(5, 77, -1)).build();
            if (random.percent(40)) {
                return clusterValues -> new MethodCall("KV/Range", range);
            }
            TxnRequest.Builder transaction = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range));
            if (random.percent(50)) {
                transaction.addSuccess(RequestOp.newBuilder().setRequestPut(keys.put()));
            }
            return clusterValues -> new MethodCall("KV/Txn", transaction.build());
        }
    }

    /** Requests of the service Lease. */
    private static final class LeaseRequests {
        private static final List<Long> LONG = List.of(1_000L, 2_000L);
        private static final List<Long> SHORT = List.of(0L, 1L, 2L, 3L, -5L);
        private static final List<Long> ODD = List.of(9_000_000_000L, 9_000_000_001L, Long.MAX_VALUE);

        private final RequestValues random;
        private final List<Long> usual;

        /** @param expire whether there are leases that end within the script */
        LeaseRequests(RequestValues random, boolean expire) {
            this.random = random;
            usual = expire ? SHORT : LONG;
        }

        RequestTemplate<MethodCall> any() {
            int roll = random.below(100);
            if (roll < 45) {
                return grant();
            } else if (roll < 70) {
                return revoke(random.lease());
            } else if (roll < 85) {
                LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(random.lease()).build();
                return clusterValues -> new MethodCall("Lease/LeaseKeepAlive", request);
            } else if (roll < 95) {
                LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(random.lease()).setKeys(random.percent(60)).build();
                return clusterValues -> new MethodCall("Lease/LeaseTimeToLive", request);
            }
            return clusterValues -> new MethodCall("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance());
        }

        RequestTemplate<MethodCall> grant() {
            return grant(random.lease(), random.mostly(usual, ODD));
        }

        /** A lease that outlasts the script. */
        static RequestTemplate<MethodCall> grant(long lease) {
            return grant(lease, LONG.getFirst());
        }

        private static RequestTemplate<MethodCall> grant(long lease, long seconds) {
            LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build();
            return clusterValues -> new MethodCall("Lease/LeaseGrant", request);
        }

        static RequestTemplate<MethodCall> revoke(long lease) {
            LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
            return clusterValues -> new MethodCall("Lease/LeaseRevoke", request);
        }
    }
}
