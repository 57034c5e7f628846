package io.tenon.cluster;

import io.tenon.api.Refusals;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active alarms, and which of them are in force. Changed by the apply loop, read by any thread: every put checks an alarm, so the check is one
 * volatile read.
 *
 * <p>Up to 3.5 only the type that was raised last is in force, and when the last alarm of any type is disarmed, none is, whatever else is raised.
 * From 3.6 on all are; the cluster's version decides.
 */
final class AlarmStore {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmStore.class);

    private volatile ActiveAlarms activeAlarms = ActiveAlarms.NONE;

    /** @param lifted types that are active but not in force up to 3.5 */
    private record ActiveAlarms(List<AlarmMember> alarms, Set<AlarmType> lifted) {
        static final ActiveAlarms NONE = new ActiveAlarms(List.of(), Set.of());

        ActiveAlarms {
            Set<AlarmType> active = typesOf(alarms);
            active.retainAll(lifted);
            lifted = active;
        }

        private static Set<AlarmType> typesOf(List<AlarmMember> alarms) {
            Set<AlarmType> types = EnumSet.noneOf(AlarmType.class);
            alarms.forEach(alarm -> types.add(alarm.getAlarm()));
            return types;
        }

        boolean has(AlarmType type) {
            for (int i = 0; i < alarms.size(); i++) {
                if (alarms.get(i).getAlarm() == type) {
                    return true;
                }
            }
            return false;
        }

        /** The types that are active, but for one. */
        Set<AlarmType> others(AlarmType type) {
            Set<AlarmType> types = typesOf(alarms);
            types.remove(type);
            return types;
        }
    }

    List<AlarmMember> all() {
        return activeAlarms.alarms;
    }

    boolean active(AlarmType type) {
        return activeAlarms.has(type);
    }

    /** True if alarms of this type are in force. */
    boolean inForce(AlarmType type, Compat release) {
        ActiveAlarms now = activeAlarms;
        return now.has(type) && (allCount(release) || !now.lifted.contains(type));
    }

    private static boolean allCount(Compat release) {
        return release.atLeast(Compat.V3_6);
    }

    /**
     * Returns the alarms that a request lists or changes. As in etcd, a list is not filtered by member, and an alarm that is active already is
     * returned again.
     */
    List<AlarmMember> apply(ApplyContext context, AlarmRequest request, Compat release) {
        return switch (request.getAction()) {
            case GET -> activeAlarms.alarms.stream()
                    .filter(alarm -> request.getAlarmValue() == 0 || alarm.getAlarmValue() == request.getAlarmValue()).toList();
            case ACTIVATE -> activate(context, alarmOf(request), release);
            case DEACTIVATE -> deactivate(context, alarmOf(request), release);
            // Go's etcd crashes where a client waits for the answer; here every member refuses alike.
            case UNRECOGNIZED -> throw Refusals.UNKNOWN_METHOD.asException();
        };
    }

    /** Takes in a stored alarm. */
    void load(AlarmMember alarm) {
        activeAlarms = new ActiveAlarms(with(alarm), activeAlarms.lifted);
    }

    /** Takes in the lifted types, after the alarms. */
    void load(LiftedAlarms lifted) {
        activeAlarms = new ActiveAlarms(activeAlarms.alarms, lifted.types());
    }

    LiftedAlarms lifted() {
        return new LiftedAlarms(activeAlarms.lifted);
    }

    void clear() {
        activeAlarms = ActiveAlarms.NONE;
    }

    private List<AlarmMember> with(AlarmMember alarm) {
        List<AlarmMember> more = new ArrayList<>(activeAlarms.alarms);
        more.add(alarm);
        return List.copyOf(more);
    }

    /** An unknown type crashes every Go etcd; here it has no effect. */
    private List<AlarmMember> activate(ApplyContext context, AlarmMember alarm, Compat release) {
        AlarmType type = alarm.getAlarm();
        if (type == AlarmType.NONE || type == AlarmType.UNRECOGNIZED) {
            return List.of();
        }
        if (!activeAlarms.alarms.contains(alarm)) {
            context.put(Bucket.ALARM, alarm.toByteArray(), ClusterRow.EMPTY);
            LOG.warn("alarm raised alarm={} from={}", type, MemberIds.hex(alarm.getMemberID()));
            boolean takesOver = !activeAlarms.has(type) && !allCount(release);
            change(context, with(alarm), takesOver ? activeAlarms.others(type) : activeAlarms.lifted);
        }
        return List.of(alarm);
    }

    private List<AlarmMember> deactivate(ApplyContext context, AlarmMember alarm, Compat release) {
        List<AlarmMember> fewer = new ArrayList<>(activeAlarms.alarms);
        if (!fewer.remove(alarm)) {
            return List.of();
        }
        context.delete(Bucket.ALARM, alarm.toByteArray());
        LOG.warn("alarm disarmed alarm={} from={}", alarm.getAlarm(), MemberIds.hex(alarm.getMemberID()));
        boolean liftsAll = fewer.stream().noneMatch(other -> other.getAlarm() == alarm.getAlarm()) && !allCount(release);
        change(context, List.copyOf(fewer), liftsAll ? activeAlarms.others(alarm.getAlarm()) : activeAlarms.lifted);
        return List.of(alarm);
    }

    private void change(ApplyContext context, List<AlarmMember> alarms, Set<AlarmType> lifted) {
        Set<AlarmType> before = activeAlarms.lifted;
        activeAlarms = new ActiveAlarms(alarms, lifted);
        if (!before.equals(activeAlarms.lifted)) {
            lifted().write(context);
        }
    }

    private static AlarmMember alarmOf(AlarmRequest request) {
        return AlarmMember.newBuilder().setMemberID(request.getMemberID()).setAlarmValue(request.getAlarmValue()).build();
    }

    /**
     * Types of alarms that are active but not in force. etcd keeps them in memory and loses them at a restart; here they are a row
     * ({@code docs/formats/v2-tree.md}), so that an entry has the same effect on restarted members as on others.
     */
    record LiftedAlarms(Set<AlarmType> types) {
        static final byte[] KEY = ClusterRow.utf8("lifted-alarms");

        /** One byte for each type; no row without one. */
        void write(ApplyContext context) {
            if (types.isEmpty()) {
                context.delete(Bucket.TENON_V2, KEY);
            } else {
                context.put(Bucket.TENON_V2, KEY, value());
            }
        }

        byte[] value() {
            byte[] numbers = new byte[types.size()];
            int count = 0;
            for (AlarmType type : types) {
                numbers[count++] = (byte) type.getNumber();
            }
            return numbers;
        }

        static LiftedAlarms read(byte[] value) {
            Set<AlarmType> types = EnumSet.noneOf(AlarmType.class);
            for (byte number : value) {
                AlarmType type = AlarmType.forNumber(number);
                if (type != null) {
                    types.add(type);
                }
            }
            return new LiftedAlarms(types);
        }
    }
}
