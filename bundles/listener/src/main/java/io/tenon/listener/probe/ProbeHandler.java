package io.tenon.listener.probe;

import io.tenon.http.GetHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import io.tenon.listener.probe.HealthChecks.Check;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** An endpoint for probes: its path runs all checks, and each check has a path below. {@code verbose} lists them, {@code exclude=name} leaves one out. */
final class ProbeHandler extends GetHandler {

    /** The outcome of a check. */
    private record Outcome(String name, Optional<String> error) {

        /** The check that etcd lacks is listed only when it fails or is asked for by its path, so that a healthy member answers as etcd does. */
        boolean isListed() {
            return error.isPresent() || !name.equals(HealthChecks.PROGRESS);
        }

        String line() {
            return error.map(text -> "[-]" + name + " failed: " + text + "\n").orElse("[+]" + name + " ok\n");
        }
    }

    private final String path;
    private final SortedMap<String, Check> checks;
    private final HealthChecks health;

    ProbeHandler(String path, Map<String, Check> checks, HealthChecks health) {
        this.path = path;
        this.health = health;
        this.checks = new TreeMap<>(checks);
    }

    @Override
    protected void get(Request request, Response response, Callback callback) {
        String asked = Request.getPathInContext(request);
        var parameters = Request.extractQueryParameters(request);
        boolean verbose = parameters.getNames().contains("verbose");
        if (asked.equals(path)) {
            var excluded = Set.copyOf(parameters.getValuesOrEmpty("exclude"));
            var names = checks.keySet().stream().filter(name -> !excluded.contains(name)).toList();
            check(names, request).thenAccept(outcomes -> answer(outcomes.stream().filter(Outcome::isListed).toList(), verbose, response, callback));
        } else if (checks.containsKey(asked.substring(path.length() + 1))) {
            check(List.of(asked.substring(path.length() + 1)), request)
                    .thenAccept(outcomes -> answer(outcomes, verbose, response, callback));
        } else {
            HttpResponses.notFound(response, callback);
        }
    }

    private CompletableFuture<List<Outcome>> check(List<String> names, Request request) {
        Executor executor = RequestExecutor.of(request);
        var running = names.stream().map(name -> checks.get(name).apply(executor)
                .exceptionally(failure -> Optional.of(HealthChecks.text(failure)))
                .thenApply(error -> {
                    health.countCheck(path.substring(1), name, error.isEmpty());
                    return new Outcome(name, error);
                })).toList();
        return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new))
                .thenApply(done -> running.stream().map(CompletableFuture::join).toList());
    }

    private static void answer(List<Outcome> outcomes, boolean verbose, Response response, Callback callback) {
        var lines = new StringBuilder();
        outcomes.forEach(outcome -> lines.append(outcome.line()));
        if (outcomes.stream().anyMatch(outcome -> outcome.error.isPresent())) {
            HttpResponses.plain(response, HttpStatus.SERVICE_UNAVAILABLE_503, lines.toString(), callback);
        } else {
            HttpResponses.plain(response, HttpStatus.OK_200, (verbose ? lines.toString() : "") + "ok", callback);
        }
    }
}
