package io.tenon.chaos.shape;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.ServerAddresses;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** The calls of an administrator between the runs of a load, over gRPC. They have to succeed. One thread uses it. */
final class ShapeOperator implements AutoCloseable {
    private static final String ROOT = "root";
    private static final String CLIENT = "client";
    private static final int GRANTING_THREADS = 16;
    private static final String PASSWORD = "password";
    private static final ByteString FIRST_KEY = copyFromUtf8(LoadKeys.ROOT);
    /** As the end of a range, it stands for all later keys. */
    private static final ByteString NO_END = copyFromUtf8("\0");
    private static final double BALLAST_SHARE = 0.8;
    private static final int TXNS_BETWEEN_CHECKS = 20;
    private static final int BALLAST_KEY_BYTES = 1_000;
    private static final int MAX_TXN_OPERATIONS = 128;

    private final ServerAddresses member;
    private final RawCalls calls;
    private String rootToken = "";
    private int granted;

    ShapeOperator(ServerAddresses member) {
        this.member = member;
        calls = new RawCalls(member.endpoint());
    }

    void enableAuthentication() {
        addUser(ROOT);
        tell("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        logIn();
    }

    /** Needed after a restart, which ends all tokens. */
    void logIn() {
        rootToken = tokenOf(ROOT);
    }

    /** If the load has permissions, grants those that the clients' role still lacks. The first of them covers the keys of all runs. */
    V3Load.Session sessionFor(LoadShape shape) {
        int permissions = shape.size(Dimension.PERMISSIONS);
        if (permissions > 0 && granted == 0) {
            addUser(CLIENT);
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(GRANTING_THREADS)) {
            IntStream.range(granted, permissions).mapToObj(number -> number == 0 ? LoadKeys.ROOT : "/" + number + "/")
                    .map(prefix -> CompletableFuture.runAsync(() -> grant(prefix), threads)).toList().forEach(CompletableFuture::join);
        }
        granted = permissions;
        return new V3Load.Session(count(0).getHeader().getRevision(), CLIENT, permissions > 0 ? tokenOf(CLIENT) : "", rootToken);
    }

    private void addUser(String name) {
        tell("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
        tell("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(name).build());
        tell("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }

    /** @param prefix ends with a slash, whose successor is the digit 0 */
    private void grant(String prefix) {
        tell("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName(CLIENT).setPerm(Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE).setKey(copyFromUtf8(prefix)).setRangeEnd(copyFromUtf8(prefix.replaceFirst("/$", "0")))).build());
    }

    private String tokenOf(String name) {
        return ask("Auth/Authenticate", AuthenticateRequest.newBuilder().setName(name).setPassword(PASSWORD).build(), AuthenticateResponse.parser()).getToken();
    }

    /** Fills most of the heap's part for state with long random keys. */
    void addBallast() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        byte[] name = new byte[BALLAST_KEY_BYTES];
        double wantedBytes = BALLAST_SHARE * ShapeMembers.metric(member, "tenon_state_heap_limit_bytes");
        for (int txns = 0; txns % TXNS_BETWEEN_CHECKS != 0 || ShapeMembers.metric(member, "tenon_state_heap_bytes") < wantedBytes; txns++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            while (txn.getSuccessCount() < MAX_TXN_OPERATIONS) {
                random.nextBytes(name);
                txn.addSuccessBuilder().getRequestPutBuilder().setKey(FIRST_KEY.concat(copyFromUtf8("b")).concat(ByteString.copyFrom(name)));
            }
            tell("KV/Txn", txn.build());
        }
    }

    /** Counts the keys of all runs. The revision 0 is the newest one. */
    RangeResponse count(long revision) {
        return ask("KV/Range", RangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(NO_END).setCountOnly(true).setRevision(revision).build(),
                RangeResponse.parser());
    }

    boolean isLeader() {
        StatusResponse status = ask("Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.parser());
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** Deletes all keys and ends NOSPACE, as the manual says. The second compaction removes the tombstones, and the last put needs free memory. */
    void clear() {
        compact(ask("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(NO_END).build(), DeleteRangeResponse.parser()).getHeader()
                .getRevision());
        compact(putAfterDisarming("small").getHeader().getRevision());
        putAfterDisarming("l".repeat(2 * BALLAST_KEY_BYTES));
    }

    /** A member that is behind may raise the alarm once more. */
    private PutResponse putAfterDisarming(String key) {
        return parse(Await.value("a put after the alarm has ended", () -> {
            AlarmRequest.Builder alarm = AlarmRequest.newBuilder();
            for (AlarmMember raised : ask("Maintenance/Alarm", alarm.build(), AlarmResponse.parser()).getAlarmsList()) {
                tell("Maintenance/Alarm", alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE).setMemberID(raised.getMemberID())
                        .setAlarm(AlarmType.NOSPACE).build());
            }
            return calls.call("KV/Put", PutRequest.newBuilder().setKey(copyFromUtf8(LoadKeys.ROOT + key)).build(), rootToken);
        }, RawCalls.Reply::isOk), PutResponse.parser());
    }

    private void compact(long revision) {
        CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
        // The second answer says that the revision is compacted already.
        Await.value("the compaction", () -> calls.call("KV/Compact", request, rootToken), reply -> reply.isOk() || reply.code() == Status.Code.OUT_OF_RANGE);
    }

    private void tell(String method, Message request) {
        ask(method, request, Empty.parser());
    }

    /** Repeats the call while the member is busy with the rest of a load, or has no leader. */
    private <A> A ask(String method, Message request, Parser<A> parser) {
        RawCalls.Reply reply = Await.value(method, () -> calls.call(method, request, rootToken),
                answer -> answer.code() != Status.Code.UNAVAILABLE && !answer.verdict().contains("too many requests"));
        if (!reply.isOk()) {
            throw new AssertionError(method + " has failed: " + reply.verdict());
        }
        return parse(reply, parser);
    }

    private static <A> A parse(RawCalls.Reply reply, Parser<A> parser) {
        try {
            return parser.parseFrom(reply.first());
        } catch (InvalidProtocolBufferException unreadable) {
            throw new AssertionError("an answer cannot be read", unreadable);
        }
    }

    @Override
    public void close() {
        calls.close();
    }
}
