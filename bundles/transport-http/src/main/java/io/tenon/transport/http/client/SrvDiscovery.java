package io.tenon.transport.http.client;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.tls.DnsResolver;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * {@code --discovery-srv}: the members of a new cluster are the targets of {@code _etcd-server-ssl._tcp} (https) and
 * {@code _etcd-server._tcp} (http) in a domain. The one at this member's advertised address is this member; the others get numbers as names,
 * which only this member uses.
 */
public final class SrvDiscovery {
    private static final String DOMAIN = "discovery-srv";
    private static final String SUFFIX = "discovery-srv-name";

    private final DnsResolver records;
    private final UnaryOperator<String> resolve;

    /** @param resolve from a host name to its address, or to the name itself when it has none */
    public SrvDiscovery(DnsResolver records, UnaryOperator<String> resolve) {
        this.records = records;
        this.resolve = resolve;
    }

    /** True if the flags ask for SRV discovery. */
    public static boolean isAskedFor(NodeConfig config) {
        return !config.text(DOMAIN).isEmpty();
    }

    /**
     * The same configuration, with the discovered members as its initial cluster. Blocks on the network.
     *
     * @throws BadFlagException nothing was found
     */
    public NodeConfig discover(NodeConfig config) {
        Map<String, String> flags = new HashMap<>(config.flags());
        flags.put("initial-cluster", initialCluster(config));
        flags.put(DOMAIN, "");
        flags.put(SUFFIX, "");
        return Flags.parse(flags);
    }

    private String initialCluster(NodeConfig config) {
        String domain = config.text(DOMAIN);
        String suffix = config.text(SUFFIX);
        String ending = suffix.isEmpty() ? "" : "-" + suffix;
        Set<String> own = config.urls().initialAdvertisePeer().stream().map(url -> UrlAddress.resolved(url, resolve)).collect(Collectors.toSet());
        List<String> failures = new ArrayList<>();
        List<URI> found = new ArrayList<>();
        found.addAll(urls("https", "etcd-server-ssl" + ending, domain, failures));
        found.addAll(urls("http", "etcd-server" + ending, domain, failures));
        if (found.isEmpty()) {
            throw BadFlagException.refused("no members found for --discovery-srv " + domain + ": " + String.join("; ", failures));
        }
        List<String> members = new ArrayList<>();
        int number = 0;
        for (URI url : found) {
            boolean self = own.contains(UrlAddress.resolved(url, resolve));
            members.add((self ? config.name() : String.valueOf(number++)) + "=" + url);
        }
        return String.join(",", members);
    }

    private List<URI> urls(String scheme, String service, String domain, List<String> failures) {
        try {
            return records.services("_" + service + "._tcp." + domain).stream()
                    .map(target -> URI.create(scheme + "://" + target.host() + ":" + target.port())).toList();
        } catch (IOException | IllegalArgumentException failure) {
            failures.add("error querying DNS SRV records for _" + service + "._tcp." + domain + ": " + failure.getMessage());
            return List.of();
        }
    }
}
