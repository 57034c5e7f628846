package io.tenon.cli.command;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import io.tenon.api.config.ManagingBundle;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Prepares the flags of a member with a {@link ManagingBundle}, whose command line all members share (ADR 52). */
final class ManagedFlags {
    private static final String HOST_NAME = "{hostname}";
    private static final String ADDRESS = "{address}";
    /** The flags whose values differ between members. */
    private static final List<String> OWN = List.of("name", "data-dir", "initial-advertise-peer-urls", "advertise-client-urls", "listen-peer-urls",
            "listen-client-urls");
    private static final List<String> DISCOVERY = List.of("discovery", "discovery-endpoints", "discovery-srv");

    private ManagedFlags() {
    }

    /** A value whose notation can be checked before it is known whether its placeholders are replaced. */
    static String withSampleHost(String value) {
        return value.replace(HOST_NAME, "localhost").replace(ADDRESS, "127.0.0.1");
    }

    /**
     * Replaces the placeholders. Does nothing without such a bundle.
     *
     * @throws BadFlagException another flag contradicts it, or the host has no name or address
     */
    static void complete(Map<String, String> flags) {
        ManagingBundle.of(flags).ifPresent(bundle -> complete(flags, bundle));
    }

    private static void complete(Map<String, String> flags, ManagingBundle bundle) {
        DISCOVERY.stream().filter(flag -> !flags.getOrDefault(flag, "").isEmpty()).findFirst().ifPresent(flag -> {
            throw bundle.conflictWith(flag);
        });
        if (Flags.isOn(flags, "force-new-cluster")) {
            throw BadFlagException.refused("--force-new-cluster with --" + bundle.flag() + " would split the cluster at every start; instead, create the "
                    + "empty file force-new-cluster in the data directory of one member, and restart that member");
        }
        if (!flags.containsKey("initial-advertise-peer-urls")) {
            throw BadFlagException.refused("--" + bundle.flag() + " needs --initial-advertise-peer-urls, such as http://" + HOST_NAME + ":2380");
        }
        // A name that has gone means that its peer has left. The JDK reads this setting once, before its first lookup.
        System.setProperty("sun.net.inetaddr.stale.ttl", "0");
        if (flags.putIfAbsent("name", HOST_NAME) == null) {
            // The default directory follows the name, and a node that gets the flag later has its data in this one.
            flags.putIfAbsent("data-dir", "default.etcd");
        }
        for (String flag : OWN) {
            flags.computeIfPresent(flag, (_, value) -> value.contains(HOST_NAME) ? value.replace(HOST_NAME, hostName()) : value);
            flags.computeIfPresent(flag, (_, value) -> value.contains(ADDRESS) ? value.replace(ADDRESS, address()) : value);
        }
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException unreadable) {
            throw BadFlagException.refused("cannot read the host name for " + HOST_NAME + ": " + unreadable);
        }
    }

    private static String address() {
        try {
            InetAddress address = InetAddress.getByName(hostName());
            return address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
        } catch (UnknownHostException unknown) {
            throw BadFlagException.refused("the host name has no address for " + ADDRESS + ": " + unknown.getMessage());
        }
    }
}
