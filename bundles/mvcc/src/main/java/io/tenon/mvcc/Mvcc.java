package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.api.NodeControl;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.Replacements;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.mvcc.index.KeyIndex;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.LongRead;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.Reads;
import io.tenon.mvcc.read.WriteResponses;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Arrival;
import io.tenon.spi.state.Expiring;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.RowComparison;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The versioned keyspace as the kernel sees it: a state machine, the port that leases delete through, and the KV service. It only
 * connects the parts of this bundle.
 */
@Component(immediate = true, service = {StateMachine.class, KeyspacePort.class, KeyValues.class, MetricSource.class, Mvcc.class})
public final class Mvcc extends KeyValueService implements StateMachine, Expiring, KeyspacePort, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(Mvcc.class);

    private final WorkerPool workers;
    private final NodeConfig config;
    private final Replacements replacements;
    private final Optional<Gate> gate;
    private final AutoCompaction autoCompaction;
    /** The flags of compaction at the last tick. */
    private NodeConfig.Compaction followed;
    private final HistoryKeepers historyKeepers;
    /** Replaced and changed by the apply loop alone; other threads read its revision. */
    private volatile Keyspace keyspace = new Keyspace(new KeyIndex());
    // Owned by the apply loop.
    private final WriteResponses responses = new WriteResponses(longReads.memory());
    private Compaction compaction;
    private Phase phase = Phase.NEW;
    private Optional<Ports> others = Optional.empty();

    private enum Phase { NEW, ACTIVE, HANDED_OVER }

    /** Outside of a framework, with the real clock. */
    public Mvcc(Proposals proposals, WorkerPool workers, AnswerMemory memory, KeyValues successor, NodeControl node, NodeConfig config) {
        this(proposals, workers, memory, successor, node, config, Optional.empty(), _ -> false, Optional.empty());
    }

    /**
     * @param successor the slot of the KV service: answers once this keyspace was handed over
     * @param node      is stopped when a row turns out to be damaged or lost
     */
    @Activate
    public Mvcc(@Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) WorkerPool workers,
                @Reference(target = Slot.TARGET) AnswerMemory memory, @Reference(target = Slot.TARGET) KeyValues successor,
                @Reference(target = Slot.TARGET) NodeControl node, @Reference NodeConfig config, @Reference Optional<ExpiryClock> clock,
                @Reference(target = Slot.TARGET) Replacements replacements,
                @Reference(target = Slot.TARGET) Optional<Gate> gate) {
        super(proposals, successor, new LongRead.Tools(new Reads(workers, node::fail), memory), config);
        this.workers = workers;
        this.config = config;
        this.replacements = replacements;
        this.gate = gate;
        historyKeepers = new HistoryKeepers(config.dataDirectory().resolve(HistoryKeeper.FOLDER), proposals);
        followed = config.compaction();
        autoCompaction = new AutoCompaction(followed, proposals, clock.orElse(ExpiryClock.REAL));
        compaction = newCompaction();
    }

    @Activate
    void activate() {
        StoreFlagWarnings.of(config).forEach(LOG::warn);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDeleteCheck(DeleteCheck check, ServiceReference<DeleteCheck> service) {
        deleteChecks.add(check, new CheckProvider(service.getBundle(), replacements));
    }

    void unbindDeleteCheck(DeleteCheck check, ServiceReference<DeleteCheck> service) {
        // The stop of this bundle unbinds all checks, while a last call may still be on its way to them.
        if (!reads.retired()) {
            deleteChecks.remove(check, new CheckProvider(service.getBundle(), replacements));
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindWriteCheck(WriteCheck check, ServiceReference<WriteCheck> service) {
        writeChecks.add(check, new CheckProvider(service.getBundle(), replacements));
    }

    void unbindWriteCheck(WriteCheck check, ServiceReference<WriteCheck> service) {
        if (!reads.retired()) {
            writeChecks.remove(check, new CheckProvider(service.getBundle(), replacements));
        }
    }

    @Override
    Optional<Gate> gate() {
        return gate;
    }

    /** @param bundle null if the service is already unregistered */
    private record CheckProvider(Bundle bundle, Replacements replacements) implements BundleChecks.Provider {
        @Override
        public String name() {
            return bundle == null ? "unknown" : BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
        }

        @Override
        public boolean isBeingReplaced() {
            return bundle != null && replacements.isBeingReplaced(bundle.getBundleId());
        }

        @Override
        public boolean isStopped() {
            return bundle.getState() != Bundle.ACTIVE && bundle.getState() != Bundle.UNINSTALLED;
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindKeeper(HistoryKeeper keeper) {
        historyKeepers.add(keeper);
    }

    void unbindKeeper(HistoryKeeper keeper) {
        historyKeepers.remove(keeper);
    }

    /** Also false while the lease bundle is being replaced, because the answer is then unknown. */
    @Override
    boolean leasesExist(List<Long> ids) {
        return others.filter(Ports::complete).map(ports -> ids.stream().allMatch(ports.leases()::exists)).orElse(false);
    }

    @Override
    boolean isPermitted(InternalRaftRequest txn) {
        return others.filter(Ports::complete).map(Ports::permissions)
                .filter(users -> users.asRoot().getUsername().isEmpty() || users.permits(RequestKind.TXN, txn)).isPresent();
    }

    private Compaction newCompaction() {
        return new Compaction(keyspace, new Compaction.Results(hashes, workers, counts, historyKeepers),
                () -> new Compaction.Pace(config.compaction().batchLimit(), config.compaction().sleepInterval()));
    }

    // ---- state machine

    @Override
    public String id() {
        return "mvcc";
    }

    @Override
    public int order() {
        return 30;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.RANGE, RequestKind.PUT, RequestKind.DELETE_RANGE, RequestKind.TXN, RequestKind.COMPACTION);
    }

    @Override
    public Set<Bucket> buckets() {
        return Set.of(Bucket.KEY);
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        others = Optional.of(ports);
        // The heap may be too small for the old index beside the new one.
        deleteChecks.onViewWithdrawn();
        reads.withdraw();
        keyspace.discard();
        Restore.Result restored = Restore.from(view, ports.leases(), ports.heapBytes(), StateTooLargeException.maxLoadedBytes());
        if (!restored.valuesRead()) {
            Restore.checkFirstValues(view);
        }
        begin(restored.keyspace());
    }

    /** The index is built from the rows as they arrive; otherwise nothing could be applied while the whole store is read. */
    @Override
    public Optional<Arrival> arrival() {
        Restore rows = new Restore();
        return Optional.of(new Arrival() {
            @Override
            public void row(Bucket bucket, byte[] key, byte[] value) {
                rows.row(key, value);
            }

            @Override
            public long heapBytes() {
                return rows.heapBytes();
            }

            @Override
            public void complete() {
                rows.complete();
            }

            @Override
            public void restore(EngineView view, Ports ports) {
                others = Optional.of(ports);
                begin(rows.finish(view, ports.leases()));
            }
        });
    }

    private void begin(Keyspace restored) {
        List<Compaction.Waiter> waiters = compaction.waiters();
        keyspace = restored;
        historyKeepers.restored(restored);
        compaction = newCompaction();
        waiters.forEach(compaction::whenGone); // a snapshot from the leader may have carried their compaction out
        phase = Phase.ACTIVE;
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case PUT -> new WriteTxn(context, keyspace, counts, responses.next()).put(request.getPut());
            case DELETE_RANGE -> {
                WriteTxn txn = new WriteTxn(context, keyspace, counts, responses.next());
                yield noted(txn, txn.deleteRange(request.getDeleteRange()), request);
            }
            case TXN -> {
                counts.read(request.getTxn().getCompareCount());
                WriteTxn txn = new WriteTxn(context, keyspace, counts, responses.next());
                yield noted(txn, txn.txn(request, config.compat()), request);
            }
            // Tenon never logs a read, and without a waiting client there is nothing to do.
            case RANGE -> RangeResponse.getDefaultInstance();
            case COMPACTION -> {
                compaction.schedule(context, request.getCompaction().getRevision());
                yield CompactionResponse.newBuilder().setHeader(context.header(revision())).build();
            }
            case LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET,
                 DOWNGRADE_INFO_SET, V2 -> throw new IllegalArgumentException("mvcc does not apply " + kind);
        };
    }

    /** Notes deletions for the history keepers, and returns the answer. */
    private Object noted(WriteTxn txn, Object answer, InternalRaftRequest request) {
        if (txn.hasDeleted()) {
            HistoryKeeper.Request kind = request.hasTxn() ? HistoryKeeper.Request.TRANSACTION
                    : request.getDeleteRange().getRangeEnd().isEmpty() ? HistoryKeeper.Request.KEY : HistoryKeeper.Request.RANGE;
            historyKeepers.note(txn.deletion(kind, request.getHeader().getUsername()));
        }
        return answer;
    }

    @Override
    public long heapBytes() {
        return keyspace.heapBytes();
    }

    @Override
    public long reservedHeapBytes() {
        return keyspace.reservedHeapBytes();
    }

    @Override
    public boolean isCompacting() {
        return !compaction.isFinished();
    }

    @Override
    public void publish(Rows rows) {
        MvccView view = keyspace.freeze(rows);
        compaction.published(view);
        reads.publish(view);
        responses.onPublished();
        keyspace.onLaterIndex(reads::replaceIndex);
        keyspace.onManyChanges(reads.heldIndexes()::check);
        deleteChecks.onViewPublished();
        writeChecks.onViewPublished();
    }

    @Override
    public void tick(ApplyContext context, long nowNanos) {
        reads.retryParked();
        deleteChecks.tick(nowNanos);
        writeChecks.tick(nowNanos);
        compaction.published(reads.newest());
        historyKeepers.tick(nowNanos, keyspace.revision(), () -> isLearner(context));
        compaction.tick(context, nowNanos);
        reads.heldIndexes().check(keyspace.index().current());
        followRetention();
        autoCompaction.tick(nowNanos, keyspace.revision());
    }

    private void followRetention() {
        NodeConfig.Compaction now = config.compaction();
        if (!now.retentionPeriod().equals(followed.retentionPeriod()) || now.retentionRevisions() != followed.retentionRevisions()) {
            autoCompaction.change(now);
            StoreFlagWarnings.ofRetention(config).ifPresent(LOG::warn);
        }
        followed = now;
    }

    private static boolean isLearner(ApplyContext context) {
        return context.ports().membership().members().stream().anyMatch(member -> member.learner() && member.id() == context.header(0).getMemberId());
    }

    @Override
    public boolean expireDue(long loopNanos) {
        autoCompaction.tick(loopNanos, keyspace.revision());
        return autoCompaction.isIdleLeader();
    }

    @Override
    public void restartSchedule(long loopNanos) {
        autoCompaction.change(config.compaction());
        autoCompaction.tick(loopNanos, keyspace.revision());
    }

    @Override
    public boolean isAtRest() {
        return compaction.isFinished() && reads.nothingParked();
    }

    @Override
    public void leadershipChanged(boolean leader, long nowNanos) {
        autoCompaction.leadershipChanged(leader);
    }

    @Override
    public Optional<Handover> handOver() {
        if (phase != Phase.ACTIVE) {
            return Optional.empty();
        }
        phase = Phase.HANDED_OVER;
        reads.retire();
        deleteChecks.refuseWaiting();
        writeChecks.refuseWaiting();
        return Optional.of(MvccHandover.of(keyspace, hashes, compaction).handover(id()));
    }

    @Override
    public boolean takeOver(Handover handover, Ports ports) {
        others = Optional.of(ports);
        Optional<MvccHandover> parked = MvccHandover.of(handover);
        parked.ifPresent(state -> {
            keyspace = state.keyspace();
            state.hashes().forEach(hashes::add);
            historyKeepers.restored(keyspace);
            compaction = newCompaction();
            compaction.goOnWith(state.forgotten());
            state.waiters().forEach(compaction::whenGone);
            phase = Phase.ACTIVE;
        });
        return parked.isPresent();
    }

    // ---- the port of other machines

    @Override
    public long revision() {
        return keyspace.revision();
    }

    @Override
    public long compactRevision() {
        return keyspace.compactRevision();
    }

    @Override
    public long delete(ApplyContext context, List<ByteString> keys) {
        return new WriteTxn(context, keyspace, counts, responses.next()).delete(keys);
    }

    @Override
    public Optional<RowComparison> comparison() {
        return Optional.of(new IndexComparison(reads.heldIndexes().hold(keyspace.index().freeze()), compaction.forgotten()));
    }

    /** What readers see, for the other services of this bundle. */
    Reads reads() {
        return reads;
    }

    /** Knows which rows compactions have begun to remove. */
    HistoryKeepers keepers() {
        return historyKeepers;
    }

    @Override
    public void report(MetricSink sink) {
        sink.gauge("tenon_delete_check_waiting", "Requests that wait for the update of a bundle that checks deletes.", deleteChecks.waitingCount());
        sink.gauge("tenon_write_check_waiting", "Requests that wait for the update of a bundle that checks writes.", writeChecks.waitingCount());
        counts.report(sink, reads.newest());
    }

    @Override
    void answerWhenRemoved(Compaction.Waiter waiter) {
        if (phase == Phase.HANDED_OVER) {
            waiter.reply().accept(waiter.answer()); // the new version of the bundle removes the rows, but does not know this caller
        } else {
            compaction.whenGone(waiter);
        }
    }

    /**
     * The state between two versions of the bundle. Format {@value #FORMAT}: the index as nested arrays; revision, compact revision, finished
     * compact revision; the compaction hashes, three numbers each; callers that wait for a compaction: revision, answer, reply; the
     * rows that a compaction has yet to remove; the summaries of the rows.
     */
    private record MvccHandover(Keyspace keyspace, List<HashKv.Hash> hashes, List<Compaction.Waiter> waiters, byte[][] forgotten) {
        static final int FORMAT = 2;

        static MvccHandover of(Keyspace keyspace, CompactionHashes hashes, Compaction compaction) {
            return new MvccHandover(keyspace, hashes.all(), compaction.waiters(), compaction.forgotten());
        }

        Handover handover(String machine) {
            Object[] content = {
                keyspace.index().park(),
                new long[] {keyspace.revision(), keyspace.compactRevision(), keyspace.finishedCompactRevision()},
                hashes.stream().map(hash -> new long[] {hash.revision(), hash.hash(), hash.compactRevision()}).toArray(long[][]::new),
                waiters.stream().map(waiter -> new Object[] {waiter.revision(), waiter.answer(), waiter.reply()}).toArray(Object[][]::new),
                forgotten,
                keyspace.summaries().park(),
            };
            return new Handover(machine, FORMAT, content);
        }

        static Optional<MvccHandover> of(Handover handover) {
            if (handover.format() != FORMAT || !(handover.content() instanceof Object[] content)) {
                return Optional.empty();
            }
            long[] revisions = (long[]) content[1];
            Keyspace keyspace = new Keyspace(KeyIndex.unpark((Object[]) content[0]), RowSummaries.unpark((Object[]) content[5]));
            keyspace.advance(revisions[0]);
            keyspace.compacted(revisions[1]);
            keyspace.compactionFinished(revisions[2]);
            List<HashKv.Hash> hashes = new ArrayList<>();
            for (long[] hash : (long[][]) content[2]) {
                hashes.add(new HashKv.Hash(hash[0], (int) hash[1], hash[2]));
            }
            List<Compaction.Waiter> waiters = new ArrayList<>();
            for (Object[] waiter : (Object[][]) content[3]) {
                waiters.add(waiter(waiter));
            }
            return Optional.of(new MvccHandover(keyspace, hashes, waiters, (byte[][]) content[4]));
        }

        @SuppressWarnings("unchecked") // the format says so
        private static Compaction.Waiter waiter(Object[] parked) {
            return new Compaction.Waiter((Long) parked[0], (CompactionResponse) parked[1], (Reply<CompactionResponse>) parked[2]);
        }
    }
}
