package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.auth.Auth;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wire.authpb.UserAddOptions;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class PasswordCallsTest {
    private static final CallContext CALL = new CallContext(Runnable::run, "");
    private final AuthNode node = new AuthNode();

    @Test
    void passwordIsLoggedOnlyAsHash() {
        add("root", "secret");
        AuthUserAddRequest logged = node.proposals.last().getAuthUserAdd();
        assertEquals("", logged.getPassword());
        assertTrue(new String(Base64.getDecoder().decode(logged.getHashedPassword()), StandardCharsets.UTF_8).startsWith("$2a$04$"));
        changePassword("root", "other");
        assertFalse(node.proposals.last().toString().contains("other"));
        assertEquals("", node.proposals.last().getAuthUserChangePassword().getPassword());
    }

    @Test
    void userWithoutPasswordIsLoggedWithoutHash() {
        add(AuthUserAddRequest.newBuilder().setName("cn").setPassword("ignored").setOptions(UserAddOptions.newBuilder().setNoPassword(true))).answer();
        assertEquals("", node.proposals.last().getAuthUserAdd().getPassword() + node.proposals.last().getAuthUserAdd().getHashedPassword());
        enable();
        assertEquals(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER, refusal("cn", ""));
    }

    /** A user whose password was removed cannot log in, not even with an empty password. */
    @Test
    void userWithEmptyPasswordCannotLogIn() {
        add("bob", "b");
        changePassword("bob", "");
        enable();
        assertEquals("", node.proposals.last().getAuthUserChangePassword().getHashedPassword());
        for (String password : List.of("", "b")) {
            assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", password));
        }
    }

    /** Hashes that clients made, with etcd 3.5.16's answers to the password. */
    @Test
    void hashFromClientIsDecodedAsInGo() {
        add("bob", "");
        enable();
        String rest = "04$......................OWwpseYzgK.YX0thhT1R55YqLIjMvYS";
        for (String good : List.of("$2a$" + rest, "$2b$" + rest, "$2y$" + rest, "$2$" + rest, "$2a$" + rest + "\n")) {
            changeHash(good);
            login("bob", "b");
            assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", ""), good);
        }
        for (String bad : List.of("", "b", "$2a$", "$3a$" + rest, "$2a$0" + rest, "$2a$99" + rest.substring(2), "$2a$00" + rest.substring(2),
                ("$2a$" + rest).substring(0, 59), " $2a$" + rest, "$".repeat(60), "\0".repeat(60))) {
            changeHash(bad);
            for (String password : List.of("b", "")) {
                assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", password), bad);
            }
        }
    }

    private void changeHash(String hash) {
        change(AuthUserChangePasswordRequest.newBuilder().setName("bob")
                .setHashedPassword(Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.ISO_8859_1))), CALL.by(node.header("root")));
    }

    /** Every member of etcd would crash at such an entry, and again at each start. */
    @Test
    void tooLongNameIsNotLogged() {
        assertEquals(Refusals.REQUEST_IS_TOO_LARGE, add(AuthUserAddRequest.newBuilder().setName("n".repeat(Auth.MOST_NAME_BYTES + 1))).refusal());
        assertEquals(List.of(), node.proposals.proposed());
    }

    @Test
    void onlyRightPasswordGivesToken() {
        add("bob", "b");
        add("empty", "");
        assertEquals(Refusals.AUTHENTICATION_IS_NOT_ENABLED, refusal("bob", "b"));
        enable();
        String token = login("bob", "b");
        assertTrue(token.matches("[a-zA-Z]{16}\\.\\d+"), token);
        assertEquals("bob", node.machine.userOf(token, node.nowNanos).orElseThrow());
        assertEquals("", node.proposals.last().getAuthenticate().getPassword());
        login("empty", "");
        assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", "c"));
        assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", ""));
        assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("ghost", "b"));
    }

    @Test
    void tokensDiffer() {
        add("bob", "b");
        enable();
        assertFalse(login("bob", "b").substring(0, 16).equals(login("bob", "b").substring(0, 16)));
    }

    @Test
    void loginUsesPasswordChangedOnAnotherMember() {
        add("bob", "old");
        enable();
        AuthUserChangePasswordRequest change = AuthUserChangePasswordRequest.newBuilder().setName("bob")
                .setHashedPassword(new PasswordHasher(PasswordHasher.LEAST_COST).hash(bytes("new"))).build();
        node.proposals.committedElsewhere(() -> node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserChangePassword(change)));
        login("bob", "new");
    }

    /** The password is replaced after the comparison, while the login's entry is being logged: the token would outlive the old password. */
    @Test
    void passwordReplacedDuringLoginGivesNoToken() {
        add("bob", "old");
        enable();
        node.proposals.beforeNext(() -> node.applyAs("root", InternalRaftRequest.newBuilder().setAuthUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder().setName("bob")
                .setHashedPassword(new PasswordHasher(PasswordHasher.LEAST_COST).hash(bytes("new"))))));
        assertEquals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD, refusal("bob", "old"));
    }

    @Test
    void loginAfterHandoverGoesToSuccessor() {
        add("bob", "b");
        enable();
        node.machine.handOver();
        assertFalse(authenticate("bob", "b").done());
        assertEquals(List.of("bob"), node.slots.loggingIn);
    }

    @Test
    void longPasswordsAreHashedAsInGo() {
        PasswordHasher passwordHasher = new PasswordHasher(PasswordHasher.LEAST_COST);
        for (int length : new int[] {0, 1, 71, 72}) {
            ByteString password = bytes("x".repeat(length));
            ByteString hash = ByteString.copyFrom(Base64.getDecoder().decode(passwordHasher.hash(password)));
            assertTrue(passwordHasher.isRight(password, hash, hash), "length " + length);
            assertFalse(passwordHasher.isRight(length == 0 ? bytes("x") : password.substring(1), hash, hash), "length " + length);
        }
        assertEquals(PasswordHasher.TOO_LONG, add(AuthUserAddRequest.newBuilder().setName("long").setPassword("x".repeat(73))).refusal());
    }

    /** Made by Go's bcrypt, as recorded in a store of etcd. */
    @Test
    void hashesOfGoAreAccepted() {
        PasswordHasher passwordHasher = new PasswordHasher(PasswordHasher.LEAST_COST);
        ByteString hash = ByteString.copyFromUtf8("$2a$04$fSMHEBxGHGgYaTtqI2fg6.c5PtgAEGd.e2i6NVvmXFy7zKEC3T98q");
        assertFalse(passwordHasher.isRight(bytes("wrong"), hash, hash));
    }

    /** Otherwise the time of a login would tell the names of users. */
    @Test
    void unknownUserCostsPasswordComparison() {
        add(AuthUserAddRequest.newBuilder().setName("cn").setOptions(UserAddOptions.newBuilder().setNoPassword(true))).answer();
        enable();
        for (String name : List.of("root", "ghost", "cn")) {
            int before = node.passwordTasks;
            refusal(name, "wrong");
            assertEquals(before + 1, node.passwordTasks, name);
        }
    }

    @Test
    void comparisonWithoutHashTakesAsLong() {
        PasswordHasher passwordHasher = new PasswordHasher(PasswordHasher.LEAST_COST);
        ByteString usual = bytes("$2a$06$fSMHEBxGHGgYaTtqI2fg6.c5PtgAEGd.e2i6NVvmXFy7zKEC3T98q");
        assertTrue(passwordHasher.decoy(usual).startsWith("06$"));
        assertTrue(passwordHasher.decoy(ByteString.EMPTY).startsWith("04$"));
        String hash = "$2a$" + passwordHasher.decoy(usual);
        assertEquals(60, hash.length());
        assertTrue(BCrypt.verifyer().verify(new byte[0], hash.getBytes(StandardCharsets.ISO_8859_1)).validFormat, "a malformed hash takes no time");
    }

    @Test
    void usedTokenOutlivesIdleToken() {
        SimpleTokenStore tokens = new SimpleTokenStore(100, ExpiryClock.REAL);
        tokens.assign("t10000000", bytes("u"), 0);
        long maxTokens = SimpleTokenStore.MAX_BYTES / tokens.heapBytes();
        for (int i = 1; i < maxTokens; i++) {
            tokens.assign("t" + (10_000_000 + i), bytes("u"), 0);
        }
        assertTrue(tokens.use("t10000000", 1).isPresent());
        tokens.assign("t20000000", bytes("u"), 1);
        assertEquals(maxTokens, tokens.size());
        assertTrue(tokens.use("t10000000", 2).isPresent());
        assertTrue(tokens.use("t10000001", 2).isEmpty());
        tokens.sweep(100);
        assertEquals(2, tokens.size());
        tokens.sweep(202);
        assertEquals(0, tokens.size());
        assertEquals(0, tokens.heapBytes());
    }

    @Test
    void tokensOfALongUserNameAreLimitedByBytes() {
        SimpleTokenStore tokens = new SimpleTokenStore(100, ExpiryClock.REAL);
        ByteString user = bytes("u".repeat((int) (SimpleTokenStore.MAX_BYTES / 10)));
        for (int i = 0; i < 100; i++) {
            tokens.assign("t" + i, user, 0);
        }
        assertEquals(9, tokens.size());
        tokens.dropOf(user);
        tokens.sweep(100);
        assertEquals(0, tokens.heapBytes());
    }

    private RecordedReply<AuthUserAddResponse> add(AuthUserAddRequest.Builder request) {
        return RecordedReply.of(reply -> node.machine.userAdd(request.build(), CALL, reply));
    }

    private void add(String name, String password) {
        add(AuthUserAddRequest.newBuilder().setName(name).setPassword(password)).answer();
    }

    private void change(AuthUserChangePasswordRequest.Builder request, CallContext context) {
        RecordedReply.<AuthUserChangePasswordResponse>of(reply -> node.machine.userChangePassword(request.build(), context, reply)).answer();
    }

    private void changePassword(String name, String password) {
        change(AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(password), CALL);
    }

    private void enable() {
        add("root", "r");
        node.apply(InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
        node.apply(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    }

    private RecordedReply<AuthenticateResponse> authenticate(String name, String password) {
        return RecordedReply.of(reply ->
                node.machine.authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build(), CALL, reply));
    }

    private String login(String name, String password) {
        return authenticate(name, password).answer().getToken();
    }

    private Refusal refusal(String name, String password) {
        return authenticate(name, password).refusal();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
