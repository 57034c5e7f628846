package io.tenon.listener.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.tenon.api.request.RequestMemory;
import io.tenon.http.HeadMemory;
import io.tenon.http.SlowHeads;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.util.BufferUtil;

/**
 * A Netty channel as Jetty sees it. Netty's event loop delivers data ({@link #received}); Jetty's threads fill from it and flush to the channel. The channel
 * reads only when Jetty wants more, and buffers no more than {@link #MOST_FLUSHED_BYTES} ahead of the client, so a slow client holds little memory and no
 * thread.
 */
final class NettyEndPoint extends AbstractEndPoint {
    /** Copied to the channel at once; Netty's own high-water mark stops the next copy. */
    private static final int MOST_FLUSHED_BYTES = 64 << 10;
    /** When Jetty closes, unsent data has this long to go out. */
    private static final long LINGER_SECONDS = 10;
    /** How long a client may continue to send after the last answer. */
    private static final long FAREWELL_MILLIS = 500;

    private static final byte[] CHUNK_END = {'\r', '\n'};

    private final Channel channel;
    private final NettyConnector connector;
    private final HeadMemory head;
    /** Data that Jetty has not read yet; guarded by itself, as is {@link #inputEnded}. */
    private final Deque<ByteBuf> received = new ArrayDeque<>();
    private boolean inputEnded;
    /** Bytes of chunk framing that Jetty is going to write, and that are not sent: see {@link #endChunk} and {@link #continueChunk}. */
    private volatile int skippedBytes;
    /** True if the client has ended its output. Used only on the event loop. */
    private boolean clientEnded;
    /** True if everything is sent, and the client gets time to read it. Used only on the event loop. */
    private boolean leaving;

    NettyEndPoint(Channel channel, NettyConnector connector) {
        super(connector.getScheduler());
        this.channel = channel;
        this.connector = connector;
        RequestMemory.Share part = connector.memory().parts().share(() -> connector.getExecutor().execute(this::close));
        head = new HeadMemory(part::take, part::release);
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
        return channel.localAddress();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return channel.remoteAddress();
    }

    @Override
    public Object getTransport() {
        return channel;
    }

    /** Present if the connection is encrypted. */
    @Override
    public SslSessionData getSslSessionData() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? null : SslSessionData.from(tls.engine().getSession(), null, tls.engine().getSession().getCipherSuite(), null);
    }

    /** Takes data that the channel read. Called on the event loop. */
    void received(ByteBuf bytes) {
        synchronized (received) {
            if (inputEnded) {
                bytes.release();
                return;
            }
            received.add(bytes);
        }
        wakeReader();
    }

    /** The client sends no more. Called on the event loop. */
    void inputEnded() {
        clientEnded = true;
        if (leaving) {
            channel.close();
        }
        synchronized (received) {
            inputEnded = true;
        }
        wakeReader();
    }

    /** The channel can take more, or is closed. Called on the event loop. */
    void writableAgain() {
        if (isOpen()) {
            connector.getExecutor().execute(getWriteFlusher()::completeWrite);
        }
    }

    /**
     * Closes the connection if it has waited for a request for this long, and returns whether it did. Data that arrives is either seen here or dropped, so no
     * request is executed without an answer. Thread-safe.
     *
     * @param noOpenRequest is asked once Jetty has parsed all input
     */
    boolean closeIfIdle(Duration idleTimeout, BooleanSupplier noOpenRequest) {
        synchronized (received) {
            if (!received.isEmpty() || !getFillInterest().isInterested() || getIdleFor() < idleTimeout.toMillis() || !noOpenRequest.getAsBoolean()) {
                return false;
            }
            inputEnded = true;
        }
        close();
        return true;
    }

    private void wakeReader() {
        if (isOpen() && getFillInterest().isInterested()) {
            connector.getExecutor().execute(getFillInterest()::fillable);
        }
    }

    @Override
    protected void needsFillInterest() {
        if (!head.mayWait(SlowHeads.http(this))) {
            close();
            return;
        }
        boolean something;
        synchronized (received) {
            something = inputEnded || !received.isEmpty();
        }
        if (something) {
            wakeReader();
        } else {
            channel.eventLoop().execute(this::readMore);
        }
    }

    /** Called on the event loop. Some versions of Netty close the channel, with the answer unsent, at a read after the end of the input. */
    private void readMore() {
        boolean more;
        synchronized (received) {
            more = !inputEnded;
        }
        if (more) {
            channel.read();
        }
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        if (isInputShutdown()) {
            return -1;
        }
        int filled = take(buffer);
        head.read(filled);
        if (filled > 0) {
            notIdle();
        } else if (filled < 0) {
            shutdownInput();
        }
        return filled;
    }

    private int take(ByteBuffer buffer) {
        int position = BufferUtil.flipToFill(buffer);
        int before = buffer.remaining();
        try {
            synchronized (received) {
                while (buffer.hasRemaining() && !received.isEmpty()) {
                    takeFrom(received.peek(), buffer);
                }
                return before == buffer.remaining() && inputEnded ? -1 : before - buffer.remaining();
            }
        } finally {
            BufferUtil.flipToFlush(buffer, position);
        }
    }

    private void takeFrom(ByteBuf first, ByteBuffer buffer) {
        int count = Math.min(first.readableBytes(), buffer.remaining());
        int limit = buffer.limit();
        buffer.limit(buffer.position() + count);
        first.readBytes(buffer);
        buffer.limit(limit);
        if (!first.isReadable()) {
            received.poll().release();
        }
    }

    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
        if (isOutputShutdown() || !channel.isActive()) {
            throw new EofException("the client has closed the connection");
        }
        skipFraming(buffers);
        long remaining = BufferUtil.remaining(buffers);
        if (remaining == 0) {
            return true;
        }
        if (!channel.isWritable()) {
            return false;
        }
        int count = (int) Math.min(remaining, MOST_FLUSHED_BYTES);
        channel.writeAndFlush(copy(count, buffers)).addListener(this::onWritten);
        notIdle();
        return count == remaining;
    }

    /** Ends the last chunk now; Jetty would do so only with its next write. Called by one thread at a time. */
    void endChunk() {
        skippedBytes = CHUNK_END.length;
        channel.writeAndFlush(Unpooled.wrappedBuffer(CHUNK_END));
    }

    /** Begins a chunk that several writes fill; the first of them has this many bytes. Called after the head of the response was written. */
    void beginChunk(long sizeBytes, int firstBytes) {
        channel.write(Unpooled.wrappedBuffer(chunkHead(sizeBytes)));
        skippedBytes += chunkHead(firstBytes).length;
    }

    /** Adds the next write, of this many bytes, to the open chunk: Jetty's end of the previous write and its head of the next one are left out. */
    void continueChunk(int nextBytes) {
        skippedBytes = CHUNK_END.length + chunkHead(nextBytes).length;
    }

    private static byte[] chunkHead(long sizeBytes) {
        return (Long.toHexString(sizeBytes) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    private void skipFraming(ByteBuffer... buffers) {
        for (ByteBuffer buffer : buffers) {
            int step = Math.min(skippedBytes, buffer.remaining());
            buffer.position(buffer.position() + step);
            skippedBytes -= step;
        }
    }

    private ByteBuf copy(int count, ByteBuffer... buffers) {
        ByteBuf copy = channel.alloc().buffer(count);
        for (ByteBuffer buffer : buffers) {
            int step = Math.min(buffer.remaining(), count - copy.readableBytes());
            int limit = buffer.limit();
            buffer.limit(buffer.position() + step);
            copy.writeBytes(buffer);
            buffer.limit(limit);
        }
        return copy;
    }

    private void onWritten(io.netty.util.concurrent.Future<? super Void> write) {
        if (!write.isSuccess()) {
            connector.getExecutor().execute(() -> close(write.cause()));
        }
    }

    /** The channel may have become writable between the flush and this call, so check again on its event loop. */
    @Override
    protected void onIncompleteFlush() {
        channel.eventLoop().execute(() -> {
            if (channel.isWritable() || !channel.isActive()) {
                writableAgain();
            }
        });
    }

    @Override
    protected void doShutdownOutput() {
        afterWrites().addListener(done -> endOutput());
    }

    private void endOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            ((DuplexChannel) channel).shutdownOutput();
        } else {
            tls.closeOutbound();
        }
    }

    @Override
    protected void doClose() {
        synchronized (received) {
            inputEnded = true;
            received.forEach(ByteBuf::release);
            received.clear();
        }
        if (!channel.isActive()) {
            return;
        }
        var force = channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        afterWrites().addListener(done -> {
            force.cancel(false);
            leave();
        });
    }

    /** If a connection is closed with unread data, the system resets it and the client loses the answer. So read and drop the client's data for a moment. */
    private void leave() {
        if (clientEnded || !channel.isActive()) {
            channel.close();
            return;
        }
        leaving = true;
        endOutput();
        channel.config().setAutoRead(true);
        channel.eventLoop().schedule(() -> channel.close(), FAREWELL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private ChannelFuture afterWrites() {
        return channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
    }

    @Override
    public void onClose(Throwable failure) {
        var connection = getConnection();
        if (connection != null) {
            connection.onClose(failure);
        }
        connector.closed(this);
        head.release();
        super.onClose(failure);
    }
}
