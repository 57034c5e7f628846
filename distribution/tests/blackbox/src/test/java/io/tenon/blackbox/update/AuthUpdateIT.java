package io.tenon.blackbox.update;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.MessageLite;
import io.tenon.blackbox.EtcdClient;
import io.tenon.harness.BackgroundLoad;
import io.tenon.harness.RawCalls;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The auth bundle is updated while one user works with a token and others try what they are not allowed: no client notices, and no forbidden request
 * succeeds.
 */
class AuthUpdateIT {
    private static final int ROUNDS = 5;

    @TempDir
    private Path directory;
    private final LoadFindings findings = new LoadFindings();

    @Test
    void permissionsAreCheckedDuringUpdateOfAuthBundle() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.launch(directory.resolve("cache"), directory.resolve("node.etcd"),
                Map.of("tenon.flag.bcrypt-cost", "4"))) {
            node.awaitPort();
            try (EtcdClient client = new EtcdClient(node.endpoint())) {
                setUp(client);
                byte[] answer = client.ok("Auth/Authenticate", AuthenticateRequest.newBuilder().setName("bob").setPassword("b").build());
                Map<String, String> token = Map.of("token", AuthenticateResponse.parseFrom(answer).getToken());
                findings.add("user");
                try (BackgroundLoad load = new BackgroundLoad()) {
                    load.repeat("user", () -> {
                        expect("OK", client, "KV/Range", read("app"), token);
                        expect("OK", client, "KV/Put", PutRequest.newBuilder().setKey(bytes("app")).build(), token);
                        expect("PERMISSION_DENIED", client, "KV/Range", read("other"), token);
                        expect("INVALID_ARGUMENT", client, "KV/Range", read("app"), Map.of());
                        expect("UNAUTHENTICATED", client, "KV/Range", read("app"), Map.of("token", "bad.1"));
                        findings.progressed("user");
                    });
                    for (int round = 0; round < ROUNDS; round++) {
                        findings.awaitProgress();
                        node.update("io.tenon.auth");
                    }
                    findings.awaitProgress();
                }
                assertEquals(List.of(), findings.wrong());
            }
        }
    }

    private void expect(String code, EtcdClient client, String method, MessageLite request, Map<String, String> token) {
        RawCalls.Reply outcome = client.calls().unary(method, request.toByteArray(), token);
        if (!outcome.status().getCode().name().equals(code)) {
            findings.wrong(method + " expected " + code + ", got " + outcome.status());
        }
    }

    private static void setUp(EtcdClient client) {
        client.ok("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build());
        client.ok("Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("bob").setPassword("b").build());
        client.ok("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        client.ok("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("app").build());
        client.ok("Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.newBuilder().setName("app")
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(bytes("app"))).build());
        client.ok("Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("bob").setRole("app").build());
        client.ok("Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
    }

    private static RangeRequest read(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }
}
