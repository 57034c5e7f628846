package io.tenon.chaos.network;

import io.tenon.servers.ServerAddresses;
import java.util.List;

/** Loopback without proxies, for tests that have no network faults: a proxy costs processor time for each message between members. */
public final class DirectNetwork implements ClusterNetwork {

    @Override
    public ServerAddresses join(String member) {
        return ServerAddresses.loopback();
    }

    @Override
    public void leave(String member) {
        // The member's own process had its ports.
    }

    @Override
    public List<String> prefix(String member) {
        return List.of();
    }

    @Override
    public void know(long memberId, String member) {
        // Only a proxy needs the sender of a request.
    }

    @Override
    public void cut(String from, String to) {
        throw new UnsupportedOperationException("a direct connection cannot be cut");
    }

    @Override
    public void slow(String from, String to, int delayMillis) {
        throw new UnsupportedOperationException("a direct connection cannot be slowed down");
    }

    @Override
    public void heal() {
        // No connection is ever cut.
    }

    @Override
    public void close() {
        // This network has no resources.
    }
}
