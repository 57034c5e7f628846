package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.config.Compat;
import io.tenon.spi.storage.Bucket;
import io.tenon.testkit.Allocations;
import io.tenon.testkit.RecordedMetrics;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.membershippb.ClusterVersionSetRequest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Alarms as etcd 3.5.30 answered for them. */
class AlarmStoreTest {
    private final ClusterFixture fixture = ClusterFixture.bootstrapped(Compat.V3_5);

    @Test
    void answersEqualRecordedOnesOfEtcd() throws Exception {
        int steps = 0;
        for (String line : ClusterFixture.resource("alarms.txt").lines().filter(line -> !line.startsWith("#")).toList()) {
            String[] columns = line.split("\\|", -1);
            AlarmRequest request = AlarmRequest.parseFrom(HexFormat.of().parseHex(columns[1]));
            Object answer = fixture.node.apply(InternalRaftRequest.newBuilder().setAlarm(request).build());
            assertEquals(AlarmResponse.parseFrom(HexFormat.of().parseHex(columns[2])), answer, columns[0]);
            steps++;
        }
        assertEquals(11, steps);
    }

    @Test
    void alarmIsARowUntilItIsDisarmed() {
        fixture.node.apply(request(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));
        assertTrue(fixture.machine.active(AlarmType.NOSPACE));
        assertFalse(fixture.machine.active(AlarmType.CORRUPT));
        assertEquals("", fixture.row(Bucket.ALARM, "\u0008\u0005\u0010\u0001").orElseThrow());
        ClusterFixture restarted = new ClusterFixture(Compat.V3_5, fixture.node.saved());
        assertTrue(restarted.machine.active(AlarmType.NOSPACE));
        restarted.node.apply(request(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE));
        assertFalse(restarted.machine.active(AlarmType.NOSPACE));
        assertEquals(0, restarted.node.saved().count(Bucket.ALARM));
    }

    @Test
    void loadingAlarmsTakesLinearWork() {
        int count = 5000;
        Allocations.assertBelow(2000L * count, () -> {
            AlarmStore store = new AlarmStore();
            for (int id = 0; id < count; id++) {
                store.load(AlarmMember.newBuilder().setMemberID(id).setAlarm(AlarmType.NOSPACE).build());
            }
            assertEquals(count, store.all().size());
        });
    }

    @Test
    void alarmRaisedTwiceIsReportedOnceUntilDisarmed() {
        fixture.node.apply(request(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));
        fixture.node.apply(request(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE));
        assertEquals(List.of(1.0), alarmGauges());
        fixture.node.apply(request(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE));
        assertEquals(List.of(), alarmGauges());
    }

    private List<Double> alarmGauges() {
        return RecordedMetrics.of(fixture.machine).entrySet().stream().filter(series -> series.getKey().startsWith("etcd_debugging_server_alarms"))
                .map(Map.Entry::getValue).toList();
    }

    @Test
    void unknownAlarmTypeIsNotRaised() {
        fixture.node.apply(request(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NONE));
        fixture.node.apply(InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarmValue(7)).build());
        assertEquals(0, fixture.node.saved().count(Bucket.ALARM));
    }

    /** Steps are {@code +} or {@code -}, the type, and perhaps a member; the answer is the alarms in force. Observed with etcd 3.5.16. */
    @Test
    void lastRaisedTypeIsInForceUntilVersion35() {
        assertEquals("NOSPACE", inForce("3.5.0", "+NOSPACE"));
        assertEquals("CORRUPT", inForce("3.5.0", "+NOSPACE +CORRUPT"));
        assertEquals("NOSPACE", inForce("3.5.0", "+CORRUPT +NOSPACE"));
        assertEquals("", inForce("3.5.0", "+NOSPACE +CORRUPT -CORRUPT"));
        assertEquals("", inForce("3.5.0", "+NOSPACE +CORRUPT -NOSPACE"));
        assertEquals("", inForce("3.5.0", "+CORRUPT +NOSPACE -CORRUPT"));
        assertEquals("", inForce("3.5.0", "+NOSPACE +CORRUPT -CORRUPT +NOSPACE/6"), "the type is raised already");
        assertEquals("NOSPACE", inForce("3.5.0", "+NOSPACE +CORRUPT -CORRUPT -NOSPACE +NOSPACE"));
        assertEquals("NOSPACE", inForce("3.5.0", "+NOSPACE +NOSPACE/6 -NOSPACE"));
        assertEquals("CORRUPT", inForce("3.5.0", "+NOSPACE +CORRUPT +NOSPACE/6"));
    }

    @Test
    void allActiveTypesAreInForceFromVersion36() {
        assertEquals("NOSPACE CORRUPT", inForce("3.6.0", "+NOSPACE +CORRUPT"));
        assertEquals("NOSPACE", inForce("3.6.0", "+NOSPACE +CORRUPT -CORRUPT"));
        assertEquals("CORRUPT", inForce("3.7.0", "+NOSPACE +CORRUPT -NOSPACE"));
    }

    /** On this member, on one that was started again, on one that got its rows, and in a newer version of the bundle. */
    private static String inForce(String clusterVersion, String steps) {
        ClusterFixture newer = ClusterFixture.bootstrapped(Compat.V3_7);
        newer.node.apply(InternalRaftRequest.newBuilder().setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(clusterVersion)).build());
        for (String step : steps.split(" ")) {
            String[] alarm = step.substring(1).split("/");
            newer.node.apply(InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.newBuilder().setAlarm(AlarmType.valueOf(alarm[0]))
                    .setAction(step.startsWith("+") ? AlarmRequest.AlarmAction.ACTIVATE : AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.length > 1 ? Long.parseLong(alarm[1]) : 5)).build());
        }
        String found = inForce(newer);
        assertEquals(found, inForce(new ClusterFixture(Compat.V3_7, newer.node.saved())), "after a restart");
        ClusterFixture successor = ClusterFixture.fresh(Compat.V3_7);
        assertTrue(successor.machine.takeOver(newer.machine.handOver().orElseThrow(), successor.node.ports()));
        assertEquals(found, inForce(successor), "handed over");
        assertEquals(!found.isEmpty() && clusterVersion.equals("3.5.0"), newer.machine.overridesPermissions());
        return found;
    }

    private static String inForce(ClusterFixture fixture) {
        return Stream.of(AlarmType.NOSPACE, AlarmType.CORRUPT).filter(fixture.machine::inForce).map(AlarmType::name).collect(Collectors.joining(" "));
    }

    @Test
    void unknownActionIsRefused() {
        InternalRaftRequest unknown = InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.newBuilder().setActionValue(9)).build();
        assertEquals(Refusals.UNKNOWN_METHOD, assertThrows(RefusedException.class, () -> fixture.node.apply(unknown)).refusal());
    }

    private static InternalRaftRequest request(AlarmRequest.AlarmAction action, AlarmType type) {
        return InternalRaftRequest.newBuilder()
                .setAlarm(AlarmRequest.newBuilder().setAction(action).setMemberID(5).setAlarm(type)).build();
    }
}
