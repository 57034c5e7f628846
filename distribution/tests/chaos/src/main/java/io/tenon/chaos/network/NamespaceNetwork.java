package io.tenon.chaos.network;

import io.tenon.chaos.machine.SystemCommand;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A network namespace for each member, joined by a bridge in the namespace of this process, which has no way out. Packets from a member
 * are filtered, and packets to it are delayed, at this process's end of its cable. So a cut connection loses packets silently: connections stay
 * open, and the kernels retransmit lost packets, after some seconds with pauses of seconds.
 */
public final class NamespaceNetwork implements ClusterNetwork {
    /** The address at which members reach the servers beside this process. */
    public static final String OWN_HOST = "10.173.0.1";

    private static final String BRIDGE = "chaos";
    private static final String OWN_ADDRESS = OWN_HOST + "/16";
    /** The preference of the filters that delay packets, which come after those that cut connections. */
    private static final int DELAY_PREFERENCE = 60_000;
    /** The interface that swallows packets: no member uses an address behind it. */
    private static final String SINK = "sink";
    private static final int IN_A_ROW = 250;
    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    /** With this length, a queue of full-size packets has about the wanted delay. */
    private static final int QUEUE_PACKETS = 10;
    private static final int PACKET_KBIT = 12;
    private static final int FASTEST_KBIT = 4_000;

    private final Map<String, Attachment> places = new TreeMap<>();
    private final Set<String> cut = new TreeSet<>();
    private final Set<String> slow = new TreeSet<>();
    private int joined;
    private boolean delayed;

    /** @param holder process that keeps the namespace while no member runs */
    private record Attachment(int number, Process holder) {

        String host() {
            return "10.173." + (1 + number / IN_A_ROW) + "." + (1 + number % IN_A_ROW);
        }

        /** This process's end of the cable. */
        String cable() {
            return "v" + number;
        }

        String namespace() {
            return "--net=/proc/" + holder.pid() + "/ns/net";
        }
    }

    /** For a process that is alone in its network namespace. */
    public NamespaceNetwork() {
        SystemCommand.feed(String.format("""
                link set lo up
                link add name %1$s type bridge
                address add %2$s dev %1$s
                link set %1$s up
                link add name %3$s type veth peer name %3$s-end
                link set %3$s up
                link set %3$s-end up
                """, BRIDGE, OWN_ADDRESS, SINK), "ip", "-batch", "-");
    }

    @Override
    public ServerAddresses join(String member) {
        Attachment attachment = new Attachment(++joined, holder());
        places.put(member, attachment);
        SystemCommand.feed(String.format("""
                link add name %1$s type veth peer name eth0 netns %2$d
                link set %1$s master %3$s up
                """, attachment.cable(), attachment.holder().pid(), BRIDGE), "ip", "-batch", "-");
        SystemCommand.feed(String.format("""
                link set lo up
                address add %s/16 dev eth0
                link set eth0 up
                """, attachment.host()), "nsenter", attachment.namespace(), "ip", "-batch", "-");
        SystemCommand.run("tc", "qdisc", "add", "dev", attachment.cable(), "ingress");
        return new ServerAddresses(attachment.host(), CLIENT_PORT, PEER_PORT, PEER_PORT);
    }

    /** Delays all packets between the present members by this time, from now on. Call it once. */
    public void delayPeers(Duration delay) {
        DelayDevice.start(delay);
        delayed = true;
        List<String> lines = new ArrayList<>(List.of("qdisc add dev " + DelayDevice.NAME + " ingress"));
        for (Attachment member : places.values()) {
            lines.add(redirection(DelayDevice.NAME, member, member.cable()));
            lines.addAll(delayFilters(member.cable()));
        }
        SystemCommand.feed(String.join("\n", lines) + "\n", "tc", "-batch", "-");
    }

    private List<String> delayFilters(String cable) {
        return delayed ? places.values().stream().map(receiver -> redirection(cable, receiver, DelayDevice.NAME)).toList() : List.of();
    }

    private static String redirection(String from, Attachment receiver, String to) {
        return String.format(Locale.ROOT, "filter add dev %s parent ffff: protocol ip pref %d u32 match ip dst %s/32 action mirred egress redirect dev %s",
                from, DELAY_PREFERENCE, receiver.host(), to);
    }

    /** A process that is in a new namespace when this returns. */
    private static Process holder() {
        try {
            Process holder = ChildProcess.builder("unshare", "--net", "sh", "-c", "echo; exec sleep infinity").start();
            if (holder.getInputStream().read() != '\n') {
                throw new IOException("cannot create a network namespace");
            }
            return holder;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void leave(String member) {
        Attachment attachment = places.remove(member);
        if (attachment != null) {
            cut.remove(attachment.cable());
            slow.remove(attachment.cable());
            SystemCommand.run("ip", "link", "delete", attachment.cable());
            attachment.holder().destroyForcibly().onExit().join();
        }
    }

    @Override
    public List<String> prefix(String member) {
        return List.of("nsenter", places.get(member).namespace(), "--");
    }

    @Override
    public void know(long memberId, String member) {
        // Packets have the address of their sender.
    }

    @Override
    public void cut(String from, String to) {
        Attachment sender = places.get(from);
        Attachment receiver = places.get(to);
        SystemCommand.run("tc", "filter", "add", "dev", sender.cable(), "parent", "ffff:", "protocol", "ip", "pref", Integer.toString(receiver.number()),
                "u32", "match", "ip", "dst", receiver.host() + "/32", "action", "mirred", "egress", "redirect", "dev", SINK);
        cut.add(sender.cable());
    }

    /** Uses a low bandwidth and a long queue, since not every kernel can delay packets otherwise. */
    @Override
    public void slow(String from, String to, int delayMillis) {
        Attachment sender = places.get(from);
        Attachment receiver = places.get(to);
        List<String> lines = new ArrayList<>();
        if (slow.add(receiver.cable())) {
            lines.add(String.format("qdisc add dev %s root handle 1: htb", receiver.cable()));
        }
        int kbit = Math.min(FASTEST_KBIT, 1_000 * QUEUE_PACKETS * PACKET_KBIT / Math.max(1, delayMillis));
        String pair = String.format("dev %s parent 1: classid 1:%x", receiver.cable(), sender.number());
        lines.add(String.format("class replace %s htb rate %dkbit", pair, kbit));
        lines.add(String.format("qdisc replace dev %s parent 1:%x pfifo limit %d", receiver.cable(), sender.number(), QUEUE_PACKETS));
        lines.add(String.format("filter add dev %s parent 1: protocol ip pref %d u32 match ip src %s/32 flowid 1:%x", receiver.cable(),
                sender.number(), sender.host(), sender.number()));
        SystemCommand.feed(String.join("\n", lines) + "\n", "tc", "-batch", "-");
    }

    @Override
    public void heal() {
        List<String> lines = new ArrayList<>();
        cut.forEach(cable -> lines.add("filter delete dev " + cable + " parent ffff:"));
        cut.forEach(cable -> lines.addAll(delayFilters(cable)));
        slow.forEach(cable -> lines.add("qdisc delete dev " + cable + " root"));
        cut.clear();
        slow.clear();
        if (!lines.isEmpty()) {
            SystemCommand.feed(String.join("\n", lines) + "\n", "tc", "-batch", "-");
        }
    }

    /** The rest goes with the namespace of this process. */
    @Override
    public void close() {
        List.copyOf(places.keySet()).forEach(this::leave);
    }
}
