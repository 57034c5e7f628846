package io.tenon.transport.http.client;

import io.tenon.api.config.ClientPortChoice;
import io.tenon.api.config.SocketFile;
import io.tenon.api.config.UrlAddress;
import io.tenon.http.PeerTimeouts;
import io.tenon.tls.HostDialer;
import io.tenon.tls.Tls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;

/**
 * Opens connections to peers. Thread-safe.
 *
 * @param timeouts       of the streams between members
 * @param redialInterval between two attempts to open a stream, unless the peer shows earlier that it is back
 */
public record PeerDialer(Tls tls, Duration connectLimit, PeerTimeouts timeouts, Duration redialInterval) {
    private static final Duration REDIAL_INTERVAL = Duration.ofMillis(100);
    private static final int KEEPALIVE_SECONDS = 30;
    private static final int KEEPALIVE_PROBE_SECONDS = 10;
    private static final int KEEPALIVE_PROBES = 3;
    /** The name of a peer whose URL is a path alone. */
    private static final UrlAddress THIS_MACHINE = new UrlAddress("localhost", 0);

    public PeerDialer(Tls tls, Duration connectLimit, PeerTimeouts timeouts) {
        this(tls, connectLimit, timeouts, REDIAL_INTERVAL);
    }

    public PeerDialer(Tls tls, Duration connectLimit) {
        this(tls, connectLimit, PeerTimeouts.of(Map.of()));
    }

    /** A dialer for {@link #connect} with this URL; closing it ends all calls that wait for the connection. */
    public HostDialer newDialer(URI url) {
        return new HostDialer(SocketFile.of(url).isPresent() ? UnixDomainSocket::new : () -> withOptions(new Socket()));
    }

    /** As {@link #newDialer}, for a connection that can be checked without blocking. Reads with a timeout would take more system calls on it. */
    HostDialer newChannelDialer(URI url) {
        return new HostDialer(SocketFile.of(url).isPresent() ? UnixDomainSocket::new : () -> withOptions(SocketChannel.open().socket()));
    }

    private static Socket withOptions(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        setIfSupported(socket);
        return socket;
    }

    /** Notices within a minute that a peer's machine has failed, even if nothing is sent. */
    private static void setIfSupported(Socket socket) throws IOException {
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_PROBE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
        }
    }

    /** Connects, with a TLS handshake if the URL says {@code https} or {@code unixs}. Blocks for a bounded time. */
    public PeerHttpConnection connect(HostDialer dialer, URI url) throws IOException {
        return connect(dialer, url, PeerHttpConnection.STREAM_BUFFER_BYTES);
    }

    PeerHttpConnection connect(HostDialer dialer, URI url, int bufferBytes) throws IOException {
        try {
            Optional<SocketFile> file = SocketFile.of(url);
            UrlAddress name = UrlAddress.of(url).or(() -> file.map(_ -> THIS_MACHINE)).orElseThrow(() -> new ConnectException("no host and port in " + url));
            Socket socket = file.isPresent() ? connect(dialer, file.get()) : dialer.connect(name.host(), name.port(), connectLimit);
            Socket secured = ClientPortChoice.isEncrypted(url) ? tls.wrap(socket, name.host(), name.port()) : socket;
            return new PeerHttpConnection(secured, Optional.ofNullable(url.getRawAuthority()).orElse(THIS_MACHINE.host()), bufferBytes);
        } catch (IOException | RuntimeException e) {
            dialer.close();
            throw e;
        }
    }

    /** A peer removes its file when it stops; to others that is the same as a closed port. */
    private static Socket connect(HostDialer dialer, SocketFile file) throws IOException {
        if (!Files.exists(file.path())) {
            throw new ConnectException(file.path() + ": no such file or directory");
        }
        Socket socket = dialer.newSocket();
        socket.connect(file.address());
        return socket;
    }

    /**
     * A connection to a socket file as a {@link Socket}; the JDK has only channels for them, which know no limit for reads. One thread may read and
     * another write. Closing ends what both wait for.
     */
    private static final class UnixDomainSocket extends Socket {
        private static final String CLOSED = "Socket closed";

        private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        private final Selector readable = Selector.open();
        private final Selector writable = Selector.open();
        private volatile int readLimitMillis;

        UnixDomainSocket() throws IOException {
            // The fields are the socket.
        }

        /** The system answers at once: there is nothing to limit. */
        @Override
        public void connect(SocketAddress file, int limitMillis) throws IOException {
            channel.connect(file);
            channel.configureBlocking(false);
            channel.register(readable, SelectionKey.OP_READ);
            channel.register(writable, SelectionKey.OP_WRITE);
        }

        private int read(ByteBuffer into) throws IOException {
            try {
                while (true) {
                    int count = channel.read(into);
                    if (count != 0 || !into.hasRemaining()) {
                        return count;
                    }
                    int ready = readable.select(readLimitMillis);
                    if (ready == 0 && readLimitMillis > 0 && channel.isOpen()) {
                        throw new SocketTimeoutException("Read timed out");
                    }
                    readable.selectedKeys().clear();
                }
            } catch (ClosedChannelException | ClosedSelectorException closed) {
                throw closed(closed);
            }
        }

        private void write(ByteBuffer from) throws IOException {
            try {
                while (from.hasRemaining()) {
                    if (channel.write(from) == 0) {
                        writable.select();
                        writable.selectedKeys().clear();
                    }
                }
            } catch (ClosedChannelException | ClosedSelectorException closed) {
                throw closed(closed);
            }
        }

        private static SocketException closed(Exception cause) {
            var closed = new SocketException(CLOSED);
            closed.initCause(cause);
            return closed;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
                }

                @Override
                public int read(byte[] into, int from, int count) throws IOException {
                    return UnixDomainSocket.this.read(ByteBuffer.wrap(into, from, count));
                }

                @Override
                public void close() throws IOException {
                    UnixDomainSocket.this.close();
                }
            };
        }

        @Override
        public OutputStream getOutputStream() {
            return new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int count) throws IOException {
                    UnixDomainSocket.this.write(ByteBuffer.wrap(bytes, from, count));
                }

                @Override
                public void close() throws IOException {
                    UnixDomainSocket.this.close();
                }
            };
        }

        @Override
        public SocketChannel getChannel() {
            return channel;
        }

        @Override
        public void setSoTimeout(int millis) {
            readLimitMillis = millis;
        }

        @Override
        public int getSoTimeout() {
            return readLimitMillis;
        }

        @Override
        public boolean isConnected() {
            return channel.isConnected();
        }

        @Override
        public boolean isClosed() {
            return !channel.isOpen();
        }

        /** For TLS, which asks where the peer is. */
        @Override
        public InetAddress getInetAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public void shutdownOutput() throws IOException {
            channel.shutdownOutput();
        }

        @Override
        public void shutdownInput() throws IOException {
            channel.shutdownInput();
        }

        /** Closing the selectors ends the threads that wait with them. */
        @Override
        public void close() throws IOException {
            try (channel; readable; writable) {
                super.close();
            }
        }
    }
}
