package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Compat;
import io.tenon.spi.storage.Bucket;
import io.tenon.testkit.state.ImmediateProposals;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An auth machine on a node in memory, with an empty keyspace. */
final class AuthNode {
    static final Duration TTL = Duration.ofSeconds(300);
    /** The start of the node's clock, too. */
    private static final long FIRST_NANOS = Long.MAX_VALUE - 1_000_000_000L;

    final CheckedProposals proposals = new CheckedProposals();
    final SuccessorSlots slots = new SuccessorSlots();
    final AuthMachine machine;
    final StateNode node;
    /** The clock for uses of tokens; the apply loop has the node's. */
    long nowNanos = FIRST_NANOS;
    /** Counts the tasks that hashed or compared passwords. */
    int passwordTasks;

    AuthNode(MemoryTables tables) {
        this(tables, Compat.V3_5);
    }

    AuthNode(MemoryTables tables, Compat compat) {
        this(tables, compat, "simple");
    }

    /** @param tokens as {@code --auth-token} */
    AuthNode(MemoryTables tables, Compat compat, String tokens) {
        machine = new AuthMachine(new AuthMachine.Services(proposals, slots, slots, () -> nowNanos, (name, work) -> {
            passwordTasks++;
            work.run();
        }),
                new AuthChoice(tokens, TTL, PasswordHasher.LEAST_COST), compat);
        node = StateNode.start(tables, machine);
        proposals.connect(node);
    }

    AuthNode() {
        this(new MemoryTables());
    }

    /** A store with root and bob, and auth on. */
    static AuthNode enabled() {
        return enabled(new AuthNode());
    }

    static AuthNode enabled(AuthNode node) {
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(user("root", "r")));
        node.apply(InternalRaftRequest.newBuilder().setAuthUserAdd(user("bob", "b")));
        node.apply(InternalRaftRequest.newBuilder().setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
        node.apply(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        return node;
    }

    static AuthUserAddRequest user(String name, String password) {
        return AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(hash(password)).build();
    }

    static String hash(String password) {
        return Base64.getEncoder().encodeToString(("hash of " + password).getBytes(StandardCharsets.UTF_8));
    }

    /** Checks and then applies an entry, as the apply loop does. */
    Object apply(InternalRaftRequest.Builder request) {
        InternalRaftRequest entry = request.build();
        check(entry);
        return node.apply(entry);
    }

    Object applyAs(String user, InternalRaftRequest.Builder request) {
        return apply(request.setHeader(header(user)));
    }

    void check(InternalRaftRequest entry) {
        node.within(context -> machine.check(context, StateNode.kindOf(entry), entry));
    }

    /** The entry as logged by a member that has just checked the user. */
    RequestHeader header(String user) {
        return RequestHeader.newBuilder().setUsername(user).setAuthRevision(revision()).build();
    }

    long revision() {
        return node.saved().get(Bucket.AUTH, AuthRow.REVISION_KEY).map(AuthRow::readRevision).orElse(1L);
    }

    String row(Bucket bucket, String key) {
        return node.saved().get(bucket, key.getBytes(StandardCharsets.UTF_8)).map(value -> java.util.HexFormat.of().formatHex(value)).orElse("none");
    }

    /** The refusal of an entry by the check before it is applied. */
    Refusal refusal(InternalRaftRequest.Builder request) {
        return assertThrows(RefusedException.class, () -> check(request.build())).refusal();
    }

    /** The refusal of an entry that is checked and applied. */
    Refusal refusalOf(InternalRaftRequest.Builder request) {
        return assertThrows(RefusedException.class, () -> apply(request)).refusal();
    }

    RecordedReply<Admission> admit(Demand demand, CallContext call) {
        return RecordedReply.of(reply -> machine.admit(demand, call, reply));
    }

    /** Proposals are checked before they are applied, and other members propose, too. */
    final class CheckedProposals extends ImmediateProposals {
        private final List<Runnable> elsewhere = new ArrayList<>();
        private final ArrayDeque<Runnable> before = new ArrayDeque<>();
        private long rounds;

        InternalRaftRequest last() {
            return proposed().getLast();
        }

        /** Entries that other members have committed; this one applies them at the next linearizable read. */
        void committedElsewhere(Runnable entries) {
            elsewhere.add(entries);
        }

        /** Entries that are logged before the next proposal. */
        void beforeNext(Runnable entries) {
            before.add(entries);
        }

        /** The number of linearizable reads. */
        long rounds() {
            return rounds;
        }

        @Override
        protected Object apply(StateNode to, InternalRaftRequest request) {
            for (Runnable entries = before.poll(); entries != null; entries = before.poll()) {
                entries.run();
            }
            return AuthNode.this.apply(request.toBuilder());
        }

        @Override
        public void awaitLinearizable(Reply<Long> reply) {
            rounds++;
            if (leader() == 0) {
                reply.refuse(Refusals.REQUEST_TIMED_OUT);
                return;
            }
            List<Runnable> late = List.copyOf(elsewhere);
            elsewhere.clear();
            late.forEach(Runnable::run);
            super.awaitLinearizable(reply);
        }
    }

    /** The slots of a bundle that is being replaced: calls wait. */
    static final class SuccessorSlots implements Gate, Auth {
        final List<Demand> waiting = new ArrayList<>();
        final List<String> loggingIn = new ArrayList<>();

        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            waiting.add(demand);
        }

        @Override
        public void authenticate(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply) {
            loggingIn.add(request.getName());
        }

        @Override
        public void userAdd(AuthUserAddRequest request, CallContext context, Reply<AuthUserAddResponse> reply) {
            throw new IllegalStateException("users are added by whoever is asked");
        }

        @Override
        public void userChangePassword(AuthUserChangePasswordRequest request, CallContext context,
                                       Reply<AuthUserChangePasswordResponse> reply) {
            throw new IllegalStateException("passwords are changed by whoever is asked");
        }

        @Override
        public void checkGrant(InternalRaftRequest entry, Reply<InternalRaftRequest> reply) {
            reply.accept(entry);
        }

        @Override
        public void digest(Reply<AuthDigest> reply) {
            throw new UnsupportedOperationException();
        }
    }
}
