package io.tenon.bench;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * A connection for small unary calls that writes the frames of HTTP/2 itself (RFC 9113), and reads only the status of an answer. On shared cores, the
 * processor time that grpc-java takes for a call hides a part of the difference between two servers.
 *
 * <p>It does not log in, reconnect or repeat a call. {@link #call} is thread-safe, and all state belongs to the event loop.
 */
final class LeanConnection extends ByteToMessageDecoder {
    /** A message of gRPC begins with a flag and its length. */
    private static final int PREFIX_BYTES = 5;
    /** A request is one frame. */
    private static final int MAX_REQUEST_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE - PREFIX_BYTES;
    private static final int RECEIVE_WINDOW_BYTES = 1 << 30;
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");

    private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader(false);
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final Frames frames = new Frames();
    private final Http2Headers headers;
    /** Each client has one call, which limits both. */
    private final Queue<Call> unsent = new ArrayDeque<>();
    private final IntObjectMap<Consumer<Status>> open = new IntObjectHashMap<>();
    private final Channel channel;
    /** The frames that the next flush writes. */
    private Optional<ByteBuf> output = Optional.empty();
    private Optional<Status> ended = Optional.empty();
    private int nextStream = 1;
    /** It is 0 until the settings of the server arrive. */
    private long maxStreams;
    private long sendWindowBytes = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int unacknowledgedBytes;
    /** While answers are read, new calls wait for one common flush. */
    private boolean reading;

    private record Call(byte[] request, Consumer<Status> done) {
    }

    /** The option of the loads that can use these connections. */
    static final class Choice {
        @Option(names = "--lean", description = "send with a minimal client instead of grpc-java, which leaves more processor time to servers on this "
                + "machine. It does not log in or reconnect, and a request may have 16 KB")
        private boolean lean;

        /** Gives the load of one method. */
        Load load(Connections connections, LoadOptions options, MethodDescriptor<byte[], byte[]> method, Supplier<byte[]> requests) {
            if (!lean) {
                return (client, done) -> Connections.call(connections.channel(client), method, requests.get(), (status, _) -> done.accept(status));
            }
            Preset.require(options.user.isEmpty(), "--lean cannot be combined with --user");
            List<LeanConnection> all = connections.openLean(options.endpoints, method);
            return (client, done) -> all.get(client % all.size()).call(requests.get(), done);
        }
    }

    /** Begins to connect. The connection ends with the event loops of the bootstrap. */
    LeanConnection(Bootstrap bootstrap, InetSocketAddress address, Optional<SslContext> tls, MethodDescriptor<?, ?> method) {
        headers = new DefaultHttp2Headers().method(AsciiString.of("POST")).scheme(AsciiString.of(tls.isPresent() ? "https" : "http"))
                .path(AsciiString.of("/" + method.getFullMethodName())).authority(AsciiString.of(address.getHostString() + ":" + address.getPort()))
                .add(AsciiString.of("content-type"), AsciiString.of("application/grpc")).add(AsciiString.of("te"), AsciiString.of("trailers"));
        channel = bootstrap.option(ChannelOption.TCP_NODELAY, true).handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel created) {
                tls.ifPresent(context -> created.pipeline().addLast(context.newHandler(created.alloc(), address.getHostString(), address.getPort())));
                created.pipeline().addLast(LeanConnection.this);
            }
        }).register().syncUninterruptibly().channel();
        ChannelFuture connecting = channel.connect(address);
        connecting.addListener(_ -> {
            if (!connecting.isSuccess()) {
                end(connecting.cause().toString());
            }
        });
    }

    /** @param done called once, on the event loop */
    void call(byte[] request, Consumer<Status> done) {
        Preset.require(request.length <= MAX_REQUEST_BYTES, "with --lean, a request may have " + MAX_REQUEST_BYTES + " bytes");
        if (!channel.eventLoop().inEventLoop()) {
            channel.eventLoop().execute(() -> call(request, done));
        } else if (ended.isPresent()) {
            done.accept(ended.get());
        } else {
            unsent.add(new Call(request, done));
            if (!reading) {
                flush();
            }
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.write(Http2CodecUtil.connectionPrefaceBuf());
        frame(Short.BYTES + Integer.BYTES, Http2FrameTypes.SETTINGS, 0, 0).writeChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
                .writeInt(RECEIVE_WINDOW_BYTES);
        frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(RECEIVE_WINDOW_BYTES);
        flush();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> unused) throws Http2Exception {
        reading = true;
        reader.readFrame(context, input, frames);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        reading = false;
        flush();
        super.channelReadComplete(context);
    }

    /** Sends the calls that the server's limits allow. */
    private void flush() {
        while (!unsent.isEmpty() && open.size() < maxStreams && unsent.peek().request.length + PREFIX_BYTES <= sendWindowBytes) {
            Call call = unsent.remove();
            open.put(nextStream, call.done);
            ByteBuf out = frame(0, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, nextStream);
            int from = out.writerIndex();
            try {
                encoder.encodeHeaders(nextStream, headers, out);
            } catch (Http2Exception impossible) {
                throw new IllegalStateException("the headers of a call cannot be encoded", impossible);
            }
            out.setMedium(from - Http2CodecUtil.FRAME_HEADER_LENGTH, out.writerIndex() - from);
            frame(call.request.length + PREFIX_BYTES, Http2FrameTypes.DATA, Http2Flags.END_STREAM, nextStream).writeByte(0).writeInt(call.request.length)
                    .writeBytes(call.request);
            sendWindowBytes -= call.request.length + PREFIX_BYTES;
            nextStream += 2;
        }
        Optional<ByteBuf> complete = output;
        output = Optional.empty();
        complete.ifPresent(bytes -> channel.writeAndFlush(bytes, channel.voidPromise()));
    }

    /** Writes the head of a frame, and returns the buffer for its content. */
    private ByteBuf frame(int lengthBytes, byte type, int flags, int stream) {
        if (output.isEmpty()) {
            output = Optional.of(channel.alloc().ioBuffer(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE));
        }
        return output.get().writeMedium(lengthBytes).writeByte(type).writeByte(flags).writeInt(stream);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        end(failure.toString());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        end("the connection has ended");
    }

    private void end(String reason) {
        if (ended.isEmpty()) {
            ended = Optional.of(Status.UNAVAILABLE.withDescription(reason));
            List<Consumer<Status>> waiting = Stream.concat(open.values().stream(), unsent.stream().map(Call::done)).toList();
            open.clear();
            unsent.clear();
            channel.close();
            waiting.forEach(done -> done.accept(ended.get()));
        }
    }

    private void complete(int stream, Status status) {
        // A server may reset a stream that it has answered.
        Optional.ofNullable(open.remove(stream)).ifPresent(done -> done.accept(status));
    }

    /** The frames of the server. After GOAWAY it closes the connection, which fails the remaining calls. */
    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
            maxStreams = Optional.ofNullable(settings.maxConcurrentStreams()).orElse(maxStreams == 0 ? Long.MAX_VALUE : maxStreams);
            if (settings.headerTableSize() != null) {
                encoder.maxHeaderTableSize(settings.headerTableSize());
            }
            frame(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext context, int stream, Http2Headers read, int padding, boolean endOfStream) {
            if (endOfStream) {
                int code = read.getInt(STATUS, Status.Code.UNKNOWN.value());
                complete(stream, code == 0 ? Status.OK : Status.fromCodeValue(code).withDescription(read.get("grpc-message", "").toString()));
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean endOfStream) {
            unacknowledgedBytes += data.readableBytes() + padding;
            if (unacknowledgedBytes > RECEIVE_WINDOW_BYTES / 2) {
                frame(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(unacknowledgedBytes);
                unacknowledgedBytes = 0;
            }
            if (endOfStream) {
                complete(stream, Status.INTERNAL.withDescription("the answer has no status"));
            }
            return data.readableBytes() + padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int stream, long errorCode) {
            complete(stream, Status.UNAVAILABLE.withDescription("the server has reset the stream with error " + errorCode));
        }

        @Override
        public void onPingRead(ChannelHandlerContext context, long data) {
            frame(Long.BYTES, Http2FrameTypes.PING, Http2Flags.ACK, 0).writeLong(data);
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int stream, int incrementBytes) {
            sendWindowBytes += stream == 0 ? incrementBytes : 0;
        }
    }
}
