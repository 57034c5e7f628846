package io.tenon.edge.v2;

import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Tree;
import io.tenon.edge.v2.auth.RequestAuthorizer;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.Graceful;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /v2/keys}. */
@Component(service = Handler.class, property = {"tenon.http.path=/v2/keys", "tenon.http.path=/v2/keys/*", "tenon.public=true"})
public final class KeysHandler extends Handler.Abstract implements Graceful {
    private static final String PATH = "/v2/keys";
    private static final Set<String> METHODS = Set.of("HEAD", "GET", "PUT", "POST", "DELETE");

    private static final long LAST_ANSWERS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final V2Tree tree;
    private final NodeHeaders node;
    private final LargeAnswerLimiter limiter;
    private final RequestAuthorizer requestAuthorizer;
    private final RequestBodies bodies;
    private final ClientCalls calls;
    private final Set<KeysWatcher> waiting = ConcurrentHashMap.newKeySet();

    @Activate
    public KeysHandler(@Reference(target = Slot.TARGET) V2Tree tree, @Reference NodeHeaders node, @Reference LargeAnswerLimiter limiter,
                       @Reference RequestAuthorizer requestAuthorizer, @Reference RequestBodies bodies, @Reference(target = Slot.TARGET) ClientCalls calls) {
        this.calls = calls;
        this.tree = tree;
        this.node = node;
        this.limiter = limiter;
        this.requestAuthorizer = requestAuthorizer;
        this.bodies = bodies;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        if (!METHODS.contains(request.getMethod())) {
            HttpResponses.methodNotAllowed(response, "HEAD,GET,PUT,POST,DELETE", callback);
            return true;
        }
        node.tellCluster(response);
        bodies.form(request, form -> {
            try {
                answer(request, response, callback, form);
            } catch (RuntimeException bug) {
                callback.failed(bug);
            }
        }, failure -> new KeysReply(node, limiter, RequestExecutor.of(request), response, callback, true)
                .fail(new V2Error(FormParameters.BadRequestException.INVALID_FORM, "http: POST too large", 0)));
        return true;
    }

    private void answer(Request request, Response response, Callback callback, String form) {
        KeysRequest asked;
        try {
            String query = Optional.ofNullable(request.getHttpURI().getQuery()).orElse("");
            String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
            asked = KeysRequest.read(method, keyOf(request), FormParameters.read(form, query), Instant.now());
        } catch (FormParameters.BadRequestException bad) {
            new KeysReply(node, limiter, RequestExecutor.of(request), response, callback, true).fail(bad.error());
            return;
        }
        var answer = new KeysReply(node, limiter, RequestExecutor.of(request), response, callback, asked.answersNode());
        var call = new V2Call(calls, request, asked::content);
        var permission = new V2Call.Permission(
                then -> requestAuthorizer.admitToKey(request, asked.key(), !asked.logged().getMethod().equals("GET"), asked.logged().getRecursive(), then),
                () -> answer.fail(new V2Error(KeysReply.UNAUTHORIZED, V2Responses.INSUFFICIENT_CREDENTIALS, 0)));
        call.authorizeAndAdmit(permission, () -> carryOut(request, asked, answer, call), answer::refuse);
    }

    private void carryOut(Request request, KeysRequest asked, KeysReply answer, V2Call call) {
        if (asked.waits()) {
            var client = new KeysWatcher(tree, asked.watch(), request, answer, new KeysWatcher.Listeners(call.eventReporter(), waiting::remove));
            waiting.add(client);
            client.start();
            call.end(CallOutcome.answered(0, 0));
            return;
        }
        var reply = new ReservingKeysRead(tree, asked, (bytes, taker) -> limiter.take(bytes, answer.response(), taker), call.ending(answer, asked::outcome),
                (event, share) -> {
                    call.end(asked.outcome(event));
                    answer.accept(event, share);
                });
        if (asked.isLocal()) {
            tree.read(asked.logged().getPath(), asked.depth(), AnswerMemory.FREE_BYTES, reply);
        } else {
            tree.propose(asked.forLog(), reply.wantedWhile(call.client()));
        }
    }

    private static String keyOf(Request request) {
        String key = RequestBodies.path(request).substring(PATH.length());
        return key.isEmpty() ? "/" : key;
    }

    /** Ends the answers of the clients that wait now. The client ports call it repeatedly while they close. */
    @Override
    public CompletableFuture<Void> shutdown() {
        waiting.forEach(KeysWatcher::end);
        return CompletableFuture.completedFuture(null);
    }

    /** Always false: this handler may serve the next version of the client ports. */
    @Override
    public boolean isShutdown() {
        return false;
    }

    /** Ends the answers of waiting clients cleanly, for a bounded time. */
    @Override
    protected void doStop() throws Exception {
        waiting.forEach(KeysWatcher::end);
        long deadlineNanos = System.nanoTime() + LAST_ANSWERS_NANOS;
        while (!waiting.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        super.doStop();
    }
}
