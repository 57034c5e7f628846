package io.tenon.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.CallContext;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.lease.Leases;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Requests to the node with the rights of its owner, for threads that may block. */
final class NodeRequests {
    private static final CallContext NODE = new CallContext(Runnable::run, "");
    /** Longer than any request may take with default flags. */
    private static final long PATIENCE_SECONDS = 15;
    private static final String ROOT = "root";

    private final Services services;
    private final NodeConfig config;
    private volatile CallContext writer = NODE;

    /** The slots that requests go to. */
    record Services(KeyValues keys, Leases leases, Proposals proposals, Gate gate) {
    }

    NodeRequests(Services services, NodeConfig config) {
        this.services = services;
        this.config = config;
    }

    /**
     * Every member checks the user of a logged write when it applies it, and refuses one without a user while authentication is on. Then the user is
     * {@code root}: etcd does not enable authentication without it.
     */
    void logIn() throws InterruptedException {
        if (services.gate.isOpen()) {
            writer = NODE;
            return;
        }
        RequestHeader root = RequestHeader.newBuilder().setUsername(ROOT).build();
        AuthStatusResponse status = await(reply -> services.proposals.propose(
                InternalRaftRequest.newBuilder().setHeader(root).setAuthStatus(AuthStatusRequest.getDefaultInstance()).build(), reply));
        writer = status.getEnabled() ? NODE.by(root.toBuilder().setAuthRevision(status.getAuthRevision()).build()) : NODE;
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
        RangeResult found = await(reply -> services.keys.range(one, NODE, reply));
        return found.kvs().stream().findFirst().map(NodeRequests::parse);
    }

    /** All keys with a prefix as they were at a revision. The caller closes the pages. */
    RangePages read(ByteString prefix, long revision) throws InterruptedException {
        RangeRequest range = RangeRequest.newBuilder().setKey(prefix.isEmpty() ? PrefixEnd.FIRST : prefix).setRangeEnd(PrefixEnd.of(prefix))
                .setRevision(revision).setSerializable(true).build();
        return await(reply -> services.keys.rangePages(range, NODE, reply));
    }

    /** Ids of all leases. */
    Set<Long> leases() throws InterruptedException {
        LeaseLeasesResponse all = await(reply -> services.leases.leases(NODE, reply));
        return all.getLeasesList().stream().map(LeaseStatus::getID).collect(Collectors.toSet());
    }

    /** Logs a transaction, and does not wait for its answer. */
    CompletableFuture<TxnResponse> write(TxnRequest request) {
        return begin(reply -> services.keys.txn(request, writer, reply));
    }

    static KeyValue parse(ByteString kv) {
        try {
            return KeyValue.parseFrom(kv);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the keyspace returned what is no KeyValue", e);
        }
    }

    private static <T> CompletableFuture<T> begin(Consumer<Reply<T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        question.accept(Reply.of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())));
        return answer;
    }

    /** @throws io.tenon.api.RefusedException the request was refused */
    static <T> T await(Consumer<Reply<T>> question) throws InterruptedException {
        try {
            return begin(question).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RefusedException refused ? refused : new IllegalStateException(failed.getCause());
        } catch (TimeoutException late) {
            throw new IllegalStateException("the node did not answer within " + PATIENCE_SECONDS + " s", late);
        }
    }

    /** Ends of ranges, as etcd's clients compute them. */
    static final class PrefixEnd {
        /** The first key, and as an end the last one. */
        static final ByteString FIRST = ByteString.copyFrom(new byte[1]);

        private PrefixEnd() {
        }

        /** The first key behind all keys with a prefix. */
        static ByteString of(ByteString prefix) {
            byte[] end = prefix.toByteArray();
            for (int at = end.length - 1; at >= 0; at--) {
                if (end[at] != (byte) 0xff) {
                    end[at]++;
                    return ByteString.copyFrom(end, 0, at + 1);
                }
            }
            return FIRST;
        }
    }
}
