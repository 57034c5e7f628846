package io.tenon.chaos.comparison;

import io.tenon.harness.EtcdVersion;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import java.util.List;

/** Requests of the services Cluster and Maintenance. Running members are neither removed nor given other URLs. */
final class ClusterRequests {
    private static final List<String> WRONG_URLS = List.of("", "foo", "http://", "http://127.0.0.1", "http://127.0.0.1:1/path", "ftp://127.0.0.1:1");
    private static final String TARGET = EtcdVersion.tested().previous();
    private static final List<String> VERSIONS = List.of(TARGET, TARGET, TARGET + ".0", EtcdVersion.tested().toString(), "3.9.0", "", "v", "3");

    private final RequestValues random;

    ClusterRequests(RequestValues random) {
        this.random = random;
    }

    /** Members that never start, and are mostly learners, so that the quorum stays the same. */
    RequestTemplate<MethodCall> members() {
        int number = random.below(2);
        return switch (random.below(10)) {
            case 0, 1, 2 -> add(number);
            case 3, 4, 5 -> update(number);
            case 6 -> clusterValues -> new MethodCall("Cluster/MemberPromote", MemberPromoteRequest.newBuilder().setID(clusterValues.stranger(number)).build());
            case 7, 8 -> clusterValues -> new MethodCall("Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(clusterValues.stranger(number))
                    .build());
            default -> {
                boolean linearizable = random.percent(50);
                yield clusterValues -> new MethodCall("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(linearizable).build());
            }
        };
    }

    private RequestTemplate<MethodCall> add(int number) {
        boolean learner = !random.percent(10);
        boolean wrong = random.percent(10);
        String odd = random.one(WRONG_URLS);
        return clusterValues -> {
            MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(wrong ? odd : clusterValues.emptyUrl(number))
                    .setIsLearner(learner || !clusterValues.bearsAnotherVoter()).build();
            return request.getIsLearner() && !clusterValues.agreesOnLearners() ? new MethodCall("Cluster/MemberList", MemberListRequest.getDefaultInstance())
                    : new MethodCall("Cluster/MemberAdd", request);
        };
    }

    private RequestTemplate<MethodCall> update(int number) {
        if (random.percent(20)) {
            return clusterValues -> new MethodCall("Cluster/MemberUpdate", MemberUpdateRequest.newBuilder().setID(clusterValues.member(number))
                    .addPeerURLs(clusterValues.ownUrl(number)).build());
        }
        int url = random.below(4);
        return clusterValues -> new MethodCall("Cluster/MemberUpdate", MemberUpdateRequest.newBuilder().setID(clusterValues.stranger(number))
                .addPeerURLs(clusterValues.emptyUrl(url)).build());
    }

    RequestTemplate<MethodCall> alarm() {
        AlarmRequest.AlarmAction action = random.one(AlarmRequest.AlarmAction.ACTIVATE, AlarmRequest.AlarmAction.ACTIVATE,
                AlarmRequest.AlarmAction.DEACTIVATE, AlarmRequest.AlarmAction.DEACTIVATE, AlarmRequest.AlarmAction.GET);
        AlarmType type = random.one(AlarmType.NOSPACE, AlarmType.NOSPACE, AlarmType.CORRUPT, AlarmType.NONE);
        int who = random.below(3);
        return clusterValues -> new MethodCall("Maintenance/Alarm", AlarmRequest.newBuilder().setAction(action).setAlarm(type)
                .setMemberID(clusterValues.member(who)).build());
    }

    RequestTemplate<MethodCall> downgrade() {
        DowngradeRequest drawn = DowngradeRequest.newBuilder().setActionValue(random.below(3)).setVersion(random.one(VERSIONS)).build();
        // KnownDifference.DOWNGRADE_AFTER_UNKNOWN_PERMISSION
        boolean lowersStorage = EtcdVersion.tested().atLeast(EtcdVersion.V3_6) && drawn.getAction() == DowngradeRequest.DowngradeAction.ENABLE
                && drawn.getVersion().startsWith(TARGET);
        DowngradeRequest request = lowersStorage ? drawn.toBuilder().setAction(DowngradeRequest.DowngradeAction.VALIDATE).build() : drawn;
        return clusterValues -> new MethodCall("Maintenance/Downgrade", request);
    }

    RequestTemplate<MethodCall> upkeep() {
        RelativeRevision at = RelativeRevision.any(random);
        return switch (random.below(5)) {
            case 0 -> clusterValues -> new MethodCall("Maintenance/Status", StatusRequest.getDefaultInstance());
            case 1 -> clusterValues -> new MethodCall("Maintenance/Defragment", DefragmentRequest.getDefaultInstance());
            case 2 -> clusterValues -> new MethodCall("Maintenance/Hash", HashRequest.getDefaultInstance());
            case 3 -> clusterValues -> new MethodCall("Maintenance/HashKV", HashKVRequest.newBuilder().setRevision(at.in(clusterValues)).build());
            default -> clusterValues -> new MethodCall("Maintenance/Snapshot", SnapshotRequest.getDefaultInstance());
        };
    }
}
