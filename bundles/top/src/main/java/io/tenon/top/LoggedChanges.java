package io.tenon.top;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.call.LoadReports.LoadReport;
import io.tenon.api.call.LoadReports.Measure;
import io.tenon.api.call.LoadReports.Query;
import io.tenon.api.call.LoadReports.Source;
import io.tenon.api.call.LoadReports.View;
import io.tenon.api.history.KeyRecovery.TimedRevisions;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.spi.state.Change;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.top.HeavyHitters.Ranking;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/** Counts the changes of the whole cluster, which are all that a learner sees of the load. Each query reads the store. Thread-safe. */
final class LoggedChanges {
    static final Set<View> VIEWS = Set.of(View.REQUESTS, View.PREFIXES, View.KINDS);
    static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_PAGE_REVISIONS = 1_000;
    private static final long MAX_PAGE_BYTES = 1 << 20;
    private static final String UNKNOWN = "The log has no reads, watches, renewals, refused calls or addresses, and the store does not say who made a change.";

    private final KeyHistory keys;
    private final BiFunction<Instant, Instant, Optional<TimedRevisions>> times;
    private final LongSupplier clockNanos;

    /** @param times as {@link io.tenon.api.history.KeyRecovery#revisionsBetween} */
    LoggedChanges(KeyHistory keys, BiFunction<Instant, Instant, Optional<TimedRevisions>> times, LongSupplier clockNanos) {
        this.keys = keys;
        this.times = times;
        this.clockNanos = clockNanos;
    }

    LoadReport report(Query query) {
        if (!VIEWS.contains(query.view())) {
            throw Refusal.of(StatusCode.INVALID_ARGUMENT, "the log can be shown by requests, prefixes and kinds; it knows no clients").asException();
        }
        TimedRevisions span = times.apply(query.from(), query.to())
                .orElseThrow(() -> Refusal.of(StatusCode.OUT_OF_RANGE, "this member has not recorded which revisions were made in that span").asException());
        Scan scan = new Scan(query.view(), span);
        scan.run();
        List<String> notes = new ArrayList<>(List.of(UNKNOWN));
        if (scan.compacted > 0) {
            notes.add(String.format(Locale.ROOT, "%,d revisions of the span are compacted, and are not counted.", scan.compacted));
        }
        if (scan.next <= span.last()) {
            notes.add(String.format(Locale.ROOT, "The last %,d revisions of the span are not counted, because reading takes too long. Ask for a shorter span.",
                    span.last() - scan.next + 1));
        }
        Measure measure = query.measure() == Measure.BYTES ? Measure.BYTES : Measure.CALLS;
        Ranking ranking = scan.table.rank(measure, query.maxRows(), Optional.empty());
        return new LoadReport(query.view(), measure, Source.LOG, span.from(), span.to(), ranking.rows(), ranking.rest(), ranking.total(), notes);
    }

    /** One reading of a span. */
    private final class Scan {
        final HeavyHitters table = new HeavyHitters();
        long next;
        long compacted;
        /** Within {@link #next}. */
        private long nextSub;
        private final View view;
        private final long last;

        Scan(View view, TimedRevisions span) {
            this.view = view;
            next = span.first();
            last = span.last();
        }

        void run() {
            long startNanos = clockNanos.getAsLong();
            while (next <= last && clockNanos.getAsLong() - startNanos < READ_TIMEOUT.toNanos()) {
                try {
                    KeyHistory.Page page = keys.read(new Place(next, nextSub), (int) Math.min(MAX_PAGE_REVISIONS, last - next + 1), MAX_PAGE_BYTES);
                    page.revisions().stream().filter(revision -> revision.revision() <= last).forEach(revision -> revision.changes().forEach(this::count));
                    next = page.next().revision() > page.current() ? last + 1 : page.next().revision();
                    nextSub = page.next().sub();
                } catch (EngineClosedException replaced) {
                    throw Refusal.of(StatusCode.UNAVAILABLE, "the keyspace or its storage engine is being replaced; repeat the command").asException();
                } catch (RefusedException refused) {
                    if (!refused.refusal().equals(Refusals.COMPACTED)) {
                        throw refused;
                    }
                    long readable = Math.clamp(keys.compactRevision(), next, last + 1);
                    compacted += readable - next;
                    next = readable;
                    nextSub = 0;
                }
            }
        }

        private void count(Change change) {
            Usage usage = new Usage();
            usage.addChange(change.kv().size());
            String operation = change.type() == Change.Type.PUT ? "put" : "delete";
            table.add(new Origin("", "", 0, Optional.of(Prefixes.of(change.key(), ByteString.EMPTY)), Optional.empty(), operation).in(view), usage);
        }
    }
}
