package io.tenon.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.Compat;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.consensus.ConfState;
import io.tenon.cluster.AlarmStore.LiftedAlarms;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.NewerClusterException;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.wire.etcdserverpb.AlarmMember;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Membership and alarms, changed by entries, with their rows. The apply loop changes it; any thread reads {@link #membership()}. */
final class ClusterState {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterState.class);
    private static final Refusal UNREADABLE = Refusal.unknown("etcdserver: configuration change does not describe its member");

    private final ClusterVersion serverVersion;
    private final AlarmStore alarms = new AlarmStore();
    private volatile Membership membership = Membership.NONE;
    /** A fresh store lacks the row that etcd's auth store makes with the store itself. */
    private boolean authRevisionMissing;

    ClusterState(ClusterVersion serverVersion) {
        this.serverVersion = serverVersion;
    }

    Membership membership() {
        return membership;
    }

    AlarmStore alarms() {
        return alarms;
    }

    /** Forgets everything, before the rows of a store are loaded. */
    void clear() {
        membership = Membership.NONE;
        alarms.clear();
        authRevisionMissing = true;
    }

    /** All rows that {@link #load} needs to restore this state. */
    List<ClusterRow> rows() {
        List<ClusterRow> rows = ClusterRow.all(membership);
        alarms.all().forEach(alarm -> rows.add(new ClusterRow(Bucket.ALARM, alarm.toByteArray(), ClusterRow.EMPTY)));
        if (!authRevisionMissing) {
            rows.add(ClusterRow.FIRST_AUTH_REVISION);
        }
        return rows;
    }

    /** @throws EngineCorruptException the row cannot be read */
    void load(ClusterRow row) {
        try {
            switch (row.bucket()) {
                case ALARM -> alarms.load(AlarmMember.parseFrom(row.key()));
                case AUTH -> authRevisionMissing = false;
                case CLUSTER, MEMBERS, MEMBERS_REMOVED, META -> membership = row.addTo(membership);
                case TENON_V2 -> alarms.load(LiftedAlarms.read(row.value()));
                case AUTH_ROLES, AUTH_USERS, KEY, LEASE, TENON -> throw new IllegalStateException("row of bucket " + row.bucket());
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            String key = new String(row.key(), StandardCharsets.UTF_8);
            throw new EngineCorruptException("row " + key + " of bucket " + row.bucket().bucketName() + " cannot be read", e);
        }
    }

    /** Refuses to serve a cluster whose version is newer than this server. */
    void checkVersion() {
        membership.clusterVersion().ifPresent(this::checkVersion);
    }

    void apply(ApplyContext context, ClusterEntry entry) {
        switch (entry) {
            case ClusterEntry.MemberAttributes attributes -> apply(context, attributes);
            case ClusterEntry.Version(ClusterVersion version) -> {
                checkVersion(version);
                membership.clusterVersion().ifPresentOrElse(before -> LOG.info("updated cluster version from={} to={}", before, version),
                        () -> LOG.info("set initial cluster version cluster-version={}", version));
                change(context, ClusterRow.of(version));
                writeStorageVersion(context, version);
                context.ports().v2().mirrored(context, 1);
            }
            case ClusterEntry.DowngradeSet(Membership.Downgrade downgrade) -> {
                LOG.info("downgrade enabled={} target={}", downgrade.enabled(), downgrade.targetVersion());
                change(context, ClusterRow.of(downgrade));
            }
        }
    }

    /** Applies one step of a configuration change; the reason when it has no effect. */
    Optional<Refusal> apply(ApplyContext context, ConfChange.Step step, ByteString json, ConfChangeRules rules) {
        writeAuthRevision(context);
        Optional<MemberJson.Context> parsed = parse(step, json);
        Optional<Refusal> refusal = parsed.isEmpty() ? Optional.of(UNREADABLE) : rules.refusal(membership, step, parsed.get());
        if (refusal.isPresent()) {
            LOG.warn("configuration change refused member={} kind={} reason=\"{}\"", MemberIds.hex(step.nodeId()), step.kind(),
                    refusal.get().text());
            return refusal;
        }
        apply(context, step, parsed.get());
        return refusal;
    }

    /** The member that a change describes; empty if it is unreadable or another one, which crashes every Go etcd. */
    static Optional<MemberJson.Context> parse(ConfChange.Step step, ByteString json) {
        if (step.kind() == ConfChange.Kind.REMOVE) {
            return Optional.of(new MemberJson.Context(new ClusterMember(step.nodeId(), List.of(), false, "", List.of()), false));
        }
        try {
            return Optional.of(MemberJson.read(json.toStringUtf8())).filter(parsed -> parsed.member().id() == step.nodeId());
        } catch (IllegalArgumentException noJson) {
            return Optional.empty();
        }
    }

    private void apply(ApplyContext context, ConfChange.Step step, MemberJson.Context parsed) {
        switch (step.kind()) {
            case ADD_VOTER, ADD_LEARNER -> change(context, ClusterRow.of(added(membership, parsed)));
            case UPDATE -> change(context, ClusterRow.of(updated(membership, parsed.member())));
            case REMOVE -> remove(context, step.nodeId());
        }
        context.ports().v2().mirrored(context, mirrored(step.kind()));
        String event = switch (step.kind()) {
            case ADD_VOTER, ADD_LEARNER -> parsed.promotion() ? "promote member" : "added member";
            case UPDATE -> "updated member";
            case REMOVE -> "removed member";
        };
        LOG.info("{} member={} kind={} members={}", event, MemberIds.hex(step.nodeId()), step.kind(), membership.members().size());
    }

    /** etcd's v2 store removes the member's node and makes one for the removed id; the other kinds write one node. */
    static int mirrored(ConfChange.Kind kind) {
        return kind == ConfChange.Kind.REMOVE ? 2 : 1;
    }

    void store(ApplyContext context, ConfState confState) {
        writeAuthRevision(context);
        change(context, ClusterRow.of(confState));
    }

    private void apply(ApplyContext context, ClusterEntry.MemberAttributes attributes) {
        Optional<ClusterMember> member = membership.member(attributes.memberId());
        if (member.isPresent()) {
            LOG.info("member published member={} name={} client_urls={}", MemberIds.hex(attributes.memberId()), attributes.name(), attributes.clientUrls());
            change(context, ClusterRow.of(member.get().withAttributes(attributes.name(), attributes.clientUrls())));
            // Every start logs such an entry, so a store that lacks the row gets it although its cluster version stays.
            membership.clusterVersion().ifPresent(version -> writeStorageVersion(context, version));
            context.ports().v2().mirrored(context, 1);
        } else {
            LOG.warn("attributes ignored, the id is not a member id={} removed={}", MemberIds.hex(attributes.memberId()),
                    membership.removed().contains(attributes.memberId()));
        }
    }

    /** As in etcd, the row follows the cluster version and is absent up to 3.5. The tools and servers of etcd read it from snapshots. */
    private static void writeStorageVersion(ApplyContext context, ClusterVersion version) {
        if (version.release().atLeast(Compat.V3_6)) {
            context.put(Bucket.META, ClusterRow.STORAGE_VERSION_KEY, ClusterRow.utf8(version.ofCluster().toString()));
        } else {
            context.delete(Bucket.META, ClusterRow.STORAGE_VERSION_KEY);
        }
    }

    static ClusterMember added(Membership membership, MemberJson.Context parsed) {
        return parsed.promotion() ? membership.member(parsed.member().id()).orElseThrow().promoted() : parsed.member();
    }

    /** An update is about URLs: etcd's proposers since 3.5.31 leave out whether the member is a learner, which must not promote it. */
    static ClusterMember updated(Membership membership, ClusterMember parsed) {
        ClusterMember before = membership.member(parsed.id()).orElseThrow();
        return new ClusterMember(parsed.id(), parsed.peerUrls(), before.learner(), before.name(), before.clientUrls());
    }

    private void remove(ApplyContext context, long id) {
        context.delete(Bucket.MEMBERS, ClusterRow.utf8(MemberIds.hex(id)));
        change(context, ClusterRow.ofRemoved(id));
    }

    private void change(ApplyContext context, ClusterRow row) {
        membership = row.addTo(membership);
        context.put(row.bucket(), row.key(), row.value());
    }

    /**
     * etcd makes this row when it makes the store, before any entry; it counts in Maintenance.Hash. No bundle owns the bucket yet, and the
     * first entry of every log is a configuration change, so it is written with that.
     */
    private void writeAuthRevision(ApplyContext context) {
        if (authRevisionMissing) {
            ClusterRow row = ClusterRow.FIRST_AUTH_REVISION;
            context.put(row.bucket(), row.key(), row.value());
            authRevisionMissing = false;
        }
    }

    private void checkVersion(ClusterVersion cluster) {
        boolean expected = membership.downgrade().target().filter(serverVersion::isSameMinorAs).isPresent();
        if (serverVersion.isOlderThan(cluster) && !expected) {
            throw new NewerClusterException("invalid downgrade; server version " + serverVersion
                    + " is lower than determined cluster version " + cluster, cluster.toString());
        }
    }

    /** Decides whether a committed configuration change has no effect. Every member decides alike, from the membership before the change. */
    static final class ConfChangeRules {
        private final long maxLearners;

        ConfChangeRules(long maxLearners) {
            this.maxLearners = maxLearners;
        }

        /** @param context the member as the change describes it; for a removal only the id */
        Optional<Refusal> refusal(Membership membership, Step step, MemberJson.Context context) {
            if (membership.removed().contains(step.nodeId())) {
                // etcd has an error of its own for it, which clients get as this one.
                return Optional.of(Refusals.MEMBER_NOT_FOUND);
            }
            Optional<ClusterMember> present = membership.member(step.nodeId());
            return switch (step.kind()) {
                case ADD_VOTER, ADD_LEARNER -> context.promotion() ? ofPromotion(present) : ofAddition(membership, context.member());
                case REMOVE -> ofAbsent(present).or(() -> ofLastVoter(membership, step.nodeId()));
                case UPDATE -> ofAbsent(present).or(() -> membership.otherUserOf(context.member().peerUrls(), step.nodeId())
                        .map(other -> Refusals.PEER_URLS_ALREADY_EXISTS));
            };
        }

        private Optional<Refusal> ofAddition(Membership membership, ClusterMember member) {
            if (membership.member(member.id()).isPresent()) {
                return Optional.of(Refusals.MEMBER_ID_ALREADY_EXIST);
            }
            if (membership.otherUserOf(member.peerUrls(), member.id()).isPresent()) {
                return Optional.of(Refusals.PEER_URLS_ALREADY_EXISTS);
            }
            boolean tooMany = member.learner() && membership.learners() >= maxLearners;
            return tooMany ? Optional.of(Refusals.TOO_MANY_LEARNER_MEMBERS_IN_CLUSTER) : Optional.empty();
        }

        /** Consensus cannot apply the removal of the last voter, which crashes every member of etcd. */
        static Optional<Refusal> ofLastVoter(Membership membership, long removedId) {
            List<ClusterMember> voters = membership.voters();
            return voters.size() == 1 && voters.getFirst().id() == removedId ? Optional.of(Refusals.NOT_ENOUGH_STARTED_MEMBERS) : Optional.empty();
        }

        private static Optional<Refusal> ofPromotion(Optional<ClusterMember> present) {
            return ofAbsent(present).or(() -> present.filter(member -> !member.learner())
                    .map(voter -> Refusals.CAN_ONLY_PROMOTE_A_LEARNER_MEMBER));
        }

        private static Optional<Refusal> ofAbsent(Optional<ClusterMember> present) {
            return present.isPresent() ? Optional.empty() : Optional.of(Refusals.MEMBER_NOT_FOUND);
        }
    }
}
