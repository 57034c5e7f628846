package io.tenon.runtime.member.start;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SmallTextFile;
import io.tenon.api.proposal.Proposals;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.wire.etcdserverpb.AuthEnableRequest;
import io.tenon.wire.etcdserverpb.AuthRoleAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthUserGrantRoleRequest;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --tenon-root-password-file}: enables authentication before the member serves, so that no client ever finds a new cluster open. All members may do
 * so at once, because each step can be repeated. {@code --tenon-require-auth} ends the start instead, if there is no such file. Used by the lifecycle thread.
 */
public final class RootAccount {
    private static final Logger LOG = LoggerFactory.getLogger(RootAccount.class);
    private static final String FLAG = "tenon-root-password-file";
    private static final String ROOT = "root";
    /** bcrypt uses no more of a password. */
    private static final int MAX_PASSWORD_BYTES = 72;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String file;
    private final boolean required;
    private final Proposals proposals;
    private final Auth auth;
    private final Gate gate;

    public RootAccount(NodeConfig config, Proposals proposals, Auth auth, Gate gate) {
        file = config.text(FLAG);
        required = config.isOn("tenon-require-auth");
        this.proposals = proposals;
        this.auth = auth;
        this.gate = gate;
    }

    /**
     * Called after a linearizable read, so that the gate is current.
     *
     * @param over true once the node stops
     * @param then run once, on the lifecycle thread, when authentication is on or the flag is not set
     * @throws StartRefusedException the file has no usable password, or authentication is required and there is no file
     */
    public void require(LifecycleExecutor thread, BooleanSupplier over, LifecycleExecutor.Step then) throws IOException, StartRefusedException {
        if (over.getAsBoolean()) {
            return;
        }
        if (file.isEmpty() && required && gate.isOpen()) {
            throw new StartRefusedException("authentication is off, but --tenon-require-auth asks for it; ETCD_ROOT_PASSWORD, ETCD_ROOT_PASSWORD_FILE and "
                    + "ALLOW_NONE_AUTHENTICATION=no turn that flag on. To enable authentication in the whole cluster, name a file with root's password by --"
                    + FLAG + " (in the configuration file, if there is one). To serve without authentication, set --tenon-require-auth=false");
        }
        if (file.isEmpty() || !gate.isOpen()) {
            if (!file.isEmpty()) {
                comparePassword();
            }
            then.run();
            return;
        }
        enable(password()).whenComplete((_, failure) -> {
            if (failure == null) {
                LOG.info("authentication is enabled, as --{} asks", FLAG);
            } else if (gate.isOpen()) {
                LOG.warn("cannot enable authentication, will try again reason=\"{}\"", failure.getMessage());
            }
            thread.executeIn(gate.isOpen() ? RETRY_NANOS : 0, () -> require(thread, over, then));
        });
    }

    /** Why the member must not restart by itself: after {@code auth disable}, a start would end, or would enable authentication again. Thread-safe. */
    public Optional<String> restartRefusal() {
        if (!gate.isOpen() || (file.isEmpty() && !required)) {
            return Optional.empty();
        }
        return Optional.of("authentication is off, so " + (file.isEmpty() ? "--tenon-require-auth would end the start" : "--" + FLAG + " would enable it"));
    }

    /** An operator who has changed the file may believe that the old password is void. The start does not wait for the result. */
    private void comparePassword() {
        AuthenticateRequest login;
        try {
            login = AuthenticateRequest.newBuilder().setName(ROOT).setPassword(password()).build();
        } catch (StartRefusedException unusable) {
            LOG.warn("cannot compare root's password with --{} reason=\"{}\"", FLAG, unusable.getMessage());
            return;
        }
        auth.authenticate(login, NodeOwner.READER, Reply.of(_ -> LOG.info("root has the password of --{}", FLAG), refusal -> {
            if (refusal.equals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD)) {
                LOG.warn("root keeps its password, which differs from --{} hint=\"the file counts only while authentication is off; to change the "
                        + "password, run: etcdctl user passwd root\"", FLAG);
            } else {
                LOG.info("cannot compare root's password with --{} reason=\"{}\"", FLAG, refusal.text());
            }
        }));
    }

    private String password() throws StartRefusedException {
        String password;
        try {
            password = SmallTextFile.read(Path.of(file)).replaceFirst("\\r?\\n\\z", "");
        } catch (IOException | InvalidPathException unreadable) {
            throw new StartRefusedException("--" + FLAG + ": " + unreadable.getMessage());
        }
        if (password.isEmpty() || password.contains("\n") || password.getBytes(StandardCharsets.UTF_8).length > MAX_PASSWORD_BYTES) {
            throw new StartRefusedException("--" + FLAG + ": " + file + " must have one line with a password of 1 to " + MAX_PASSWORD_BYTES + " bytes");
        }
        return password;
    }

    /** A user root that exists already gets the password too, because its own may be unknown. */
    private CompletableFuture<?> enable(String password) {
        AuthUserAddRequest user = AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(password).build();
        AuthUserChangePasswordRequest change = AuthUserChangePasswordRequest.newBuilder().setName(ROOT).setPassword(password).build();
        return RootAccount.<AuthUserAddResponse>send(reply -> auth.userAdd(user, NodeOwner.READER, reply))
                .exceptionallyCompose(failure -> is(failure, Refusals.USER_NAME_ALREADY_EXISTS)
                        ? RootAccount.<AuthUserChangePasswordResponse>send(reply -> auth.userChangePassword(change, NodeOwner.READER, reply))
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(_ -> propose(InternalRaftRequest.newBuilder().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT))))
                .exceptionallyCompose(failure -> is(failure, Refusals.ROLE_NAME_ALREADY_EXISTS) ? CompletableFuture.completedFuture(ROOT)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(_ -> propose(InternalRaftRequest.newBuilder()
                        .setAuthUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT))))
                .thenCompose(_ -> propose(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance())));
    }

    private CompletableFuture<Object> propose(InternalRaftRequest.Builder request) {
        return send(reply -> proposals.propose(request.build(), reply));
    }

    private static <T> CompletableFuture<Object> send(Consumer<Reply<T>> request) {
        return ReplyFuture.begin(request).answer().thenApply(answer -> answer);
    }

    private static boolean is(Throwable failure, Refusal refusal) {
        return failure.getCause() instanceof RefusedException refused && refused.refusal().equals(refusal);
    }
}
