package io.tenon.spi.transport;

import io.tenon.api.Reply;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An endpoint of a peer port beside Raft: members, version, leases, hashes. Bundles register it as a service, and every transport with a peer
 * port serves all of them. While the bundle of a path is replaced, the answer is 503, on which peers retry. A path that never had an
 * endpoint, and is none of etcd's, is answered 404 as Go's server does.
 */
@ConsumerType
public interface PeerEndpoint {
    /**
     * Every member answers a GET of this path with one line for each flag that is set and asks for a protection: its name, without the value. Before it can,
     * the answer is 503, so 404 means a member of etcd or of a release before 0.5.0.
     */
    String PROTECTIONS_PATH = "/tenon/protections";

    /** Exact paths, or prefixes that end in {@code /}; the longest that matches wins. Fixed. */
    List<String> paths();

    /** Longest body it reads; more is answered 413. Fixed. */
    int mostBodyBytes();

    /** Answers one request; returns at once. On a thread of the transport; a refusal is answered 503 with its text. */
    void handle(PeerRequest request, Reply<PeerAnswer> reply);
}
