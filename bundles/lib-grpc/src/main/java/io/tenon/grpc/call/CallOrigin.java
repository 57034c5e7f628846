package io.tenon.grpc.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connection by which a call has come, as the client port sees it. It travels in the attributes of a call and never in headers, so no client can choose it.
 *
 * @param certificate   the common name of the verified certificate; empty without one
 * @param host          the client's IP address; empty for a socket file
 * @param connection    the client's port, or a serial number for a socket file
 * @param deadlineNanos of a call from within the process, by {@link System#nanoTime}; gRPC's own calls have theirs in their context
 */
public record CallOrigin(Protocol protocol, String certificate, Optional<String> host, long connection, OptionalLong deadlineNanos) {
    public static final Attributes.Key<CallOrigin> KEY = Attributes.Key.create("io.tenon.grpc.call.CallOrigin");
    /** The same value, as an attribute of the connection's channel. */
    public static final AttributeKey<CallOrigin> CHANNEL_KEY = AttributeKey.valueOf("io.tenon.grpc.call.CallOrigin");

    /** Kept here, because this bundle outlives the versions of the client ports. */
    private static final AtomicLong SOCKET_FILE_CONNECTIONS = new AtomicLong();

    /** The protocol that the client speaks. */
    public enum Protocol { GRPC, JSON }

    /** Describes a new connection. */
    public static CallOrigin of(SocketAddress remote, String certificate) {
        return remote instanceof InetSocketAddress client
                ? new CallOrigin(Protocol.GRPC, certificate, Optional.of(NetUtil.toAddressString(client.getAddress())), client.getPort(), OptionalLong.empty())
                : new CallOrigin(Protocol.GRPC, certificate, Optional.empty(), SOCKET_FILE_CONNECTIONS.incrementAndGet(), OptionalLong.empty());
    }

    /** The connection as its port has described it. */
    public static CallOrigin of(Channel channel) {
        return channel.attr(CHANNEL_KEY).get();
    }

    /** The same connection, for a call in this protocol and with this deadline. */
    public CallOrigin forCall(Protocol spoken, OptionalLong callDeadlineNanos) {
        return new CallOrigin(spoken, certificate, host, connection, callDeadlineNanos);
    }
}
