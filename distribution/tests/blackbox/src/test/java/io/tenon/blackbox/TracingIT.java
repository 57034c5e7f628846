package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.Span;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces of calls, as a collector gets them. */
class TracingIT {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String PARENT = "b7ad6b7169203331";
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final byte[] PUT = PutRequest.newBuilder().setKey(KEY).build().toByteArray();

    @TempDir
    private Path folder;

    /** A collector of OTLP over gRPC, which keeps of each span what does not depend on time and ports. */
    private static final class Collector implements AutoCloseable {
        private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";
        final List<Map<String, String>> spans = new CopyOnWriteArrayList<>();
        final Server server;

        Collector(int port) throws IOException {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .addService(ServerServiceDefinition.builder(SERVICE)
                    .addMethod(RawMethods.of(MethodType.UNARY, SERVICE + "/Export"), ServerCalls.asyncUnaryCall(this::export)).build()).build().start();
        }

        private void export(byte[] request, StreamObserver<byte[]> answer) {
            try {
                ExportTraceServiceRequest.parseFrom(request).getResourceSpansList().forEach(resource -> resource.getScopeSpansList()
                        .forEach(scope -> scope.getSpansList().forEach(span -> spans.add(facts(resource.getResource().getAttributesList(), span)))));
                answer.onNext(new byte[0]);
                answer.onCompleted();
            } catch (InvalidProtocolBufferException malformed) {
                answer.onError(malformed);
            }
        }

        private static Map<String, String> facts(List<KeyValue> resource, Span span) {
            Map<String, String> facts = new TreeMap<>(Map.of("name", span.getName(), "kind", span.getKind().name(),
                    "trace", HexFormat.of().formatHex(span.getTraceId().toByteArray()), "status", span.getStatus().getCode().name(),
                    "parent", HexFormat.of().formatHex(span.getParentSpanId().toByteArray()), "state", span.getTraceState()));
            Stream.concat(resource.stream(), span.getAttributesList().stream()).filter(pair -> pair.getKey().matches("(service|rpc)\\..*")).forEach(pair ->
                    facts.put(pair.getKey(), pair.getValue().hasIntValue() ? Long.toString(pair.getValue().getIntValue()) : pair.getValue().getStringValue()));
            return facts;
        }

        List<Map<String, String>> await(int count, String sender) {
            return Await.value(count + " spans of " + sender, () -> List.copyOf(spans), all -> all.size() >= count);
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }

    private static String[] flags(int port, int rate) {
        return new String[] {"--experimental-enable-distributed-tracing", "--experimental-distributed-tracing-address=localhost:" + port,
            "--experimental-distributed-tracing-instance-id=m1", "--experimental-distributed-tracing-sampling-rate=" + rate};
    }

    /** Calls without a context, with one that is not sampled and with a malformed one, then two that are sampled, of which one is refused. */
    private static void call(String endpoint) {
        var sampled = Map.of("traceparent", "00-" + TRACE + "-" + PARENT + "-01", "tracestate", "vendor=1");
        try (RawCalls calls = new RawCalls(endpoint)) {
            assertTrue(calls.unary("KV/Put", PUT).isOk());
            assertTrue(calls.unary("KV/Put", PUT, Map.of("traceparent", "00-" + TRACE + "-" + PARENT + "-00")).isOk());
            assertTrue(calls.unary("KV/Put", PUT, Map.of("traceparent", "00-zz")).isOk());
            assertTrue(calls.unary("KV/Put", PUT, sampled).isOk());
            assertEquals(Status.Code.OUT_OF_RANGE,
                    calls.unary("KV/Range", RangeRequest.newBuilder().setKey(KEY).setRevision(99).build().toByteArray(), sampled).code());
        }
    }

    @Test
    void spansOfAClientsTraceAreThoseOfEtcd() throws IOException {
        try (var ofEtcd = new Collector(0); var ofTenon = new Collector(0);
                var etcd = EtcdServer.start(folder.resolve("go.etcd"), flags(ofEtcd.server.getPort(), 0));
                var tenon = TenonServer.start(folder.resolve("node.etcd"), flags(ofTenon.server.getPort(), 0))) {
            call(etcd.endpoint());
            call(tenon.endpoint());
            // Both servers keep running: a stop waits only briefly for the collector, and the first export of a process may take longer than that.
            assertEquals(ofEtcd.await(2, "etcd"), ofTenon.await(2, "Tenon"));
            assertEquals(List.of("etcdserverpb.KV/Put", TRACE, PARENT), Stream.of("name", "trace", "parent").map(ofTenon.spans.getFirst()::get).toList());
        }
    }

    @Test
    void tracingOutlastsAMissingCollectorAndAnUpdate() throws Exception {
        int port = FreePorts.next();
        try (var tenon = TenonServer.start(folder.resolve("node.etcd"), flags(port, 1_000_000)); var calls = new RawCalls(tenon.endpoint())) {
            assertTrue(calls.unary("KV/Put", PUT).isOk());
            Await.until("a lost span", () -> MetricsScrape.of("http://" + tenon.endpoint()).value("tenon_trace_spans_failed_total") == 1);
            try (var collector = new Collector(port)) {
                RawCalls.Stream older = calls.stream("Lease/LeaseKeepAlive");
                // An answer shows that the stream has begun before the update.
                older.send(new byte[0]);
                older.next();
                tenon.shell().run("update tracing").ok();
                older.send(new byte[0]);
                older.next();
                older.halfClose();
                assertTrue(older.end().isOk());
                RawCalls.Stream newer = calls.stream("Lease/LeaseKeepAlive");
                newer.send(new byte[0]);
                newer.next();
                newer.cancel();
                Await.until("the span of a cancelled stream", () -> collector.spans.stream()
                        .anyMatch(span -> span.get("name").equals("etcdserverpb.Lease/LeaseKeepAlive") && span.get("rpc.grpc.status_code").equals("1")));
            }
        }
    }
}
