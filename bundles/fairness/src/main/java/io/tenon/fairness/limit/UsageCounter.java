package io.tenon.fairness.limit;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Parser;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.watch.WatchReply;
import io.tenon.api.watch.WatchSink;
import io.tenon.api.watch.WatchStream;
import io.tenon.api.watch.Watches;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the usage of a prefix equal to the store: it reads the keys once, and then watches them from the next revision on. So it sees the writes of all
 * members and the expiry of leases. If a compaction overtakes the watcher, it counts again. Thread-safe; the stream is used only on the timer's thread.
 */
final class UsageCounter {
    private static final Logger LOG = LoggerFactory.getLogger(UsageCounter.class);
    static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    /** This is short, because the client ports open soon after the member has found a leader. */
    private static final Duration REVISION_RETRY_PAUSE = Duration.ofMillis(50);
    /** A watcher that is catching up gets no answer to a request for progress. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMillis(250);

    private final ByteString prefix;
    private final QuotaLedger ledger;
    private final Store store;
    private final LimitTimer timer;
    private volatile boolean stopped;
    // Owned by the timer's thread.
    private Optional<WatchStream> stream = Optional.empty();
    private boolean failing;
    private long progressAskedNanos;
    private volatile boolean awaitsProgress;

    /** The slots through which quotas read this member's keys. */
    record Store(KeyValues keys, Watches watches) {
    }

    UsageCounter(ByteString prefix, QuotaLedger ledger, Store store, LimitTimer timer) {
        this.prefix = prefix;
        this.ledger = ledger;
        this.store = store;
        this.timer = timer;
    }

    void start() {
        ledger.expectRevision(Long.MAX_VALUE);
        timer.schedule(Duration.ZERO, this::count);
        timer.schedule(Duration.ZERO, this::readClusterRevision);
    }

    /**
     * After a crash, the count lacks the last acknowledged writes, which the member applies once it has a leader. This linearizable read tells the ledger how
     * far the watcher has to catch up. The count does not wait for it, so that a lagging member still enforces the quota.
     */
    private void readClusterRevision() {
        if (!stopped) {
            store.keys.range(RangeRequest.newBuilder().setKey(prefix).setCountOnly(true).build(), NodeOwner.READER,
                    Reply.of(found -> ledger.expectRevision(found.header().getRevision()),
                            _ -> timer.schedule(REVISION_RETRY_PAUSE, this::readClusterRevision)));
        }
    }

    void stop() {
        stopped = true;
        timer.schedule(Duration.ZERO, this::closeStream);
    }

    /** Lets the ledger learn of revisions that have changed nothing below the prefix. Called on the timer's thread. */
    void requestProgress() {
        if (!awaitsProgress || timer.nowNanos() - progressAskedNanos >= PROGRESS_TIMEOUT.toNanos()) {
            awaitsProgress = true;
            progressAskedNanos = timer.nowNanos();
            useStream(() -> stream.ifPresent(WatchStream::requestProgress));
        }
    }

    private void closeStream() {
        Optional<WatchStream> open = stream;
        stream = Optional.empty();
        useStream(() -> open.ifPresent(WatchStream::close));
    }

    /** The slot throws if too many requests wait for a missing bundle. The stream then stays as it is. */
    private void useStream(Runnable call) {
        try {
            call.run();
        } catch (RefusedException refused) {
            LOG.debug("the watcher of a quota takes no request prefix={} reason=\"{}\"", name(), refused.getMessage());
        }
    }

    private void count() {
        if (!stopped) {
            RangeRequest all = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyPrefix.end(prefix)).setSerializable(true).build();
            Count count = new Count();
            store.keys.rangePages(all, NodeOwner.READER, Reply.of(pages -> count.readOn(pages, Usage.ZERO), count::end));
        }
    }

    private String name() {
        return JsonStrings.LOG.quote(prefix.toStringUtf8());
    }

    /** Parses without a copy of the value. */
    static <T> T parse(Parser<T> parser, ByteString encoded) {
        try {
            CodedInputStream input = encoded.newCodedInput();
            input.enableAliasing(true);
            return parser.parseFrom(input);
        } catch (IOException bug) {
            throw new IllegalStateException("the store has returned a malformed message", bug);
        }
    }

    /** One reading of the keys, and the watcher that follows it. */
    private final class Count implements WatchSink {
        private final AtomicBoolean ended = new AtomicBoolean();
        /** The sum of the fragments of a revision so far. The ledger gets only whole revisions. Owned by the thread that calls the sink. */
        private Usage unreported = Usage.ZERO;

        void readOn(RangePages pages, Usage sum) {
            Reply<RangePages.Page> reply = Reply.of(page -> onPage(pages, sum, page), refusal -> {
                pages.close();
                end(refusal);
            });
            if (stopped || !timer.schedule(Duration.ZERO, () -> pages.next(reply))) {
                pages.close();
            }
        }

        private void onPage(RangePages pages, Usage before, RangePages.Page page) {
            Usage sum = page.kvs().stream().map(encoded -> Usage.of(parse(KeyValue.parser(), encoded))).reduce(before, Usage::plus);
            switch (page) {
                case RangePages.Page.Part _ -> readOn(pages, sum);
                case RangePages.Page.End last -> {
                    pages.close();
                    timer.schedule(Duration.ZERO, () -> watch(sum, last.header().getRevision()));
                }
            }
        }

        private void watch(Usage usage, long revision) {
            if (stopped) {
                return;
            }
            ledger.onCounted(usage, revision);
            failing = false;
            LOG.info("usage of a quota counted prefix={} keys={} bytes={} revision={}", name(), usage.keys(), usage.bytes(), revision);
            try {
                stream = Optional.of(store.watches.open(NodeOwner.READER, this));
                stream.get().create(WatchCreateRequest.newBuilder().setKey(prefix).setRangeEnd(KeyPrefix.end(prefix)).setStartRevision(revision + 1)
                        .setPrevKv(true).build());
            } catch (RefusedException refused) {
                end(refused.refusal());
            }
        }

        @Override
        public boolean send(WatchReply reply) {
            if (ended.get()) {
                return true;
            }
            switch (reply.kind()) {
                case CREATED -> { }
                case EVENTS -> onEvents(reply);
                case PROGRESS -> {
                    ledger.onChanged(Usage.ZERO, reply.header().getRevision());
                    awaitsProgress = false;
                }
                case CANCELED, REFUSED -> countAgain(reply.cancelReason().isEmpty() ? "its changes were compacted" : reply.cancelReason());
            }
            return true;
        }

        private void onEvents(WatchReply reply) {
            Usage change = unreported;
            long revision = 0;
            for (ByteString encoded : reply.events()) {
                Event event = parse(Event.parser(), encoded);
                boolean puts = event.getType() == Event.EventType.PUT;
                if (!event.hasPrevKv() && !(puts && event.getKv().getVersion() == 1)) {
                    countAgain("an earlier value was compacted");
                    return;
                }
                change = change.plus(puts ? Usage.of(event.getKv()) : Usage.ZERO).minus(event.hasPrevKv() ? Usage.of(event.getPrevKv()) : Usage.ZERO);
                revision = event.getKv().getModRevision();
            }
            unreported = reply.fragment() ? change : Usage.ZERO;
            if (!reply.fragment()) {
                ledger.onChanged(change, revision);
            }
        }

        @Override
        public void end(Refusal refusal) {
            countAgain(refusal.text());
        }

        private void countAgain(String reason) {
            if (ended.compareAndSet(false, true)) {
                ledger.onLost();
                timer.schedule(Duration.ZERO, UsageCounter.this::closeStream);
                timer.schedule(RETRY_PAUSE, () -> retry(reason));
            }
        }

        /** The warning comes after the pause, because a node that stops ends the watcher too. */
        private void retry(String reason) {
            if (!failing && !stopped) {
                LOG.warn("usage of a quota is unknown, counting again prefix={} reason=\"{}\"", name(), reason);
            }
            failing = true;
            count();
        }
    }
}
