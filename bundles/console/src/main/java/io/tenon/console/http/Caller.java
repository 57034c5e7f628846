package io.tenon.console.http;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.proposal.Proposals;
import io.tenon.console.http.Route.Right;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.eclipse.jetty.http.HttpStatus;

/** The sender of a request, and its permissions. Methods may block for a request to the node. */
public sealed interface Caller {

    /** @throws ApiException the caller has not logged in, or lacks this right */
    void require(Right right) throws InterruptedException;

    /** @throws RefusedException the caller lacks this permission */
    Admission admit(Demand demand) throws InterruptedException;

    /** The context of a logged request, whose permissions are checked when it is applied. */
    CallContext writer() throws InterruptedException;

    /** The name for the filters of calls; empty without a valid token, and while authentication is off. */
    String name() throws InterruptedException;

    /** True for the role {@code root} and the owner, and for every caller while authentication is off. */
    default boolean isRoot() throws InterruptedException {
        return may(new Demand.Admin());
    }

    /** Whether the caller has this permission now. */
    default boolean may(Demand demand) throws InterruptedException {
        try {
            admit(demand);
            return true;
        } catch (RefusedException refused) {
            if (refused.refusal().equals(Refusals.PERMISSION_DENIED)) {
                return false;
            }
            throw refused;
        }
    }

    /** The name of a user without the role {@code root}; otherwise empty. */
    default Optional<String> limitedUser() throws InterruptedException {
        return isRoot() ? Optional.empty() : Optional.of(admit(new Demand.User()).call().caller().getUsername());
    }

    /** Reads with a permission that holds before and after the read. */
    default <T> T read(Demand demand, Callable<T> read) throws Exception {
        while (true) {
            Admission admission = admit(demand);
            T result = read.call();
            if (admission.holds()) {
                return result;
            }
        }
    }

    /**
     * A request to a port that {@code bin/tenon console} has opened.
     *
     * @param secret the token that the command has printed
     * @param token  the one that came with the request
     */
    record Owner(Gate gate, Proposals proposals, String secret, String token) implements Caller, Admission {

        @Override
        public void require(Right right) {
            if (right != Right.ANYONE && !hasSecret()) {
                throw new ApiException(HttpStatus.UNAUTHORIZED_401, "the token is missing or wrong; open the address that bin/tenon console has printed");
            }
        }

        private boolean hasSecret() {
            return MessageDigest.isEqual(secret.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String name() {
            return hasSecret() ? "console:owner" : "";
        }

        @Override
        public Admission admit(Demand demand) {
            return this;
        }

        @Override
        public CallContext writer() throws InterruptedException {
            return NodeOwner.writer(gate, proposals);
        }

        @Override
        public CallContext call() {
            return NodeOwner.READER;
        }

        @Override
        public boolean holds() {
            return true;
        }
    }

    /**
     * A request to the port of {@code --tenon-console-url}, by one of etcd's users.
     *
     * @param token etcd's token for the caller's login; empty without one
     */
    record User(Gate gate, Anonymous anonymous, String token) implements Caller {
        /** Beside an invalid token: none at all, that of a deleted user, and a signed one from before a change of users or roles. */
        private static final Set<Refusal> NEED_LOGIN =
                Set.of(Refusals.USER_NAME_IS_EMPTY, Refusals.USER_NAME_NOT_FOUND, Refusals.REVISION_OF_AUTH_STORE_IS_OLD);

        /** What happens to callers while authentication is off. */
        public enum Anonymous { ADMITTED, REFUSED }

        @Override
        public void require(Right right) throws InterruptedException {
            switch (right) {
                case ANYONE -> { }
                case USER -> admit(new Demand.User());
                case ROOT -> admit(new Demand.Admin());
                case OWNER -> {
                    admit(new Demand.User());
                    throw new ApiException(HttpStatus.FORBIDDEN_403, "only the owner of the node changes its bundles: run bin/tenon console there");
                }
            }
        }

        @Override
        public String name() throws InterruptedException {
            try {
                return token.isEmpty() ? "" : admit(new Demand.User()).call().caller().getUsername();
            } catch (ApiException | RefusedException noUser) {
                return "";
            }
        }

        @Override
        public Admission admit(Demand demand) throws InterruptedException {
            Admission admission;
            try {
                admission = ReplyFuture.of(reply -> gate.admit(demand, new CallContext(Runnable::run, token), reply));
            } catch (RefusedException refused) {
                throw NEED_LOGIN.contains(refused.refusal()) ? new ApiException(HttpStatus.UNAUTHORIZED_401, refused.getMessage()) : refused;
            }
            // Authentication is replicated state: it can be disabled at any time, and from another member.
            if (anonymous == Anonymous.REFUSED && !admission.call().hasUser()) {
                throw new ApiException(HttpStatus.FORBIDDEN_403, "this console serves only while authentication is enabled: etcdctl auth enable");
            }
            return admission;
        }

        @Override
        public CallContext writer() throws InterruptedException {
            return admit(new Demand.User()).call();
        }
    }
}
