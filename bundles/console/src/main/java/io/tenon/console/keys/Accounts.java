package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.proposal.Proposals;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Caller;
import io.tenon.console.http.Exchange;
import io.tenon.console.http.KeyRange;
import io.tenon.console.http.Logins;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleGetRequest;
import io.tenon.wire.etcdserverpb.AuthRoleGetResponse;
import io.tenon.wire.etcdserverpb.AuthRoleListRequest;
import io.tenon.wire.etcdserverpb.AuthRoleListResponse;
import io.tenon.wire.etcdserverpb.AuthUserGetRequest;
import io.tenon.wire.etcdserverpb.AuthUserGetResponse;
import io.tenon.wire.etcdserverpb.AuthUserListRequest;
import io.tenon.wire.etcdserverpb.AuthUserListResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** etcd's users and roles. As in etcd, each question about them is an entry of the log, and its permission is checked when that is applied. Thread-safe. */
public final class Accounts {
    private static final int MOST_PASSWORD_BYTES = Exchange.MAX_SMALL_BODY_BYTES;

    private final Auth auth;
    private final Gate gate;
    private final Proposals proposals;
    private final Logins logins;

    record Login(String token) {
    }

    record Names(boolean enabled, List<String> users, List<String> roles) {
    }

    /** Which keys a permission is for. */
    enum Scope { KEY, PREFIX, RANGE, FROM_KEY }

    record Grant(Permission.Type access, Scope scope, ByteString key, ByteString end) {
    }

    record Role(String name, List<Grant> grants) {
    }

    record Allowed(boolean read, boolean write) {
    }

    /** @param start the first key, as it was understood */
    record Access(ByteString start, boolean write) {
    }

    public Accounts(Auth auth, Gate gate, Proposals proposals, Logins logins) {
        this.auth = auth;
        this.gate = gate;
        this.proposals = proposals;
        this.logins = logins;
    }

    /** The body is the password. */
    public Object logIn(Exchange exchange) throws IOException, InterruptedException {
        if (exchange.caller() instanceof Caller.Owner) {
            throw ApiException.badRequest("this console takes no passwords; open the address that bin/tenon console has printed");
        }
        String password = new String(exchange.body(MOST_PASSWORD_BYTES, "the limit for a password").readAllBytes(), StandardCharsets.UTF_8);
        AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(exchange.text("user")).setPassword(password).build();
        AuthenticateResponse response = ReplyFuture.of(reply -> auth.authenticate(request, NodeOwner.READER, reply));
        return new Login(logins.begin(request.getName(), response.getToken()));
    }

    /** Makes the token of the request invalid. */
    public Object logOut(Exchange exchange) {
        if (exchange.caller() instanceof Caller.Owner) {
            throw ApiException.badRequest("this console has no logins; end bin/tenon console to close it");
        }
        logins.end(exchange.token());
        return Map.of();
    }

    /** The names of all users and roles. */
    public Object names(Exchange exchange) throws InterruptedException {
        CallContext caller = exchange.caller().writer();
        AuthUserListResponse users = ask(AuthUserListResponse.class, caller.entry().setAuthUserList(AuthUserListRequest.getDefaultInstance()));
        AuthRoleListResponse roles = ask(AuthRoleListResponse.class, caller.entry().setAuthRoleList(AuthRoleListRequest.getDefaultInstance()));
        return new Names(caller.hasUser(), users.getUsersList(), roles.getRolesList());
    }

    /** The roles of a user, with their permissions. Users may ask about themselves. */
    public Object user(Exchange exchange) throws InterruptedException {
        return roles(exchange.caller().writer(), exchange.text("name"));
    }

    private List<Role> roles(CallContext caller, String userName) throws InterruptedException {
        AuthUserGetResponse user = ask(AuthUserGetResponse.class, caller.entry().setAuthUserGet(AuthUserGetRequest.newBuilder().setName(userName)));
        List<Role> roles = new ArrayList<>();
        for (String name : user.getRolesList()) {
            roles.add(role(caller, name));
        }
        return roles;
    }

    public Object role(Exchange exchange) throws InterruptedException {
        return role(exchange.caller().writer(), exchange.text("name"));
    }

    private Role role(CallContext caller, String name) throws InterruptedException {
        if (name.equals("root")) {
            // It has all permissions, whatever was granted, and a user can have it before it is added.
            return new Role(name, List.of(new Grant(Permission.Type.READWRITE, Scope.PREFIX, ByteString.EMPTY, KeyPrefix.UNBOUNDED)));
        }
        AuthRoleGetResponse role = ask(AuthRoleGetResponse.class, caller.entry().setAuthRoleGet(AuthRoleGetRequest.newBuilder().setRole(name)));
        return new Role(name, role.getPermList().stream().map(Accounts::grant).toList());
    }

    static Grant grant(Permission permission) {
        ByteString end = permission.getRangeEnd();
        ByteString key = end.equals(KeyPrefix.UNBOUNDED) && permission.getKey().equals(KeyPrefix.UNBOUNDED) ? ByteString.EMPTY : permission.getKey();
        Scope scope = end.isEmpty() ? Scope.KEY : end.equals(KeyPrefix.end(key)) ? Scope.PREFIX
                : end.equals(KeyPrefix.UNBOUNDED) ? Scope.FROM_KEY : Scope.RANGE;
        return new Grant(permission.getPermType(), scope, key, end);
    }

    /** The parts of a range that the caller may read, ordered by their first keys. They may overlap. */
    List<KeyRange> readableParts(Caller caller, KeyRange range) throws InterruptedException {
        if (caller.may(range.toRead())) {
            return List.of(range);
        }
        return roles(caller.writer(), caller.name()).stream().flatMap(role -> role.grants.stream()).filter(grant -> grant.access != Permission.Type.WRITE)
                .flatMap(grant -> new KeyRange(grant.key, grant.end).intersection(range).stream())
                .sorted(Comparator.comparing(KeyRange::first, ByteString.unsignedLexicographicalComparator())).toList();
    }

    /** Whether the caller may change all keys of a range in the console, whose writes also read them. */
    public Object access(Exchange exchange) throws InterruptedException {
        KeyRange range = exchange.range();
        return new Access(range.first(), exchange.caller().may(range.toRead()) && exchange.caller().may(range.toWrite()));
    }

    /** Whether a user may read and write a key. The gate answers, as it would to a client of this user. */
    public Object allowed(Exchange exchange) throws InterruptedException {
        ByteString key = exchange.key("key");
        CallContext user = NodeOwner.READER.certified(exchange.text("user"));
        TxnRequest put = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key))).build();
        return new Allowed(admits(user, StoredKeys.toReadKey(key)), admits(user, new Demand.Transaction(put, Demand.Freshness.LOCAL)));
    }

    private boolean admits(CallContext user, Demand demand) throws InterruptedException {
        try {
            ReplyFuture.<Admission>of(reply -> gate.admit(demand, user, reply));
            return true;
        } catch (RefusedException refused) {
            if (refused.refusal().equals(Refusals.PERMISSION_DENIED)) {
                return false;
            }
            throw refused;
        }
    }

    private <T> T ask(Class<T> answer, InternalRaftRequest.Builder request) throws InterruptedException {
        return answer.cast(ReplyFuture.of(reply -> proposals.propose(request.build(), reply)));
    }
}
