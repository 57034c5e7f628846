package io.tenon.console.keys;

import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeySelection;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreListing;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Restores the keys of a recorded deletion, or lists what that would do. Thread-safe. */
public final class Undeletions {
    private static final int PAGE_ITEMS = 100;
    private static final Duration USUAL_WATCH = Duration.ofSeconds(30);
    private static final Duration MAX_WATCH = Duration.ofSeconds(60);

    private final KeyRecovery recovery;

    /** @param watchSeconds above 0 when all keys are written, and the objects among them are watched */
    record Progress(boolean done, RestoreResult result, long watchSeconds) {
    }

    /**
     * @param listed          the number of items on all pages
     * @param inexactRevision that of the older snapshot which the values come from; 0 if they are exact
     */
    record End(boolean done, RestoreResult result, Map<String, Long> kinds, List<String> notes, long listed, List<RestoreItem> items,
               List<RestoreItem> problems, long inexactRevision) {
    }

    public Undeletions(KeyRecovery recovery) {
        this.recovery = recovery;
    }

    /** Sends lines of progress, and the result as the last one. Ends when the browser disconnects. */
    public void run(Exchange exchange, Mode mode) throws IOException, InterruptedException {
        Leaseless leaseless = exchange.text("withoutLease").equals("true") ? Leaseless.RESTORE_WITHOUT_LEASE : Leaseless.LEAVE_OUT;
        String filter = exchange.text("filter").toLowerCase(Locale.ROOT);
        RestoreListing listing = new RestoreListing(item -> filter.isEmpty()
                || (item.outcome() + " " + item.kind() + " " + KeyText.of(item.key())).toLowerCase(Locale.ROOT).contains(filter), exchange.number("offset", 0),
                PAGE_ITEMS);
        Optional<KeySelection> selection = KeySelection.of(lines(exchange, "only"), lines(exchange, "except"), lines(exchange, "keys"));
        Duration watch = exchange.duration("watchSeconds", USUAL_WATCH);
        var options = new RestoreOptions(Optional.empty(), selection.map(RestoreOptions.Selection.class::cast),
                RestoreOptions.Handling.INTERPRETED, watch.compareTo(MAX_WATCH) < 0 ? watch : MAX_WATCH, Optional.empty(),
                LongStream.of(exchange.number("inexactRevision", 0)).filter(revision -> revision > 0).findFirst());
        Listener listener = new Listener(exchange, listing, new AtomicLong());
        RestoreResult result = recovery.restore(new RestoreRequest(new RestoreRequest.Deleted(exchange.number("number")), mode, leaseless), options, listener);
        exchange.sendLine(new End(true, result, listing.kinds(), listing.notes(), listing.matching(), listing.page(), listing.problems(),
                listener.inexactRevision.get()));
    }

    private static List<String> lines(Exchange exchange, String name) {
        return exchange.text(name).lines().toList();
    }

    private record Listener(Exchange exchange, RestoreListing listing, AtomicLong inexactRevision) implements RestoreListener {

        @Override
        public void onProgress(RestoreResult soFar) {
            onWatch(soFar, Duration.ZERO);
        }

        @Override
        public void onOrigin(RestoreOrigin origin) {
            origin.inexactRevision().ifPresent(inexactRevision::set);
        }

        @Override
        public void onItem(RestoreItem item) {
            listing.add(item);
        }

        @Override
        public void onNote(String sentence) {
            listing.note(sentence);
        }

        @Override
        public void onWatch(RestoreResult written, Duration time) {
            try {
                exchange.sendLine(new Progress(false, written, time.toSeconds()));
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
        }
    }
}
