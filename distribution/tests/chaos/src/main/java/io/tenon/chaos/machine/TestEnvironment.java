package io.tenon.chaos.machine;

/** The disks and the network of members. */
public record TestEnvironment(Disks disks, Network network) {
    /** Works for every user on every machine. */
    public static final TestEnvironment PLAIN = new TestEnvironment(Disks.PLAIN, Network.PROXY);

    /** The disks for their data. */
    public enum Disks {
        /** A file system of its own for each member, on a loop device that can be slowed and filled. */
        LOOP,
        /** Folders. */
        PLAIN
    }

    /** The network between them. */
    public enum Network {
        /** A network namespace for each member, in which packets can be lost silently. */
        NAMESPACES,
        /** Loopback, with proxies between members. */
        PROXY
    }

    /** True if there are mounts or interfaces that the rest of the machine must not see. */
    public boolean needsSandbox() {
        return !equals(PLAIN);
    }
}
