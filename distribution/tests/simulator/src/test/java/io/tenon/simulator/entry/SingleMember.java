package io.tenon.simulator.entry;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.BucketHash;
import io.tenon.simulator.check.EngineMatchesLog;
import io.tenon.simulator.check.ObservedCluster;
import io.tenon.simulator.disk.EngineKind;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedSettings;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.simulator.world.NetworkConditions;
import io.tenon.simulator.world.RandomStream;
import io.tenon.simulator.world.SimulatedNetwork;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowVisitor;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A cluster of one member, {@code m1}, whose log takes all entries that another member sends. */
final class SingleMember implements AutoCloseable {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long STRANGER = 0x1234;

    private final EventSchedule schedule = new EventSchedule();
    private final SimulatedMembers members;
    private final SimulatedMember member;
    private final EtcdMemberRows firstRows;
    private long revision = 1;

    SingleMember() {
        RandomStream random = new RandomStream(1);
        EventTrace trace = new EventTrace(schedule, Optional.empty());
        SimulationContext context = new SimulationContext(schedule, new SimulatedNetwork(schedule, random.split(), trace, NetworkConditions.FAIR), trace,
                new ObservedCluster());
        SimulatedSettings settings = SimulatedSettings.drawn(1, EngineKind.STRICT, random.split());
        members = new SimulatedMembers(settings, context, new EngineMatchesLog(index -> revision), random.split());
        members.createInitial();
        member = members.all().getFirst();
        firstRows = new EtcdMemberRows(member.id());
        member.start();
        pass(3 * SECOND_NANOS);
    }

    private void pass(long nanos) {
        long until = schedule.nowNanos() + nanos;
        while (schedule.next(until)) {
            // Each call lets one event happen.
        }
    }

    private NodeParts parts() {
        return member.process().orElseThrow().parts();
    }

    /** Logs an entry as a follower would forward it, and gives it time to be applied. */
    void log(EntryType type, byte[] data) {
        Entry entry = new Entry(0, 0, type, ByteString.copyFrom(data));
        member.process().orElseThrow().receive(new Message(MessageType.PROPOSE, member.id(), STRANGER, 0, 0, 0, List.of(entry), 0, Snapshot.EMPTY, false, 0,
                ByteString.EMPTY));
        pass(SECOND_NANOS / 2);
        firstRows.look(parts().storage().rows());
        revision = parts().machines().keyspace().revision();
    }

    void restart() {
        pass(2 * SECOND_NANOS);
        member.killed();
        member.start();
        pass(3 * SECOND_NANOS);
    }

    boolean hasAppliedAll() {
        return parts().applyLoop().applied().index() == parts().consensus().get().orElseThrow().status().commit();
    }

    /** The hash that etcd 3.5.16 has of the same rows, unsigned. */
    String hash() {
        return Integer.toUnsignedString(BucketHash.of(firstRows.over(parts().storage().rows()), false));
    }

    /** Every member: id, name, peer URLs, client URLs, and whether it votes. */
    String members() {
        return parts().machines().membership().members().stream().map(this::text).collect(Collectors.joining(" "));
    }

    private String text(ClusterMember one) {
        return String.join(":", one.id() == member.id() ? "self" : Long.toUnsignedString(one.id()), orDash(one.name()),
                orDash(String.join("+", one.peerUrls())), orDash(String.join("+", one.clientUrls())), one.learner() ? "learner" : "voter");
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    @Override
    public void close() {
        members.dispose();
    }

    /** Members' rows as etcd 3.5.16 has them: it writes one when a member is added, and not again when the member changes. Later releases do. */
    private static final class EtcdMemberRows {
        private final Map<String, byte[]> first = new HashMap<>();

        EtcdMemberRows(long self) {
            first.put(Long.toHexString(self), ("{\"id\":" + Long.toUnsignedString(self) + ",\"peerURLs\":[\"http://m1:2380\"],\"name\":\"m1\"}")
                    .getBytes(StandardCharsets.UTF_8));
        }

        /** Keeps new rows. */
        void look(Rows rows) {
            rows.scan(Bucket.MEMBERS, new byte[0], new byte[0], (key, value) -> {
                first.putIfAbsent(new String(key, StandardCharsets.UTF_8), value);
                return true;
            });
        }

        Rows over(Rows rows) {
            return new Rows() {

                @Override
                public boolean acquire() {
                    return rows.acquire();
                }

                @Override
                public void release() {
                    rows.release();
                }

                @Override
                public Optional<byte[]> get(Bucket bucket, byte[] key) {
                    return rows.get(bucket, key);
                }

                @Override
                public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
                    rows.scan(bucket, from, toExclusive, bucket == Bucket.MEMBERS
                            ? (key, value) -> visitor.row(key, first.get(new String(key, StandardCharsets.UTF_8))) : visitor);
                }
            };
        }
    }
}
