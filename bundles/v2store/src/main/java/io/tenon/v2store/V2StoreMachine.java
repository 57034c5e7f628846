package io.tenon.v2store;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.v2.OmittedV2Keys;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Sizes;
import io.tenon.api.v2.V2Tree;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.MemberReplay;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.SnapshotFollower;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.state.V2Port;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The tree of the v2 API as a part of the replicated state. Requests for paths of the membership go to the membership; all others change the tree.
 * The tree is stored in rows, because a node restarts from its engine, and not from the snapshot's message as etcd does.
 */
@Component(service = {StateMachine.class, V2Tree.class, MetricSource.class}, immediate = true)
public final class V2StoreMachine extends V2Calls implements StateMachine, SnapshotFollower, V2Port, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(V2StoreMachine.class);
    private static final int HANDOVER_FORMAT = 1;
    /** Above the limit for requests, because those that are under way when the tree reaches it are still applied. */
    private static final long MAX_TEXT_BYTES = HeapBudget.V2_STORE.bytes() + HeapBudget.PROPOSALS.bytes();
    private static final String MEMBERSHIP = "/0/";
    private static final Pattern ATTRIBUTES = Pattern.compile("/0/members/[0-9a-fA-F]{1,16}/attributes");
    private static final long SYNC_NANOS = Duration.ofMillis(500).toNanos();
    /** Interval for the removal of watchers whose clients have disconnected. */
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier wallNanos;
    private final NodeRowStore rows = new NodeRowStore();
    private boolean behind;
    /** The members at the next missed entry. */
    private MemberReplay past = MemberReplay.UNCHECKED;
    /** Only a tree that a snapshot may lack has this row. */
    private Optional<LastChange> lastChange = Optional.empty();
    /** The rows have the effects of the missed entries up to this one. */
    private long keptEntryIndex;
    /** The rows have the effect of the entry that is being replayed. */
    private boolean isEntryKept;
    private boolean leads;
    private volatile boolean syncing;
    private long syncAtNanos;
    private Optional<Long> lookAtNanos = Optional.empty();

    @Activate
    public V2StoreMachine(@Reference(target = Slot.TARGET) Proposals proposals, @Reference V2Support support,
                          @Reference(target = Slot.TARGET) V2Tree slot) {
        this(proposals, support, slot, () -> Duration.ofMillis(System.currentTimeMillis()).toNanos());
    }

    /**
     * @param slot      receives the calls that arrive after the handover of the tree to another version of this bundle
     * @param wallNanos time of day, used only by the leader, to propose the time up to which nodes expire
     */
    public V2StoreMachine(Proposals proposals, V2Support support, V2Tree slot, LongSupplier wallNanos) {
        super(proposals, support, slot);
        this.wallNanos = wallNanos;
    }

    @Override
    public String id() {
        return "v2store";
    }

    @Override
    public int order() {
        return 15;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.V2);
    }

    @Override
    public Set<Bucket> buckets() {
        return Set.of(Bucket.TENON_V2);
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        tree.clear();
        rows.beginAnew();
        lastChange = Optional.empty();
        long[] unloadedBytes = {0};
        view.scanVerified(Bucket.TENON_V2, (key, value) -> {
            if (tree.bytes() > StateTooLargeException.maxLoadedBytes()) {
                unloadedBytes[0] += V2Sizes.NODE_BYTES + key.length + value.length;
            } else {
                load(key, value);
            }
            return true;
        });
        if (unloadedBytes[0] > 0) {
            throw new StateTooLargeException(tree.bytes() + unloadedBytes[0]);
        }
        rows.loaded();
        watcherHub.beginAnew();
    }

    @Override
    public long heapBytes() {
        return tree.bytes();
    }

    @Override
    public long reservedHeapBytes() {
        return snapshotBytes();
    }

    /** Rows that are neither the index nor a node belong to other machines. */
    private void load(byte[] key, byte[] value) {
        if (Arrays.equals(key, NodeRowCodec.INDEX_KEY)) {
            tree.index(NodeRowCodec.readIndex(value));
        } else if (Arrays.equals(key, LastChange.KEY)) {
            lastChange = Optional.of(LastChange.read(value));
        } else if (NodeRowCodec.isNode(key)) {
            rows.load(tree, key, value);
        }
    }

    /** A store without an index gets the tree from the snapshot's message and the log, as one that etcd has made. */
    @Override
    public void forgetRows(ApplyContext context, Snapshot snapshot) {
        if (!tree.isEmpty() && OmittedV2Keys.isMarkedIn(snapshot.data())) {
            keepRows(context, snapshot);
            return;
        }
        NodeTree.Changes changes = rows.changes(context);
        tree.root().children().forEach(space -> remove(space, changes));
        context.delete(Bucket.TENON_V2, NodeRowCodec.INDEX_KEY);
        deleteLastChange(context);
        tree.clear();
        tree.index(0);
        watcherHub.beginAnew();
    }

    /**
     * The rows have the only copy of some keys, so the tree continues from them with the entries that etcd has applied. If their place in the log is unknown,
     * no entry is replayed, because a request may have another effect the second time.
     */
    private void keepRows(ApplyContext context, Snapshot snapshot) {
        boolean isAfterSnapshot = Long.compareUnsigned(tree.index(), StoreJson.readIndex(snapshot.data())) > 0;
        keptEntryIndex = lastChange.filter(change -> change.treeIndex() == tree.index()).map(LastChange::entryIndex)
                .orElse(isAfterSnapshot ? context.mark().index() : snapshot.index());
        LOG.warn("etcd has used this directory, and has not seen all keys of the v2 API, because the snapshot lacks them; the member keeps its rows "
                + "replayed-after={}", Math.max(keptEntryIndex, snapshot.index()));
        if (keptEntryIndex == context.mark().index() && lastChange.filter(change -> change.treeIndex() == tree.index()).isEmpty()) {
            logPossibleDifference("the entries that etcd has applied cannot be told from the earlier ones");
        }
        if (keptEntryIndex <= snapshot.index()) {
            merge(context, snapshot.data());
        } else {
            readMessage(context, snapshot.data(), _ -> { });
        }
    }

    /** Adds the nodes of a message that lacks keys, and removes none. */
    private void merge(ApplyContext context, ByteString data) {
        if (Long.compareUnsigned(StoreJson.readIndex(data), tree.index()) > 0) {
            logPossibleDifference("etcd has made a snapshot of an incomplete tree");
        }
        NodeTree.Changes changes = rows.changes(context);
        readMessage(context, data, row -> tree.merge(directoryOf(row), row.node(), changes));
        index(context, Math.max(tree.index(), StoreJson.readIndex(data)));
    }

    private static void logPossibleDifference(String cause) {
        LOG.error("the keys of the v2 API may differ from those of the other members cause=\"{}\" hint=\"replace this member\"", cause);
    }

    /** Reads a message, and prepares the replay of the entries after it. */
    private void readMessage(ApplyContext context, ByteString data, Consumer<NodeRowCodec.Row> nodes) {
        Map<String, String> members = new HashMap<>();
        StoreJson.read(data, nodes, member -> members.put(member.path(), member.node().value));
        watcherHub.beginAnew();
        past = context.ports().membership().replay(members);
        behind = true;
    }

    private static String directoryOf(NodeRowCodec.Row ofMessage) {
        return ((NodeRowCodec.Directory.Path) ofMessage.directory()).path();
    }

    /** If the message has a newer tree than the rows, it comes from a member of etcd, which stores the tree only there. */
    @Override
    public void restoreFromSnapshot(ApplyContext context, ByteString data) {
        if (data.isEmpty()) {
            // A member of etcd that has not written a snapshot yet has the tree only in its log.
            behind = tree.index() == 0 && context.mark().index() > 0;
            past = context.ports().membership().replay(Map.of());
            return;
        }
        long index = StoreJson.readIndex(data);
        if (Long.compareUnsigned(index, tree.index()) <= 0) {
            return;
        }
        if (OmittedV2Keys.isMarkedIn(data)) {
            merge(context, data);
            return;
        }
        List<NodeRowCodec.Row> nodes = new ArrayList<>();
        readMessage(context, data, nodes::add);
        NodeTree.Changes changes = rows.changes(context);
        tree.root().children().forEach(space -> remove(space, changes));
        tree.clear();
        nodes.forEach(row -> changes.written(tree.load(directoryOf(row), row.node())));
        index(context, index);
        LOG.info("v2 tree taken from a snapshot's message index={} nodes={}", index, nodes.size());
    }

    @Override
    public boolean isBehind() {
        return behind;
    }

    @Override
    public void onReplay(long entryIndex) {
        isEntryKept = entryIndex <= keptEntryIndex;
    }

    @Override
    public void missed(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        switch (kind) {
            case CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET -> missedMirrored(context, past.apply(kind, request));
            case V2 -> {
                if (isMemberships(request.getV2())) {
                    missedMirrored(context, past.apply(kind, request));
                } else if (!isEntryKept) {
                    missed(context, request.getV2());
                }
            }
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH, DOWNGRADE_INFO_SET -> { }
        }
    }

    private void missed(ApplyContext context, Request request) {
        long before = tree.index();
        try {
            applier.apply(request, rows.changes(context), V2Applier.Answer.UNWANTED);
        } catch (RefusedException refused) {
            LOG.debug("logged request of the v2 API has no effect method={} reason=\"{}\"", request.getMethod(), refused.refusal().text());
        }
        if (tree.index() != before) {
            index(context, tree.index());
        }
    }

    @Override
    public void missed(ApplyContext context, ConfChange change) {
        missedMirrored(context, past.apply(change));
    }

    private void missedMirrored(ApplyContext context, int changes) {
        if (!isEntryKept) {
            mirrored(context, changes);
        }
    }

    @Override
    public void caughtUp() {
        behind = false;
        keptEntryIndex = 0;
        past = MemberReplay.UNCHECKED;
    }

    private static void remove(StoreNode node, NodeTree.Changes changes) {
        node.children().forEach(child -> remove(child, changes));
        changes.removed(node);
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        if (kind != RequestKind.V2) {
            throw new IllegalStateException("entry of kind " + kind + " given to v2store");
        }
        Request v2 = request.getV2();
        if (isMemberships(v2)) {
            Object done = context.ports().membership().applyV2(context, v2);
            // A client's key that looks like a path of the membership changes the membership, but is answered with etcd's error.
            return v2.getPath().startsWith(MEMBERSHIP) ? done
                    : new V2Error(V2Error.INTERNAL, "received response with no Event/Watcher!", tree.index());
        }
        long before = tree.index();
        Object answer = applier.apply(v2, rows.changes(context), context.answered() ? V2Applier.Answer.WANTED : V2Applier.Answer.UNWANTED);
        if (tree.index() != before) {
            index(context, tree.index());
        }
        return answer;
    }

    /** An unconditional write to a member's attributes belongs to the membership, wherever the path has them: etcd matches them the same way. */
    private static boolean isMemberships(Request request) {
        boolean set = request.getMethod().equals("PUT") && !Action.isConditional(request) && !request.hasPrevExist();
        return request.getPath().startsWith(MEMBERSHIP) || set && ATTRIBUTES.matcher(request.getPath()).find();
    }

    private void index(ApplyContext context, long index) {
        tree.index(index);
        watcherHub.history().trim(index);
        context.put(Bucket.TENON_V2, NodeRowCodec.INDEX_KEY, NodeRowCodec.index(index));
        if (tree.textBytes(StoreJson.Scope.EVERYTHING) > OmittedV2Keys.MAX_COMPLETE_BYTES) {
            lastChange = Optional.of(new LastChange(index, context.mark().index()));
            context.put(Bucket.TENON_V2, LastChange.KEY, lastChange.get().toBytes());
        } else {
            deleteLastChange(context);
        }
    }

    private void deleteLastChange(ApplyContext context) {
        if (lastChange.isPresent()) {
            context.delete(Bucket.TENON_V2, LastChange.KEY);
            lastChange = Optional.empty();
        }
    }

    @Override
    public void report(MetricSink sink) {
        counts.report(sink, watcherHub.watchers());
    }

    @Override
    public long index() {
        return tree.index();
    }

    @Override
    public void mirrored(ApplyContext context, int changes) {
        index(context, tree.index() + changes);
    }

    /** Only members of etcd read this text; Tenon's have the rows. */
    @Override
    public SortedMap<String, ByteString> snapshotNodes() {
        SortedMap<String, ByteString> nodes = new TreeMap<>();
        StoreJson.Scope scope = snapshotScope();
        if (!isSnapshotComplete()) {
            LOG.warn("the message of a snapshot leaves out {}: their text needs a heap of {} MiB (TENON_HEAP)",
                    fitsSnapshot() ? "the keys of the v2 API with paths of more than " + StoreNode.MOST_KEPT_BYTES + " bytes" : "all keys of the v2 API",
                    Math.ceilDiv(HeapBudget.V2_STORE.heapBytesFor(tree.textBytes(StoreJson.Scope.EVERYTHING)), 1 << 20));
        }
        if (!tree.isEmpty() && fitsSnapshot()) {
            tree.root().children().forEach(space -> nodes.put(space.name(), StoreJson.write(space, scope)));
        }
        return nodes;
    }

    private StoreJson.Scope snapshotScope() {
        return isSnapshotComplete() ? StoreJson.Scope.EVERYTHING : StoreJson.Scope.SHORT_PATHS;
    }

    @Override
    public boolean isSnapshotComplete() {
        return tree.textBytes(StoreJson.Scope.EVERYTHING) <= MAX_TEXT_BYTES;
    }

    @Override
    public long snapshotBytes() {
        return fitsSnapshot() ? tree.textBytes(snapshotScope()) : 0;
    }

    @Override
    public boolean fitsSnapshot() {
        return tree.textBytes(StoreJson.Scope.SHORT_PATHS) <= MAX_TEXT_BYTES;
    }

    /** Only the leader expires nodes, through the log, by its clock. */
    @Override
    public void tick(ApplyContext context, long nowNanos) {
        rows.renew(context);
        release = context.ports().membership().release();
        if (lookAtNanos.isEmpty() || nowNanos - lookAtNanos.get() >= 0) {
            lookAtNanos = Optional.of(nowNanos + LOOK_NANOS);
            watcherHub.look();
        }
        if (!leads || syncing || !tree.hasExpiring() || nowNanos - syncAtNanos < 0) {
            return;
        }
        syncAtNanos = nowNanos + SYNC_NANOS;
        syncing = true;
        support.check(release, refusal -> {
            if (refusal.isPresent()) {
                LOG.debug("nodes of the v2 API do not expire reason=\"{}\"", refusal.get().text());
                syncing = false;
            } else {
                expire();
            }
        });
    }

    private void expire() {
        Request sync = Request.newBuilder().setMethod("SYNC").setTime(wallNanos.getAsLong()).build();
        proposals.propose(InternalRaftRequest.newBuilder().setV2(sync).build(), Reply.of(done -> syncing = false, refusal -> {
            // A member of etcd 3.6 or later refuses every attempt for as long as it is there.
            LOG.atLevel(refusal.code() == StatusCode.FAILED_PRECONDITION ? Level.DEBUG : Level.WARN)
                    .log("expiry of v2 nodes refused, will try again reason=\"{}\"", refusal.text());
            syncing = false;
        }));
    }

    @Override
    public boolean isAtRest() {
        return !tree.hasExpiring();
    }

    @Override
    public void leadershipChanged(boolean leader, long nowNanos) {
        leads = leader;
        syncAtNanos = nowNanos;
    }

    @Override
    public Optional<Handover> handOver() {
        retire();
        if (!rows.areRenewed()) {
            // The next version has to read the rows, to find those with old keys.
            return Optional.empty();
        }
        List<List<byte[]>> given = new ArrayList<>();
        tree.root().children().forEach(space -> addRows(space, given));
        lastChange.ifPresent(change -> given.add(List.of(LastChange.KEY, change.toBytes())));
        return Optional.of(new Handover(id(), HANDOVER_FORMAT, List.of(tree.index(), given, watcherHub.history().oldest(), watcherHub.history().all())));
    }

    private static void addRows(StoreNode node, List<List<byte[]>> rows) {
        rows.add(List.of(NodeRowCodec.key(node), NodeRowCodec.value(node)));
        node.children().forEach(child -> addRows(child, rows));
    }

    @Override
    public boolean takeOver(Handover handover, Ports ports) {
        if (handover.format() != HANDOVER_FORMAT || !(handover.content() instanceof List<?> content)
                || !(content.get(1) instanceof List<?> given)) {
            return false;
        }
        tree.clear();
        rows.beginAnew();
        for (Object row : given) {
            List<?> columns = (List<?>) row;
            load((byte[]) columns.get(0), (byte[]) columns.get(1));
        }
        rows.loaded();
        tree.index((Long) content.get(0));
        watcherHub.beginAnew();
        watcherHub.history().takeOver((Long) content.get(2), ((List<?>) content.get(3)).stream().map(V2Event.class::cast).toList());
        return true;
    }
}
