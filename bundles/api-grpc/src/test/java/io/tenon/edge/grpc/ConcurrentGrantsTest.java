package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Auth;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The check of a grant sees only applied grants, so those that are under way have a limit of their own. */
@Timeout(60)
@Tag("full")
class ConcurrentGrantsTest {
    private static final String METHOD = "etcdserverpb.Auth/RoleGrantPermission";
    private static final int KEY_BYTES = 1 << 20;
    private static final int FITTING_GRANTS = Auth.MAX_ROW_BYTES / KEY_BYTES - 1;
    private static final AuthRoleGrantPermissionRequest GRANT = AuthRoleGrantPermissionRequest.newBuilder().setName("role")
            .setPerm(Permission.newBuilder().setKey(ByteString.copyFrom(new byte[KEY_BYTES]))).build();

    private final List<Future<Empty>> calls = new ArrayList<>();
    private GrpcFixture grpcFixture;

    @BeforeEach
    void open() throws Exception {
        grpcFixture = new GrpcFixture(0);
    }

    @AfterEach
    void close() throws Exception {
        calls.forEach(call -> call.cancel(true));
        grpcFixture.close();
    }

    /** Returns the reply of a grant that has been proposed and has no answer yet. */
    private Reply<Message> beginGrant() throws InterruptedException {
        grpcFixture.log.holds = true;
        var method = GrpcFixture.method(MethodType.UNARY, METHOD, GRANT, Empty.getDefaultInstance());
        calls.add(ClientCalls.futureUnaryCall(grpcFixture.channel.newCall(method, CallOptions.DEFAULT), GRANT));
        return grpcFixture.log.held.take();
    }

    private String refusalOfGrant() {
        grpcFixture.log.holds = false;
        return assertThrows(StatusRuntimeException.class, () -> grpcFixture.call(METHOD, GRANT, Empty.getDefaultInstance())).getStatus().getDescription();
    }

    @Test
    void grantBeyondTheLimitIsRefusedUntilOthersEnd() throws InterruptedException {
        List<Reply<Message>> replies = new ArrayList<>();
        while (replies.size() < FITTING_GRANTS) {
            replies.add(beginGrant());
        }
        assertEquals("etcdserver: too many requests", refusalOfGrant());
        replies.getFirst().accept(Empty.getDefaultInstance());
        replies.getLast().refuse(Refusals.REQUEST_TIMED_OUT);
        beginGrant();
        beginGrant();
        assertEquals("etcdserver: too many requests", refusalOfGrant());
    }

    @Test
    void grantsThatTheCheckRefusesAreNotCounted() {
        grpcFixture.log.rowsAreFull = true;
        for (int grants = 0; grants <= FITTING_GRANTS; grants++) {
            assertEquals("etcdserver: request is too large", refusalOfGrant());
        }
    }
}
