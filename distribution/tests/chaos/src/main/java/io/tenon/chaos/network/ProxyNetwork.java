package io.tenon.chaos.network;

import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Loopback, with a proxy before each member's peer port. Data sent over a cut connection arrives when it is healed. */
public final class ProxyNetwork implements ClusterNetwork {
    private final LinkStates links = new LinkStates();
    private final Map<String, PeerProxy> proxies = new ConcurrentHashMap<>();

    @Override
    public ServerAddresses join(String member) {
        ServerAddresses addresses = new ServerAddresses("127.0.0.1", FreePorts.next(), FreePorts.next(), FreePorts.next());
        proxies.put(member, new PeerProxy(member, addresses.advertisedPort(), addresses.peerPort(), links));
        return addresses;
    }

    @Override
    public void leave(String member) {
        PeerProxy proxy = proxies.remove(member);
        if (proxy != null) {
            try {
                proxy.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    @Override
    public List<String> prefix(String member) {
        return List.of();
    }

    @Override
    public void know(long memberId, String member) {
        links.know(memberId, member);
    }

    @Override
    public void cut(String from, String to) {
        links.cut(from, to);
    }

    @Override
    public void slow(String from, String to, int delayMillis) {
        links.slow(from, to, delayMillis);
    }

    @Override
    public void heal() {
        links.heal();
    }

    @Override
    public void close() {
        List.copyOf(proxies.keySet()).forEach(this::leave);
    }
}
