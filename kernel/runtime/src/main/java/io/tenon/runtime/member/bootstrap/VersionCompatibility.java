package io.tenon.runtime.member.bootstrap;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonReader;
import io.tenon.api.config.Compat;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.spi.state.NewerClusterException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether this server may join a running cluster: the cluster's version must be between 3.0 and the server's own, or one minor above while all
 * members report a downgrade.
 */
final class VersionCompatibility {
    private static final Logger LOG = LoggerFactory.getLogger(VersionCompatibility.class);
    private static final Duration LIMIT = Duration.ofSeconds(5);
    /** A new JVM on a busy machine may need all of the limit for its TLS handshakes. A longer limit would delay each join beside a silent peer. */
    private static final int MAX_ATTEMPTS = 2;
    private static final int MAJOR = 3;

    private final int ownMinor;
    private final BlockingPeerCalls peerCalls;

    VersionCompatibility(Compat compat, BlockingPeerCalls peerCalls) {
        ownMinor = minor(compat.serverVersion());
        this.peerCalls = peerCalls;
    }

    void check(List<ClusterMember> members) throws StartRefusedException {
        List<URI> bases = members.stream().flatMap(member -> PeerAddresses.urls(member).stream()).toList();
        List<String> versions = new ArrayList<>();
        for (int attempt = 0; attempt < MAX_ATTEMPTS && versions.isEmpty() && !peerCalls.givenUp(); attempt++) {
            for (BlockingPeerCalls.Response response : peerCalls.ask(bases, "/version", LIMIT)) {
                versions.add(version(response));
            }
        }
        if (versions.isEmpty()) {
            throw new StartRefusedException("incompatible with current running cluster: none of its members reports a version");
        }
        int most = versions.stream().anyMatch(version -> minor(version) > ownMinor) && downgrading(bases) ? ownMinor + 1 : ownMinor;
        for (String version : versions) {
            // A cluster that is just starting has not decided yet; this member will take part in that.
            if (!version.equals("not_decided") && (major(version) != MAJOR || minor(version) > most)) {
                String why = "incompatible with current running cluster: its version is " + version + ", this server speaks 3.0 to 3." + most;
                throw part(version, 1) == Integer.MAX_VALUE ? new StartRefusedException(why)
                        : new StartRefusedException(why, new NewerClusterException(why, version));
            }
        }
    }

    /** A text that is no version counts as newer than all versions. */
    private static String version(BlockingPeerCalls.Response response) {
        String text = response.answer().body().toStringUtf8();
        try {
            return JsonReader.object(text).text("etcdcluster");
        } catch (IllegalArgumentException unreadable) {
            return text;
        }
    }

    private boolean downgrading(List<URI> bases) {
        List<BlockingPeerCalls.Response> answers = peerCalls.ask(bases, "/downgrade/enabled", LIMIT);
        LOG.info("cluster has a newer version, members asked for a downgrade answers={}", answers.size());
        return !answers.isEmpty() && answers.stream().allMatch(response -> response.answer().body().toStringUtf8().strip().equals("true"));
    }

    private static int major(String version) {
        return part(version, 0);
    }

    private static int minor(String version) {
        return part(version, 1);
    }

    /** An unreadable part counts as the highest number. */
    private static int part(String version, int at) {
        String[] parts = version.split("\\.");
        try {
            return parts.length > at ? Integer.parseInt(parts[at]) : Integer.MAX_VALUE;
        } catch (NumberFormatException unreadable) {
            return Integer.MAX_VALUE;
        }
    }
}
