package io.tenon.root.account;

import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SmallTextFile;
import io.tenon.api.proposal.Proposals;
import io.tenon.spi.node.StartCheck;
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
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --tenon-root-password-file}: enables authentication before the member serves, so that no client ever finds a new cluster open. All members may do
 * so at once, because each step can be repeated. The check passes as soon as the cluster has applied these steps. Used by the thread that
 * polls it.
 */
@Component(service = StartCheck.class, immediate = true)
public final class RootAccount implements StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RootAccount.class);
    private static final String FLAG = "tenon-root-password-file";
    private static final String ROOT = "root";
    /** bcrypt uses no more of a password. */
    private static final int MAX_PASSWORD_BYTES = 72;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String file;
    private final Proposals proposals;
    private final Auth auth;
    private final Gate gate;
    private final NodeControl node;
    /** The last attempt to enable authentication. Its result is the time at which the next one may begin. */
    private CompletableFuture<Long> attempt = CompletableFuture.completedFuture(System.nanoTime());
    private boolean compared;

    @Activate
    public RootAccount(@Reference NodeConfig config, @Reference(target = Slot.TARGET) Proposals proposals, @Reference(target = Slot.TARGET) Auth auth,
                       @Reference(target = Slot.TARGET) Gate gate, @Reference(target = Slot.TARGET) NodeControl node) {
        file = config.text(FLAG);
        this.proposals = proposals;
        this.auth = auth;
        this.gate = gate;
        this.node = node;
    }

    /** The kernel asks after a linearizable read, so the gate is current. Fails the node if authentication is off and the file has no usable password. */
    @Override
    public boolean passed() {
        if (file.isEmpty()) {
            return true;
        }
        if (!attempt.isDone()) {
            return false;
        }
        if (gate.isOpen()) {
            if (System.nanoTime() - attempt.join() >= 0) {
                beginAttempt();
            }
            return false;
        }
        if (!compared) {
            compared = true;
            comparePassword();
        }
        return true;
    }

    private void beginAttempt() {
        try {
            attempt = enable(password()).handle((_, failure) -> {
                if (failure == null) {
                    LOG.info("authentication is enabled, as --{} asks", FLAG);
                } else if (gate.isOpen()) {
                    LOG.warn("cannot enable authentication, will try again reason=\"{}\"", failure.getMessage());
                }
                return System.nanoTime() + RETRY_NANOS;
            });
        } catch (IOException unusable) {
            node.fail(unusable.getMessage());
        }
    }

    /** After {@code auth disable}, a start would enable authentication again. */
    @Override
    public Optional<String> restartRefusal() {
        return file.isEmpty() || !gate.isOpen() ? Optional.empty() : Optional.of("authentication is off, so --" + FLAG + " would enable it");
    }

    /** An operator who has changed the file may believe that the old password is void. The start does not wait for the result. */
    private void comparePassword() {
        AuthenticateRequest login;
        try {
            login = AuthenticateRequest.newBuilder().setName(ROOT).setPassword(password()).build();
        } catch (IOException unusable) {
            LOG.warn("cannot compare root's password with --{} reason=\"{}\"", FLAG, unusable.getMessage());
            return;
        }
        SmallTextFile.invisibleCharacter(login.getPassword()).ifPresent(found -> LOG.warn("the password of --{} is read with {} hint=\"clients have to send "
                + "that character too; if it is a mistake, correct the file, and run: etcdctl user passwd root\"", FLAG, found));
        auth.authenticate(login, NodeOwner.READER, Reply.of(_ -> LOG.info("root has the password of --{}", FLAG), refusal -> {
            if (refusal.equals(Refusals.AUTHENTICATION_FAILED_INVALID_USER_ID_OR_PASSWORD)) {
                LOG.warn("root keeps its password, which differs from --{} hint=\"the file counts only while authentication is off; to change the "
                        + "password, run: etcdctl user passwd root\"", FLAG);
            } else {
                LOG.info("cannot compare root's password with --{} reason=\"{}\"", FLAG, refusal.text());
            }
        }));
    }

    private String password() throws IOException {
        String password;
        try {
            password = SmallTextFile.read(Path.of(file)).replaceFirst("\\r?\\n\\z", "");
        } catch (IOException | InvalidPathException unreadable) {
            throw new IOException("--" + FLAG + ": " + unreadable.getMessage(), unreadable);
        }
        long lines = password.chars().filter(each -> each == '\n').count() + 1;
        if (password.isEmpty() || lines > 1 || password.getBytes(StandardCharsets.UTF_8).length > MAX_PASSWORD_BYTES) {
            throw new IOException("--" + FLAG + ": " + file + " must have one line with a password of 1 to " + MAX_PASSWORD_BYTES + " bytes"
                    + (lines > 1 ? "; it has " + lines + " lines, and empty ones count too" : ""));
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
