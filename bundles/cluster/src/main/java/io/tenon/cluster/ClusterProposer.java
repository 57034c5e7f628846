package io.tenon.cluster;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.wire.etcdserverpb.EmptyResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes this member's entries about the cluster: its own attributes once after each start, and, while it leads, the cluster's version,
 * after asking all servers for theirs. In a fresh log the attributes come first, as in etcd's. One proposal is in flight at a time. Called on the apply loop.
 */
final class ClusterProposer {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterProposer.class);
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();
    /** How often a leader asks for versions, unless a downgrade has to be checked more often. */
    private static final long LONGEST_PERIOD_NANOS = Duration.ofSeconds(4).toNanos();

    private final Proposals proposals;
    private final PeerCalls calls;
    private final PeerLinks links;
    private final Compat compat;
    private final VersionRules rules;
    private final String name;
    private final List<String> clientUrls;
    private final long periodNanos;
    private final long downgradeCheckNanos;
    private boolean published;
    private boolean underway;
    /** Set when a proposal was refused, until the next tick turns it into a time for the retry. */
    private boolean refused;
    private Optional<Long> retryAtNanos = Optional.empty();
    /** The term in which versions were asked for, and when they are to be asked for again. */
    private long polledTerm;
    private long pollAtNanos;
    /** Until then a downgrade is not ended, even if it is done. */
    private Optional<Long> downgradeCheckAtNanos = Optional.empty();
    private Optional<VersionPoll> poll = Optional.empty();
    /** The entry that the last round led to, until it is proposed. */
    private Optional<Decided> decided = Optional.empty();
    /** Asks for the versions that decide the form of the attributes, anew for each attempt. */
    private Optional<VersionPoll> formPoll = Optional.empty();

    private record Decided(ClusterEntry entry, EntryForm form) {
    }

    ClusterProposer(Proposals proposals, PeerCalls calls, PeerLinks links, NodeConfig config) {
        this.proposals = proposals;
        this.calls = calls;
        this.links = links;
        compat = config.compat();
        rules = new VersionRules(compat);
        name = config.name();
        clientUrls = config.urls().advertiseClient().stream().map(URI::toString).toList();
        downgradeCheckNanos = MembershipChoice.of(config.flags()).downgradeCheck().toNanos();
        periodNanos = Math.min(LONGEST_PERIOD_NANOS, downgradeCheckNanos);
    }

    /** True when the attributes of this start are in the log. */
    boolean published() {
        return published;
    }

    /** An older version of this bundle has published for this start. */
    void alreadyPublished() {
        published = true;
    }

    /**
     * @param applied of the last applied entry
     * @param header  the ids of this member, and the newest term
     */
    void tick(Membership membership, LogMark applied, ResponseHeader header, long nowNanos) {
        if (refused) {
            refused = false;
            retryAtNanos = Optional.of(nowNanos + RETRY_NANOS);
        }
        if (proposals.leader() == 0) {
            formPoll = Optional.empty();
            return;
        }
        if (proposals.leader() == header.getMemberId()) {
            askForVersions(membership, applied, header, nowNanos);
        } else {
            poll = Optional.empty();
            decided = Optional.empty();
        }
        if (!underway && retryAtNanos.filter(at -> nowNanos - at < 0).isEmpty()) {
            retryAtNanos = Optional.empty();
            next(membership, header.getMemberId(), nowNanos).ifPresent(this::propose);
        }
    }

    private Optional<Decided> next(Membership membership, long self, long nowNanos) {
        Optional<ClusterMember> member = membership.member(self);
        if (!published) {
            // A member that joins is not in its own membership before it has applied the change that added it.
            return member.flatMap(known -> formOfAttributes(membership, self, nowNanos))
                    .map(form -> new Decided(new ClusterEntry.MemberAttributes(self, name, clientUrls), form));
        }
        Optional<Decided> now = decided;
        decided = Optional.empty();
        return now;
    }

    /** Empty while the other members are being asked. */
    private Optional<EntryForm> formOfAttributes(Membership membership, long self, long nowNanos) {
        List<Long> others = othersOf(membership, self);
        Optional<EntryForm> form = EntryForm.withoutAsking(membership, others, links);
        if (form.isEmpty()) {
            formPoll = formPoll.or(() -> Optional.of(VersionPoll.begin(calls, membership.others(self), nowNanos)));
            form = formPoll.filter(asked -> asked.isOver(nowNanos)).map(asked -> EntryForm.of(membership, others, links, asked.answers()));
        }
        if (form.isPresent()) {
            formPoll = Optional.empty();
        }
        return form;
    }

    private static List<Long> othersOf(Membership membership, long self) {
        return membership.others(self).stream().map(ClusterMember::id).toList();
    }

    /** With the first entry of a term that is applied, then every few seconds. Entries applied since may have changed the result. */
    private void askForVersions(Membership membership, LogMark applied, ResponseHeader header, long nowNanos) {
        boolean first = polledTerm != header.getRaftTerm() && applied.term() == header.getRaftTerm();
        boolean again = polledTerm == header.getRaftTerm() && nowNanos - pollAtNanos >= 0;
        boolean known = membership.member(header.getMemberId()).isPresent();
        if (known && poll.isEmpty() && (first || again) && !underway) {
            polledTerm = header.getRaftTerm();
            pollAtNanos = nowNanos + periodNanos;
            poll = Optional.of(VersionPoll.begin(calls, membership.others(header.getMemberId()), nowNanos));
        }
        if (poll.isPresent() && poll.get().isOver(nowNanos)) {
            List<Optional<ClusterVersion>> versions = new ArrayList<>(poll.get().versions());
            versions.add(Optional.of(ClusterVersion.of(compat.serverVersion())));
            EntryForm form = EntryForm.of(membership, othersOf(membership, header.getMemberId()), links, poll.get().answers());
            decided = rules.next(membership, versions).filter(entry -> !(entry instanceof ClusterEntry.DowngradeSet) || looksAtDowngrade(nowNanos))
                    .map(entry -> new Decided(entry, form));
            poll = Optional.empty();
        }
    }

    /** True in the round of versions that is nearest to the configured time. */
    private boolean looksAtDowngrade(long nowNanos) {
        if (downgradeCheckAtNanos.filter(at -> nowNanos - at < 0).isPresent()) {
            return false;
        }
        downgradeCheckAtNanos = Optional.of(nowNanos + downgradeCheckNanos - periodNanos);
        return true;
    }

    private void propose(Decided next) {
        underway = true;
        ClusterEntry entry = next.entry();
        InternalRaftRequest request = entry.proposal(next.form(), proposals.nextId());
        Reply<EmptyResponse> reply = reply(entry);
        switch (entry) {
            case ClusterEntry.MemberAttributes attributes -> proposals.propose(request, reply);
            case ClusterEntry.Version version -> proposals.proposeWhileLeading(request, reply);
            case ClusterEntry.DowngradeSet downgrade -> proposals.proposeWhileLeading(request, reply);
        }
    }

    private Reply<EmptyResponse> reply(ClusterEntry entry) {
        return Reply.of(answer -> {
            underway = false;
            published |= entry instanceof ClusterEntry.MemberAttributes;
        }, refusal -> {
            if (!refusal.equals(Refusals.SERVER_STOPPED)) {
                LOG.warn("proposal about the cluster refused, will try again entry={} reason=\"{}\"", entry, refusal.text());
            }
            underway = false;
            refused = true;
        });
    }

    /**
     * Derives the cluster version: the lowest version of all servers, without its patch number. A downgrade ends when every server has the target
     * version.
     */
    static final class VersionRules {
        /** The version of a cluster before its members know one another. */
        private static final ClusterVersion LOWEST = new ClusterVersion(3, 0, 0);

        private final Compat compat;

        VersionRules(Compat compat) {
            this.compat = compat;
        }

        /**
         * The entry to propose, if there is one.
         *
         * @param servers the version of every member's server, empty for one that did not answer
         */
        Optional<ClusterEntry> next(Membership membership, List<Optional<ClusterVersion>> servers) {
            Optional<ClusterVersion> lowest = servers.stream().allMatch(Optional::isPresent)
                    ? servers.stream().map(Optional::orElseThrow).map(ClusterVersion::ofCluster).min(Comparator.naturalOrder()) : Optional.empty();
            if (membership.clusterVersion().isEmpty()) {
                return Optional.of(new ClusterEntry.Version(lowest.orElse(LOWEST)));
            }
            if (lowest.isEmpty()) {
                return Optional.empty();
            }
            ClusterVersion current = membership.clusterVersion().get();
            if (membership.downgrade().target().isEmpty()) {
                return raised(current, lowest.get());
            }
            ClusterVersion target = membership.downgrade().target().get();
            Optional<ClusterEntry> step = compat.atLeast(Compat.V3_6) ? ahead(current, lowest.get(), target) : behind(current, lowest.get(), target);
            boolean done = servers.stream().allMatch(server -> server.orElseThrow().isSameMinorAs(target));
            return step.or(() -> done ? Optional.of(new ClusterEntry.DowngradeSet(Membership.Downgrade.NONE)) : Optional.empty());
        }

        private static Optional<ClusterEntry> raised(ClusterVersion current, ClusterVersion lowest) {
            return current.compareTo(lowest) < 0 ? Optional.of(new ClusterEntry.Version(lowest)) : Optional.empty();
        }

        /** During a downgrade, 3.5 lowers the cluster version after the servers, by one minor version. */
        private static Optional<ClusterEntry> behind(ClusterVersion current, ClusterVersion lowest, ClusterVersion target) {
            return lowest.equals(target) && target.equals(current.oneMinorLower()) ? Optional.of(new ClusterEntry.Version(target)) : raised(current, lowest);
        }

        /**
         * During a downgrade, 3.6 lowers the cluster version before the servers. A server that was restarted early may have the target version already;
         * the cluster version must follow it, or that server could not start again.
         */
        private static Optional<ClusterEntry> ahead(ClusterVersion current, ClusterVersion lowest, ClusterVersion target) {
            boolean valid = target.equals(current.oneMinorLower()) && (target.equals(lowest.oneMinorLower()) || target.equals(lowest));
            return valid ? Optional.of(new ClusterEntry.Version(target)) : Optional.empty();
        }
    }
}
