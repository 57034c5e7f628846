package io.tenon.edge.json;

import io.tenon.api.text.JsonStrings;
import io.tenon.http.GetHandler;
import io.tenon.http.RequestExecutor;
import io.tenon.http.HttpResponses;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * {@code /health}: checks alarms, then the leader, then the read of a key; the first failure is the reason. {@code serializable=true} asks only this member,
 * and {@code exclude=NOSPACE} or {@code exclude=CORRUPT} ignores an alarm.
 */
@Component(service = Handler.class, property = {"tenon.http.path=/health", "tenon.public=true"})
public final class HealthHandler extends GetHandler {
    private final HealthChecks checks;

    @Activate
    public HealthHandler(@Reference HealthChecks checks) {
        this.checks = checks;
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        var parameters = Request.extractQueryParameters(request);
        var excluded = Set.copyOf(parameters.getValuesOrEmpty("exclude"));
        var read = "true".equals(parameters.getValue("serializable")) ? HealthChecks.Read.SERIALIZABLE : HealthChecks.Read.LINEARIZABLE;
        Executor executor = RequestExecutor.of(request);
        reason(excluded, read, executor)
                .exceptionally(failure -> Optional.of(HealthChecks.text(failure)))
                .thenAccept(reason -> {
                    checks.countHealth(reason.isEmpty());
                    answer(reason, response, callback);
                });
    }

    private CompletableFuture<Optional<String>> reason(Set<String> excluded, HealthChecks.Read read, Executor executor) {
        Optional<String> alarm = checks.alarms().stream().map(AlarmMember::getAlarm).filter(type -> !excluded.contains(type.name()))
                .findFirst().map(HealthHandler::text);
        if (alarm.isPresent()) {
            return CompletableFuture.completedFuture(alarm);
        }
        if (read == HealthChecks.Read.LINEARIZABLE && !checks.hasLeader()) {
            return CompletableFuture.completedFuture(Optional.of("RAFT NO LEADER"));
        }
        return checks.read(read, executor).thenApply(error -> error.map(text -> "RANGE ERROR:" + text));
    }

    private static String text(AlarmType alarm) {
        return switch (alarm) {
            case NOSPACE -> "ALARM NOSPACE";
            case CORRUPT -> "ALARM CORRUPT";
            case NONE, UNRECOGNIZED -> "ALARM UNKNOWN";
        };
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
