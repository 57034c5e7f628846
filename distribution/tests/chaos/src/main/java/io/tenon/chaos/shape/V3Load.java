package io.tenon.chaos.shape;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.chaos.member.MessageJson;
import io.tenon.chaos.shape.ClientGroup.Call;
import io.tenon.chaos.shape.LoadShape.Trait;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseLeasesRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The requests of a load in the v3 API, for gRPC or for the JSON gateway. */
final class V3Load implements LoadCalls {
    private static final int MAX_WATCH_STREAMS = 200;
    private static final int LEASE_SECONDS = 3_600;
    /** etcd allows 128 operations on the path from a transaction to its innermost one. */
    private static final int MAX_PATH_OPERATIONS = 128;
    private static final int PAGE_KEYS = 500;
    private static final int LISTS_IN_TXN = 8;

    private final LoadKeys keys;
    private final LoadShape shape;
    private final Session session;
    /** The values are parts of these bytes, so that they differ and cannot be compressed. */
    private final ByteString noise;

    /**
     * What the clients know before a run.
     *
     * @param revision of the store
     * @param token    of the run's user; empty without authentication, like {@code rootToken}
     */
    record Session(long revision, String role, String token, String rootToken) {
    }

    /** A method, with its names in gRPC and in the gateway. */
    private record Method(String grpc, String path) {
    }

    V3Load(LoadKeys keys, Session session) {
        this.keys = keys;
        this.session = session;
        shape = keys.shape();
        byte[] bytes = new byte[2 * Dimension.VALUE_BYTES.max];
        new SplittableRandom(keys.run()).nextBytes(bytes);
        noise = ByteString.copyFrom(bytes);
    }

    @Override
    public List<Call> grants() {
        return IntStream.range(0, shape.size(Dimension.LEASES)).mapToObj(lease -> call(new Method("Lease/LeaseGrant", "lease/grant"),
                LeaseGrantRequest.newBuilder().setID(keys.lease(lease)).setTTL(LEASE_SECONDS).build())).toList();
    }

    @Override
    public Call write(int request) {
        int operations = shape.size(Dimension.OPERATIONS);
        if (operations == 1 && shape.size(Dimension.DEPTH) == 1) {
            return call(new Method("KV/Put", "kv/put"), put(keys.number(request, 0)));
        }
        int levels = 1;
        while (levels * widthFor(operations, levels) > MAX_PATH_OPERATIONS) {
            levels++;
        }
        int width = widthFor(operations, levels);
        List<TxnRequest> level = Lists.partition(IntStream.range(0, operations).boxed().toList(), width).stream().map(part -> leaf(request, part)).toList();
        int depth = Math.min(shape.size(Dimension.DEPTH), levels + MAX_PATH_OPERATIONS - levels * width);
        for (int height = 1; level.size() > 1 || height < depth; height++) {
            level = Lists.partition(level, width).stream().map(V3Load::parentOf).toList();
        }
        return call(new Method("KV/Txn", "kv/txn"), level.getFirst());
    }

    private static int widthFor(int operations, int levels) {
        return (int) Math.ceil(Math.pow(operations, 1.0 / levels));
    }

    private static TxnRequest parentOf(List<TxnRequest> children) {
        return TxnRequest.newBuilder().addAllSuccess(children.stream().map(child -> RequestOp.newBuilder().setRequestTxn(child).build()).toList()).build();
    }

    /** The first operation of a request is always a put. Deletions and reads take the place of other puts. */
    private TxnRequest leaf(int request, List<Integer> operations) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int operation : operations) {
            long number = keys.number(request, operation);
            if (shape.has(Trait.COMPARES_IN_TXN)) {
                txn.addCompare(Compare.newBuilder().setKey(key(number)).setResult(Compare.CompareResult.GREATER).setVersion(-1));
            }
            if (shape.has(Trait.DELETES_IN_TXN) && operation % 2 == 1) {
                txn.addSuccessBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(number)));
            } else if (shape.has(Trait.READS_IN_TXN) && operation % 4 == 2) {
                txn.addSuccessBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(number - 2)));
            } else {
                txn.addSuccessBuilder().setRequestPut(put(number));
            }
        }
        return txn.build();
    }

    private PutRequest put(long number) {
        int valueBytes = shape.size(Dimension.VALUE_BYTES);
        int from = (int) (number * (valueBytes + 1) % Dimension.VALUE_BYTES.max);
        return PutRequest.newBuilder().setKey(key(number)).setValue(noise.substring(from, from + valueBytes)).setLease(keys.lease(number))
                .setPrevKv(shape.has(Trait.PREVIOUS_VALUES)).build();
    }

    @Override
    public List<Call> watches() {
        List<WatchRequest> creates = IntStream.range(0, shape.size(Dimension.WATCHERS)).mapToObj(this::watcher).toList();
        return Lists.partition(creates, Math.max(1, Math.ceilDiv(creates.size(), MAX_WATCH_STREAMS))).stream()
                .map(stream -> call(new Method("Watch/Watch", "watch"), stream, session.token())).toList();
    }

    private WatchRequest watcher(int number) {
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setStartRevision(shape.has(Trait.LATE_WATCHERS) ? session.revision() + 1 : 0)
                .setPrevKv(shape.has(Trait.PREVIOUS_VALUES));
        return WatchRequest.newBuilder().setCreateRequest(switch (shape.steps().watch()) {
            case ONE_KEY -> create.setKey(key(number));
            case PREFIX -> create.setKey(copyFromUtf8(keys.prefix())).setRangeEnd(copyFromUtf8(keys.end()));
            case OVERLAPPING_RANGES -> create.setKey(key(number)).setRangeEnd(copyFromUtf8(keys.end()));
        }).build();
    }

    @Override
    public Call read() {
        RangeRequest.Builder list = RangeRequest.newBuilder().setKey(copyFromUtf8(keys.prefix())).setRangeEnd(copyFromUtf8(keys.end()));
        Method range = new Method("KV/Range", "kv/range");
        return switch (shape.steps().read()) {
            case LIST -> call(range, list.build());
            case ONE_KEY -> call(range, RangeRequest.newBuilder().setKey(key(0)).build());
            case KEYS_ONLY -> call(range, list.setKeysOnly(true).build());
            case PAGE -> call(range, list.setLimit(PAGE_KEYS).build());
            case SORTED_BY_VALUE -> call(range, list.setSortTarget(RangeRequest.SortTarget.VALUE).setSortOrder(RangeRequest.SortOrder.ASCEND).build());
            case SORTED_BY_REVISION -> call(range, list.setSortTarget(RangeRequest.SortTarget.MOD).setSortOrder(RangeRequest.SortOrder.DESCEND).build());
            case LISTS_IN_TXN -> call(new Method("KV/Txn", "kv/txn"),
                    TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(LISTS_IN_TXN, RequestOp.newBuilder().setRequestRange(list).build())).build());
            case KEYS_OF_LEASE -> call(new Method("Lease/LeaseTimeToLive", "lease/timetolive"),
                    LeaseTimeToLiveRequest.newBuilder().setID(keys.lease(0)).setKeys(true).build());
            case ALL_LEASES -> callAsRoot(new Method("Lease/LeaseLeases", "lease/leases"), LeaseLeasesRequest.getDefaultInstance());
            case ROLE -> call(new Method("Auth/RoleGet", "auth/role/get"), AuthRoleGetRequest.newBuilder().setRole(session.role()).build());
            case HASH -> callAsRoot(new Method("Maintenance/HashKV", "maintenance/hashkv"), HashKVRequest.getDefaultInstance());
            case SNAPSHOT -> callAsRoot(new Method("Maintenance/Snapshot", "maintenance/snapshot"), SnapshotRequest.getDefaultInstance());
        };
    }

    @Override
    public List<Call> ending() {
        return switch (shape.steps().ending()) {
            case KEPT -> List.of();
            case DELETED -> List.of(call(new Method("KV/DeleteRange", "kv/deleterange"), DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(keys.prefix()))
                    .setRangeEnd(copyFromUtf8(keys.end())).setPrevKv(shape.has(Trait.PREVIOUS_VALUES)).build()));
            case REVOKED -> IntStream.range(0, shape.size(Dimension.LEASES)).mapToObj(lease -> call(new Method("Lease/LeaseRevoke", "lease/revoke"),
                    LeaseRevokeRequest.newBuilder().setID(keys.lease(lease)).build())).toList();
        };
    }

    private ByteString key(long number) {
        return copyFromUtf8(keys.prefix() + keys.name(number));
    }

    private Call call(Method method, Message request) {
        return call(method, List.of(request), session.token());
    }

    private Call callAsRoot(Method method, Message request) {
        return call(method, List.of(request), session.rootToken());
    }

    private Call call(Method method, List<? extends Message> messages, String token) {
        boolean isGrpc = shape.protocol() == LoadShape.Protocol.GRPC;
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (Message message : messages) {
            if (isGrpc) {
                body.write(0);
                body.writeBytes(Ints.toByteArray(message.getSerializedSize()));
            }
            body.writeBytes(isGrpc ? message.toByteArray() : MessageJson.of(message).getBytes(StandardCharsets.UTF_8));
        }
        return new Call("POST", isGrpc ? "/etcdserverpb." + method.grpc() : "/v3/" + method.path(), body.toByteArray(), token);
    }
}
