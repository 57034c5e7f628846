package io.tenon.cluster;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.ConfStateJson;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.bolt.BoltFile;
import io.tenon.spi.storage.Bucket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The database that a leader of etcd has sent with a snapshot's message. It can be ahead of that message (etcd-io/etcd#20426). Its entries were applied, so
 * they are committed, and it is a valid snapshot at its own index (ADR 7).
 */
record ReceivedDatabase(BoltFile file) {
    /** Limits the memory for a damaged file; more than any cluster has. */
    private static final int MAX_MEMBERS = 10_000;

    /** The snapshot at the database's own index; empty if that is not after the message's, or if the state at that index is in doubt. */
    Optional<Snapshot> laterSnapshot(Message message) throws IOException {
        Snapshot announced = message.snapshot();
        long index = number("consistent_index");
        long term = number("term");
        // A log must not end with a term above that of its member (ADR 57).
        if (index <= announced.index() || term < announced.term() || term > message.term()) {
            return Optional.empty();
        }
        // Before 3.6, which adds this row, the members and the keys of the v2 API are in the message, and so lack the entries between.
        if (meta("storageVersion").isEmpty()) {
            return Optional.empty();
        }
        try {
            ConfState members = members();
            // The row confState can be that of a restored cluster, but a change of the members between the two indexes has written it.
            boolean confirmed = members.equals(announced.confState())
                    || meta("confState").map(json -> ConfStateJson.read(new String(json, StandardCharsets.UTF_8))).filter(members::equals).isPresent();
            return confirmed ? Optional.of(new Snapshot(index, term, members, announced.data())) : Optional.empty();
        } catch (IllegalArgumentException unreadable) {
            throw new IOException("the members in the database of snapshot " + announced.index() + " cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private ConfState members() throws IOException {
        List<ClusterMember> members = new ArrayList<>();
        file.scan(utf8(Bucket.MEMBERS.bucketName()), new byte[0], new byte[0], (_, json) -> {
            members.add(MemberJson.read(new String(json, StandardCharsets.UTF_8)).member());
            return members.size() < MAX_MEMBERS;
        });
        List<Long> voters = members.stream().filter(member -> !member.learner()).map(ClusterMember::id).sorted(Long::compareUnsigned).toList();
        List<Long> learners = members.stream().filter(ClusterMember::learner).map(ClusterMember::id).sorted(Long::compareUnsigned).toList();
        return new ConfState(voters, learners, List.of(), List.of(), false);
    }

    /** 0 for a row that is missing or no number; the import refuses such a file. */
    private long number(String name) throws IOException {
        return meta(name).filter(value -> value.length == Long.BYTES).map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L);
    }

    private Optional<byte[]> meta(String name) throws IOException {
        return file.value(utf8(Bucket.META.bucketName()), utf8(name));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
