package io.tenon.top;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.call.CallProgress;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.LoadReports;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.spi.call.CallFilter;
import io.tenon.top.HeavyHitters.Ranking;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Counts the calls of this member, and answers queries about them (ADR 72). It has no thread: calls and queries do all the work. Thread-safe. */
final class LoadRecorder implements CallFilter, LoadReports, MetricSource {
    private static final int BUFFERS = 16;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final double MICROS_PER_SECOND = 1e6;
    /** A smaller difference between the two clocks is no change of the time of day. */
    private static final long MIN_SHIFT_MILLIS = 1_000;

    private final LoggedChanges log;
    private final BooleanSupplier isLearner;
    private final LongSupplier clockNanos;
    private final InstantSource wallClock;
    private final long startNanos;
    private final long startMillis;
    private final LoadHistory history;
    private final List<CallBuffer> buffers;
    private final LongAdder missed = new LongAdder();

    LoadRecorder(KeyHistory keys, Contracts contracts, StatusBoard board) {
        this(new LoggedChanges(keys, contracts.slot(KeyRecovery.class)::revisionsBetween, System::nanoTime),
                () -> board.read().running().flatMap(NodeStatus.Running::consensus).filter(ConsensusStatus::learner).isPresent(), System::nanoTime,
                InstantSource.system());
    }

    LoadRecorder(LoggedChanges log, BooleanSupplier isLearner, LongSupplier clockNanos, InstantSource wallClock) {
        this.log = log;
        this.isLearner = isLearner;
        this.clockNanos = clockNanos;
        this.wallClock = wallClock;
        startNanos = clockNanos.getAsLong();
        startMillis = wallClock.millis();
        history = new LoadHistory(startMillis);
        buffers = Stream.generate(() -> new CallBuffer(history)).limit(BUFFERS).toList();
    }

    @Override
    public String name() {
        return "top";
    }

    @Override
    public void onEnd(EndedCall ended) {
        // A command lasts as long as its operator wants, and "top --live" would lead its own list.
        if (ended.call().kind() != ClientCall.Kind.COMMAND) {
            buffer().addCall(Origin.of(ended.call(), ended.outcome().branch()), millisOf(ended.endedNanos()), ended);
        }
    }

    @Override
    public void onProgress(ClientCall call, CallProgress added) {
        buffer().addProgress(Origin.of(call, KeyAccess.Branch.ALWAYS), millisOf(clockNanos.getAsLong()), added);
    }

    @Override
    public void onEvents(ClientCall watcher, int events, long sizeBytes) {
        buffer().addEvents(Origin.of(watcher, KeyAccess.Branch.ALWAYS), millisOf(clockNanos.getAsLong()), events, sizeBytes);
    }

    @Override
    public void onMissed(long calls) {
        missed.add(calls);
    }

    private CallBuffer buffer() {
        return buffers.get((int) (Thread.currentThread().threadId() % BUFFERS));
    }

    /** The time of day by a clock that is never set. A call that has ended during an update of this bundle counts at its start. */
    private long millisOf(long nanos) {
        return startMillis + Math.max(0, nanos - startNanos) / NANOS_PER_MILLI;
    }

    @Override
    public LoadReport report(Query query) {
        if (!query.from().isBefore(query.to())) {
            throw Refusal.of(StatusCode.INVALID_ARGUMENT, "the span has to begin before it ends").asException();
        }
        Source usual = isLearner.getAsBoolean() && LoggedChanges.VIEWS.contains(query.view()) ? Source.LOG : Source.MEMBER;
        return switch (query.source().orElse(usual)) {
            case MEMBER -> reportCalls(query);
            case LOG -> log.report(query);
        };
    }

    private LoadReport reportCalls(Query query) {
        buffers.forEach(CallBuffer::flush);
        long nowMillis = millisOf(clockNanos.getAsLong());
        long aheadMillis = wallClock.millis() - nowMillis;
        long shiftMillis = Math.abs(aheadMillis) < MIN_SHIFT_MILLIS ? 0 : aheadMillis;
        LoadHistory.Counts counts = history.count(query, nowMillis, shiftMillis).orElseThrow(() -> Refusal.of(StatusCode.OUT_OF_RANGE,
                "that span is not recorded: this member knows its load from " + Instant.ofEpochSecond((history.oldestMillis(nowMillis) + shiftMillis) / 1_000)
                        + " until now").asException());
        List<String> notes = new ArrayList<>();
        if (query.from().toEpochMilli() < counts.fromMillis()) {
            notes.add("Earlier calls are not recorded. The records reach back an hour, and begin anew when the member or the bundle top starts.");
        }
        if (isLearner.getAsBoolean()) {
            notes.add("This member is a learner. These are only its own calls: the log does not say which clients use the other members.");
        }
        Ranking ranking = counts.ranking();
        return new LoadReport(query.view(), query.measure(), Source.MEMBER, Instant.ofEpochMilli(counts.fromMillis()), Instant.ofEpochMilli(counts.toMillis()),
                ranking.rows(), ranking.rest(), ranking.total(), notes);
    }

    /** The labels have no names of clients and no prefixes: clients choose those, and {@code /metrics} needs no login. */
    @Override
    public void report(MetricSink sink) {
        buffers.forEach(CallBuffer::flush);
        List<ClientCall.Kind> kinds = Stream.of(ClientCall.Kind.values()).filter(kind -> kind != ClientCall.Kind.COMMAND).toList();
        for (ClientCall.Kind kind : kinds) {
            Load load = history.total(kind);
            String[] label = {"kind", kind.name().toLowerCase(Locale.ROOT)};
            sink.counter("tenon_top_calls_total", "Calls of clients that have ended.", load.calls(), label);
            sink.counter("tenon_top_refused_total", "Calls of clients that have ended with an error.", load.refused(), label);
            sink.counter("tenon_top_request_bytes_total", "Size of the requests of clients.", load.requestBytes(), label);
            sink.counter("tenon_top_response_bytes_total", "Size of the answers to clients, without events.", load.responseBytes(), label);
            sink.counter("tenon_top_call_seconds_total", "Time from the arrival of calls to their end.", load.timeMicros() / MICROS_PER_SECOND, label);
        }
        sink.counter("tenon_top_event_bytes_total", "Size of the events that were sent to watchers.", history.total(ClientCall.Kind.WATCH).eventBytes());
        sink.counter("tenon_top_missed_calls_total", "Calls that were not counted while the bundle was replaced.", missed.sum());
        sink.gauge("tenon_top_rows", "Rows that top has in memory.", history.size());
    }
}
