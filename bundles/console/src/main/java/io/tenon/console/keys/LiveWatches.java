package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.api.watch.WatchStream;
import io.tenon.api.watch.Watches;
import io.tenon.commands.KeyText;
import io.tenon.console.http.Caller;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyRange;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.mvccpb.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Sends the changes of a range to a page, ten times a second. A watch keeps its thread until the page disconnects. Thread-safe. */
public final class LiveWatches {
    private static final long BATCH_MILLIS = 100;
    /** A line without events, each second, shows that the page is gone. */
    private static final int BATCHES_A_LINE = 10;
    private static final int MOST_EVENTS_A_LINE = 500;
    private static final int PREVIEW_BYTES = 100;

    private final Watches watches;
    private final KeyRecovery recovery;

    /** @param preview the beginning of the value, or the kind and state of an object */
    record Change(Event.EventType type, ByteString key, long revision, int sizeBytes, String preview) {
    }

    /** @param next the revision from which a new watch misses no later line; 0 until this one is created */
    record Line(List<Change> events, long next) {
    }

    public LiveWatches(Watches watches, KeyRecovery recovery) {
        this.recovery = recovery;
        this.watches = watches;
    }

    /** Watches from the parameter {@code revision} on, or from now. */
    public void watch(Exchange exchange) throws IOException, InterruptedException {
        KeyRange range = exchange.range();
        WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(range.first()).setRangeEnd(range.end())
                .setStartRevision(exchange.number("revision", 0)).build();
        Caller caller = exchange.caller();
        Admission admission = caller.admit(Demand.of(request));
        exchange.beginWatch();
        var buffer = new EventBuffer();
        try (WatchStream stream = watches.open(admission.call(), buffer)) {
            stream.create(request);
            exchange.call().end(CallOutcome.answered(0, 0));
            long next = request.getStartRevision();
            for (long batch = 0;; batch++) {
                TimeUnit.MILLISECONDS.sleep(BATCH_MILLIS);
                Batch taken = buffer.take();
                List<ByteString> events = taken.events;
                next = next == 0 ? buffer.firstRevision() : next;
                // After a logout, the same token names another caller.
                if (!admission.holds() || !caller.equals(exchange.caller())) {
                    caller = exchange.caller();
                    admission = caller.admit(Demand.of(request));
                }
                if (!events.isEmpty() || batch % BATCHES_A_LINE == 0) {
                    exchange.call().reportEvents(events.size(), events.stream().mapToLong(ByteString::size).sum());
                    next = send(exchange, taken, next);
                    stream.writable();
                }
            }
        }
    }

    /** @param endsInRevision the next batch has more events of the last revision */
    private record Batch(List<ByteString> events, boolean endsInRevision) {
    }

    /** Sends the events from a revision on, and returns the first revision that is not sent completely. */
    private long send(Exchange exchange, Batch batch, long from) throws IOException {
        List<Change> changes = new ArrayList<>();
        for (ByteString encoded : batch.events) {
            if (changes.size() == MOST_EVENTS_A_LINE) {
                // The last revision may continue in the next line.
                exchange.sendLine(new Line(changes, changes.getLast().revision));
                changes.clear();
            }
            Event event = Event.parseFrom(encoded);
            ByteString value = event.getKv().getValue();
            changes.add(new Change(event.getType(), KeyText.beginning(event.getKv().getKey(), KeyFolders.MOST_KEY_BYTES), event.getKv().getModRevision(),
                    value.size(), KeyText.preview(recovery.summarize(value).map(ByteString::copyFromUtf8).orElse(value), PREVIEW_BYTES)));
        }
        long next = changes.isEmpty() ? from : changes.getLast().revision + (batch.endsInRevision ? 0 : 1);
        exchange.sendLine(new Line(changes, next));
        return next;
    }

    /** Events between the watch engine and the request's thread. While it is full the engine keeps only its place in the history. */
    private static final class EventBuffer implements WatchSink {
        private static final int MOST_BYTES = 1 << 20;

        private List<ByteString> events = new ArrayList<>();
        private long bytes;
        private long firstRevision;
        private boolean endsInRevision;
        private Optional<Refusal> end = Optional.empty();

        @Override
        public synchronized boolean send(WatchReply reply) {
            switch (reply.kind()) {
                case EVENTS -> {
                    events.addAll(reply.events());
                    bytes += reply.events().stream().mapToLong(ByteString::size).sum();
                    endsInRevision = reply.fragment();
                }
                case CANCELED, REFUSED -> end(reply.compactRevision() == 0 ? Refusal.unknown(reply.cancelReason()) : Refusals.COMPACTED);
                case CREATED -> firstRevision = reply.header().getRevision() + 1;
                case PROGRESS -> { }
            }
            return bytes < MOST_BYTES;
        }

        @Override
        public synchronized void end(Refusal refusal) {
            end = Optional.of(refusal);
        }

        /** Of a watch that begins now; 0 until it is created. */
        synchronized long firstRevision() {
            return firstRevision;
        }

        /** @throws io.tenon.api.RefusedException the watch has ended, and all its events were taken */
        synchronized Batch take() {
            if (events.isEmpty() && end.isPresent()) {
                throw end.get().asException();
            }
            Batch taken = new Batch(events, endsInRevision);
            events = new ArrayList<>();
            bytes = 0;
            return taken;
        }
    }
}
