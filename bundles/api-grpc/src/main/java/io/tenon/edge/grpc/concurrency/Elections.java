package io.tenon.edge.grpc.concurrency;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.Event.EventType;
import io.tenon.wire.mvccpb.KeyValue;
import io.tenon.wire.v3electionpb.CampaignRequest;
import io.tenon.wire.v3electionpb.CampaignResponse;
import io.tenon.wire.v3electionpb.LeaderKey;
import io.tenon.wire.v3electionpb.LeaderRequest;
import io.tenon.wire.v3electionpb.LeaderResponse;
import io.tenon.wire.v3electionpb.ProclaimRequest;
import io.tenon.wire.v3electionpb.ProclaimResponse;
import io.tenon.wire.v3electionpb.ResignRequest;
import io.tenon.wire.v3electionpb.ResignResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The methods of the Election service: the first client in the {@link LockQueue} of a name is its leader, and the value of its key is its proclamation. Runs on
 * the call's event loop.
 */
final class Elections {

    private Elections() {
    }

    static ConcurrencyMethod<?> method(String name) {
        return switch (name) {
            case "Campaign" -> new ConcurrencyMethod<>(CampaignRequest.parser(), Elections::campaign);
            case "Proclaim" -> new ConcurrencyMethod<>(ProclaimRequest.parser(), Elections::proclaim);
            case "Leader" -> new ConcurrencyMethod<>(LeaderRequest.parser(), Elections::leader);
            case "Observe" -> new ConcurrencyMethod<>(LeaderRequest.parser(),
                    (node, request, answers) -> observe(LockQueue.of(node, request.getName()), answers));
            case "Resign" -> new ConcurrencyMethod<>(ResignRequest.parser(), Elections::resign);
            default -> throw new IllegalArgumentException("no method " + name);
        };
    }

    private static CompletableFuture<?> campaign(NodeClient node, CampaignRequest request, Consumer<MessageLite> answers) {
        var lockQueue = LockQueue.of(node, request.getName());
        return Session.open(node, request.getLease()).thenCompose(session -> {
            PutRequest candidacy = PutRequest.newBuilder().setKey(lockQueue.key(session.lease())).setValue(request.getValue()).setLease(session.lease())
                    .build();
            return lockQueue.enter(candidacy).thenCompose(place -> {
                LeaderKey leader = LeaderKey.newBuilder().setName(request.getName()).setKey(candidacy.getKey()).setRev(place.revision())
                        .setLease(session.lease()).build();
                return update(node, leader, place, request.getValue())
                        .thenCompose(updated -> place.isFirst() ? node.unlessLeft(place)
                                : session.during(lockQueue.awaitTurn(leader.getKey(), leader.getRev(), "election: session is expired"))
                                        .thenApply(turn -> place))
                        .whenComplete((first, failure) -> {
                            if (failure != null && place.isToBeGivenUp()) {
                                lockQueue.leave(leader.getKey(), leader.getRev());
                            }
                        })
                        .thenAccept(first -> answers.accept(CampaignResponse.newBuilder().setHeader(place.entered().getHeader()).setLeader(leader).build()));
            });
        });
    }

    /** A candidate that was already in the queue may have a new value to proclaim. */
    private static CompletableFuture<?> update(NodeClient node, LeaderKey leader, LockQueue.Place place, ByteString value) {
        return place.own().isEmpty() || place.own().get().getValue().equals(value) ? CompletableFuture.completedFuture(null) : put(node, leader, value);
    }

    private static CompletableFuture<ResponseHeader> put(NodeClient node, LeaderKey leader, ByteString value) {
        PutRequest put = PutRequest.newBuilder().setKey(leader.getKey()).setValue(value).setLease(leader.getLease()).build();
        return ifStillThere(node, leader, RequestOp.newBuilder().setRequestPut(put)).thenApply(answer -> {
            if (!answer.getSucceeded()) {
                throw refusal("election: not leader");
            }
            return answer.getHeader();
        });
    }

    private static CompletableFuture<TxnResponse> delete(NodeClient node, LeaderKey leader) {
        return ifStillThere(node, leader, RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leader.getKey())));
    }

    private static CompletableFuture<TxnResponse> ifStillThere(NodeClient node, LeaderKey leader, RequestOp.Builder operation) {
        TxnRequest txn = TxnRequest.newBuilder().addCompare(LockQueue.isCreatedAt(leader.getKey(), leader.getRev())).addSuccess(operation).build();
        return node.callUntilLeft("KV/Txn", txn, TxnResponse.parser());
    }

    private static StatusRuntimeException refusal(String text) {
        return Status.UNKNOWN.withDescription(text).asRuntimeException();
    }

    private static CompletableFuture<?> proclaim(NodeClient node, ProclaimRequest request, Consumer<MessageLite> answers) {
        return request.hasLeader() ? put(node, request.getLeader(), request.getValue())
                .thenAccept(header -> answers.accept(ProclaimResponse.newBuilder().setHeader(header).build())) : withoutLeader();
    }

    private static CompletableFuture<?> resign(NodeClient node, ResignRequest request, Consumer<MessageLite> answers) {
        return request.hasLeader() ? delete(node, request.getLeader())
                .thenAccept(deleted -> answers.accept(ResignResponse.newBuilder().setHeader(deleted.getHeader()).build())) : withoutLeader();
    }

    private static CompletableFuture<?> withoutLeader() {
        return CompletableFuture.failedFuture(refusal("\"leader\" field must be provided"));
    }

    private static CompletableFuture<?> leader(NodeClient node, LeaderRequest request, Consumer<MessageLite> answers) {
        return LockQueue.of(node, request.getName()).first().thenAccept(found -> {
            if (found.getKvsCount() == 0) {
                throw refusal("election: no leader");
            }
            answers.accept(LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(found.getKvs(0)).build());
        });
    }

    /** Sends the leader and each of its proclamations, then those of the next leader. Ends when the client leaves. */
    private static CompletableFuture<?> observe(LockQueue lockQueue, Consumer<MessageLite> answers) {
        var end = new CompletableFuture<Void>();
        observe(lockQueue, answers, end);
        return end;
    }

    private static void observe(LockQueue lockQueue, Consumer<MessageLite> answers, CompletableFuture<Void> end) {
        lockQueue.first().thenCompose(found -> follow(lockQueue, found, answers)).whenComplete((gone, failure) -> {
            if (failure == null) {
                observe(lockQueue, answers, end);
            } else {
                end.completeExceptionally(failure);
            }
        });
    }

    /** Completes when the leader has changed, or may have. */
    private static CompletableFuture<WatchResponse> follow(LockQueue lockQueue, RangeResponse found, Consumer<MessageLite> answers) {
        long next = found.getHeader().getRevision() + 1;
        if (found.getKvsCount() == 0) {
            var anybody = WatchCreateRequest.newBuilder().setKey(lockQueue.prefix()).setRangeEnd(lockQueue.end()).setStartRevision(next);
            return lockQueue.node().watch(anybody.build(), Elections::comes);
        }
        KeyValue leader = found.getKvs(0);
        answers.accept(LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(leader).build());
        var news = WatchCreateRequest.newBuilder().setKey(leader.getKey()).setStartRevision(next);
        return lockQueue.node().watch(news.build(), response -> tell(response, answers));
    }

    /** Present if there may be a leader again. */
    private static Optional<WatchResponse> comes(WatchResponse response) {
        return response.getCanceled() || response.getEventsCount() > 0 ? Optional.of(response) : Optional.empty();
    }

    private static Optional<WatchResponse> tell(WatchResponse response, Consumer<MessageLite> answers) {
        for (Event event : response.getEventsList()) {
            if (event.getType() == EventType.DELETE) {
                break;
            }
            answers.accept(LeaderResponse.newBuilder().setHeader(response.getHeader()).setKv(event.getKv()).build());
        }
        return LockQueue.gone(response);
    }
}
