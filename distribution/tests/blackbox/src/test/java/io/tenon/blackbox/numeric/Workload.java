package io.tenon.blackbox.numeric;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.harness.RawCalls;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Uses a new server by gRPC, JSON and the v2 API, and notes the effects of its flags.
 *
 * @param expected the workload waits for these effects, so a busy machine cannot hide them
 */
record Workload(ServerProcess server, ServerAddresses addresses, Set<Effect> expected) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
    private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();
    private static final String ROOT = "root";
    private static final String SNAPSHOT_LINE = "saved snapshot";
    /** Several times the shortest interval of progress notifications. */
    private static final long PROGRESS_WINDOW_MILLIS = 400;
    /** On a busy machine, a token with a lifetime of one second may expire before its first use. */
    private static final int MAX_LOGINS = 5;

    /** @throws IOException a call has failed in a way that is no {@link Effect} */
    Set<Effect> run() throws IOException, InterruptedException {
        // Each stream has its own connection, because a connection may be limited to one stream.
        try (RawCalls calls = connect(); RawCalls forEvents = connect(); RawCalls forProgress = connect()) {
            require(calls, "KV/Range", RANGE);
            RawCalls.Stream events = watch(forEvents, WatchCreateRequest.newBuilder().setKey(KEY));
            RawCalls.Stream idle = watch(forProgress, WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("idle")).setProgressNotify(true));
            if (isRefused(calls.call("etcdserverpb.KV/Put", PUT, ""), "request is too large", "database space exceeded")) {
                return EnumSet.of(Effect.REFUSED_WRITES);
            }
            if (WatchResponse.parseFrom(events.next()).getEventsCount() != 1) {
                throw new IOException("the watcher gets no event");
            }
            deleteAndCompact(calls);
            post("/v3/kv/put", "{\"key\":\"YQ==\"}");
            post("/v2/keys/queue", "value=a");
            Set<Effect> effects = EnumSet.noneOf(Effect.class);
            TxnRequest transaction = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build();
            if (isRefused(calls.call("etcdserverpb.KV/Txn", transaction, ""), "too many operations")) {
                effects.add(Effect.REFUSED_TRANSACTIONS);
            }
            if (getsProgress(idle)) {
                effects.add(Effect.FREQUENT_PROGRESS);
            }
            if (refusesTokens(calls)) {
                effects.add(Effect.REFUSED_TOKENS);
            }
            if (savesSnapshot()) {
                effects.add(Effect.FREQUENT_SNAPSHOTS);
            }
            return effects;
        }
    }

    private RawCalls connect() {
        return new RawCalls(addresses.endpoint(), TIMEOUT);
    }

    private static RawCalls.Stream watch(RawCalls calls, WatchCreateRequest.Builder request) throws InterruptedException {
        RawCalls.Stream stream = calls.stream("etcdserverpb.Watch/Watch");
        stream.send(WatchRequest.newBuilder().setCreateRequest(request).build().toByteArray());
        stream.next();
        return stream;
    }

    private static void deleteAndCompact(RawCalls calls) throws IOException {
        require(calls, "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build());
        // An automatic compaction may have been faster.
        isRefused(calls.call("etcdserverpb.KV/Compact", CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build(), ""), "has been compacted");
    }

    private boolean getsProgress(RawCalls.Stream idle) throws IOException, InterruptedException {
        if (expected.contains(Effect.FREQUENT_PROGRESS)) {
            return WatchResponse.parseFrom(idle.next()).getEventsCount() == 0;
        }
        return !idle.within(PROGRESS_WINDOW_MILLIS).isEmpty();
    }

    private boolean savesSnapshot() {
        if (expected.contains(Effect.FREQUENT_SNAPSHOTS)) {
            server.awaitPrinted(SNAPSHOT_LINE);
        }
        return server.log().lines().anyMatch(line -> line.contains(SNAPSHOT_LINE) && line.contains("snapshot-index"));
    }

    /** Turns authentication on, so this is the last use of the server. */
    private static boolean refusesTokens(RawCalls calls) throws IOException {
        require(calls, "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build());
        require(calls, "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(ROOT).build());
        require(calls, "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
        require(calls, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
        for (int login = 0; login < MAX_LOGINS; login++) {
            byte[] answer = require(calls, "Auth/Authenticate", AuthenticateRequest.newBuilder().setName(ROOT).setPassword(ROOT).build());
            if (!isRefused(calls.call("etcdserverpb.KV/Range", RANGE, AuthenticateResponse.parseFrom(answer).getToken()), "invalid auth token")) {
                return false;
            }
        }
        return true;
    }

    private static byte[] require(RawCalls calls, String method, MessageLite request) throws IOException {
        RawCalls.Reply reply = calls.call("etcdserverpb." + method, request, "");
        if (!reply.isOk()) {
            throw new IOException(method + " fails: " + reply.verdict());
        }
        return reply.first();
    }

    /** @throws IOException the call has failed for none of these reasons */
    private static boolean isRefused(RawCalls.Reply reply, String... reasons) throws IOException {
        if (!reply.isOk() && Set.of(reasons).stream().noneMatch(reply.verdict()::contains)) {
            throw new IOException("a call fails: " + reply.verdict());
        }
        return !reply.isOk();
    }

    private void post(String path, String body) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> answer = http.send(HttpRequest.newBuilder(URI.create(addresses.clientUrl() + path)).timeout(TIMEOUT)
                    .header("Content-Type", "application/x-www-form-urlencoded").POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                    HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() >= 300) {
                throw new IOException(path + " fails: " + answer.body());
            }
        }
    }
}
