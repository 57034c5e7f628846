package io.tenon.edge.v2.auth;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.BundleFlags.Trait;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.v2.V2Tree;
import io.tenon.grpc.call.CertificateName;
import io.tenon.http.RequestExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks requests against the users of the v2 API. Results arrive on the threads of the request's port. Immediate, so that it warns at the start. */
@Component(service = RequestAuthorizer.class, immediate = true)
public final class RequestAuthorizer {
    private static final Logger LOG = LoggerFactory.getLogger(RequestAuthorizer.class);
    private static final String BASIC = "Basic ";
    /** The attribute of a request with the name that its client has proved. */
    private static final String USER = RequestAuthorizer.class.getName() + ".user";
    /** The attribute with the hash that the password has matched. The second check of a delayed request needs no bcrypt while that hash stays. */
    private static final String MATCHED_HASH = RequestAuthorizer.class.getName() + ".hash";

    private final AuthRecords records;
    private final PasswordChecker passwordChecker;
    private final Gate gate;
    /** With {@code --tenon-require-auth} there are no guests, and only administrators of v3 are admitted until v2 has its own authentication (ADR 58). */
    private final boolean requiresLogin;

    @Activate
    public RequestAuthorizer(@Reference(target = Slot.TARGET) V2Tree tree, @Reference PasswordChecker passwordChecker,
                             @Reference(target = Slot.TARGET) Gate gate, @Reference NodeConfig config) {
        this.gate = gate;
        records = new AuthRecords(tree);
        this.passwordChecker = passwordChecker;
        requiresLogin = config.isOn("tenon-require-auth");
        if (requiresLogin) {
            LOG.warn("clients of the v2 API have to log in, because --tenon-require-auth is on; until the authentication of v2 is enabled, they need the token "
                    + "of an administrator of v3");
        } else {
            DeclaredFlags.with(Trait.ENABLES_AUTH).stream().filter(flag -> DeclaredFlags.isSet(config, flag)).forEach(flag -> LOG.warn(
                    "--{} does not protect the v2 API: everybody may write its keys, unless its own authentication and its role guest forbid that; "
                            + "--tenon-require-auth makes its clients log in", flag));
        }
    }

    /** Name and password. */
    private record Credentials(String name, String password) {
    }

    /** The user that a check of this request has found; empty if there is none. */
    public static String authenticatedUser(Request request) {
        return request.getAttribute(USER) instanceof String name ? name : "";
    }

    /** For requests that only root, and users with its role, may make. */
    public void admitRoot(Request request, Consumer<Boolean> then) {
        admit(request, then, () -> userOf(request).thenApply(user -> user.filter(V2User::isRoot).isPresent()));
    }

    /** For changes of the cluster itself, which also affect v3: the users of v3 are checked as well. etcd does not check them here. */
    public void admitAdministrator(Request request, Consumer<Boolean> then) {
        admitRoot(request, admitted -> {
            if (admitted) {
                admitAdministratorOfV3(request, then);
            } else {
                then.accept(false);
            }
        });
    }

    private void admitAdministratorOfV3(Request request, Consumer<Boolean> then) {
        if (gate.isOpen()) {
            then.accept(true);
            return;
        }
        RequestExecutor executor = RequestExecutor.of(request);
        CallContext anyone = new CallContext(executor, authorization(request));
        gate.admit(new Demand.Admin(), certificate(request).map(anyone::certified).orElse(anyone),
                Reply.of(executor, admission -> {
                    request.setAttribute(USER, admission.call().caller().getUsername());
                    then.accept(true);
                }, refusal -> then.accept(false)));
    }

    /**
     * For requests about keys. Clients without credentials, or with a certificate that names no user, have the guest role, unless a login is required.
     *
     * @param writes true if the request changes something
     * @param below  true if it includes everything whose path begins with the key
     */
    public void admitToKey(Request request, String key, boolean writes, boolean below, Consumer<Boolean> then) {
        V2Role.Access access = writes ? V2Role.Access.WRITE : V2Role.Access.READ;
        Function<List<String>, CompletableFuture<Boolean>> check = roles -> allows(roles, role -> role.allows(access, key, below));
        List<String> unknown = authorization(request).isEmpty() && !requiresLogin ? List.of(V2Role.GUEST) : List.of();
        admit(request, then, () -> userOf(request).thenCompose(user -> user.filter(V2User::isRoot).isPresent() ? CompletableFuture.completedFuture(true)
                : check.apply(user.map(known -> known.roles().list()).orElse(unknown))));
    }

    private void admit(Request request, Consumer<Boolean> then, Supplier<CompletableFuture<Boolean>> check) {
        RequestExecutor executor = RequestExecutor.of(request);
        records.here(AuthRecords.ENABLED).thenComposeAsync(enabled -> enabled.filter("true"::equals).isPresent() ? check.get()
                : withoutUsersOfV2(request), executor).exceptionally(failure -> false).thenAcceptAsync(then, executor).exceptionally(failure -> {
            LOG.warn("v2 request failed path={}", Request.getPathInContext(request), failure);
            return null;
        });
    }

    private CompletableFuture<Boolean> withoutUsersOfV2(Request request) {
        if (!requiresLogin) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        admitAdministratorOfV3(request, admitted::complete);
        return admitted;
    }

    private CompletableFuture<Boolean> allows(List<String> roles, Function<V2Role, Boolean> rule) {
        if (roles.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return records.here(AuthRecords.ROLES + roles.getFirst()).thenCompose(role -> role.map(V2Role::read).filter(rule::apply).isPresent()
                ? CompletableFuture.completedFuture(true) : allows(roles.subList(1, roles.size()), rule));
    }

    private CompletableFuture<Optional<V2User>> userOf(Request request) {
        return authenticate(request).thenApply(user -> {
            user.ifPresent(known -> request.setAttribute(USER, known.name()));
            return user;
        });
    }

    /** The user by name and password, or without these by certificate. Empty if there is no such user, or the password is wrong. */
    private CompletableFuture<Optional<V2User>> authenticate(Request request) {
        String header = authorization(request);
        if (header.isEmpty()) {
            return certificate(request).filter(AuthRecords::isName).map(this::user).orElse(CompletableFuture.completedFuture(Optional.empty()));
        }
        Optional<Credentials> given = credentials(header);
        if (given.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return user(given.get().name).thenCompose(user -> {
            if (user.isPresent() && user.get().hash().equals(request.getAttribute(MATCHED_HASH))) {
                return CompletableFuture.completedFuture(user);
            }
            return passwordChecker.isRight(given.get().password, user.map(V2User::hash)).thenApply(right -> {
                Optional<V2User> proved = user.filter(known -> right);
                proved.ifPresent(known -> request.setAttribute(MATCHED_HASH, known.hash()));
                return proved;
            });
        });
    }

    private CompletableFuture<Optional<V2User>> user(String name) {
        return records.here(AuthRecords.USERS + name).thenApply(record -> record.map(V2User::read).filter(known -> known.name().equals(name)));
    }

    private static String authorization(Request request) {
        return Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION)).orElse("");
    }

    /** The common name of the client's certificate, with {@code --client-cert-auth}. */
    private static Optional<String> certificate(Request request) {
        return Optional.ofNullable((String) request.getConnectionMetaData().getAttribute(CertificateName.ATTRIBUTE));
    }

    private static Optional<Credentials> credentials(String header) {
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            String text = new String(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            return colon < 0 || !AuthRecords.isName(text.substring(0, colon)) ? Optional.empty()
                    : Optional.of(new Credentials(text.substring(0, colon), text.substring(colon + 1)));
        } catch (IllegalArgumentException noBase64) {
            return Optional.empty();
        }
    }
}
