package io.tenon.auth;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Compat;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.state.Ports;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;

/**
 * Identifies callers and checks their permissions, against the state that the apply loop has published. Thread-safe, unless a method says otherwise.
 *
 * <p>A linearizable read is checked before it waits for the commit index, which mostly suffices: the reader calls {@link Admission#holds} afterwards.
 * Only if this member would refuse the caller does it wait and check again, because it may not have applied the permission yet.
 */
final class AuthGate implements Gate {
    /** Checks in the queue while the bundle of leases is replaced. */
    private static final int MOST_WAITING = 65_536;
    /** The texts of etcd 3.5 for errors about the caller in calls that have no error codes, by the usual text. */
    private static final Map<String, Refusal> BARE_WORDS = Map.of(
            Refusals.USER_NAME_IS_EMPTY.text(), Refusal.unknown("auth: user name is empty"),
            Refusals.USER_NAME_NOT_FOUND.text(), Refusal.unknown("auth: user not found"),
            Refusals.INVALID_AUTH_TOKEN.text(), Refusal.unknown("auth: invalid auth token"),
            Refusals.PERMISSION_DENIED.text(), Refusal.unknown("auth: permission denied"));

    private final Proposals proposals;
    private final Gate slot;
    private final TokenProvider tokens;
    private final Compat compat;
    private volatile AuthView view = AuthView.NONE;
    // Owned by the apply loop.
    private Optional<Ports> ports = Optional.empty();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    /** Whether a refusal may still lead to a second check. */
    private enum Attempt { FIRST, LAST }

    /** A call that is being checked. */
    private record PendingCheck(Demand demand, CallContext call, Reply<Admission> reply, Attempt attempt) {

        PendingCheck again() {
            return new PendingCheck(demand, call, reply, Attempt.LAST);
        }
    }

    /** @param slot receives the calls that arrive after the handover of the state to another version of this bundle */
    AuthGate(Proposals proposals, Gate slot, TokenProvider tokens, Compat compat) {
        this.proposals = proposals;
        this.slot = slot;
        this.tokens = tokens;
        this.compat = compat;
    }

    /** Sets the ports of the other machines. Called on the apply loop. */
    void begin(Ports otherState) {
        ports = Optional.of(otherState);
    }

    /** Publishes this state. Called on the apply loop, before other machines publish what was applied with it. */
    void publish(AuthView now) {
        view = now;
    }

    /** Runs the queued checks, when all machines are in place. Called on the apply loop. */
    void runWaiting() {
        for (Runnable check = waiting.poll(); check != null; check = waiting.poll()) {
            check.run();
        }
    }

    /** From now on the state belongs to another version of this bundle. Called on the apply loop. */
    void retire() {
        view = AuthView.NONE;
        runWaiting();
    }

    AuthView view() {
        return view;
    }

    @Override
    public boolean isOpen() {
        return view.standing() == AuthView.Standing.OFF;
    }

    @Override
    public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
        admit(new PendingCheck(demand, call, reply, Attempt.FIRST));
    }

    private void admit(PendingCheck pendingCheck) {
        AuthView seen = view;
        switch (seen.standing()) {
            case NONE -> slot.admit(pendingCheck.demand, pendingCheck.call, pendingCheck.reply);
            case OFF -> pendingCheck.reply.accept(new CheckedAdmission(seen, pendingCheck.call));
            case ON -> check(seen, pendingCheck);
        }
    }

    private void check(AuthView seen, PendingCheck pendingCheck) {
        CallContext call;
        try {
            call = pendingCheck.demand instanceof Demand.Nothing ? pendingCheck.call : pendingCheck.call.by(caller(seen, pendingCheck.call));
            if (pendingCheck.demand instanceof Demand.User || asksForLeases(pendingCheck.demand)) {
                checkUser(call);
            }
            if (!asksForLeases(pendingCheck.demand)) {
                // Only the apply loop knows the other keys of a put's lease. It checks them when the entry is applied.
                judge(new PermissionChecks(seen, Optional.empty(), PermissionTree.Order.of(compat)), pendingCheck.demand, call.caller());
                checkRevision(seen, pendingCheck.demand, call.caller());
            }
        } catch (RefusedException no) {
            refuse(pendingCheck, no.refusal());
            return;
        }
        if (asksForLeases(pendingCheck.demand)) {
            onApplyLoop(pendingCheck, () -> checkLeases(pendingCheck));
        } else {
            pendingCheck.reply.accept(new CheckedAdmission(seen, call));
        }
    }

    /** Refuses a client with an invalid token, whatever its request. Without a token, the certificate names the user; without both, the user is empty. */
    private RequestHeader caller(AuthView seen, CallContext call) {
        if (!call.token().isEmpty()) {
            return tokens.caller(call.token(), seen).orElseThrow(Refusals.INVALID_AUTH_TOKEN::asException);
        }
        return call.certificate().map(name -> RequestHeader.newBuilder().setUsername(name).setAuthRevision(seen.revision()).build())
                .orElse(RequestHeader.getDefaultInstance());
    }

    private static void checkUser(CallContext call) {
        if (!call.hasUser()) {
            throw Refusals.USER_NAME_IS_EMPTY.asException();
        }
    }

    private static boolean asksForLeases(Demand demand) {
        return demand instanceof Demand.KeysOfLease || demand instanceof Demand.KeysOfLeases;
    }

    private static void judge(PermissionChecks permissionChecks, Demand demand, RequestHeader who) {
        switch (demand) {
            case Demand.Nothing nothing -> { }
            case Demand.Identity identity -> { }
            case Demand.User user -> { }
            case Demand.Admin admin -> permissionChecks.checkAdmin(who);
            case Demand.Operator operator -> permissionChecks.checkAdmin(who);
            case Demand.Range range -> permissionChecks.checkRange(who, range.key(), range.rangeEnd(), Demand.Use.READ);
            case Demand.Transaction transaction -> permissionChecks.check(who, transaction.request());
            case Demand.KeysOfLease keys -> permissionChecks.checkKeysOf(who, keys.lease(), keys.use());
            case Demand.KeysOfLeases keys -> throw new IllegalStateException("keys of leases are checked one by one");
        }
    }

    /**
     * A signed token names the revision of its user's permissions. For a read, it has to be the current revision, as in etcd: not
     * an older one, and not a later one from before the cluster was restored.
     */
    private static void checkRevision(AuthView seen, Demand demand, RequestHeader who) {
        boolean readsOnce = demand instanceof Demand.Transaction
                || demand instanceof Demand.Range range && range.freshness() != Demand.Freshness.LASTING;
        if (readsOnce && who.getAuthRevision() != 0 && who.getAuthRevision() != seen.revision()) {
            throw Refusals.REVISION_OF_AUTH_STORE_IS_OLD.asException();
        }
    }

    private void refuse(PendingCheck pendingCheck, Refusal refusal) {
        if (pendingCheck.attempt == Attempt.LAST || !mayBeOutOfDate(pendingCheck, refusal)) {
            pendingCheck.reply.refuse(worded(pendingCheck.demand, refusal));
            return;
        }
        proposals.awaitLinearizable(Reply.of(index -> admit(pendingCheck.again()), pendingCheck.reply::refuse));
    }

    private boolean mayBeOutOfDate(PendingCheck pendingCheck, Refusal refusal) {
        return switch (pendingCheck.demand) {
            case Demand.Range range when range.freshness() == Demand.Freshness.LINEARIZABLE -> true;
            case Demand.Transaction transaction when transaction.freshness() == Demand.Freshness.LINEARIZABLE -> true;
            case Demand any -> refusal.equals(Refusals.INVALID_AUTH_TOKEN) && tokens.mayCome(pendingCheck.call.token());
        };
    }

    private Refusal worded(Demand demand, Refusal refusal) {
        return demand instanceof Demand.Operator && !compat.atLeast(Compat.V3_6) ? BARE_WORDS.getOrDefault(refusal.text(), refusal) : refusal;
    }

    private void onApplyLoop(PendingCheck pendingCheck, Runnable check) {
        if (!proposals.onApplyLoop(check)) {
            pendingCheck.reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** Called on the apply loop, between entries, where the keys of a lease are known. Looks up the user again, in the current state. */
    private void checkLeases(PendingCheck pendingCheck) {
        AuthView seen = view;
        if (seen.standing() != AuthView.Standing.ON) {
            admit(pendingCheck);
            return;
        }
        if (!ports.map(Ports::complete).orElse(false)) {
            waitForMachines(pendingCheck);
            return;
        }
        CallContext call;
        try {
            call = pendingCheck.call.by(caller(seen, pendingCheck.call));
            checkUser(call);
            judgeLeases(new PermissionChecks(seen, ports, PermissionTree.Order.of(compat)),
                    pendingCheck.demand, call.caller());
        } catch (RefusedException no) {
            pendingCheck.reply.refuse(no.refusal());
            return;
        }
        pendingCheck.reply.accept(new CheckedAdmission(seen, call));
    }

    private void judgeLeases(PermissionChecks permissionChecks, Demand demand, RequestHeader who) {
        if (!(demand instanceof Demand.KeysOfLeases)) {
            judge(permissionChecks, demand, who);
        } else if (!permissionChecks.isAdmin(who)) {
            ports.orElseThrow().leases().forEach(lease -> permissionChecks.checkKeysOf(who, lease, Demand.Use.READ));
        }
    }

    private void waitForMachines(PendingCheck pendingCheck) {
        if (waiting.size() == MOST_WAITING) {
            pendingCheck.reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else {
            waiting.add(() -> checkLeases(pendingCheck));
        }
    }

    /** Valid as long as the state is the one that was checked. */
    private final class CheckedAdmission implements Admission {
        private final AuthView seen;
        private final CallContext call;

        CheckedAdmission(AuthView seen, CallContext call) {
            this.seen = seen;
            this.call = call;
        }

        @Override
        public CallContext call() {
            return call;
        }

        @Override
        public boolean holds() {
            return view == seen;
        }
    }
}
