package io.tenon.grpc.port;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Divides the process's limit of open files, so that the connections of one port take no files from another port, or from the log and the store: a node that
 * cannot open its next segment stops. Each reserve grows with the limit. Below {@link #SMALL_LIMIT} all reserves shrink, so that clients keep some files.
 *
 * @param limit of open files; {@link Integer#MAX_VALUE} if there is none
 */
public record FileDescriptorLimit(int limit) {
    private static final int SMALL_LIMIT = 512;
    /** As many as etcd reserves. */
    private static final int MIN_STORE_FILES = 150;
    /** Twice the files that RocksDB keeps open. */
    private static final int MAX_STORE_FILES = 512;
    private static final int STORE_PART = 8;
    private static final int MIN_PEER_CONNECTIONS = 64;
    private static final int PEER_PART = 16;
    private static final int MIN_PROBE_CONNECTIONS = 32;
    private static final int PROBE_PART = 64;
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path OPEN = Path.of("/proc/self/fd");
    /** The number after this text is the soft limit, which the JVM has raised to the hard one. */
    private static final String LIMIT = "Max open files";

    /** Reads the limit of this process; there is none if the system does not report one. */
    public static FileDescriptorLimit ofProcess() {
        try (Stream<String> limits = Files.lines(LIMITS)) {
            return new FileDescriptorLimit(limits.filter(line -> line.startsWith(LIMIT)).map(line -> line.substring(LIMIT.length()).strip().split("\\s+")[0])
                    .filter(soft -> !soft.equals("unlimited")).map(soft -> Math.clamp(Long.parseLong(soft), 1, Integer.MAX_VALUE)).findFirst()
                    .orElse(Integer.MAX_VALUE));
        } catch (IOException untold) {
            return new FileDescriptorLimit(Integer.MAX_VALUE);
        }
    }

    /** The most connections to the peer port. */
    public int forPeers() {
        return reserve(MIN_PEER_CONNECTIONS, PEER_PART);
    }

    /** The most connections to the ports of {@code --listen-metrics-urls}. */
    int forProbes() {
        return reserve(MIN_PROBE_CONNECTIONS, PROBE_PART);
    }

    /** The most connections of clients, given the files that are open now. */
    int forClients() {
        try (Stream<Path> open = Files.list(OPEN)) {
            return forClients(open.count());
        } catch (IOException untold) {
            return forClients(0);
        }
    }

    /** The reserve of the store also covers the log and outgoing connections. */
    int forClients(long open) {
        return Math.clamp(limit - open - Math.min(MAX_STORE_FILES, reserve(MIN_STORE_FILES, STORE_PART)) - forPeers() - forProbes(), 1, Integer.MAX_VALUE);
    }

    private int reserve(int min, int part) {
        return Math.max(limit / part, min * Math.min(limit, SMALL_LIMIT) / SMALL_LIMIT);
    }
}
