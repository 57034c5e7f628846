package io.tenon.membership;

import io.tenon.api.config.SmallTextFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.membership.rules.PeerList;
import io.tenon.membership.rules.PeersChoice;
import io.tenon.tls.DnsResolver;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the list of peers that {@code --tenon-peers} describes. Used by one thread, which may block. */
final class PeerLookup {
    private static final Duration DNS_FIRST_TIMEOUT = Duration.ofSeconds(1);
    private static final int DNS_ATTEMPTS = 2;

    private final PeersChoice choice;
    private final DnsResolver dns;
    private List<String> lastUrls = List.of();

    /** @param dnsServer for SRV records, as {@link DnsResolver} takes it */
    PeerLookup(PeersChoice choice, String dnsServer) {
        this.choice = choice;
        dns = new DnsResolver(dnsServer, DNS_FIRST_TIMEOUT, DNS_ATTEMPTS);
    }

    /** After a failure the list is incomplete, and has the earlier peers, which may still answer. */
    PeerList read() {
        try {
            lastUrls = switch (choice.source()) {
                case PeersChoice.Listed(List<String> urls) -> urls;
                case PeersChoice.ListFile(Path path) -> choice.parse(SmallTextFile.read(path));
                case PeersChoice.Addresses(String name) -> choice.parse(addresses(name));
                case PeersChoice.Services(String name) -> choice.parse(targets(name));
            };
        } catch (IOException | IllegalArgumentException failure) {
            return new PeerList(lastUrls, "cannot read it: " + failure.getMessage());
        }
        boolean complete = choice.size() == 0 || choice.size() == lastUrls.size();
        return new PeerList(lastUrls, complete ? "" : "it has " + lastUrls.size() + " peers, and --tenon-cluster-size is " + choice.size());
    }

    /** A name may have an address of each family for one peer, so only those of this member's family count. */
    private String addresses(String name) throws IOException {
        boolean ipv6 = UrlAddress.host(choice.own()).contains(":");
        return Stream.of(InetAddress.getAllByName(name)).filter(address -> address instanceof Inet6Address == ipv6)
                .map(address -> ipv6 ? "[" + address.getHostAddress() + "]" : address.getHostAddress()).collect(Collectors.joining(","));
    }

    private String targets(String name) throws IOException {
        return dns.services(name).stream().map(target -> target.host() + ":" + target.port()).collect(Collectors.joining(","));
    }
}
