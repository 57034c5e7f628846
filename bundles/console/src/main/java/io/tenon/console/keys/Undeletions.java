package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.auth.Demand;
import io.tenon.api.call.ClientCall;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOrigin;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.commands.KeySelection;
import io.tenon.commands.KeyText;
import io.tenon.commands.RestoreListing;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Undoes deletions and changes, or lists what that would do. Each route sends lines of progress and the result as the last one, and ends when the browser
 * disconnects. Thread-safe.
 */
public final class Undeletions {
    private static final int PAGE_ITEMS = 100;
    private static final Duration USUAL_WATCH = Duration.ofSeconds(30);
    private static final Duration MAX_WATCH = Duration.ofSeconds(60);

    private final KeyRecovery recovery;
    private final StoredKeys keys;

    /** @param watchSeconds above 0 when all keys are written, and the objects among them are watched */
    record Progress(boolean done, RestoreCounts result, long watchSeconds) {
    }

    /** @param reading how far the backup is read */
    record Reading(boolean done, String reading) {
    }

    /**
     * @param listed          the number of items on all pages
     * @param inexactRevision that of the older snapshot which the values come from; 0 if they are exact
     * @param complete        whether every key ends as asked, or would
     * @param revisions       those of a span of time, with which a write repeats its preview
     */
    record End(boolean done, RestoreCounts result, Map<String, Long> kinds, List<String> notes, long listed, List<RestoreItem> items,
               List<RestoreItem> problems, long inexactRevision, boolean complete, List<String> unknown, Optional<RestoreRequest.Revisions> revisions,
               List<String> risks, List<Diff> diffs, long overwritten) {
    }

    /** @param lines from the present version to the restored one */
    record Diff(ByteString key, List<String> lines) {
    }

    public Undeletions(KeyRecovery recovery, KeyValues keys) {
        this.recovery = recovery;
        this.keys = new StoredKeys(keys);
    }

    /** Restores the keys of one recorded deletion. */
    public void run(Exchange exchange, Mode mode) throws InterruptedException {
        var request = new RestoreRequest(new RestoreRequest.Lines(List.of(exchange.number("number"))), RestoreRequest.Filter.ALL, mode, leaseless(exchange),
                RestoreRequest.Created.KEEP);
        OptionalLong inexactRevision = LongStream.of(exchange.number("inexactRevision", 0)).filter(revision -> revision > 0).findFirst();
        Listener listener = new Listener(exchange, _ -> { }, _ -> { }); // scripts expect a result in every line of this route
        listener.end(recovery.restore(request, options(exchange, inexactRevision), listener));
    }

    /** Undoes a span, or several recorded deletions, by one plan. */
    public void undo(Exchange exchange, Mode mode) throws InterruptedException {
        var filter = new RestoreRequest.Filter(lines(exchange, "namespace"), lines(exchange, "kind"), lines(exchange, "release"),
                lines(exchange, "prefix").stream().map(KeyText::parse).toList(), Optional.of(exchange.text("by")).filter(client -> !client.isEmpty()));
        var request = new RestoreRequest(target(exchange), filter, mode, leaseless(exchange),
                exchange.text("deleteCreated").equals("true") ? RestoreRequest.Created.DELETE : RestoreRequest.Created.KEEP);
        undo(exchange, request, _ -> { });
    }

    private RestoreRequest.Target target(Exchange exchange) throws InterruptedException {
        List<String> given = Stream.of("since", "firstRevision", "numbers").filter(name -> !exchange.text(name).isEmpty()).toList();
        Optional<Instant> until = Optional.of(exchange.time("until", Instant.MAX)).filter(_ -> !exchange.text("until").isEmpty());
        if (given.size() != 1 || until.isPresent() && !given.contains("since")) {
            throw ApiException.badRequest("an undo takes either since and perhaps until, or firstRevision and lastRevision, or numbers");
        }
        if (given.contains("numbers")) {
            recovery.awaitDeletions(); // a range has the newest lines, too; the undo repeats the warning
            return new RestoreRequest.Lines(DeletionNumbers.parse(exchange.text("numbers"), recovery.deleted()));
        }
        return given.contains("since") ? new RestoreRequest.Span(exchange.time("since", Instant.MAX), until)
                : new RestoreRequest.Revisions(exchange.number("firstRevision"), exchange.number("lastRevision"));
    }

    /** Gives one key an earlier version, with the checks of an undo. */
    public void revert(Exchange exchange, Mode mode) throws InterruptedException {
        var version = new RestoreRequest.Version(exchange.key("key"), exchange.number("revision"));
        var request = new RestoreRequest(version, RestoreRequest.Filter.ALL, mode, leaseless(exchange), RestoreRequest.Created.KEEP);
        if (exchange.caller().isRoot()) {
            undo(exchange, request, _ -> { });
        } else {
            admitUser(exchange, version);
            undo(exchange, request, origin -> admitAgain(exchange, version, origin));
        }
    }

    /** The undo may have waited for another one for minutes. It names its source after that, and before it plans or writes. */
    private void admitAgain(Exchange exchange, RestoreRequest.Version version, RestoreOrigin origin) {
        if (origin.kind() != RestoreOrigin.Kind.HISTORY) {
            throw new ApiException(HttpStatus.FORBIDDEN_403, "this version has been compacted, so only the role root can restore it");
        }
        try {
            admitUser(exchange, version);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stop);
        }
    }

    /**
     * An undo has the rights of the node's owner. Its plan reads and names other objects, and may write one, such as the address of a Service. So a user needs
     * the permissions for all keys of the first folder, and cannot get a version from the recycle bin or the backup.
     */
    private void admitUser(Exchange exchange, RestoreRequest.Version version) throws InterruptedException {
        ByteString folder = firstFolder(version.key());
        ByteString first = KeyPrefix.first(folder);
        ByteString end = KeyPrefix.end(folder);
        TxnRequest access = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(first).setRangeEnd(end)))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(end))).build();
        try {
            exchange.caller().admit(new Demand.Transaction(access, Demand.Freshness.LINEARIZABLE));
        } catch (RefusedException refused) {
            throw refused.refusal().equals(Refusals.PERMISSION_DENIED) ? new ApiException(HttpStatus.FORBIDDEN_403,
                    "the checks of this restore use other keys: it needs the permission to read and write all keys that begin with " + KeyText.of(folder))
                    : refused;
        }
        long lease = keys.get(version.key(), version.revision()).filter(stored -> stored.getModRevision() == version.revision())
                .orElseThrow(() -> new ApiException(HttpStatus.NOT_FOUND_404, "the key has no version of revision " + version.revision())).getLease();
        if (lease != 0) {
            exchange.caller().admit(new Demand.KeysOfLease(lease, Demand.Use.WRITE)); // as etcd does for a put
        }
    }

    /** Such as {@code /registry/}; the whole key if it is in no folder. */
    private static ByteString firstFolder(ByteString key) {
        return key.substring(0, IntStream.range(1, key.size()).filter(at -> key.byteAt(at) == '/').map(at -> at + 1).findFirst().orElse(key.size()));
    }

    private void undo(Exchange exchange, RestoreRequest request, Consumer<RestoreOrigin> originCheck) throws InterruptedException {
        Listener listener = new Listener(exchange, progress -> send(exchange, new Reading(false, progress)), originCheck);
        listener.end(recovery.restore(request, options(exchange, OptionalLong.empty()), listener));
    }

    private static Leaseless leaseless(Exchange exchange) {
        return exchange.text("withoutLease").equals("true") ? Leaseless.RESTORE_WITHOUT_LEASE : Leaseless.LEAVE_OUT;
    }

    private static RestoreOptions options(Exchange exchange, OptionalLong inexactRevision) {
        Optional<KeySelection> selection = KeySelection.of(lines(exchange, "only"), lines(exchange, "except"), lines(exchange, "keys"));
        Duration watch = exchange.duration("watchSeconds", USUAL_WATCH);
        return new RestoreOptions(Optional.empty(), selection.map(RestoreOptions.Selection.class::cast), RestoreOptions.Handling.INTERPRETED,
                watch.compareTo(MAX_WATCH) < 0 ? watch : MAX_WATCH, Optional.empty(), inexactRevision,
                exchange.text("forceLeased").equals("true") ? RestoreOptions.Leased.FORCE : RestoreOptions.Leased.LEAVE);
    }

    private static List<String> lines(Exchange exchange, String name) {
        return exchange.text(name).lines().toList();
    }

    private static void send(Exchange exchange, Object line) {
        try {
            exchange.sendLine(line);
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }

    /** Sends the lines of one answer. Owned by the thread of the request. */
    private static final class Listener implements RestoreListener {
        private final Exchange exchange;
        private final Consumer<String> reading;
        private final Consumer<RestoreOrigin> originCheck;
        private final RestoreListing listing;
        private final Predicate<RestoreItem> isListed;
        private final List<String> risks = new ArrayList<>();
        private final List<Diff> diffs = new ArrayList<>();
        private long inexactRevision;

        Listener(Exchange exchange, Consumer<String> reading, Consumer<RestoreOrigin> originCheck) {
            this.originCheck = originCheck;
            this.exchange = exchange;
            this.reading = reading;
            String filter = exchange.text("filter").toLowerCase(Locale.ROOT);
            boolean isBrief = exchange.text("brief").equals("true");
            isListed = item -> filter.isEmpty() ? !(isBrief && item.isRoutine())
                    : (item.outcome() + " " + item.kind() + " " + KeyText.of(item.key())).toLowerCase(Locale.ROOT).contains(filter);
            listing = new RestoreListing(isListed, exchange.number("offset", 0), PAGE_ITEMS);
        }

        @Override
        public Optional<ClientCall> command() {
            return exchange.call().description();
        }

        @Override
        public void onProgress(RestoreCounts soFar) {
            onWatch(soFar, Duration.ZERO);
        }

        @Override
        public void onReading(String progress) {
            reading.accept(progress);
        }

        @Override
        public void onOrigin(RestoreOrigin origin) {
            originCheck.accept(origin);
            inexactRevision = origin.inexactRevision().orElse(inexactRevision);
        }

        @Override
        public void onItem(RestoreItem item) {
            listing.add(item);
        }

        @Override
        public void onRisk(String sentence) {
            if (risks.size() < PAGE_ITEMS) {
                risks.add(sentence);
            }
        }

        @Override
        public void onOverwrite(RestoreItem item, Supplier<List<String>> diff) {
            if (diffs.size() < PAGE_ITEMS && isListed.test(item)) {
                diffs.add(new Diff(item.key(), diff.get()));
            }
        }

        @Override
        public void onNote(String sentence) {
            listing.note(sentence);
        }

        @Override
        public void onWatch(RestoreCounts written, Duration time) {
            send(exchange, new Progress(false, written, time.toSeconds()));
        }

        void end(RestoreResult result) {
            send(exchange, new End(true, result.counts(), listing.kinds(), listing.notes(), listing.matching(), listing.page(), result.differences(),
                    inexactRevision, result.isComplete(), result.unknown(), result.revisions(), risks, diffs, listing.count(RestoreItem.Outcome.OVERWRITE)));
        }
    }
}
