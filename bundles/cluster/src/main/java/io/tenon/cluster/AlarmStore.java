package io.tenon.cluster;

import io.tenon.api.Refusals;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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

    /** In the order of their activation. Guarded by this. */
    private final Set<AlarmMember> alarms = new LinkedHashSet<>();
    /** The number of alarms of each type that has any. Owned by the apply loop. */
    private final Map<AlarmType, Integer> counts = new EnumMap<>(AlarmType.class);
    /** The copy of the alarms for readers; empty from a change until it is needed. Guarded by this. */
    private Optional<List<AlarmMember>> listed = Optional.empty();
    private volatile Types types = Types.NONE;

    /** @param lifted types that are active but not in force up to 3.5 */
    private record Types(Set<AlarmType> active, Set<AlarmType> lifted) {
        static final Types NONE = new Types(Set.of(), Set.of());

        /** The types that are active, but for one. */
        Set<AlarmType> others(AlarmType type) {
            return copy(active, other -> other != type);
        }

        /** In the order of their numbers. */
        static Set<AlarmType> copy(Set<AlarmType> types, Predicate<AlarmType> kept) {
            return types.stream().filter(kept).collect(Collectors.toCollection(() -> EnumSet.noneOf(AlarmType.class)));
        }
    }

    synchronized List<AlarmMember> all() {
        if (listed.isEmpty()) {
            listed = Optional.of(List.copyOf(alarms));
        }
        return listed.orElseThrow();
    }

    boolean active(AlarmType type) {
        return types.active.contains(type);
    }

    /** True if alarms of this type are in force. */
    boolean inForce(AlarmType type, Compat release) {
        Types now = types;
        return now.active.contains(type) && (allCount(release) || !now.lifted.contains(type));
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
            case GET -> all().stream()
                    .filter(alarm -> request.getAlarmValue() == 0 || alarm.getAlarmValue() == request.getAlarmValue()).toList();
            case ACTIVATE -> activate(context, alarmOf(request), release);
            case DEACTIVATE -> deactivate(context, alarmOf(request), release);
            // Go's etcd crashes where a client waits for the answer; here every member refuses alike.
            case UNRECOGNIZED -> throw Refusals.UNKNOWN_METHOD.asException();
        };
    }

    /** Takes in a stored alarm. */
    void load(AlarmMember alarm) {
        add(alarm);
        publish(types.lifted);
    }

    /** Takes in the lifted types, after the alarms. */
    void load(LiftedAlarms lifted) {
        publish(lifted.types());
    }

    LiftedAlarms lifted() {
        return new LiftedAlarms(types.lifted);
    }

    synchronized void clear() {
        alarms.clear();
        counts.clear();
        listed = Optional.empty();
        types = Types.NONE;
    }

    /** False if the alarm is active already. */
    private synchronized boolean add(AlarmMember alarm) {
        boolean isNew = alarms.add(alarm);
        if (isNew) {
            counts.merge(alarm.getAlarm(), 1, Integer::sum);
            listed = Optional.empty();
        }
        return isNew;
    }

    /** False if the alarm is not active. */
    private synchronized boolean remove(AlarmMember alarm) {
        boolean wasActive = alarms.remove(alarm);
        if (wasActive) {
            counts.computeIfPresent(alarm.getAlarm(), (_, count) -> count == 1 ? null : count - 1);
            listed = Optional.empty();
        }
        return wasActive;
    }

    /** An unknown type crashes every Go etcd; here it has no effect. */
    private List<AlarmMember> activate(ApplyContext context, AlarmMember alarm, Compat release) {
        AlarmType type = alarm.getAlarm();
        if (type == AlarmType.NONE || type == AlarmType.UNRECOGNIZED) {
            return List.of();
        }
        boolean takesOver = !active(type) && !allCount(release);
        if (add(alarm)) {
            context.put(Bucket.ALARM, alarm.toByteArray(), ClusterRow.EMPTY);
            LOG.warn("alarm raised alarm={} from={}", type, MemberIds.hex(alarm.getMemberID()));
            change(context, takesOver ? types.others(type) : types.lifted);
        }
        return List.of(alarm);
    }

    private List<AlarmMember> deactivate(ApplyContext context, AlarmMember alarm, Compat release) {
        if (!remove(alarm)) {
            return List.of();
        }
        context.delete(Bucket.ALARM, alarm.toByteArray());
        LOG.warn("alarm disarmed alarm={} from={}", alarm.getAlarm(), MemberIds.hex(alarm.getMemberID()));
        boolean liftsAll = !counts.containsKey(alarm.getAlarm()) && !allCount(release);
        change(context, liftsAll ? types.others(alarm.getAlarm()) : types.lifted);
        return List.of(alarm);
    }

    private void change(ApplyContext context, Set<AlarmType> lifted) {
        Set<AlarmType> before = types.lifted;
        publish(lifted);
        if (!before.equals(types.lifted)) {
            lifted().write(context);
        }
    }

    private void publish(Set<AlarmType> lifted) {
        types = new Types(Set.copyOf(counts.keySet()), Types.copy(lifted, counts::containsKey));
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
