package io.tenon.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import io.tenon.api.metrics.MetricSink;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.CertificateName;
import io.tenon.listener.grpc.CallStreamFinder;
import io.tenon.listener.grpc.DrainedConnectionCloser;
import io.tenon.listener.grpc.IdleResetFilter;
import io.tenon.listener.grpc.MessageSizeGuard;
import io.tenon.listener.grpc.MetadataGuard;
import io.tenon.listener.grpc.MetadataGuard.MetadataBudget;
import io.tenon.listener.grpc.PingPacer;
import io.tenon.listener.grpc.RepeatedResetFilter;
import io.tenon.listener.grpc.RequestHeadGuard;
import io.tenon.listener.grpc.RequestHeadGuard.StreamLimiter;
import io.tenon.listener.grpc.RequestThrottle;
import io.tenon.listener.http.Http2RequestRouter;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.loop.ReadShare;
import io.tenon.listener.port.ClientAdmission;
import io.tenon.listener.port.ListenAddress;
import io.tenon.listener.port.UnsentBytes;
import io.tenon.listener.port.WholeFrames;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets gRPC and HTTP/1.1 share a port. gRPC's own negotiation waits until {@link ProtocolSniffer} knows the client's protocol; an HTTP/1.1 connection is
 * taken from gRPC before gRPC has written a byte.
 *
 * <p>gRPC's handshake timeout runs until the first SETTINGS frame or until the connection is taken away, so it also ends connections that send nothing. This
 * class depends on gRPC's internal negotiator types: a test verifies them for the pinned version.
 */
final class SharedPortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();
    private final HttpHandlers http;
    private final MessageSizeGuard.Budget messages;
    private final StreamLimiter streams;
    private final CallStreamFinder calls;
    private final MetadataBudget metadata;
    private final UnsentBytes unsent;
    private final AtomicInteger undecided = new AtomicInteger();

    /**
     * @param http     serves requests that are not gRPC
     * @param messages limits the memory of large requests
     * @param calls    sees the HTTP/2 streams
     * @param metadata limits the memory of requests' metadata
     */
    SharedPortNegotiator(HttpHandlers http, MessageSizeGuard.Budget messages, CallStreamFinder calls, MetadataBudget metadata) {
        this.http = http;
        this.messages = messages;
        this.streams = new StreamLimiter(messages.memory().limitBytes());
        this.unsent = UnsentBytes.ofProcess(messages.memory());
        this.calls = calls;
        this.metadata = metadata;
    }

    @Override
    public AsciiString scheme() {
        return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ProtocolSniffer(grpc);
    }

    /** The number of connections whose protocol is not known yet. Thread-safe. */
    int undecided() {
        return undecided.get();
    }

    /** The memory in the buffers of all connections. */
    UnsentBytes unsent() {
        return unsent;
    }

    /** Thread-safe. */
    void report(MetricSink sink) {
        unsent.report(sink);
    }

    @Override
    public void close() {
        plaintext.close();
    }

    /** Closes a connection whose protocol is not served here. */
    private static final class Closing extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
            ctx.close();
        }
    }

    /**
     * The first handler of every connection. It buffers the client's data until HTTP/2 and HTTP/1.1 can be told apart, then installs the handlers of that
     * protocol and passes the data on. The buffer never exceeds the part of the HTTP/2 preface that has matched.
     */
    private final class ProtocolSniffer extends ChannelInboundHandlerAdapter {
        private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

        private final GrpcHttp2ConnectionHandler grpc;
        private ProtocolNegotiationEvent negotiationEvent;
        private ByteBuf seen;

        ProtocolSniffer(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            undecided.incrementAndGet();
        }

        /** gRPC starts its negotiation with an event of a private type: keep it for the next handler. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (negotiationEvent == null && event instanceof ProtocolNegotiationEvent negotiation) {
                negotiationEvent = negotiation;
            } else {
                super.userEventTriggered(ctx, event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            seen = joined(ctx, (ByteBuf) message);
            int matching = matching(seen);
            if (matching == PREFACE.length) {
                become(ctx, http2(ctx));
            } else if (matching < seen.readableBytes()) {
                if (isMethodCharacter(seen.getByte(seen.readerIndex()))) {
                    become(ctx, http1(ctx));
                } else {
                    ctx.close();
                }
            }
        }

        /** The handlers of HTTP/2, in the order in which they read. */
        private List<ChannelHandler> http2(ChannelHandlerContext ctx) {
            RequestHeadGuard.install(grpc, streams);
            DrainedConnectionCloser.install(grpc, ctx.channel());
            calls.install(grpc, RequestThrottle.install(grpc, MessageSizeGuard.install(grpc, messages), messages.shares()));
            Http2RequestRouter.install(grpc, http, ctx.channel().attr(ListenAddress.KEY).get().services());
            ReadShare reads = ctx.channel().config().getRecvByteBufAllocator();
            return List.of(new MetadataGuard(metadata, reads::countFrame), new WholeFrames(WholeFrames.Format.HTTP_2, unsent), new IdleResetFilter(),
                    new PingPacer(), new RepeatedResetFilter(), plaintext.newHandler(grpc), unsent.newCounter());
        }

        private List<ChannelHandler> http1(ChannelHandlerContext ctx) {
            InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(ctx.channel());
            grpc.notifyUnused();
            return ctx.channel().attr(ListenAddress.KEY).get().services().hasHttp() ? List.of(unsent.newCounter(), http.newHandler()) : List.of(new Closing());
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            undecided.decrementAndGet();
            if (seen != null) {
                seen.release();
                seen = null;
            }
        }

        /** The data enters the pipeline here, not at its start: earlier handlers may have decrypted it. */
        private void become(ChannelHandlerContext ctx, List<ChannelHandler> next) {
            ByteBuf all = seen;
            seen = null;
            ctx.channel().attr(CallOrigin.CHANNEL_KEY).set(CallOrigin.of(ctx.channel().remoteAddress(), caller(ctx).orElse("")));
            next.reversed().forEach(handler -> ctx.pipeline().addAfter(ctx.name(), null, handler));
            if (negotiationEvent != null) {
                ctx.fireUserEventTriggered(withCaller(ctx, negotiationEvent));
            }
            ctx.fireChannelRead(all);
            ctx.pipeline().remove(this);
        }

        /** Adds the client's address and the name in its certificate to the attributes of every call of the connection. */
        private static ProtocolNegotiationEvent withCaller(ChannelHandlerContext ctx, ProtocolNegotiationEvent event) {
            Attributes.Builder attributes = InternalProtocolNegotiationEvent.getAttributes(event).toBuilder()
                    .set(CallOrigin.KEY, ctx.channel().attr(CallOrigin.CHANNEL_KEY).get());
            caller(ctx).ifPresent(name -> attributes.set(CertificateName.KEY, name));
            return InternalProtocolNegotiationEvent.withAttributes(event, attributes.build());
        }

        private static Optional<String> caller(ChannelHandlerContext ctx) {
            return Optional.ofNullable(ctx.channel().attr(ClientAdmission.CALLER).get());
        }

        private ByteBuf joined(ChannelHandlerContext ctx, ByteBuf more) {
            if (seen == null) {
                return more;
            }
            ByteBuf both = ctx.alloc().buffer(seen.readableBytes() + more.readableBytes()).writeBytes(seen).writeBytes(more);
            seen.release();
            more.release();
            return both;
        }

        private static int matching(ByteBuf bytes) {
            int most = Math.min(PREFACE.length, bytes.readableBytes());
            int matching = 0;
            while (matching < most && bytes.getByte(bytes.readerIndex() + matching) == PREFACE[matching]) {
                matching++;
            }
            return matching;
        }

        private static boolean isMethodCharacter(byte value) {
            return value >= 'A' && value <= 'Z' || value >= 'a' && value <= 'z';
        }
    }
}
