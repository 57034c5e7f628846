package io.tenon.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.lease.Leases;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Expiring;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.LeasePort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseCheckpoint;
import io.tenon.wire.etcdserverpb.LeaseCheckpointRequest;
import io.tenon.wire.etcdserverpb.LeaseCheckpointResponse;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeResponse;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.leasepb.Lease;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases as a part of the replicated state, and the Lease service. Grants, revocations and checkpoints are entries; renewals
 * are not: only the leader counts time, and a new one starts anew.
 */
@Component(service = {StateMachine.class, Leases.class, PeerEndpoint.class, MetricSource.class}, immediate = true)
public final class LeaseMachine extends LeaseCalls implements StateMachine, Expiring, LeasePort, PeerEndpoint, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseMachine.class);
    /** Ticks come every 100 ms. In a longer gap than this, clients could not renew: the process was paused, or the loop waited for a disk. */
    private static final long LONGEST_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LeaseRevoker leaseRevoker;
    private final LeaseEndpoint endpoint;
    private Optional<LoopHandle> forwardingLoop = Optional.empty();
    private long nowNanos;
    private long tickedNanos;

    /** With the real clock. */
    public LeaseMachine(Proposals proposals, WorkerPool workers, AnswerMemory answers, Leases slot, LoopHost host, PeerCalls peers, PeerBook peerBook,
                        NodeConfig config) {
        this(proposals, workers, answers, slot, host, peers, peerBook, config, Optional.empty());
    }

    @Activate
    public LeaseMachine(@Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) WorkerPool workers,
                        @Reference(target = Slot.TARGET) AnswerMemory answers, @Reference(target = Slot.TARGET) Leases slot,
                        @Reference(target = Slot.TARGET) LoopHost host,
                        @Reference(target = Slot.TARGET) PeerCalls peers, @Reference(target = Slot.TARGET) PeerBook peerBook,
                        @Reference NodeConfig config, @Reference Optional<ExpiryClock> clock) {
        this(new LeaseCalls.Services(proposals, new LeaseLists(workers, answers.lists()), slot, host::nowNanos, config.timing().requestTimeout().toNanos(),
                new LeaseForwarder(new LeaseForwarder.Services(peers, peerBook, proposals, host::nowNanos))),
                LeaseSettings.of(config, clock.orElse(ExpiryClock.REAL)));
        LoopHandle handle = host.attach(LoopRole.WATCH, "lease-forwarding", services.leaseForwarder());
        services.leaseForwarder().onWork(handle::wakeSoon);
        forwardingLoop = Optional.of(handle);
    }

    LeaseMachine(LeaseCalls.Services services, LeaseSettings settings) {
        super(settings, services);
        leaseRevoker = new LeaseRevoker(lessor, services.proposals(), this::asRoot, settings.clock());
        endpoint = new LeaseEndpoint(this);
    }

    /** Calls in flight to the leader that fail from now on are repeated through the slot. */
    @Deactivate
    public void deactivate() {
        forwardingLoop.ifPresent(LoopHandle::close);
        services.leaseForwarder().close();
    }

    @Override
    public String id() {
        return "lease";
    }

    @Override
    public int order() {
        return 20;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.LEASE_GRANT, RequestKind.LEASE_REVOKE, RequestKind.LEASE_CHECKPOINT);
    }

    @Override
    public Set<Bucket> buckets() {
        return Set.of(Bucket.LEASE);
    }

    /**
     * Restores the leases alone; the keyspace, which is restored next, attaches their keys. Also called on a running machine when one before it
     * was restored: then the TTLs start again when this member becomes the leader.
     */
    @Override
    public void restore(EngineView view, Ports otherState) {
        lessor.clear();
        leaseRevoker.changed(nowNanos);
        long count = view.count(Bucket.LEASE);
        if (LeaseTable.heapBytesOf(count) > StateTooLargeException.maxLoadedBytes()) {
            throw new StateTooLargeException(LeaseTable.neededBytesOf(count));
        }
        view.scanVerified(Bucket.LEASE, (key, value) -> {
            Lease lease = LeaseRow.read(key, value);
            lessor.checkpoint(lessor.grant(lease.getID(), lease.getTTL(), 0), bounded(lease.getRemainingTTL(), lease.getTTL()));
            return true;
        });
        ports = Optional.of(otherState);
    }

    @Override
    public long heapBytes() {
        return lessor.table().heapBytes() + lessor.attachments().heapBytes();
    }

    @Override
    public long reservedHeapBytes() {
        return lessor.table().reservedHeapBytes() + lessor.attachments().reservedHeapBytes();
    }

    private RequestHeader asRoot() {
        return ports.map(others -> others.permissions().asRoot()).orElse(RequestHeader.getDefaultInstance());
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case LEASE_GRANT -> grant(context, request.getLeaseGrant());
            case LEASE_REVOKE -> revoke(context, request.getLeaseRevoke());
            case LEASE_CHECKPOINT -> checkpoint(context, request.getLeaseCheckpoint());
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, ALARM, AUTH, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET,
                    V2 -> throw new IllegalStateException("entry of kind " + kind + " given to lease");
        };
    }

    private LeaseGrantResponse grant(ApplyContext context, LeaseGrantRequest request) {
        long id = request.getID();
        if (id == 0) {
            throw Refusals.LEASE_NOT_FOUND.asException();
        }
        if (request.getTTL() > LeaseSettings.MAX_TTL_SECONDS) {
            throw Refusals.LEASE_TTL_TOO_LARGE.asException();
        }
        if (exists(id)) {
            throw Refusals.LEASE_EXISTS.asException();
        }
        long ttlSeconds = lessor.table().ttlSeconds(lessor.grant(id, request.getTTL(), settings.clock().nanos(context.nowNanos())));
        lessor.counts().granted(ttlSeconds);
        context.put(Bucket.LEASE, LeaseRow.key(id), LeaseRow.value(id, ttlSeconds, 0));
        return LeaseGrantResponse.newBuilder().setHeader(context.header(context.ports().keyspace().revision())).setID(id)
                .setTTL(ttlSeconds).build();
    }

    /** The keys go first, in byte order and in one revision; the keyspace takes each off the lease. */
    private Revocation revoke(ApplyContext context, LeaseRevokeRequest request) {
        int place = lessor.table().find(request.getID());
        if (place == LeaseTable.NONE) {
            throw Refusals.LEASE_NOT_FOUND.asException();
        }
        boolean hasKeys = lessor.attachments().count(place) > 0;
        long revision = hasKeys ? context.ports().keyspace().delete(context, lessor.keysOf(place)) : context.ports().keyspace().revision();
        lessor.remove(place);
        lessor.counts().revoked();
        context.delete(Bucket.LEASE, LeaseRow.key(request.getID()));
        return new Revocation(LeaseRevokeResponse.newBuilder().setHeader(context.header(revision)).build(), hasKeys);
    }

    private LeaseCheckpointResponse checkpoint(ApplyContext context, LeaseCheckpointRequest request) {
        // Before 3.6, members that do not know the field would lose it.
        boolean persist = settings.checkpointPersist() || context.ports().membership().release().atLeast(Compat.V3_6);
        for (LeaseCheckpoint checkpoint : request.getCheckpointsList()) {
            int place = lessor.table().find(checkpoint.getID());
            if (place == LeaseTable.NONE) {
                continue;
            }
            long ttlSeconds = lessor.table().ttlSeconds(place);
            lessor.checkpoint(place, bounded(checkpoint.getRemainingTTL(), ttlSeconds));
            if (persist) {
                context.put(Bucket.LEASE, LeaseRow.key(checkpoint.getID()),
                        LeaseRow.value(checkpoint.getID(), ttlSeconds, checkpoint.getRemainingTTL()));
            }
        }
        return LeaseCheckpointResponse.newBuilder().setHeader(context.header(context.ports().keyspace().revision())).build();
    }

    /** The remaining time is never more than the granted TTL, whatever another member logged. */
    private static long bounded(long remainingSeconds, long ttlSeconds) {
        return Math.clamp(remainingSeconds, 0, Math.max(0, ttlSeconds));
    }

    @Override
    public void tick(ApplyContext context, long atNanos) {
        long sinceLastNanos = atNanos - tickedNanos;
        if (lessor.leads() && sinceLastNanos > LONGEST_TICK_NANOS && !isAtRest() && !settings.clock().isControlled()) {
            LOG.warn("this member was paused, leases are extended took-ms={} leases={}", sinceLastNanos / 1_000_000, lessor.table().size());
            lessor.prolong(sinceLastNanos);
        }
        tickedNanos = atNanos;
        nowNanos = atNanos;
        lessor.shrink();
        leaseRevoker.tick(atNanos);
        tick(atNanos);
    }

    @Override
    public boolean expireDue(long loopNanos) {
        return leaseRevoker.lookNow(loopNanos);
    }

    /** Ticks that are far apart would be taken for a pause, in which clients could not renew. */
    @Override
    public boolean isAtRest() {
        return lessor.table().size() == 0;
    }

    @Override
    public void publish(Rows rows) {
        lessor.counts().now(lessor.table().size(), lessor.attachments().size());
        runEarly();
        answerLate(nowNanos);
    }

    /** Also called when only the term changed, which only makes headers outdated. */
    @Override
    public void leadershipChanged(boolean leads, long atNanos) {
        nowNanos = atNanos;
        if (leads != lessor.leads()) {
            tickedNanos = atNanos;
            runsAt(atNanos);
            if (leads) {
                lessor.lead(settings.clock().nanos(atNanos));
                mayBeBehind();
            } else {
                lessor.follow();
            }
            leaseRevoker.changed(atNanos);
            LOG.info("leases counted={} leases={} keys={}", leads, lessor.table().size(), lessor.attachments().size());
        }
        leadershipChanged();
    }

    @Override
    public Optional<Handover> handOver() {
        Handover handover = LeaseHandover.write(lessor, nowNanos);
        retire();
        // The next leader searches for leases that have ended.
        leaseRevoker.changed(nowNanos);
        return Optional.of(handover);
    }

    @Override
    public boolean takeOver(Handover handover, Ports otherState) {
        if (!LeaseHandover.isReadable(handover)) {
            return false;
        }
        lessor.clear();
        tickedNanos = LeaseHandover.read(handover, lessor);
        leaseRevoker.changed(tickedNanos);
        runsAt(tickedNanos);
        ports = Optional.of(otherState);
        return true;
    }

    @Override
    public boolean exists(long leaseId) {
        return lessor.table().find(leaseId) != LeaseTable.NONE;
    }

    @Override
    public long leaseOf(ByteString key) {
        int place = lessor.attachments().leaseOf(key);
        return place == Attachments.NONE ? 0 : lessor.table().id(place);
    }

    @Override
    public List<ByteString> keysOf(long leaseId) {
        int place = lessor.table().find(leaseId);
        return place == LeaseTable.NONE ? List.of() : Arrays.asList(lessor.attachments().unsortedKeysOf(place));
    }

    @Override
    public Optional<ByteString> prefixOf(long leaseId) {
        int place = lessor.table().find(leaseId);
        return place == LeaseTable.NONE ? Optional.empty() : lessor.attachments().prefixOf(place);
    }

    @Override
    public void forEach(LongConsumer visitor) {
        lessor.forEach(place -> visitor.accept(lessor.table().id(place)));
    }

    @Override
    public void attach(long leaseId, ByteString key) {
        if (leaseId == 0) {
            detach(key);
            return;
        }
        int place = lessor.table().find(leaseId);
        if (place == LeaseTable.NONE) {
            throw new IllegalStateException("key attached to lease " + leaseId + " that does not exist");
        }
        lessor.attach(place, key);
    }

    @Override
    public void detach(ByteString key) {
        lessor.attachments().detach(key);
    }

    @Override
    public void report(MetricSink sink) {
        lessor.counts().report(sink);
    }

    @Override
    public List<String> paths() {
        return LeaseEndpoint.PATHS;
    }

    @Override
    public int mostBodyBytes() {
        return LeaseEndpoint.MOST_BODY_BYTES;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        endpoint.handle(request, reply);
    }

    /** A lease as etcd stores it: key is the id, eight bytes big-endian, value a leasepb.Lease. */
    static final class LeaseRow {

        private LeaseRow() {
        }

        static byte[] key(long id) {
            return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
        }

        static byte[] value(long id, long ttlSeconds, long remainingSeconds) {
            return Lease.newBuilder().setID(id).setTTL(ttlSeconds).setRemainingTTL(remainingSeconds).build().toByteArray();
        }

        /** @throws EngineCorruptException the row is no lease, or a longer one than can be granted */
        static Lease read(byte[] key, byte[] value) {
            try {
                Lease lease = Lease.parseFrom(value);
                if (key.length != Long.BYTES || ByteBuffer.wrap(key).getLong() != lease.getID()) {
                    throw new EngineCorruptException("row of lease " + lease.getID() + " has another key");
                }
                if (lease.getTTL() > LeaseSettings.MAX_TTL_SECONDS) {
                    throw new EngineCorruptException("row of lease " + lease.getID() + " has ttl " + lease.getTTL());
                }
                return lease;
            } catch (InvalidProtocolBufferException e) {
                throw new EngineCorruptException("row of bucket lease is no lease", e);
            }
        }
    }
}
