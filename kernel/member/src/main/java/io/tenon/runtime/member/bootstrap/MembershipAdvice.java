package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.peer.PeerAddresses;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The messages of a member whose data directory or flags do not fit its membership, each with the commands that repair it. Where etcd has a text
 * for the same event, the message contains it, because scripts search the log for it.
 */
public record MembershipAdvice(NodeConfig config) {
    /** etcd's text. */
    static final String REMOVED = "the member has been permanently removed from the cluster";

    /** The member has no log, and the cluster knows that it has run. */
    String dataLost(ClusterMember self) {
        String id = MemberIds.hex(self.id());
        return "member " + id + " has already been bootstrapped, but " + DataDirectory.of(config).wal() + " has no log. If a volume is not mounted, or "
                + "--data-dir or --wal-dir is wrong, correct that. Otherwise its data is lost, and its vote could undo acknowledged writes, so replace it: "
                + "etcdctl member remove " + id + "; " + addition(self.learner() ? " --learner" : "") + ". If the cluster has no quorum for that, see "
                + "\"tenon util recover\" and --"
                + FirstStart.REJOIN_FLAG + " in docs/recovery.md";
    }

    /** The member has no log, and its flags give it an id that the running cluster has removed. */
    String removedWithoutData(long id) {
        return "member " + MemberIds.hex(id) + " has already been bootstrapped, and " + REMOVED + ". Add it again: " + additionInUnknownRole();
    }

    /** The member would bootstrap a cluster, although a running one waits for it. */
    String addedButNew(long clusterId, ClusterMember added) {
        return "the running cluster " + MemberIds.hex(clusterId) + " has added this member as " + MemberIds.hex(added.id())
                + ", but --initial-cluster-state is new: start with --initial-cluster-state existing";
    }

    /**
     * The data directory is that of a removed member.
     *
     * @param reason says that the member was removed
     */
    public String removed(String reason) {
        String remedy = ForceNewCluster.isAskedFor(config)
                ? "--force-new-cluster cannot use the data-dir of a removed member. To make a cluster from its data: tenon util snapshot save FILE --data-dir "
                        + config.dataDirectory() + config.walDirectory().map(wal -> " --wal-dir " + wal).orElse("")
                        + "; tenon util snapshot restore FILE --data-dir NEW"
                : "data-dir used by this member must be removed. To join again (skip the first step if the member was added again): " + additionInUnknownRole();
        return reason + "; " + remedy;
    }

    /** A removed member does not know whether it had a vote. Adding a voter by mistake stops a cluster of one member until the new one runs. */
    private String additionInUnknownRole() {
        return addition(" --learner") + "; if it is to vote: etcdctl member promote ID. If the cluster has too many learners, a learner has to wait "
                + "for a free place; only a member that is to vote may be added without --learner, and only beside two or more voters, because a single "
                + "voter would stop serving until this member runs";
    }

    private String addition(String options) {
        return "etcdctl member add " + config.name() + options + " --peer-urls " + advertised() + "; move " + config.dataDirectory()
                + config.walDirectory().map(wal -> " and " + wal).orElse("")
                + " away; start with --initial-cluster-state existing and the --initial-cluster that etcdctl printed";
    }

    /**
     * Compares the flags with the peer URLs that the cluster has for this member. May block on the system's resolver.
     *
     * @return a warning if they differ
     */
    public Optional<String> changedPeerUrls(ClusterMember self) {
        if (JoiningMember.areSame(self.peerUrls(), config.urls().initialAdvertisePeer()) || isAdvertisedByDefault() && listensOnPortOf(self)) {
            return Optional.empty();
        }
        // A restore ignores the configuration file. Without flags it makes a cluster of one member with the default URL.
        String restored = config.bootstrap().initialCluster().size() > 1 && self.peerUrls().contains(defaultUrl())
                ? "If these data were restored from a snapshot without --name, --initial-cluster and --initial-advertise-peer-urls, this member is a "
                        + "cluster of its own: stop it, and restore again with these flags. " : "";
        return Optional.of("the cluster has the peer URLs " + String.join(",", self.peerUrls()) + " for this member, and other members connect only to "
                + "these. Flags do not change them. " + restored + "If the member has moved: etcdctl member update " + MemberIds.hex(self.id())
                + " --peer-urls " + advertised());
    }

    /** A restart does not need the flag, so its default says nothing about the member's address. */
    private boolean isAdvertisedByDefault() {
        return urls().equals(defaultUrl());
    }

    private static String defaultUrl() {
        return FlagTable.find("initial-advertise-peer-urls").orElseThrow().defaultValue();
    }

    private boolean listensOnPortOf(ClusterMember self) {
        return ports(PeerAddresses.urls(self)).stream().anyMatch(ports(config.urls().listenPeer())::contains);
    }

    private static List<Integer> ports(List<URI> urls) {
        return urls.stream().map(UrlAddress::of).flatMap(Optional::stream).map(UrlAddress::port).toList();
    }

    private String advertised() {
        return isAdvertisedByDefault() ? "URL" : urls();
    }

    private String urls() {
        return config.urls().initialAdvertisePeer().stream().map(URI::toString).collect(Collectors.joining(","));
    }
}
