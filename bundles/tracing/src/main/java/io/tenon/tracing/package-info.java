/** Traces of gRPC calls: {@link io.tenon.tracing.CallTracer} makes spans, and {@link io.tenon.tracing.TraceCollector} sends them. */
package io.tenon.tracing;
