package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.tenon.api.Refusals;
import io.tenon.harness.RawCalls;
import io.tenon.harness.TokenSigner;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An issuer outside of the cluster does not know the revision of the permissions, so it signs a high one. */
class SignedTokenTest {
    private static final RequestScript USERS = new RequestScript(List.of("RoleAdd name:'r'", "RoleGrantPermission name:'r' perm{permType:READWRITE key:'a'}",
            "UserAdd name:'ann' options{no_password:true}", "UserGrantRole user:'ann' role:'r'", "UserAdd name:'root' password:'p'",
            "UserGrantRole user:'root' role:'root'", "AuthEnable"));

    private static RawCalls.Reply putAndGet(ServedMember member, String readKey, long authRevision) throws TextFormat.ParseException {
        TxnRequest txn = TextFormat.parse("success{request_put{key:'a'}} success{request_range{key:'" + readKey + "'}}", TxnRequest.class);
        return member.serve(calls -> calls.call("KV/Txn", txn, TokenSigner.token("ann", authRevision)));
    }

    @Test
    void tokenOfALaterRevisionWritesAndReadsOnce(@TempDir Path folder) throws Exception {
        try (var member = new ServedMember(folder.resolve("data"), Map.of("bcrypt-cost", "4", "auth-token", TokenSigner.in(folder).tokenProvider()))) {
            member.serve(USERS::run).forEach(answer -> assertTrue(answer.startsWith("OK"), answer));
            assertEquals(Refusals.PERMISSION_DENIED.text(), putAndGet(member, "b", TokenSigner.FUTURE_REVISION).status().getDescription());
            assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD.text(), putAndGet(member, "a", 1).status().getDescription());
            RawCalls.Reply reply = putAndGet(member, "a", TokenSigner.FUTURE_REVISION);
            assertTrue(reply.isOk(), reply.verdict());
            assertEquals(1, TxnResponse.parseFrom(reply.first()).getResponses(1).getResponseRange().getKvs(0).getVersion());
        }
    }
}
