package io.tenon.edge.v2;

import io.tenon.api.Refusal;
import io.tenon.api.Slot;
import io.tenon.api.StatusCode;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.v2.V2Tree;
import io.tenon.edge.v2.auth.Accounts;
import io.tenon.edge.v2.auth.AuthRecords;
import io.tenon.edge.v2.auth.AuthRefusedException;
import io.tenon.edge.v2.auth.PasswordChecker;
import io.tenon.edge.v2.auth.RequestAuthorizer;
import io.tenon.edge.v2.auth.V2Role;
import io.tenon.edge.v2.auth.V2User;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /v2/auth}. */
@Component(service = Handler.class, property = {"tenon.http.path=/v2/auth/*", "tenon.public=true"})
public final class AuthHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(AuthHandler.class);
    private static final String PATH = "/v2/auth/";
    private static final String CHANGE_METHODS = "GET,PUT,DELETE";

    private final V2Tree tree;
    private final PasswordChecker passwordChecker;
    private final RequestAuthorizer requestAuthorizer;
    private final NodeHeaders node;
    private final RequestBodies bodies;
    private final ClientCalls calls;

    @Activate
    public AuthHandler(@Reference(target = Slot.TARGET) V2Tree tree, @Reference PasswordChecker passwordChecker, @Reference RequestAuthorizer requestAuthorizer,
                       @Reference NodeHeaders node, @Reference RequestBodies bodies, @Reference(target = Slot.TARGET) ClientCalls calls) {
        this.calls = calls;
        this.bodies = bodies;
        this.tree = tree;
        this.passwordChecker = passwordChecker;
        this.requestAuthorizer = requestAuthorizer;
        this.node = node;
    }

    /** The answer to a successful request. */
    private record Answer(int status, String text) {
        static final Answer NOTHING = new Answer(HttpStatus.OK_200, "");

        static Answer of(String json) {
            return new Answer(HttpStatus.OK_200, json + "\n");
        }

        static Answer of(Accounts.Changed changed) {
            return new Answer(changed.created() ? HttpStatus.CREATED_201 : HttpStatus.OK_200, changed.json() + "\n");
        }
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String[] names = RequestBodies.path(request).replaceFirst(PATH, "").split("/", 2);
        String kind = names[0];
        String name = names.length == 2 ? names[1] : "";
        boolean known = (kind.equals("users") || kind.equals("roles")) && (name.isEmpty() || AuthRecords.isName(name)) || kind.equals("enable")
                && name.isEmpty();
        String methods = name.isEmpty() && !kind.equals("enable") ? "GET" : CHANGE_METHODS;
        if (!known) {
            HttpResponses.notFound(response, callback);
        } else if (!List.of(methods.split(",")).contains(request.getMethod())) {
            HttpResponses.methodNotAllowed(response, methods, callback);
        } else if (kind.equals("enable") && request.getMethod().equals("GET")) {
            answer(request, response, callback, answerTo(request, new WaitingClient(request), kind, name));
        } else {
            var call = new V2Call(calls, request, () -> content(request.getMethod(), kind, name));
            var permission = new V2Call.Permission(then -> requestAuthorizer.admitRoot(request, then),
                    () -> V2Responses.error(response, HttpStatus.UNAUTHORIZED_401, V2Responses.INSUFFICIENT_CREDENTIALS, callback));
            call.authorizeAndAdmit(permission, () -> answer(request, response, callback,
                            answerTo(request, call.client(), kind, name).whenComplete((answer, failure) -> call.end(
                                    failure == null ? CallOutcome.answered(0, answer.text.length()) : outcomeOf(failure)))),
                    refusal -> V2Responses.error(response, HttpStatus.SERVICE_UNAVAILABLE_503, refusal.text(), callback));
        }
        return true;
    }

    private static V2Call.Content content(String method, String kind, String name) {
        if (kind.equals("enable")) {
            return V2Call.Content.ofAdministration(method.equals("PUT") ? "v2 auth enable" : "v2 auth disable", "");
        }
        String noun = kind.equals("users") ? "user" : "role";
        return name.isEmpty() ? V2Call.Content.ofAdministration("v2 " + noun + " list", "")
                : V2Call.Content.ofAdministration("v2 " + noun + " " + method.toLowerCase(Locale.ROOT), noun + "=" + name);
    }

    /** The message is left out, because it may quote the body. */
    private static CallOutcome outcomeOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        int status = (cause instanceof AuthRefusedException known ? known : AuthRefusedException.internal()).httpStatus();
        return CallOutcome.refused(Refusal.of(HttpStatus.isClientError(status) ? StatusCode.FAILED_PRECONDITION : StatusCode.INTERNAL, "v2 status " + status));
    }

    private void answer(Request request, Response response, Callback callback, CompletableFuture<Answer> coming) {
        node.tellCluster(response);
        coming.whenCompleteAsync((answer, failure) -> {
            if (failure == null) {
                V2Responses.json(response, answer.status, answer.text, callback);
            } else {
                refuse(response, callback, failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
            }
        }, RequestExecutor.of(request));
    }

    private static void refuse(Response response, Callback callback, Throwable failure) {
        AuthRefusedException refused = failure instanceof AuthRefusedException known ? known : AuthRefusedException.internal();
        if (refused != failure) {
            LOG.warn("v2 request about users or roles failed", failure);
        }
        V2Responses.error(response, refused.httpStatus(), refused.getMessage(), callback);
    }

    private CompletableFuture<Answer> answerTo(Request request, WaitingClient client, String kind, String name) {
        Accounts accounts = new Accounts(new AuthRecords(tree, client), passwordChecker);
        try {
            return switch (kind) {
                case "enable" -> enable(accounts, request.getMethod());
                case "roles" -> role(accounts, request, name);
                default -> user(accounts, request, name);
            };
        } catch (AuthRefusedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private static CompletableFuture<Answer> enable(Accounts accounts, String method) {
        return switch (method) {
            case "GET" -> accounts.isEnabled().thenApply(enabled -> Answer.of("{\"enabled\":" + enabled + "}"));
            case "PUT" -> accounts.enable().thenApply(done -> Answer.NOTHING);
            default -> accounts.disable().thenApply(done -> Answer.NOTHING);
        };
    }

    private CompletableFuture<Answer> role(Accounts accounts, Request request, String name) {
        return switch (request.getMethod()) {
            case "GET" -> name.isEmpty() ? accounts.roles().thenApply(all -> Answer.of(all.stream().map(V2Role::json)
                    .collect(Collectors.joining(",", "{\"roles\":[", "]}")))) : accounts.role(name).thenApply(role -> Answer.of(role.json()));
            case "PUT" -> withBody(request, fields -> {
                if (!fields.text("role").equals(name)) {
                    throw AuthRefusedException.badRequest("Role JSON name does not match the name in the URL");
                }
                return accounts.putRole(name, fields).thenApply(Answer::of);
            });
            default -> accounts.deleteRole(name).thenApply(done -> Answer.NOTHING);
        };
    }

    private CompletableFuture<Answer> user(Accounts accounts, Request request, String name) {
        return switch (request.getMethod()) {
            case "GET" -> name.isEmpty() ? accounts.users().thenCombine(accounts.roles(), AuthHandler::users) : accounts.user(name)
                    .thenCombine(accounts.roles(), AuthHandler::user);
            case "PUT" -> withBody(request, fields -> {
                if (!fields.text("user").equals(name)) {
                    throw AuthRefusedException.badRequest("User JSON name does not match the name in the URL");
                }
                return accounts.putUser(name, fields).thenApply(Answer::of);
            });
            default -> accounts.deleteUser(name).thenApply(done -> Answer.NOTHING);
        };
    }

    private static Answer users(List<V2User> users, List<V2Role> roles) {
        String all = users.stream().map(user -> Accounts.json(user, roles)).collect(Collectors.joining(",", "[", "]"));
        return Answer.of("{\"users\":" + (users.isEmpty() ? "null" : all) + "}");
    }

    private static Answer user(V2User user, List<V2Role> roles) {
        Optional<String> missing = Accounts.missing(user, roles);
        if (missing.isPresent()) {
            throw Accounts.noRole(missing.get());
        }
        return Answer.of(Accounts.json(user, roles));
    }

    private CompletableFuture<Answer> withBody(Request request, Function<JsonFields, CompletableFuture<Answer>> then) {
        return bodies.json(request).exceptionally(unread -> {
            throw AuthRefusedException.badRequest("the body cannot be read: " + unread.getMessage());
        }).thenCompose(body -> {
            JsonFields fields;
            try {
                fields = JsonFields.parse(body);
            } catch (IllegalArgumentException noJson) {
                throw AuthRefusedException.badRequest("Invalid JSON in request body.");
            }
            return then.apply(fields);
        });
    }
}
