package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Demand.Freshness;
import io.tenon.api.config.Compat;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers with signed tokens, which name the revision of the permissions at signing. The revision in force may be another one. */
class JwtCallerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Demand ADMIN = new Demand.Admin();

    @TempDir
    private Path folder;
    private AuthNode node;
    private JwtTokens tokens;

    @BeforeEach
    void start() throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "a secret that all members know");
        String flag = "jwt,sign-method=HS256,priv-key=" + secret;
        node = AuthNode.enabled(new AuthNode(new MemoryTables(), Compat.V3_5, flag));
        TokenOptions options = TokenOptions.parse(flag);
        tokens = new JwtTokens(JwtKeys.of(options), options.ttl(), () -> System.currentTimeMillis() / 1000, Compat.V3_5);
        node.node.fakeLeases().grant(7);
        node.node.fakeLeases().attach(7, KEY);
    }

    @Test
    void rootRevokesLeaseAfterUsersChange() {
        long before = node.revision();
        node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("other")));
        for (Demand demand : List.of(new Demand.KeysOfLease(7, Demand.Use.WRITE), new Demand.KeysOfLease(7, Demand.Use.READ), new Demand.KeysOfLeases(),
                ADMIN)) {
            assertEquals("root", admitted(demand, "root", before));
        }
        assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, refusal(new Demand.KeysOfLeases(), "bob", before));
    }

    /** As etcd 3.5.16 answered. A future revision comes from a cluster before it was restored from a backup. */
    @Test
    void readNeedsTokenOfCurrentAuthRevision() {
        long now = node.revision();
        Demand nothing = new Demand.Transaction(TxnRequest.getDefaultInstance(), Freshness.LINEARIZABLE);
        for (Demand read : List.of(nothing, range(Freshness.LOCAL), range(Freshness.LINEARIZABLE))) {
            assertEquals("root", admitted(read, "root", now));
            assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, refusal(read, "root", now - 1));
            assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, refusal(read, "root", now + 1));
        }
        assertEquals("root", admitted(range(Freshness.LASTING), "root", now + 1));
        assertEquals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD, refusal(range(Freshness.LASTING), "root", now - 1));
    }

    /** The member that signed the token was ahead of this one. */
    @Test
    void linearizableReadWaitsForAuthRevisionOfToken() {
        long next = node.revision() + 1;
        node.proposals.committedElsewhere(
                () -> node.applyAs("root", InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName("other"))));
        assertEquals("root", admitted(range(Freshness.LINEARIZABLE), "root", next));
    }

    @Test
    void deletedUserIsNotFoundForAdministratorCalls() {
        assertEquals(Refusals.USER_NAME_NOT_FOUND, refusal(ADMIN, "ghost", node.revision()));
        assertEquals(Refusal.unknown("auth: user not found"), refusal(new Demand.Operator(), "ghost", node.revision()));
        assertEquals(Refusals.PERMISSION_DENIED, refusal(range(Freshness.LOCAL), "ghost", node.revision()));
    }

    private static Demand range(Freshness freshness) {
        return new Demand.Range(KEY, ByteString.EMPTY, freshness);
    }

    private String admitted(Demand demand, String user, long revision) {
        return admit(demand, user, revision).answer().call().caller().getUsername();
    }

    private Refusal refusal(Demand demand, String user, long revision) {
        return admit(demand, user, revision).refusal();
    }

    private RecordedReply<Admission> admit(Demand demand, String user, long revision) {
        return node.admit(demand, new CallContext(Runnable::run, tokens.sign(ByteString.copyFromUtf8(user), revision)));
    }
}
