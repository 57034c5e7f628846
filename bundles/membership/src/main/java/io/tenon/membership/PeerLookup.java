package io.tenon.membership;

import io.tenon.api.config.PeersChoice;
import io.tenon.api.config.SmallTextFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.membership.rules.PeerList;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/** Finds the list of peers that {@code --tenon-peers} describes. Used by one thread, which may block. */
final class PeerLookup {
    private static final String TYPE = "SRV";
    private static final int PORT_FIELD = 2;
    private static final int TARGET_FIELD = 3;

    private final PeersChoice choice;
    private final String dnsServer;
    private List<String> lastUrls = List.of();

    /** @param dnsServer for SRV records, as the JDK's DNS provider wants it; {@code dns:} for those of the system */
    PeerLookup(PeersChoice choice, String dnsServer) {
        this.choice = choice;
        this.dnsServer = dnsServer;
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
        } catch (IOException | NamingException | IllegalArgumentException failure) {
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

    @SuppressWarnings("BanJNDI") // DNS answers text, not objects.
    private String targets(String name) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>(Map.of(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL, dnsServer, "com.sun.jndi.dns.timeout.retries", "2"));
        // The JDK looks for its DNS provider through this loader. That of a bundle does not find it.
        Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
        InitialDirContext dns = new InitialDirContext(environment);
        try {
            Attribute records = dns.getAttributes(name, new String[] {TYPE}).get(TYPE);
            List<String> targets = new ArrayList<>();
            for (int at = 0; records != null && at < records.size(); at++) {
                String[] fields = String.valueOf(records.get(at)).split(" ", -1);
                targets.add(fields.length > TARGET_FIELD ? fields[TARGET_FIELD] + ":" + fields[PORT_FIELD] : "");
            }
            return String.join(",", targets);
        } finally {
            dns.close();
        }
    }
}
