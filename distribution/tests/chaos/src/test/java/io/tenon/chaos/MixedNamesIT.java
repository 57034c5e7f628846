package io.tenon.chaos;

import static io.tenon.chaos.MixedCluster.ETCD;
import static io.tenon.chaos.MixedCluster.TENON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.harness.RawCalls;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Go does not check the bytes of strings, so users and roles of etcd may have names that are no valid text. Tenon accepts them, too. */
class MixedNamesIT {
    private static final List<String> FLAGS = List.of("--bcrypt-cost", "4", MixedCluster.RARE_ELECTIONS);
    private static final ByteString ROOT = ByteString.copyFromUtf8("root");
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final ByteString USER = ByteString.copyFrom(new byte[] {'u', (byte) 0xff});
    private static final ByteString ROLE = ByteString.copyFrom(new byte[] {'r', (byte) 0xfe, (byte) 0x80});
    private static final ByteString PASSWORD = ByteString.copyFrom(new byte[] {'p', (byte) 0xc0});

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void nonUtf8NamesAreServedByBothKinds() throws Exception {
        try (MixedCluster mixed = MixedCluster.start(folder, FLAGS, ETCD, ETCD, TENON);
             RawCalls etcd = mixed.calls(0); RawCalls tenon = mixed.calls(2)) {
            mixed.cluster().awaitServing();
            addUser(etcd, ROOT, ROOT);
            addUser(etcd, USER, ROLE);
            call(tenon, "RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setNameBytes(ROLE)
                    .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(KEY)).build(), "");
            call(etcd, "AuthEnable", AuthEnableRequest.getDefaultInstance(), "");
            for (RawCalls asked : List.of(etcd, tenon)) {
                String root = login(asked, ROOT);
                AuthUserListResponse users = AuthUserListResponse.parseFrom(call(asked, "UserList", AuthUserListRequest.getDefaultInstance(), root));
                assertEquals(List.of(ROOT, USER), users.getUsersList().asByteStringList());
                String user = login(asked, USER);
                assertFalse(user.isEmpty());
                for (RawCalls written : List.of(etcd, tenon)) {
                    // A member of etcd knows a token once it has applied its entry, but waits only for the entry before.
                    login(written, ROOT);
                    assertEquals("OK ", written.call("KV/Put", PutRequest.newBuilder().setKey(KEY).build(), user).verdict());
                    assertEquals("PERMISSION_DENIED etcdserver: permission denied",
                            written.call("KV/Put", PutRequest.newBuilder().setKey(ROLE).build(), user).verdict());
                }
            }
        }
    }

    private static void addUser(RawCalls member, ByteString user, ByteString role) {
        call(member, "UserAdd", AuthUserAddRequest.newBuilder().setNameBytes(user).setPasswordBytes(PASSWORD).build(), "");
        call(member, "RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(role).build(), "");
        call(member, "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUserBytes(user).setRoleBytes(role).build(), "");
    }

    private static String login(RawCalls member, ByteString user) throws Exception {
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setNameBytes(user).setPasswordBytes(PASSWORD).build();
        return AuthenticateResponse.parseFrom(call(member, "Authenticate", request, "")).getToken();
    }

    private static byte[] call(RawCalls member, String method, MessageLite request, String token) {
        RawCalls.Reply reply = member.call("Auth/" + method, request, token);
        assertEquals("OK ", reply.verdict(), method);
        return reply.first();
    }
}
