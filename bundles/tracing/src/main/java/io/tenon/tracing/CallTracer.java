package io.tenon.tracing;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Makes one span for each sampled call, named and described as etcd's are, as a child of the client's span. A span has no keys and no values. A call that is
 * not sampled passes unwrapped. Runs on the event loops of the client port.
 */
final class CallTracer implements ServerInterceptor {
    /** Of {@code tracestate} and of an error's text. The W3C asks that 512 characters of the former are passed on. */
    static final int MOST_HEADER_CHARS = 512;
    /** By OpenTelemetry's conventions for gRPC, other codes are the client's fault and no error of the server. */
    private static final Set<Status.Code> SERVER_ERRORS = EnumSet.of(Status.Code.UNKNOWN, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNIMPLEMENTED,
            Status.Code.INTERNAL, Status.Code.UNAVAILABLE, Status.Code.DATA_LOSS);
    private static final TraceHeaders HEADERS = new TraceHeaders();

    private final Tracer tracer;
    private final LongAdder ended = new LongAdder();
    private volatile boolean closed;

    CallTracer(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        Span span = tracer.spanBuilder(method.getFullMethodName()).setSpanKind(SpanKind.SERVER)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS)).startSpan();
        if (!span.isRecording()) {
            return next.startCall(call, headers);
        }
        span.setAttribute("rpc.system", "grpc").setAttribute("rpc.service", method.getServiceName()).setAttribute("rpc.method", method.getBareMethodName());
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress client) {
            span.setAttribute("net.sock.peer.addr", client.getHostString()).setAttribute("net.sock.peer.port", client.getPort());
        }
        var traced = new TracedCall<>(call, span);
        return new SimpleForwardingServerCallListener<>(next.startCall(traced, headers)) {
            @Override
            public void onCancel() {
                traced.end(Status.CANCELLED);
                super.onCancel();
            }
        };
    }

    long endedCount() {
        return ended.sum();
    }

    /** A stream may outlive this bundle, which then cannot load the classes that end a span. Such a span is dropped. */
    void close() {
        closed = true;
    }

    private final class TracedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Span span;
        private boolean over;

        TracedCall(ServerCall<Q, A> call, Span span) {
            super(call);
            this.span = span;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(status);
            super.close(status, trailers);
        }

        void end(Status status) {
            if (over || closed) {
                return;
            }
            over = true;
            span.setAttribute("rpc.grpc.status_code", status.getCode().value());
            if (SERVER_ERRORS.contains(status.getCode())) {
                String text = Objects.requireNonNullElse(status.getDescription(), "");
                span.setStatus(StatusCode.ERROR, text.substring(0, Math.min(text.length(), MOST_HEADER_CHARS)));
            }
            span.end();
            ended.increment();
        }
    }

    /** The two headers of a W3C trace context. The SDK takes {@code null} for a header that is absent. */
    static final class TraceHeaders implements TextMapGetter<Metadata> {
        /** Limits of {@code tracestate} in W3C Trace Context. Long entries are the first to be removed from a list that is too long. */
        private static final int MAX_STATE_ENTRIES = 32;
        private static final int LONG_ENTRY_CHARS = 128;
        private static final Map<String, Metadata.Key<String>> KEYS = Map.of("traceparent", Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                "tracestate", Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER));

        @Override
        @SuppressWarnings("deprecation") // The interface still demands it.
        public Iterable<String> keys(Metadata headers) {
            return KEYS.keySet();
        }

        @Override
        public String get(Metadata headers, String name) {
            if (name.equals("tracestate")) {
                Iterable<String> values = headers.getAll(KEYS.get(name));
                return values == null ? null : traceState(String.join(",", values));
            }
            String value = headers.get(KEYS.get(name));
            return value == null || value.length() > MOST_HEADER_CHARS ? null : value;
        }

        /** Shortens a list by whole entries until it fits: first by the long entries, then from its end. */
        private static String traceState(String list) {
            List<String> entries = Arrays.stream(list.split(",")).map(String::strip).filter(entry -> !entry.isEmpty()).limit(MAX_STATE_ENTRIES)
                    .collect(Collectors.toCollection(ArrayList::new));
            for (int at = entries.size() - 1; at >= 0 && isTooLong(entries); at--) {
                if (entries.get(at).length() > LONG_ENTRY_CHARS) {
                    entries.remove(at);
                }
            }
            while (isTooLong(entries)) {
                entries.removeLast();
            }
            return String.join(",", entries);
        }

        private static boolean isTooLong(List<String> entries) {
            return entries.stream().mapToInt(String::length).sum() + entries.size() - 1 > MOST_HEADER_CHARS;
        }
    }
}
