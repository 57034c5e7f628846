package io.tenon.listener.probe;

import io.tenon.api.text.JsonStrings;
import io.tenon.http.GetHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** {@code /health}. {@code serializable=true} asks only this member, and {@code exclude=NOSPACE} or {@code exclude=CORRUPT} ignores an alarm. */
final class HealthHandler extends GetHandler {
    private final HealthChecks checks;

    HealthHandler(HealthChecks checks) {
        this.checks = checks;
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        var parameters = Request.extractQueryParameters(request);
        var excluded = Set.copyOf(parameters.getValuesOrEmpty("exclude"));
        var read = "true".equals(parameters.getValue("serializable")) ? HealthChecks.Read.SERIALIZABLE : HealthChecks.Read.LINEARIZABLE;
        Executor executor = RequestExecutor.of(request);
        checks.health(excluded, read, executor)
                .exceptionally(failure -> Optional.of(HealthChecks.text(failure)))
                .thenAccept(reason -> {
                    checks.countHealth(reason.isEmpty());
                    answer(reason, response, callback);
                });
    }

    private static void answer(Optional<String> reason, Response response, Callback callback) {
        if (reason.isEmpty()) {
            HttpResponses.answer(response, HttpResponses.PLAIN, "{\"health\":\"true\",\"reason\":\"\"}", callback);
        } else {
            HttpResponses.plain(response, HttpStatus.SERVICE_UNAVAILABLE_503,
                    "{\"health\":\"false\",\"reason\":" + JsonStrings.GO.quote(reason.get()) + "}", callback);
        }
    }
}
