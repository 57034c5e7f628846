package io.tenon.tracing;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.tenon.api.config.UrlAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The connection to a collector of traces. It is opened with the first spans, and again whenever it breaks. Thread-safe. */
final class TraceCollector implements SpanExporter {
    private static final long STOP_MILLIS = 200;

    private final EventLoopGroup loop;
    private final ManagedChannel channel;
    private final SpanExporter exporter;
    private final LongAdder exported = new LongAdder();
    private final LongAdder failed = new LongAdder();

    @SuppressWarnings("deprecation") // Without setChannel the SDK needs OkHttp and Kotlin's library, 3 MB, beside the gRPC that a node has.
    TraceCollector(UrlAddress address) {
        NettyChannelBuilder builder = channelTo(address);
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("tenon-tracing", true), NioIoHandler.newFactory());
        channel = builder.usePlaintext().directExecutor().eventLoopGroup(loop).channelType(NioSocketChannel.class, InetSocketAddress.class).build();
        exporter = OtlpGrpcSpanExporter.builder().setChannel(channel).setServiceClassLoader(TraceCollector.class.getClassLoader()).build();
    }

    /** gRPC looks a name up again when the connection breaks. It refuses names with an underscore, so these are looked up once. */
    private static NettyChannelBuilder channelTo(UrlAddress address) {
        if (!address.host().contains("_")) {
            return NettyChannelBuilder.forAddress(address.host(), address.port());
        }
        InetSocketAddress socket = address.resolve();
        if (socket.isUnresolved()) {
            throw new IllegalArgumentException("the host " + address.host() + " is unknown");
        }
        return NettyChannelBuilder.forAddress(socket);
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        int count = spans.size();
        CompletableResultCode result = exporter.export(spans);
        return result.whenComplete(() -> (result.isSuccess() ? exported : failed).add(count));
    }

    /** Spans that the collector has accepted. */
    long exportedCount() {
        return exported.sum();
    }

    /** Spans that were sent in vain, and are lost. */
    long failedCount() {
        return failed.sum();
    }

    @Override
    public CompletableResultCode flush() {
        return exporter.flush();
    }

    @Override
    public CompletableResultCode shutdown() {
        return exporter.shutdown();
    }

    /** Ends the connection and its thread, whether or not spans are on their way. */
    void disconnect() {
        channel.shutdownNow();
        loop.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(STOP_MILLIS);
    }
}
