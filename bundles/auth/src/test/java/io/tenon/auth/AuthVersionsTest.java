package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.RequestKind;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that the versions of etcd treat in different ways, or that etcd gets wrong. */
class AuthVersionsTest {
    private static final String DENIED_RANGE = "txn { success { request_put { key: 'a1' } } failure { request_range { key: 'x' } } }";
    private static final String EMPTY_RANGE = "txn { success { request_put { key: 'a1' } } success { request_delete_range { key: 'c' range_end: 'a' } } }";

    private AuthNode node;

    private static InternalRaftRequest.Builder request(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, InternalRaftRequest.class).toBuilder();
    }

    private static InternalRaftRequest.Builder grant(String permission) throws TextFormat.ParseException {
        return request("auth_role_grant_permission { name: 'r' perm { " + permission + " } }");
    }

    private void start(Compat compat) throws TextFormat.ParseException {
        node = AuthNode.enabled(new AuthNode(new MemoryTables(), compat));
        node.applyAs("root", request("auth_role_add { name: 'r' }"));
        node.applyAs("root", request("auth_user_grant_role { user: 'bob' role: 'r' }"));
        for (String end : List.of("b", "d", "c")) {
            node.applyAs("root", grant("permType: READWRITE key: 'a' range_end: '" + end + "'"));
        }
    }

    private InternalRaftRequest.Builder ofBob(String text) throws TextFormat.ParseException {
        return request(text).setHeader(node.header("bob"));
    }

    @ParameterizedTest
    @ValueSource(strings = {DENIED_RANGE, EMPTY_RANGE})
    void loggedTransactionFollowsThePeers(String text) throws TextFormat.ParseException {
        start(Compat.V3_6);
        node.node.besideEtcd(Compat.V3_6);
        node.check(ofBob(text).build());
        node.node.besideEtcd(Compat.V3_7);
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(ofBob(text)));
    }

    @Test
    void deniedRangeInANestedTransactionStopsAllVersions() throws TextFormat.ParseException {
        start(Compat.V3_6);
        node.node.besideEtcd(Compat.V3_6);
        assertEquals(Refusals.PERMISSION_DENIED, node.refusal(ofBob(DENIED_RANGE.replace("txn {", "txn { success { request_txn {") + "} }")));
    }

    @ParameterizedTest
    @EnumSource(Compat.class)
    void transactionThatAnyVersionDeniesIsNotLogged(Compat compat) throws TextFormat.ParseException {
        start(compat);
        node.node.besideEtcd(Compat.V3_6);
        assertFalse(node.machine.permits(RequestKind.TXN, ofBob(DENIED_RANGE).build()));
        assertFalse(node.machine.permits(RequestKind.TXN, ofBob(EMPTY_RANGE).build()));
        InternalRaftRequest.Builder allowed = ofBob(DENIED_RANGE.replace("'x'", "'b'"));
        assertTrue(node.machine.permits(RequestKind.TXN, allowed.build()));
        allowed.getHeaderBuilder().setAuthRevision(node.revision() + 1);
        assertTrue(node.machine.permits(RequestKind.TXN, allowed.build()), "the kernel logs it with the revision of these permissions");
    }

    private RecordedReply<InternalRaftRequest> checkGrant(String user, InternalRaftRequest.Builder grant) {
        return RecordedReply.of(reply -> node.machine.checkGrant(grant.setHeader(node.header(user)).build(), reply));
    }

    @Test
    void grantThatWouldLeaveTheWiderPermissionIsRefused() throws TextFormat.ParseException {
        start(Compat.V3_5);
        String lower = "permType: READ key: 'a' range_end: 'd'";
        assertTrue(checkGrant("root", grant(lower)).refusal().text().contains("revoke-permission"));
        assertTrue(checkGrant("bob", grant(lower)).answer().hasHeader(), "the refusal would tell the role's permissions");
        assertTrue(checkGrant("root", grant("permType: READ key: 'a' range_end: 'b'")).answer().hasHeader(), "the first one is replaced");
        node.applyAs("root", request("auth_role_revoke_permission { role: 'r' key: 'a' range_end: 'd' }"));
        assertTrue(checkGrant("root", grant(lower)).answer().hasHeader());
    }

    @Test
    void writeGrantThatWouldLeaveTheReadPermissionIsRefused() throws TextFormat.ParseException {
        start(Compat.V3_5);
        node.applyAs("root", grant("permType: READ key: '/a'"));
        node.applyAs("root", grant("permType: READ key: '/a' range_end: '/b'"));
        assertTrue(checkGrant("root", grant("permType: WRITE key: '/a' range_end: '/b'")).refusal().text().contains("revoke-permission"));
        assertTrue(checkGrant("root", grant("permType: READWRITE key: '/a' range_end: '/b'")).answer().hasHeader());
    }

    @Test
    void unknownTypeOfPermissionIsNotLogged() throws TextFormat.ParseException {
        start(Compat.V3_5);
        assertEquals(StatusCode.INVALID_ARGUMENT, checkGrant("root", grant("permType: 7 key: 'k'")).refusal().code());
    }

    @ParameterizedTest
    @CsvSource({"V3_5, ''", "V3_6, 'permType: READWRITE range_end: \"\\000\"'"})
    void roleRootHasAllKeysFrom36(Compat compat, String permission) throws TextFormat.ParseException {
        start(compat);
        node.applyAs("root", request("auth_role_add { name: 'root' }"));
        assertEquals(permission.isEmpty() ? List.of() : List.of(TextFormat.parse(permission, Permission.class)),
                ((AuthRoleGetResponse) node.applyAs("root", request("auth_role_get { role: 'root' }"))).getPermList());
    }
}
