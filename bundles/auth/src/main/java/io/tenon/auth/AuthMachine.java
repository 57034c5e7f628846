package io.tenon.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.PermissionPort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.authpb.Permission;
import io.tenon.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Users, roles and permissions as a part of the replicated state, and the check of entries and of calls against them. One registered service has
 * all of this, so that the gate is closed before the state is handed over.
 */
@Component(service = {StateMachine.class, Gate.class, Auth.class, MetricSource.class}, immediate = true)
public final class AuthMachine extends PasswordCalls implements StateMachine, PermissionPort, Gate, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(AuthMachine.class);
    private static final int HANDOVER_FORMAT = 2;
    private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private final AuthState state = new AuthState();
    private final AuthApplier answers;
    private final Services services;
    private final Compat compat;
    /** Of the machines beside this one; set before the first entry is applied. */
    private Optional<Ports> others = Optional.empty();
    private boolean changed = true;
    private long sweepAtNanos;

    /**
     * Services of the kernel.
     *
     * @param nanoClock the monotonic clock of the loops
     * @param threads   runs a task, which may block, on a thread of this name
     * @param clock     by which tokens expire
     */
    public record Services(Proposals proposals, Gate gate, Auth auth, LongSupplier nanoClock, BiConsumer<String, Runnable> threads, ExpiryClock clock) {

        /** With the real clock. */
        public Services(Proposals proposals, Gate gate, Auth auth, LongSupplier nanoClock, BiConsumer<String, Runnable> threads) {
            this(proposals, gate, auth, nanoClock, threads, ExpiryClock.REAL);
        }
    }

    /**
     * @param gate the slot
     * @param auth the slot
     */
    @Activate
    public AuthMachine(@Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) Gate gate,
                       @Reference(target = Slot.TARGET) Auth auth, @Reference(target = Slot.TARGET) LoopHost host,
                       @Reference(target = Slot.TARGET) NodeControl node, @Reference NodeConfig config, @Reference Optional<ExpiryClock> clock) {
        this(new Services(proposals, gate, auth, host::nowNanos, host::runBlocking, clock.orElse(ExpiryClock.REAL)),
                checked(AuthChoice.of(config.flags()), node), config.compat());
    }

    /** Stops the node if it cannot check the configured tokens. Until it has stopped, it accepts none of them. */
    private static AuthChoice checked(AuthChoice choice, NodeControl node) {
        try {
            TokenFlagCheck.check(choice).forEach(LOG::warn);
            return choice;
        } catch (IllegalArgumentException unusable) {
            node.fail(unusable.getMessage());
            return new AuthChoice("", choice.tokenTtl(), choice.bcryptCost());
        }
    }

    public AuthMachine(Services services, NodeConfig config) {
        this(services, AuthChoice.of(config.flags()), config.compat());
    }

    AuthMachine(Services services, AuthChoice choice, Compat compat) {
        super(services, choice, compat);
        this.services = services;
        this.compat = compat;
        answers = new AuthApplier(state, new AuthStore(state, tokens), compat);
        sweepAtNanos = services.nanoClock.getAsLong();
    }

    @Override
    public void report(MetricSink sink) {
        sink.gauge("etcd_debugging_auth_revision", "Counts the changes of users and roles.", state.revision());
        sink.gauge("tenon_auth_enabled", "1 while clients have to log in.", state.enabled() ? 1 : 0);
    }

    /** Computed between two entries, because the apply loop owns the state. */
    @Override
    public void digest(Reply<AuthDigest> reply) {
        if (!services.proposals.onApplyLoop(() -> reply.accept(state.digest()))) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** Checked between two entries. Grants that are under way are not counted; the caller limits them. */
    @Override
    public void checkGrant(InternalRaftRequest entry, Reply<InternalRaftRequest> reply) {
        boolean taken = services.proposals.onApplyLoop(() -> {
            Optional<Refusal> refusal = rowBytesAfter(entry) > MAX_ROW_BYTES ? Optional.of(Refusals.REQUEST_IS_TOO_LARGE) : refusalOfPermission(entry);
            refusal.ifPresentOrElse(reply::refuse, () -> reply.accept(entry));
        });
        if (!taken) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** The refusal tells the permissions of a role, so only a caller gets it whose grant would be applied. */
    private Optional<Refusal> refusalOfPermission(InternalRaftRequest grant) {
        AuthRoleGrantPermissionRequest request = grant.getAuthRoleGrantPermission();
        if (request.getPerm().getPermType() == Permission.Type.UNRECOGNIZED) {
            // From 3.6 on, etcd ends at such an entry when the cluster is downgraded.
            return Optional.of(Refusal.of(StatusCode.INVALID_ARGUMENT, "etcdserver: the type of a permission has to be READ, WRITE or READWRITE"));
        }
        return state.role(request.getNameBytes()).filter(_ -> request.hasPerm()).flatMap(role -> AuthStore.refusalBeforeLogging(role, request.getPerm()))
                .filter(_ -> permits(RequestKind.AUTH, grant));
    }

    /** An upper bound: a grant may replace an earlier one. A missing user or role is refused when the entry is applied. */
    private long rowBytesAfter(InternalRaftRequest grant) {
        Optional<? extends MessageLite> row = grant.hasAuthUserGrantRole() ? state.user(grant.getAuthUserGrantRole().getUserBytes())
                : state.role(grant.getAuthRoleGrantPermission().getNameBytes());
        return row.map(found -> (long) found.getSerializedSize() + grant.getSerializedSize()).orElse(0L);
    }

    @Override
    public String id() {
        return "auth";
    }

    @Override
    public int order() {
        return 25;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.AUTH);
    }

    /** The first row of {@code auth} is written together with the first row of the membership. */
    @Override
    public Set<Bucket> buckets() {
        return Set.of(Bucket.AUTH, Bucket.AUTH_USERS, Bucket.AUTH_ROLES);
    }

    @Override
    public void restore(EngineView view, Ports ports) {
        state.clear();
        tokens.clear();
        answers.clear();
        long maxBytes = StateTooLargeException.maxLoadedBytes();
        long[] droppedBytes = {0};
        for (Bucket bucket : List.of(Bucket.AUTH, Bucket.AUTH_USERS, Bucket.AUTH_ROLES)) {
            view.scanVerified(bucket, (key, value) -> {
                state.load(new AuthState.Row(bucket, key, value));
                if (state.heapBytes() > maxBytes) { // the other rows are only counted
                    droppedBytes[0] += state.heapBytes();
                    state.dropUsersAndRoles();
                }
                return true;
            });
        }
        if (droppedBytes[0] > 0) {
            throw new StateTooLargeException(droppedBytes[0] + state.heapBytes());
        }
        begin(ports);
        tell();
    }

    @Override
    public long heapBytes() {
        return state.heapBytes() + tokens.heapBytes();
    }

    @Override
    public long reservedHeapBytes() {
        return state.reservedHeapBytes();
    }

    private void begin(Ports ports) {
        others = Optional.of(ports);
        gate.begin(ports);
        gate.publish(state.view());
        changed = false;
    }

    private void tell() {
        LOG.info("auth enabled={} revision={} users={} roles={}", state.enabled(), state.revision(), state.userNames().size(),
                state.roleNames().size());
    }

    @Override
    public void check(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        if (!state.enabled()) {
            return;
        }
        if (kind == RequestKind.TXN && !context.answered()) {
            new TxnPermissions(state, context.ports()).checkLogged(context, request);
        } else {
            checkAwaited(context.ports(), kind, request);
        }
    }

    private void checkAwaited(Ports ports, RequestKind kind, InternalRaftRequest request) {
        TxnPermissions permissions = new TxnPermissions(state, ports);
        if (kind == RequestKind.TXN) {
            permissions.checkAwaited(request, PermissionTree.Order.of(compat));
        } else if (!request.hasAuthStatus() || !compat.atLeast(Compat.V3_7)) {
            permissions.checks(PermissionTree.Order.of(compat)).check(kind, request);
        }
    }

    @Override
    public boolean permits(RequestKind kind, InternalRaftRequest request) {
        try {
            if (state.enabled()) {
                checkAwaited(others.orElseThrow(), kind, request);
            }
            return true;
        } catch (RefusedException denied) {
            // The caller logs the request, and the client gets this refusal from the next check.
            return false;
        }
    }

    @Override
    public RequestHeader asRoot() {
        return state.enabled() ? RequestHeader.newBuilder().setUsernameBytes(AuthState.ROOT).setAuthRevision(state.revision()).build()
                : RequestHeader.getDefaultInstance();
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        if (kind != RequestKind.AUTH) {
            throw new IllegalStateException("entry of kind " + kind + " given to auth");
        }
        boolean before = state.enabled();
        long revisionBefore = state.revision();
        appliedIndex = context.mark().index();
        Object answer = answers.answer(context, request);
        if (revisionBefore != state.revision()) {
            changed = true;
            answers.clear();
        }
        if (before != state.enabled()) {
            changed = true;
            tell();
        }
        return answer;
    }

    /** Called before the keyspace publishes keys that were put under these permissions. */
    @Override
    public void publish(Rows rows) {
        if (changed) {
            changed = false;
            gate.publish(state.view());
        }
        gate.runWaiting();
    }

    @Override
    public void tick(ApplyContext context, long nowNanos) {
        appliedIndex = context.mark().index();
        if (tokens.heapBytes() > 0 && nowNanos - sweepAtNanos >= 0) {
            sweepAtNanos = nowNanos + SWEEP_NANOS;
            tokens.sweep(nowNanos);
        }
    }

    /** Needs no ticks: an expired token is refused when it is used. */
    @Override
    public boolean isAtRest() {
        return true;
    }

    /** Hands over the rows and the tokens. */
    @Override
    public Optional<Handover> handOver() {
        gate.retire();
        List<List<Object>> rows = state.rows().stream()
                .map(row -> List.<Object>of(row.bucket().bucketName(), row.key(), row.value())).toList();
        return Optional.of(new Handover(id(), HANDOVER_FORMAT, List.of(rows, tokens.toLists())));
    }

    @Override
    public boolean takeOver(Handover handover, Ports ports) {
        if (handover.format() != HANDOVER_FORMAT || !(handover.content() instanceof List<?> content)
                || !(content.get(0) instanceof List<?> rows) || !(content.get(1) instanceof List<?> held)) {
            return false;
        }
        state.clear();
        tokens.clear();
        answers.clear();
        for (Object row : rows) {
            List<?> columns = (List<?>) row;
            Bucket bucket = Bucket.of((String) columns.get(0)).orElseThrow();
            state.load(new AuthState.Row(bucket, (byte[]) columns.get(1), (byte[]) columns.get(2)));
        }
        tokens.load(held);
        begin(ports);
        return true;
    }

    @Override
    public boolean isOpen() {
        return gate.isOpen();
    }

    @Override
    public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
        gate.admit(demand, call, reply);
    }

    /** For tests: the user of a token. */
    Optional<String> userOf(String token, long nowNanos) {
        return tokens.use(token, nowNanos).map(ByteString::toStringUtf8);
    }
}
