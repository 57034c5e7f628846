package io.tenon.http;

import io.tenon.api.config.GoDuration;
import io.tenon.api.config.NodeConfig;
import java.time.Duration;
import java.util.Map;

/**
 * Idle time after which a connection between members is closed. Members send keepalives three times in five seconds, so shorter timeouts
 * count as five seconds, as in etcd.
 *
 * @param read  {@code --raft-read-timeout}
 * @param write {@code --raft-write-timeout}
 */
public record PeerTimeouts(Duration read, Duration write) {
    private static final Duration SHORTEST = Duration.ofSeconds(5);
    /** Limit of socket timeouts, an int of milliseconds. */
    private static final Duration LONGEST = Duration.ofDays(20);

    /** @param flags checked ones, as in {@link NodeConfig#flags()} */
    public static PeerTimeouts of(Map<String, String> flags) {
        return new PeerTimeouts(timeout(flags, "raft-read-timeout"), timeout(flags, "raft-write-timeout"));
    }

    private static Duration timeout(Map<String, String> flags, String name) {
        Duration given = GoDuration.ofChecked(flags.getOrDefault(name, "5s"));
        return given.compareTo(SHORTEST) < 0 ? SHORTEST : given.compareTo(LONGEST) > 0 ? LONGEST : given;
    }
}
