package io.tenon.tracing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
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
import io.tenon.grpc.call.HostChannels;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to a collector of traces. It is opened with the first spans, and again whenever it breaks. Thread-safe. */
final class TraceCollector implements SpanExporter {
    private static final Logger LOG = LoggerFactory.getLogger(TraceCollector.class);
    private static final long STOP_MILLIS = 200;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final EventLoopGroup loop;
    private final ManagedChannel channel;
    private final SpanExporter exporter;
    private final LongAdder exported = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicBoolean failing = new AtomicBoolean();

    @SuppressWarnings("deprecation") // Without setChannel the SDK needs OkHttp and Kotlin's library, 3 MB, beside the gRPC that a node has.
    TraceCollector(UrlAddress address) {
        NettyChannelBuilder builder = HostChannels.builder(address.host(), address.port(), CONNECT_TIMEOUT);
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("tenon-tracing", true), NioIoHandler.newFactory());
        channel = builder.usePlaintext().directExecutor().eventLoopGroup(loop).channelType(NioSocketChannel.class, InetSocketAddress.class)
                .intercept(new CauseInDescription()).build();
        exporter = OtlpGrpcSpanExporter.builder().setChannel(channel).setServiceClassLoader(TraceCollector.class.getClassLoader()).build();
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        int count = spans.size();
        // After a long outage, gRPC would wait for up to two minutes before it looks the name up again.
        channel.resetConnectBackoff();
        CompletableResultCode result = exporter.export(spans);
        return result.whenComplete(() -> {
            (result.isSuccess() ? exported : failed).add(count);
            // The exporter logs the failures, at a limited rate.
            if (failing.getAndSet(!result.isSuccess()) && result.isSuccess()) {
                LOG.info("the collector of traces accepts spans again");
            }
        });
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

    /** The exporter logs only the description of a status, such as "io exception". The address that failed is in its cause. */
    private static final class CauseInDescription implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            super.onClose(status.getCause() == null ? status : status.augmentDescription(status.getCause().getMessage()), trailers);
                        }
                    }, headers);
                }
            };
        }
    }

    /** Ends the connection and its thread, whether or not spans are on their way. */
    void disconnect() {
        channel.shutdownNow();
        loop.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(STOP_MILLIS);
    }
}
