package io.tenon.listener.grpc;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import io.tenon.api.Refusals;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Slows a connection down by HTTP/2's flow control when its open requests exceed its share of memory, so that neither it nor another client is refused. The
 * first message of a call counts, from its length until the call ends or its service asks for the next one. Runs on the connection's event loop.
 *
 * <p>To stop reading the connection would be a deadlock: clients interleave the frames of their calls, so that hundreds of messages are incomplete at once.
 * Instead, the initial window of its streams is narrowed by a SETTINGS frame. A client can then send only the beginning of a message, which waits here, and
 * each message that is admitted gets the full window.
 */
public final class RequestThrottle extends Http2FrameListenerDecorator {
    /** The window of a stream. It is fixed: one that adapts its size costs a ping per burst of data. */
    public static final int WINDOW_BYTES = 1 << 20;
    private static final int NARROW_WINDOW_BYTES = 1 << 10;
    /** A message up to this size is not counted, and never waits. */
    private static final int FREE_BYTES = 4 << 10;
    private static final int PREFIX_BYTES = 5;
    /** The objects around a frame that waits. */
    private static final int FRAME_OVERHEAD_BYTES = 64;
    /** Marks a stream whose first message is not counted, or no longer. */
    private static final Object UNCOUNTED = new Object();

    private final Http2ConnectionHandler handler;
    private final MessageSizeGuard guard;
    private final RequestShares shares;
    private final RequestShares.Account account;
    /** A {@link Prefix}, a {@link Request} or {@link #UNCOUNTED}; absent before the stream's first data. */
    private final Http2Connection.PropertyKey state;
    private final SequencedSet<Request> waiting = new LinkedHashSet<>();
    /** Present while the window is narrow. */
    private Optional<Future<?>> review = Optional.empty();
    private boolean admittedSinceReview;
    private boolean admissionScheduled;

    private RequestThrottle(Http2ConnectionHandler handler, MessageSizeGuard guard, RequestShares shares) {
        super(guard);
        this.handler = handler;
        this.guard = guard;
        this.shares = shares;
        this.account = shares.account();
        this.state = handler.connection().newKey();
    }

    /** Watches a connection, ahead of the guard of its messages. */
    public static RequestThrottle install(Http2ConnectionHandler handler, MessageSizeGuard guard, RequestShares shares) {
        var throttle = new RequestThrottle(handler, guard, shares);
        handler.decoder().frameListener(throttle);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                throttle.forget(stream);
            }
        });
        return throttle;
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream) throws Http2Exception {
        Http2Stream stream = handler.connection().stream(streamId);
        if (stream == null) {
            return super.onDataRead(ctx, streamId, data, padding, endOfStream);
        }
        Object before = stream.getProperty(state);
        if (before == null || before instanceof Prefix) {
            Prefix prefix = (before instanceof Prefix part ? part : Prefix.EMPTY).with(data);
            if (prefix.bytes < PREFIX_BYTES) {
                stream.setProperty(state, prefix);
            } else {
                begin(ctx, stream, prefix.length);
            }
            if (!endOfStream && isAdmitted(stream)) {
                widen(stream);
            }
        }
        if (!isWaiting(stream)) {
            return super.onDataRead(ctx, streamId, data, padding, endOfStream);
        }
        if (!stream.<Request>getProperty(state).keep(data, endOfStream)) {
            forget(stream);
            guard.refuse(ctx, stream, Status.Code.UNKNOWN, Refusals.TOO_MANY_REQUESTS.text());
            return data.readableBytes() + padding;
        }
        return padding;
    }

    /** Decides about a stream by the length of its first message. The guard refuses one that is too large. */
    private void begin(ChannelHandlerContext ctx, Http2Stream stream, long sizeBytes) {
        shares.recordProgress();
        if (sizeBytes <= FREE_BYTES || sizeBytes > guard.maxMessageBytes()) {
            stream.setProperty(state, UNCOUNTED);
            return;
        }
        var request = new Request(ctx, stream, sizeBytes);
        stream.setProperty(state, request);
        if (account.isLight(sizeBytes) || (waiting.isEmpty() && account.fits(sizeBytes))) {
            request.count();
            return;
        }
        waiting.add(request);
        shares.countDelay();
        if (review.isEmpty()) {
            announceWindow(ctx, NARROW_WINDOW_BYTES);
            admittedSinceReview = false;
            long periodNanos = shares.stallTimeout().toNanos();
            review = Optional.of(ctx.executor().scheduleWithFixedDelay(() -> review(ctx), periodNanos, periodNanos, TimeUnit.NANOSECONDS));
        }
    }

    private boolean isWaiting(Http2Stream stream) {
        return stream.getProperty(state) instanceof Request request && !request.counted;
    }

    private boolean isAdmitted(Http2Stream stream) {
        Object now = stream.getProperty(state);
        return now == UNCOUNTED || (now instanceof Request request && request.counted);
    }

    private void announceWindow(ChannelHandlerContext ctx, int sizeBytes) {
        handler.encoder().writeSettings(ctx, new Http2Settings().initialWindowSize(sizeBytes), ctx.newPromise());
        handler.flush(ctx);
    }

    /** The narrow window holds from now on, also for the streams that were under way. Those that do not wait get theirs back, or they could be stuck. */
    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        super.onSettingsAckRead(ctx);
        if (windows().initialWindowSize() == NARROW_WINDOW_BYTES) {
            handler.connection().forEachActiveStream(stream -> {
                // A request of plain HTTP has no state here; its window shows whether it has sent data.
                boolean plain = stream.getProperty(state) == null && windows().windowSize(stream) < NARROW_WINDOW_BYTES;
                if (plain || isAdmitted(stream)) {
                    widen(stream);
                }
                return true;
            });
        }
    }

    private void widen(Http2Stream stream) throws Http2Exception {
        if (windows().initialWindowSize() == NARROW_WINDOW_BYTES && stream.state().remoteSideOpen()) {
            windows().incrementWindowSize(stream, Math.max(0, WINDOW_BYTES - windows().initialWindowSize(stream)));
        }
    }

    private Http2LocalFlowController windows() {
        return handler.connection().local().flowController();
    }

    /** The service asks for another message, so it is done with the first one. */
    void onDemand(int streamId) {
        guard.onDemand(streamId);
        Http2Stream stream = account.isEmpty() ? null : handler.connection().stream(streamId);
        if (stream != null && !isWaiting(stream)) {
            forget(stream);
        }
    }

    /** Gives back all that a stream holds. Others are admitted by a task, because the caller may be in the middle of gRPC's or Netty's work on a stream. */
    private void forget(Http2Stream stream) {
        if (!(stream.getProperty(state) instanceof Request request)) {
            return;
        }
        stream.setProperty(state, UNCOUNTED);
        if (request.counted) {
            account.remove(request.sizeBytes);
        } else {
            waiting.remove(request);
            request.takeFrames();
        }
        if (!waiting.isEmpty() && !admissionScheduled && request.ctx.channel().isActive()) {
            admissionScheduled = true;
            request.ctx.executor().execute(() -> admitWaiting(request.ctx));
        }
    }

    private void admitWaiting(ChannelHandlerContext ctx) {
        admissionScheduled = false;
        while (!waiting.isEmpty() && account.fits(waiting.getFirst().sizeBytes)) {
            admittedSinceReview = true;
            shares.recordProgress();
            try {
                waiting.removeFirst().admit();
            } catch (Http2Exception failure) {
                handler.onError(ctx, false, failure);
            }
        }
        handler.flush(ctx);
    }

    /**
     * Ends the throttling when no request has had to wait for a while. If requests wait and none was admitted, the counted ones no longer count: they may be
     * calls that wait for a lock, whose release is among those that wait here.
     */
    private void review(ChannelHandlerContext ctx) {
        boolean open = ctx.channel().isActive();
        if (open && admittedSinceReview) {
            admittedSinceReview = false;
        } else if (open && !waiting.isEmpty()) {
            forgetCounted(ctx);
        } else {
            review.orElseThrow().cancel(false);
            review = Optional.empty();
            if (open) {
                announceWindow(ctx, WINDOW_BYTES);
            }
        }
    }

    private void forgetCounted(ChannelHandlerContext ctx) {
        try {
            handler.connection().forEachActiveStream(stream -> {
                if (!isWaiting(stream)) {
                    forget(stream);
                }
                return true;
            });
        } catch (Http2Exception failure) {
            handler.onError(ctx, false, failure);
        }
    }

    /** The bytes before a message, as far as they have come: a flag and the length. Netty's client often ends a frame within them. */
    private record Prefix(int bytes, long length) {
        static final Prefix EMPTY = new Prefix(0, 0);

        Prefix with(ByteBuf data) {
            int count = Math.min(PREFIX_BYTES - bytes, data.readableBytes());
            long longer = length;
            for (int at = bytes == 0 ? 1 : 0; at < count; at++) {
                longer = longer << Byte.SIZE | data.getUnsignedByte(data.readerIndex() + at);
            }
            return new Prefix(bytes + count, longer);
        }
    }

    /** The first message of a call. It waits until it is counted. */
    private final class Request {
        private final ChannelHandlerContext ctx;
        private final Http2Stream stream;
        private final long sizeBytes;
        private boolean counted;
        /** Copies, because a frame would keep the whole buffer of its read. */
        private List<byte[]> frames = List.of();
        private long keptBytes;
        private boolean ended;

        Request(ChannelHandlerContext ctx, Http2Stream stream, long sizeBytes) {
            this.ctx = ctx;
            this.stream = stream;
            this.sizeBytes = sizeBytes;
        }

        void count() {
            counted = true;
            account.add(sizeBytes);
        }

        /** Keeps a frame for later; false if there is no memory for it. */
        boolean keep(ByteBuf data, boolean endOfStream) {
            int bytes = data.readableBytes() + FRAME_OVERHEAD_BYTES;
            if (!shares.takeWaiting(bytes)) {
                return false;
            }
            keptBytes += bytes;
            frames = frames.isEmpty() ? new ArrayList<>(1) : frames;
            frames.add(ByteBufUtil.getBytes(data));
            ended = endOfStream;
            return true;
        }

        List<byte[]> takeFrames() {
            List<byte[]> taken = frames;
            frames = List.of();
            shares.releaseWaiting(keptBytes);
            keptBytes = 0;
            return taken;
        }

        /** Passes the frames on, until the call ends. gRPC returns their bytes to the window when it has read them. */
        void admit() throws Http2Exception {
            count();
            List<byte[]> kept = takeFrames();
            widen(stream);
            for (int at = 0; at < kept.size() && stream.state() != Http2Stream.State.CLOSED && !stream.isResetSent(); at++) {
                ByteBuf data = Unpooled.wrappedBuffer(kept.get(at));
                try {
                    guard.onDataRead(ctx, stream.id(), data, 0, ended && at == kept.size() - 1);
                } finally {
                    data.release();
                }
            }
        }
    }
}
