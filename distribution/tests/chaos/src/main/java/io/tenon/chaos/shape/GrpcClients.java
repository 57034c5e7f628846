package io.tenon.chaos.shape;

import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.util.concurrent.Future;
import io.tenon.servers.ServerAddresses;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** gRPC on plain HTTP/2, because a client of grpc-java holds each message whole. The calls take the connections in turn. */
final class GrpcClients implements ClientGroup {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Channel> channels;
    private final AtomicInteger calls = new AtomicInteger();
    private final LongAdder receivedBytes = new LongAdder();

    /** @param windowBytes of flow control, for each call */
    GrpcClients(ServerAddresses member, int count, int windowBytes, Reading reading) {
        Bootstrap bootstrap = new Bootstrap().group(loop).channel(NioSocketChannel.class).remoteAddress(member.host(), member.clientPort())
                .option(ChannelOption.AUTO_READ, reading == Reading.ALL).handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Http2Settings settings = new Http2Settings().initialWindowSize(windowBytes).pushEnabled(false);
                        channel.pipeline().addLast(Http2FrameCodecBuilder.forClient().initialSettings(settings).encoderEnforceMaxConcurrentStreams(true)
                                .gracefulShutdownTimeoutMillis(0).build(), new Http2MultiplexHandler(new AnswerReader()), new AnswerReader());
                    }
                });
        channels = Stream.generate(() -> bootstrap.connect().syncUninterruptibly().channel()).limit(count).toList();
    }

    @Override
    public CompletableFuture<Answer> start(Call call) {
        Http2Headers headers = new DefaultHttp2Headers().method(call.method()).scheme("http").authority("localhost").path(call.path())
                .add("content-type", "application/grpc").add("te", "trailers");
        if (!call.token().isEmpty()) {
            headers.add("token", call.token());
        }
        AnswerReader reader = new AnswerReader();
        Future<? extends Channel> opened = new Http2StreamChannelBootstrap(channels.get(calls.getAndIncrement() % channels.size())).handler(reader).open();
        var _ = opened.addListener(_ -> {
            if (opened.isSuccess()) {
                var _ = opened.getNow().write(new DefaultHttp2HeadersFrame(headers));
                var _ = opened.getNow().writeAndFlush(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(call.body()), true));
            } else {
                reader.answer.complete(Answer.broken(opened.cause()));
            }
        });
        return reader.answer;
    }

    @Override
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Reads the frames of one call. At the end of a connection's pipeline, it takes the failures that the calls get too. */
    private final class AnswerReader extends SimpleChannelInboundHandler<Object> {
        private final CompletableFuture<Answer> answer = new CompletableFuture<>();

        @Override
        public boolean isSharable() {
            return true;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http2DataFrame data) {
                receivedBytes.add(data.content().readableBytes());
            } else if (frame instanceof Http2HeadersFrame trailers && trailers.headers().contains("grpc-status")) {
                Status.Code code = Status.fromCodeValue(trailers.headers().getInt("grpc-status")).getCode();
                Answer.Kind kind = code == Status.Code.INTERNAL ? Answer.Kind.BROKEN : Answer.Kind.REFUSED;
                answer.complete(code == Status.Code.OK ? Answer.OK : new Answer(kind, code + " " + trailers.headers().get("grpc-message", "")));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            answer.complete(Answer.broken(failure));
            var _ = context.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.complete(Answer.broken("the stream has ended without a status"));
        }
    }
}
