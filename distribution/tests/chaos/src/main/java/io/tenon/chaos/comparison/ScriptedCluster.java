package io.tenon.chaos.comparison;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.tenon.chaos.member.EtcdFix;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.member.StoredRows;
import io.tenon.harness.RawCalls;
import io.tenon.harness.ServerKind;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A cluster for scripts. Requests are thread-safe; members are added and removed while there are none. */
final class ScriptedCluster implements ClusterValues, AutoCloseable {
    /** Quota of a member's database. */
    static final int QUOTA_BYTES = 12 << 20;
    /** Some requests wait for an event that never comes, and some are answered by etcd 3.5 only after its timeout. */
    private static final Duration PATIENCE = Duration.ofMillis(1_500);
    /** For requests that are always answered, however busy the machine is. */
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(60);
    private static final int EMPTY_PORTS = 4;
    private static final long NOBODY = 5;
    private static final Set<String> COMPARED_BUCKETS = Set.of("auth", "authUsers", "authRoles", "lease", "alarm", "cluster");

    /** A running member. */
    private record MemberLink(RawCalls client, RawCalls patient, long id, Set<EtcdFix> missingFixes) {

        void close() {
            client.close();
            patient.close();
        }
    }

    private final ProcessCluster cluster;
    private final Map<MemberProcess, MemberLink> actors = new ConcurrentHashMap<>();
    private final ReservedPorts ports = new ReservedPorts(EMPTY_PORTS);
    private final TokenCache tokenCache = new TokenCache();
    private final AtomicLong revision = new AtomicLong(1);
    private final AtomicLong compacted = new AtomicLong();
    /** Revisions of all compaction requests, also of refused ones. */
    private final Set<Long> compactions = ConcurrentHashMap.newKeySet();
    /** Members that were added and never start. */
    private volatile List<Long> strangers = List.of();
    /** Members that any member has listed as a learner. Members that never start are never promoted. */
    private final Set<Long> learners = ConcurrentHashMap.newKeySet();
    private final Set<Long> updated = ConcurrentHashMap.newKeySet();

    /** @param cluster that serves; closed with this */
    ScriptedCluster(ProcessCluster cluster) {
        this.cluster = cluster;
        cluster.members().forEach(this::meet);
    }

    /** Allows requests to this member, which serves. */
    void meet(MemberProcess member) {
        actors.put(member, new MemberLink(new RawCalls(member.endpoint(), PATIENCE), new RawCalls(member.endpoint(), LONG_PATIENCE),
                cluster.id(member), EtcdFix.missingIn(cluster, member)));
    }

    /** Stops requests to this member. */
    void leave(MemberProcess member) {
        actors.remove(member).close();
    }

    ProcessCluster cluster() {
        return cluster;
    }

    List<MemberProcess> members() {
        return cluster.members();
    }

    /** True if there is a member for this step. */
    boolean has(Script.Step step) {
        return !possible(step).isEmpty();
    }

    private List<MemberProcess> possible(Script.Step step) {
        boolean harmful = step.act() instanceof Script.Send send && send.harms().isPresent();
        return members().stream().filter(member -> !harmful || member.kind() == ServerKind.TENON).toList();
    }

    /** Carries out a step of the script. */
    StepOutcome perform(Script.Step step) {
        List<MemberProcess> possible = possible(step);
        MemberProcess member = possible.get(step.member() % possible.size());
        return switch (step.act()) {
            case Script.Send send -> {
                MethodCall call = send.requestTemplate().in(this);
                yield new StepOutcome(step, member, call.method(), send.requestUser() + " calls " + call, say(member, send.requestUser(), call));
            }
            case Script.Restart restart -> new StepOutcome(step, member, "restart", "is killed and started again",
                    MemberActions.tried(() -> new MemberActions(this).restart(member)));
            case Script.Join join -> new StepOutcome(step, member, "join", "sees a member of its kind join",
                    MemberActions.tried(() -> new MemberActions(this).join(member.kind())));
        };
    }

    /** Sends a request to this member. */
    RawCalls.Reply say(MemberProcess member, RequestUser requestUser, MethodCall call) {
        MemberLink memberLink = actors.get(member);
        return say(memberLink.client, tokenCache.of(requestUser, memberLink.patient), call);
    }

    private RawCalls.Reply say(RawCalls client, String token, MethodCall call) {
        if (call.message() instanceof MemberUpdateRequest update) {
            updated.add(update.getID());
        }
        RawCalls.Reply reply = client.call(call.type(), call.method(), call.message(), token);
        if (call.message() instanceof CompactionRequest compaction) {
            learn(compaction.getRevision(), reply);
        }
        if (reply.isOk()) {
            learn(call, reply.first());
        }
        return reply;
    }

    /**
     * Sends a request as root, and returns the parsed answer.
     *
     * @throws io.grpc.StatusRuntimeException it was refused
     */
    <A extends Message> A ask(MemberProcess member, String method, Message request, Parser<A> parser) {
        MethodCall call = new MethodCall(method, request);
        RawCalls patient = actors.get(member).patient;
        RawCalls.Reply reply = say(patient, tokenCache.of(RequestUser.ROOT, patient), call);
        if (!reply.isOk()) {
            throw reply.status().withDescription(method + " at " + member.name() + ": " + reply.verdict()).asRuntimeException();
        }
        try {
            return parser.parseFrom(reply.first());
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("the answer to " + call + " cannot be read", unreadable);
        }
    }

    /** Rows of the member's database by bucket; keys are compared by their hash, and rows of members differ between releases of etcd. */
    Map<String, String> stored(MemberProcess member) {
        RawCalls patient = actors.get(member).patient;
        Map<String, String> rows = new TreeMap<>();
        COMPARED_BUCKETS.forEach(bucket -> rows.put("bucket " + bucket, ""));
        StoredRows.of(patient, tokenCache.of(RequestUser.ROOT, patient), COMPARED_BUCKETS)
                .forEach(row -> rows.merge("bucket " + row.substring(0, row.indexOf(' ')), row.substring(row.indexOf(' ')), String::concat));
        return rows;
    }

    /** A physical compaction is answered after its rows are removed, which may take longer than the client waits. */
    private void learn(long compaction, RawCalls.Reply reply) {
        compactions.add(compaction);
        if (reply.isOk() || reply.code() == Status.Code.DEADLINE_EXCEEDED && compaction <= revision()) {
            compacted.accumulateAndGet(compaction, Math::max);
        }
    }

    private void learn(MethodCall call, byte[] answer) {
        try {
            // The header is the first field of every answer, and the only one of this one.
            revision.accumulateAndGet(CompactionResponse.parseFrom(answer).getHeader().getRevision(), Math::max);
            switch (call.method()) {
                case "Cluster/MemberAdd" -> learn(MemberAddResponse.parseFrom(answer).getMembersList());
                case "Cluster/MemberRemove", "Cluster/MemberUpdate", "Cluster/MemberPromote", "Cluster/MemberList" ->
                    learn(MemberListResponse.parseFrom(answer).getMembersList());
                default -> { }
            }
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("the answer to " + call + " cannot be read", unreadable);
        }
    }

    private void learn(List<io.tenon.wire.etcdserverpb.Member> listed) {
        listed.stream().filter(io.tenon.wire.etcdserverpb.Member::getIsLearner).forEach(learner -> learners.add(learner.getID()));
        List<Long> known = actors.values().stream().map(MemberLink::id).toList();
        strangers = listed.stream().map(io.tenon.wire.etcdserverpb.Member::getID).filter(id -> !known.contains(id)).toList();
    }

    /** Drops all earlier tokens. */
    void forgetTokens() {
        tokenCache.forget();
    }

    List<Long> strangers() {
        return strangers;
    }

    /** True if one member lists another as a learner, or would in the newest version of its kind. */
    boolean isLearner(io.tenon.wire.etcdserverpb.Member listed, MemberProcess by) {
        return listed.getIsLearner() || lacks(EtcdFix.LEARNERS_STAY, by) && strangers.contains(listed.getID()) && learners.contains(listed.getID());
    }

    private boolean lacks(EtcdFix fix, MemberProcess member) {
        return actors.get(member).missingFixes.contains(fix);
    }

    /** True if a member has used half of its quota. Its database does not shrink by itself. */
    boolean isNearlyFull() {
        return members().stream().anyMatch(member -> ask(member, "Maintenance/Status", StatusRequest.getDefaultInstance(),
                StatusResponse.parser()).getDbSize() > QUOTA_BYTES / 2);
    }

    /** True if there may have been a compaction at exactly this revision. */
    boolean mayBeCompacted(long at) {
        return compactions.contains(at);
    }

    @Override
    public long revision() {
        return revision.get();
    }

    @Override
    public long compacted() {
        return compacted.get();
    }

    @Override
    public long member(int number) {
        return actors.get(numbered(number)).id;
    }

    private MemberProcess numbered(int number) {
        List<MemberProcess> members = members();
        return members.get(number % members.size());
    }

    @Override
    public boolean bearsAnotherVoter() {
        return members().size() > 2 && strangers.isEmpty();
    }

    @Override
    public boolean agreesOnLearners() {
        return strangers.stream().noneMatch(updated::contains) || members().stream().noneMatch(member -> lacks(EtcdFix.LEARNERS_STAY, member));
    }

    @Override
    public boolean checksWholeTransactions() {
        return members().stream().noneMatch(member -> lacks(EtcdFix.WHOLE_TRANSACTIONS_CHECKED, member));
    }

    @Override
    public long stranger(int number) {
        List<Long> now = strangers;
        return now.isEmpty() ? NOBODY : now.get(number % now.size());
    }

    @Override
    public String emptyUrl(int number) {
        return ports.url(number);
    }

    @Override
    public String ownUrl(int number) {
        return numbered(number).peerUrl();
    }

    @Override
    public void close() {
        actors.values().forEach(MemberLink::close);
        cluster.close();
        ports.close();
    }

    /** Loopback ports that are reserved but not listened on: for members that never start, so that no other process gets their messages. */
    private static final class ReservedPorts implements AutoCloseable {
        private final List<Socket> sockets = new ArrayList<>();

        ReservedPorts(int count) {
            try {
                for (int i = 0; i < count; i++) {
                    Socket socket = new Socket();
                    sockets.add(socket);
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                }
            } catch (IOException failure) {
                close();
                throw new UncheckedIOException(failure);
            }
        }

        /** Numbers wrap around. */
        String url(int number) {
            return "http://127.0.0.1:" + sockets.get(number % sockets.size()).getLocalPort();
        }

        @Override
        public void close() {
            for (Socket socket : sockets) {
                try {
                    socket.close();
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        }
    }

    /** Logs users in, and keeps their first tokens. Thread-safe. */
    private static final class TokenCache {
        private static final String FORGED = "forged.1";
        private final Map<String, String> first = new ConcurrentHashMap<>();
        private final Map<String, String> passwords = new ConcurrentHashMap<>();

        /** The token of this speaker for this member; empty if the speaker cannot log in, or no login is needed. */
        String of(RequestUser requestUser, RawCalls member) {
            return switch (requestUser.token()) {
                case NONE -> "";
                case FORGED -> FORGED;
                case NEW -> logIn(requestUser.user(), member);
                case FIRST -> first.containsKey(requestUser.user()) ? first.get(requestUser.user()) : logIn(requestUser.user(), member);
            };
        }

        /** Drops all tokens. */
        void forget() {
            first.clear();
        }

        private String logIn(String user, RawCalls member) {
            List<String> attempts = new ArrayList<>(UserRequests.PASSWORDS);
            String usual = passwords.getOrDefault(user, attempts.getFirst());
            attempts.remove(usual);
            attempts.addFirst(usual);
            for (String password : attempts) {
                RawCalls.Reply reply = member.call("Auth/Authenticate", AuthenticateRequest.newBuilder().setName(user).setPassword(password).build(), "");
                if (reply.isOk()) {
                    String token = token(reply);
                    first.putIfAbsent(user, token);
                    passwords.put(user, password);
                    return token;
                }
                if (reply.code() == Status.Code.FAILED_PRECONDITION) {
                    // Authentication is off.
                    return "";
                }
            }
            return "";
        }

        private static String token(RawCalls.Reply reply) {
            try {
                return AuthenticateResponse.parseFrom(reply.first()).getToken();
            } catch (InvalidProtocolBufferException unreadable) {
                throw new IllegalStateException("an answer to Authenticate cannot be read", unreadable);
            }
        }
    }
}
