package io.tenon.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.CallContext;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.lease.Leases;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Requests to the node with the rights of its owner, for threads that may block. */
final class NodeRequests {
    private static final int FILTERED_PAGE_KEYS = 5_000;

    private final Services services;
    private final NodeConfig config;
    private final CommandWrites.Sender sender;
    private volatile CallContext writer = NodeOwner.READER;

    /** The slots that requests go to. */
    record Services(KeyValues keys, Leases leases, Proposals proposals, Gate gate) {
    }

    NodeRequests(Services services, NodeConfig config) {
        this(services, config, UnaryOperator.identity());
    }

    private NodeRequests(Services services, NodeConfig config, UnaryOperator<CommandWrites.Sender> filters) {
        this.services = services;
        this.config = config;
        sender = filters.apply((request, reply) -> services.keys.txn(request, writer, reply));
    }

    /** The requests of one command, whose writes pass these filters. They need their own {@link #logIn}. */
    NodeRequests through(UnaryOperator<CommandWrites.Sender> filters) {
        return new NodeRequests(services, config, filters);
    }

    /** Called before the first write, and again when users or roles have changed. */
    void logIn() throws InterruptedException {
        writer = NodeOwner.writer(services.gate, services.proposals);
    }

    /** Waits until this member has applied all that the cluster has committed. */
    void catchUp() throws InterruptedException {
        ReplyFuture.of(services.proposals::awaitLinearizable);
    }

    /** As {@link #catchUp}, but returns false if the cluster does not answer in time or refuses. */
    boolean tryCatchUp(Duration timeout) throws InterruptedException {
        CompletableFuture<?> answer = ReplyFuture.begin(services.proposals::awaitLinearizable).answer();
        try {
            answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException noQuorum) {
            return false;
        } finally {
            answer.cancel(false);
        }
    }

    /** Also true for a moment while the bundle auth is replaced. */
    boolean hasAuthentication() {
        return !services.gate.isOpen();
    }

    int mostOperations() {
        return config.limits().maxTxnOps();
    }

    int mostRequestBytes() {
        return config.limits().maxRequestBytes();
    }

    /** A key as this member has it now. */
    Optional<KeyValue> read(ByteString key) throws InterruptedException {
        RangeRequest one = RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
        RangeResult found = ReplyFuture.of(reply -> services.keys.range(one, NodeOwner.READER, reply));
        return found.kvs().stream().findFirst().map(NodeRequests::parse);
    }

    /** All keys with a prefix as they were at a revision. The caller closes the pages. */
    RangePages read(ByteString prefix, long revision) throws InterruptedException {
        RangeRequest range = RangeRequest.newBuilder().setKey(KeyPrefix.first(prefix)).setRangeEnd(KeyPrefix.end(prefix))
                .setRevision(revision).setSerializable(true).build();
        return ReplyFuture.of(reply -> services.keys.rangePages(range, NodeOwner.READER, reply));
    }

    /** Visits the keys of a range of any length. A range with a filter on revisions is for keys only, and has a revision. */
    void read(RangeRequest range, Consumer<KeyValue> visitor) throws InterruptedException {
        if (range.getLimit() > 0) {
            ReplyFuture.<RangeResult>of(reply -> services.keys.range(range, NodeOwner.READER, reply)).kvs().forEach(kv -> visitor.accept(parse(kv)));
            return;
        }
        if (range.getMinModRevision() > 0) {
            readFiltered(range, visitor);
            return;
        }
        try (PastKeys keys = new PastKeys(ReplyFuture.<RangePages>of(reply -> services.keys.rangePages(range, NodeOwner.READER, reply)))) {
            for (Optional<KeyValue> next = keys.next(); next.isPresent(); next = keys.next()) {
                visitor.accept(next.get());
            }
        }
    }

    /** A stream of pages takes no filter. The keyspace applies that to its index, and reads only the rows that pass. */
    private void readFiltered(RangeRequest range, Consumer<KeyValue> visitor) throws InterruptedException {
        ByteString from = range.getKey();
        for (boolean more = true; more;) {
            RangeRequest page = range.toBuilder().setKey(from).setLimit(FILTERED_PAGE_KEYS).build();
            RangeResult found = ReplyFuture.of(reply -> services.keys.range(page, NodeOwner.READER, reply));
            for (ByteString kv : found.kvs()) {
                KeyValue next = parse(kv);
                from = next.getKey().concat(KeyPrefix.UNBOUNDED);
                visitor.accept(next);
            }
            more = found.more();
        }
    }

    /** Ids of all leases. */
    Set<Long> leases() throws InterruptedException {
        LeaseLeasesResponse all = ReplyFuture.of(reply -> services.leases.leases(NodeOwner.READER, reply));
        return all.getLeasesList().stream().map(LeaseStatus::getID).collect(Collectors.toSet());
    }

    /** Logs a transaction, and does not wait for its answer. */
    CompletableFuture<TxnResponse> write(TxnRequest request) {
        return ReplyFuture.<TxnResponse>begin(reply -> sender.send(request, reply)).answer();
    }

    static KeyValue parse(ByteString kv) {
        try {
            return KeyValue.parseFrom(kv);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the keyspace returned what is no KeyValue", e);
        }
    }
}
