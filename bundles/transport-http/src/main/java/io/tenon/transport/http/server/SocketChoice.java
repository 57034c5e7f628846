package io.tenon.transport.http.server;

import io.tenon.api.config.FlagKind;
import io.tenon.api.config.NodeConfig;
import java.util.Map;

/**
 * Options of the listening sockets. {@code --socket-reuse-address} changes nothing: SO_REUSEADDR is always set, as by Go, so that a node can
 * start again while connections of its last run linger.
 *
 * @param reusePort {@code --socket-reuse-port}: another process may listen at the same address, and the system spreads connections over both
 */
public record SocketChoice(boolean reusePort) {

    /** @param flags checked ones, as in {@link NodeConfig#flags()} */
    public static SocketChoice of(Map<String, String> flags) {
        return new SocketChoice(FlagKind.isOn(flags, "socket-reuse-port"));
    }
}
