package io.tenon.listener.port;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.tenon.api.config.SharedFiles;
import io.tenon.grpc.port.KeptPort;
import io.tenon.grpc.port.KeptPorts;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * gRPC's view of a port whose socket is kept elsewhere. The kept port's thread hands connections over, and they continue as if accepted here; closing this
 * leaves the socket open.
 */
public final class KeptPortChannel extends AbstractServerChannel {
    private final KeptPorts ports;
    private final BiConsumer<Channel, SocketAddress> guard;
    private final ChannelConfig config = new Config(this);
    private SocketAddress asked;
    private volatile Optional<KeptPort> kept = Optional.empty();
    private volatile boolean closed;
    private volatile boolean resting;
    private boolean serving;

    /** @param guard prepares a connection before anything is read from it; also gets the configured address of the port */
    public KeptPortChannel(KeptPorts ports, BiConsumer<Channel, SocketAddress> guard) {
        this.ports = ports;
        this.guard = guard;
    }

    @Override
    protected void doBind(SocketAddress address) throws IOException {
        asked = address;
        kept = Optional.of(open(ports, address));
    }

    /** Returns the listening socket of an address, which is opened if there is none. */
    public static KeptPort open(KeptPorts ports, SocketAddress address) throws IOException {
        KeptPort port = ports.open(address);
        // The user may have changed the mode since, or removed the file.
        if (port.isNew() && address instanceof UnixDomainSocketAddress file) {
            try {
                SharedFiles.share(file.getPath(), PosixFilePermissions.fromString("rwxrwxrwx"));
            } catch (IOException failure) {
                port.close();
                throw failure;
            }
        }
        return port;
    }

    @Override
    protected void doBeginRead() {
        if (!serving && !resting) {
            serving = true;
            kept.orElseThrow().serve(connection -> eventLoop().execute(() -> take(connection)));
        }
    }

    private void take(Channel connection) {
        guard.accept(connection, asked);
        pipeline().fireChannelRead(connection);
        pipeline().fireChannelReadComplete();
    }

    /** Takes no more connections: once this returns, they wait in the system's queue. The socket stays open. Must not be called on an event loop. */
    public void rest() {
        resting = true;
        if (isRegistered()) {
            // The port may have just been opened and not be served yet.
            eventLoop().submit(() -> { }).awaitUninterruptibly();
        }
        kept.ifPresent(KeptPort::rest);
    }

    /** Closes the socket as well. */
    public void closeSocket() {
        kept.ifPresent(KeptPort::close);
    }

    @Override
    protected void doClose() {
        closed = true;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return kept.map(KeptPort::address).orElse(null);
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public boolean isActive() {
        return !closed && kept.isPresent();
    }

    /** Ignores the backlog that gRPC sets: it is configured on the socket itself. */
    private static final class Config extends DefaultChannelConfig {
        Config(Channel channel) {
            super(channel);
        }

        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            return option == ChannelOption.SO_BACKLOG || super.setOption(option, value);
        }
    }
}
