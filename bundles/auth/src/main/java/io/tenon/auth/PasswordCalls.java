package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Auth;
import io.tenon.api.config.Compat;
import io.tenon.api.proposal.Proposals;
import io.tenon.auth.SimpleTokenStore.SimpleTokens;
import io.tenon.wire.authpb.User;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.InternalAuthenticateRequest;

/**
 * The calls with passwords. Entries have a hash and never a password. The member that gets the login compares the password, and then logs an entry
 * with only the user's name. {@link AuthMachine} extends this by the state machine: both are one registered object, so that no call arrives once
 * the state is handed over.
 */
abstract class PasswordCalls implements Auth {
    /** How often a password is compared again because users changed meanwhile. */
    private static final int MOST_ATTEMPTS = 16;
    private static final long MILLIS_A_SECOND = 1000;

    final SimpleTokenStore tokens;
    final AuthGate gate;
    /** The index of an applied entry; later entries may have been applied, too. */
    volatile long appliedIndex;
    private final Proposals proposals;
    private final Auth slot;
    private final TokenProvider tokenProvider;
    private final PasswordHasher passwordHasher;
    private final PasswordExecutor work;

    PasswordCalls(AuthMachine.Services services, AuthChoice choice, Compat compat) {
        proposals = services.proposals();
        slot = services.auth();
        tokens = new SimpleTokenStore(choice.tokenTtl().toNanos(), services.clock());
        TokenOptions options = TokenOptions.parse(choice.token());
        tokenProvider = switch (options.kind()) {
            case SIMPLE -> new SimpleTokens(tokens, services.nanoClock(), () -> appliedIndex);
            case JWT -> new JwtTokens(JwtKeys.of(options), options.ttl(), () -> services.clock().epochMillis() / MILLIS_A_SECOND, compat);
        };
        gate = new AuthGate(proposals, services.gate(), tokenProvider, compat);
        passwordHasher = PasswordHasher.ofCost(choice.bcryptCost());
        work = new PasswordExecutor(services.threads(), Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    /** A login by password. */
    private record Login(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply, int attemptsLeft) {

        Login again() {
            return new Login(request, context, reply, attemptsLeft - 1);
        }
    }

    @Override
    public void authenticate(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply) {
        Login login = new Login(request, context, reply, MOST_ATTEMPTS);
        proposals.awaitLinearizable(reply.step(_ -> check(login)));
    }

    private void check(Login login) {
        AuthView seen = gate.view();
        switch (seen.standing()) {
            case NONE -> slot.authenticate(login.request, login.context, login.reply);
            case OFF -> login.reply.refuse(Refusals.AUTHENTICATION_IS_NOT_ENABLED);
            case ON -> work.run(login.request.getNameBytes(), login.reply, () -> compare(login, seen));
        }
    }

    /** Compares the password even if there is no such user, or it has none, so that the time does not show which users exist. */
    private void compare(Login login, AuthView seen) {
        User user = seen.user(login.request.getNameBytes()).orElse(User.getDefaultInstance());
        // Auth cannot be on without this user.
        ByteString usual = seen.user(AuthState.ROOT).orElse(User.getDefaultInstance()).getPassword();
        long begunNanos = System.nanoTime();
        boolean right = passwordHasher.isRight(login.request.getPasswordBytes(), user.getPassword(), usual);
        login.reply.onWork(System.nanoTime() - begunNanos);
        if (user.getOptions().getNoPassword()) {
            login.reply.refuse(LoggedPassword.PASSWORD_FOR_NO_PASSWORD_USER);
        } else if (right) {
            log(login, seen);
        } else {
            login.reply.refuse(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD);
        }
    }

    private void log(Login login, AuthView seen) {
        ByteString name = login.request.getNameBytes();
        InternalAuthenticateRequest entry = InternalAuthenticateRequest.newBuilder().setNameBytes(name).setSimpleToken(tokenProvider.fresh()).build();
        proposals.propose(login.context.entry().setAuthenticate(entry).build(), login.reply.<AuthenticateResponse>step(answer -> {
            // The entry was applied after the comparison, so the user's password may have changed in between.
            if (gate.view().revision() == seen.revision()) {
                issue(login, answer, seen.revision());
            } else if (login.attemptsLeft == 0) {
                login.reply.refuse(Refusals.REVISION_OF_AUTH_STORE_IS_OLD);
            } else {
                check(login.again());
            }
        }));
    }

    /** Answers with the logged token, or signs one on another thread: signing would block the apply loop for too long. */
    private void issue(Login login, AuthenticateResponse answer, long revision) {
        if (!answer.getToken().isEmpty()) {
            login.reply.accept(answer);
            return;
        }
        work.run(login.request.getNameBytes(), login.reply,
                () -> login.reply.accept(answer.toBuilder().setToken(tokenProvider.sign(login.request.getNameBytes(), revision)).build()));
    }

    @Override
    public void userAdd(AuthUserAddRequest request, CallContext context, Reply<AuthUserAddResponse> reply) {
        if (request.getNameBytes().size() > MOST_NAME_BYTES) {
            reply.refuse(Refusals.REQUEST_IS_TOO_LARGE);
            return;
        }
        if (request.getOptions().getNoPassword()) {
            proposals.propose(context.entry().setAuthUserAdd(request.toBuilder().clearPassword()).build(), reply);
            return;
        }
        work.run(request.getNameBytes(), reply, () -> {
            AuthUserAddRequest hashed = request.toBuilder().clearPassword().setHashedPassword(passwordHasher.hash(request.getPasswordBytes())).build();
            proposals.propose(context.entry().setAuthUserAdd(hashed).build(), reply);
        });
    }

    /** An empty password is logged without a hash, unless the client has sent one. Without a hash, the user can no longer log in by password. */
    @Override
    public void userChangePassword(AuthUserChangePasswordRequest request, CallContext context,
                                   Reply<AuthUserChangePasswordResponse> reply) {
        if (request.getPasswordBytes().isEmpty()) {
            proposals.propose(context.entry().setAuthUserChangePassword(request).build(), reply);
            return;
        }
        work.run(request.getNameBytes(), reply, () -> {
            AuthUserChangePasswordRequest hashed =
                    request.toBuilder().clearPassword().setHashedPassword(passwordHasher.hash(request.getPasswordBytes())).build();
            proposals.propose(context.entry().setAuthUserChangePassword(hashed).build(), reply);
        });
    }
}
