package io.tenon.tls;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Looks up the DNS records that {@link InetAddress} does not offer. Any thread may call it, and each call blocks. It is in this library because
 * the admission of peers needs it, and a library cannot call the kernel (ADR 62).
 *
 * @param server       {@link #SYSTEM_SERVERS}, or one server as {@code dns://host:port}
 * @param firstTimeout how long the first attempt waits for each server; it doubles with each further attempt
 * @param attempts     how often each server is asked at most
 */
public record DnsResolver(String server, Duration firstTimeout, int attempts) {
    /** The name servers that this machine is configured with. */
    public static final String SYSTEM_SERVERS = "dns:";
    private static final Duration START_FIRST_TIMEOUT = Duration.ofSeconds(1);
    private static final int START_ATTEMPTS = 4;

    /** The fields of an SRV record are priority, weight, port and target (RFC 2782). */
    private static final int SRV_FIELDS = 4;
    private static final int PORT_FIELD = 2;
    private static final int TARGET_FIELD = 3;

    public DnsResolver {
        if (firstTimeout.toMillis() < 1 || firstTimeout.toMillis() > Integer.MAX_VALUE || attempts < 1) {
            throw new IllegalArgumentException("a DNS lookup needs a timeout and at least one attempt, not " + firstTimeout + " and " + attempts);
        }
    }

    /** Asks the name servers of this machine. A start can wait for them: each gets 15 seconds in all. */
    public static DnsResolver forStart() {
        return new DnsResolver(SYSTEM_SERVERS, START_FIRST_TIMEOUT, START_ATTEMPTS);
    }

    /** The target of an SRV record. The host has no final dot. */
    public record Target(String host, int port) {
    }

    /**
     * Returns the targets of the SRV records of a name such as {@code _etcd-server._tcp.example.com}, in the order of the answer; at least one.
     *
     * @throws IOException the name has no such records, or no server answers
     */
    public List<Target> services(String name) throws IOException {
        List<Target> targets = new ArrayList<>();
        for (String record : lookUp(name, "SRV")) {
            String[] fields = record.split(" ", -1);
            if (fields.length != SRV_FIELDS || !fields[PORT_FIELD].matches("[0-9]{1,5}")) {
                throw new IOException("record cannot be read: " + record);
            }
            targets.add(new Target(withoutFinalDot(fields[TARGET_FIELD]), Integer.parseInt(fields[PORT_FIELD])));
        }
        return targets;
    }

    /**
     * Returns all names of an address, from its PTR records and without a final dot; at least one.
     *
     * @throws IOException the address has no such records, or no server answers
     */
    public List<String> names(InetAddress address) throws IOException {
        return lookUp(reverseName(address), "PTR").stream().map(DnsResolver::withoutFinalDot).toList();
    }

    @SuppressWarnings("BanJNDI") // DNS answers text, not objects.
    private List<String> lookUp(String name, String type) throws IOException {
        Hashtable<String, String> environment = new Hashtable<>(Map.of(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL, server, "com.sun.jndi.dns.timeout.initial", Long.toString(firstTimeout.toMillis()),
                "com.sun.jndi.dns.timeout.retries", Integer.toString(attempts)));
        try {
            var context = new InitialDirContext(environment);
            try {
                Attribute records = context.getAttributes(name, new String[] {type}).get(type);
                if (records == null) {
                    throw new IOException("no " + type + " records");
                }
                List<String> texts = new ArrayList<>();
                for (int at = 0; at < records.size(); at++) {
                    texts.add(String.valueOf(records.get(at)));
                }
                return texts;
            } finally {
                context.close();
            }
        } catch (NamingException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private static String withoutFinalDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** The name below which DNS keeps the names of an address. */
    private static String reverseName(InetAddress address) {
        byte[] bytes = address.getAddress();
        StringBuilder name = new StringBuilder();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (address instanceof Inet4Address) {
                name.append(bytes[i] & 0xff).append('.');
            } else {
                name.append(Integer.toHexString(bytes[i] & 0xf)).append('.').append(Integer.toHexString(bytes[i] >> 4 & 0xf)).append('.');
            }
        }
        return name.append(address instanceof Inet4Address ? "in-addr.arpa" : "ip6.arpa").toString();
    }
}
