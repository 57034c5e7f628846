package io.tenon.grpc.port;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/** Runs when the node could serve, and before its client ports open (ADR 49). A bundle registers it as a service before the client ports start. */
public interface WarmUp {
    /**
     * Returns when the client ports should open, within a time that the bundle documents. Called on a thread that may block, each time that a version of the
     * client ports starts.
     *
     * @throws IOException the warm-up has failed; the caller logs that, and opens the ports
     */
    void run(Port port) throws IOException, InterruptedException;

    /** A port with the gRPC services of the node, which only this process can use. It exists from the first connection until the end of {@link #run}. */
    interface Port {
        /** Opens a connection and does its TLS handshake. The caller speaks HTTP/2 on it, is not logged in, and closes it. Blocks for a bounded time. */
        Socket connect() throws IOException;

        /**
         * As {@link #connect()}, within a time. The first connection includes making the port's certificates, which is slow on a starved machine.
         *
         * @throws java.net.SocketTimeoutException the time has passed
         */
        default Socket connect(Duration timeout) throws IOException {
            return connect();
        }

        /** True once the node stops, or the client ports are replaced. The warm-up must then return soon. Thread-safe. */
        boolean isClosing();
    }
}
