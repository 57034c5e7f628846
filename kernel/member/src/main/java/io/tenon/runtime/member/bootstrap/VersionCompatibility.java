package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.config.Compat;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.state.NewerClusterException;
import io.tenon.spi.transport.PeerVersion;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this server may join a running cluster: the cluster's version must be between 3.0 and the server's own, or one minor above while all
 * members report a downgrade.
 */
record VersionCompatibility(Compat compat, BlockingPeerCalls peerCalls) {
    private static final Logger LOG = LoggerFactory.getLogger(VersionCompatibility.class);
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int MAJOR = 3;

    /** Asks only the voters. A learner may lag for any length of time, and report a version from before a downgrade. */
    void check(List<ClusterMember> members) throws StartRefusedException {
        List<URI> bases = members.stream().filter(member -> !member.learner()).flatMap(member -> PeerAddresses.urls(member).stream()).toList();
        List<String> versions = peerCalls.askUntil(answers -> !answers.isEmpty(), bases, "/version", LIMIT).stream()
                .map(VersionCompatibility::version).toList();
        if (versions.isEmpty()) {
            throw new StartRefusedException("incompatible with current running cluster: none of its members reports a version: " + peerCalls.hint(bases));
        }
        int ownMinor = read(compat.serverVersion()).orElseThrow().minor();
        int most = versions.stream().flatMap(version -> read(version).stream()).anyMatch(version -> version.minor() > ownMinor) && downgrading(bases)
                ? ownMinor + 1 : ownMinor;
        for (String version : versions) {
            // A cluster that is just starting has not decided yet; this member will take part in that.
            if (!version.equals("not_decided") && read(version).filter(known -> known.major() == MAJOR && known.minor() <= most).isEmpty()) {
                String why = "incompatible with current running cluster: its version is " + version + ", this server speaks 3.0 to 3." + most;
                throw read(version).isEmpty() ? new StartRefusedException(why) : new StartRefusedException(why, new NewerClusterException(why, version));
            }
        }
    }

    /** An answer that is no JSON is returned as it is, for the refusal. */
    private static String version(BlockingPeerCalls.Response response) {
        String text = response.answer().body().toStringUtf8();
        try {
            return JsonFields.parse(text).text("etcdcluster");
        } catch (IllegalArgumentException unreadable) {
            return text;
        }
    }

    private boolean downgrading(List<URI> bases) {
        List<BlockingPeerCalls.Response> answers = peerCalls.ask(bases, "/downgrade/enabled", LIMIT);
        LOG.info("cluster has a newer version, members asked for a downgrade answers={}", answers.size());
        return !answers.isEmpty() && answers.stream().allMatch(response -> response.answer().body().toStringUtf8().strip().equals("true"));
    }

    private static Optional<PeerVersion> read(String version) {
        return PeerVersion.read(PeerVersion.Program.ETCD, version);
    }
}
