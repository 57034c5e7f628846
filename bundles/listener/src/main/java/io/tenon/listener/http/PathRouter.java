package io.tenon.listener.http;

import io.tenon.api.Reply;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.ClientToken;
import io.tenon.http.DisconnectHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import io.tenon.listener.grpc.WaitingCalls;
import io.tenon.listener.login.RequiredLogin;
import io.tenon.listener.port.ListenAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.QuietException;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.Graceful;
import org.eclipse.jetty.util.component.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the handler of a path: an exact match first, then the longest prefix, else 404. A handler is created for its first request. When a handler was removed,
 * requests wait for its successor, for a bounded time.
 */
final class PathRouter extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(PathRouter.class);
    private static final String ANY_BELOW = "/*";
    /** How long requests wait, from when the handler went; the same limit as in the kernel. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);
    /** Limit of waiting requests per path. */
    private static final int MOST_REQUESTS = 1024;
    /** Time for the rest of a request's body when its handler is removed. */
    private static final long BODY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The state of a path. */
    private sealed interface Route {
        void stop();
    }

    /** A handler, which is created and started once. */
    private sealed class Served implements Route {
        private final Supplier<Handler> source;
        private final Optional<RequiredLogin> login;
        private final OpenRequests open = new OpenRequests();
        volatile Handler handler;
        private volatile boolean removed;
        private volatile boolean stopped;

        Served(Supplier<Handler> source, Optional<RequiredLogin> login) {
            this.source = source;
            this.login = login;
        }

        /** Registers a request before it is handled. False if the handler was removed since the lookup, so that nothing would wait for the answer. */
        boolean admit(Request request, Response response) {
            open.add(request, response);
            if (removed) {
                open.remove(response);
                return false;
            }
            return true;
        }

        /** Responses that have begun are left to {@link #stop}. */
        void awaitAnswers(long deadlineNanos) {
            removed = true;
            long bodiesDueNanos = System.nanoTime() + BODY_TIMEOUT_NANOS;
            while ((System.nanoTime() - bodiesDueNanos < 0 ? open.hasUnanswered() : open.hasWaitingClient()) && System.nanoTime() - deadlineNanos < 0
                    && !Thread.currentThread().isInterrupted()) {
                endLongPolls();
                LockSupport.parkNanos(POLL_NANOS);
            }
        }

        /** Passes a request to the handler, after the check of its login. False if the handler does not take it. */
        boolean serve(Request request, Response response, Callback callback) throws Exception {
            if (login.isEmpty() || !login.get().applies()) {
                return handle(request, response, callback);
            }
            String token = Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION)).map(ClientToken::of).orElse("");
            login.get().admit(token, getServer().getDescendant(AccessControl.class).certificateName(request), RequestExecutor.of(request),
                    Reply.of(_ -> handleAdmitted(request, response, callback), refusal -> HttpRefusals.send(refusal, response, callback)));
            return true;
        }

        private void handleAdmitted(Request request, Response response, Callback callback) {
            try {
                if (stopped) {
                    sendUnavailable(response, callback);
                } else if (!handle(request, response, callback)) {
                    HttpResponses.notFound(response, callback);
                }
            } catch (Exception | Error failure) {
                callback.failed(failure);
            }
        }

        boolean handle(Request request, Response response, Callback callback) throws Exception {
            return handler().handle(request, response, callback);
        }

        synchronized Handler handler() {
            if (handler == null) {
                Handler made = source.get();
                made.setServer(getServer());
                LifeCycle.start(made);
                handler = made;
            }
            return handler;
        }

        synchronized void endLongPolls() {
            if (handler instanceof Graceful graceful) {
                var _ = graceful.shutdown();
            }
        }

        @Override
        public synchronized void stop() {
            stopped = true;
            if (handler != null) {
                LifeCycle.stop(handler);
            }
        }
    }

    /** A handler that has threads of its own. */
    private final class Isolated extends Served {
        private final ThreadPoolExecutor threads;
        private final LongAdder refused;
        private final Duration timeout;
        private final boolean isProbe;
        /** Held during the handler's start, which may block. A stop does not need it. */
        private final Object creation = new Object();

        Isolated(String path, AddedHandler source, Optional<RequiredLogin> login) {
            super(source, login);
            threads = source.newThreads();
            refused = source.limits().refused();
            timeout = source.limits().timeout();
            isProbe = JettyServer.MetricsPortFilter.isProbe(path);
        }

        @Override
        boolean handle(Request request, Response response, Callback callback) {
            // A port for metrics passes on all paths below those of its probes, and usually asks for no certificate.
            if (!isProbe && request.getConnectionMetaData().getAttribute(JettyServer.MetricsPortFilter.OFFER) == ListenAddress.Services.PROBES) {
                return false;
            }
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            var gone = new AtomicBoolean();
            // Only a request that has to wait is watched, because a client may end its output and still read the answer.
            Runnable stopWatching = threads.getActiveCount() + threads.getQueue().size() < threads.getMaximumPoolSize() ? () -> { }
                    : DisconnectHandler.await(request, () -> gone.set(true));
            try {
                threads.execute(() -> handleNow(request, response, callback, () -> {
                    stopWatching.run();
                    return !gone.get() && System.nanoTime() - deadlineNanos < 0;
                }));
            } catch (RejectedExecutionException full) {
                stopWatching.run();
                refused.increment();
                sendUnavailable(response, callback);
            }
            return true;
        }

        /** Starts the handler for the first request. False if the route has stopped. */
        private boolean start() throws Exception {
            synchronized (creation) {
                if (handler == null && !threads.isShutdown()) {
                    Handler made = Objects.requireNonNull(super.source.get(), "the component of the handler has failed");
                    try {
                        made.setServer(getServer());
                        made.start();
                    } catch (Exception | Error failure) {
                        BundleFaults.report(BundleFaults.Kind.EXCEPTION, made, failure);
                        throw failure;
                    }
                    handler = made;
                    // The stop may have found no handler. A second stop has no effect.
                    if (threads.isShutdown()) {
                        made.stop();
                    }
                }
                return !threads.isShutdown();
            }
        }

        private boolean call(Request request, Response response, Callback callback) throws Exception {
            try {
                return handler.handle(request, response, callback);
            } catch (Exception | Error failure) {
                // Jetty marks most exceptions that a client causes, such as those for a malformed query, but not an idle timeout.
                boolean byClient = failure instanceof QuietException || failure.getCause() instanceof QuietException
                        || (failure instanceof IOException && failure.getCause() instanceof TimeoutException)
                        || (failure instanceof IOException && !request.getConnectionMetaData().getConnection().getEndPoint().isOpen());
                if (!byClient) {
                    BundleFaults.report(BundleFaults.Kind.EXCEPTION, handler, failure);
                }
                throw failure;
            }
        }

        /** @param endWait ends the request's wait, and returns whether it should still run */
        private void handleNow(Request request, Response response, Callback callback, BooleanSupplier endWait) {
            // As on a thread of Jetty, the request stays usable until the handler returns, even if it has been answered.
            var outcome = new Callback.Completable(callback.getInvocationType());
            try {
                boolean started;
                boolean wanted;
                try {
                    started = !threads.isShutdown() && start();
                } finally {
                    wanted = endWait.getAsBoolean();
                }
                if (!started || !wanted) {
                    sendUnavailable(response, outcome);
                } else if (!call(request, response, outcome)) {
                    HttpResponses.notFound(response, outcome);
                }
            } catch (Exception | Error failure) {
                outcome.failed(failure);
            }
            callback.completeWith(outcome);
        }

        /** Refuses the queued requests here, because all threads may be blocked. */
        @Override
        public synchronized void stop() {
            threads.shutdown();
            List<Runnable> queued = new ArrayList<>();
            threads.getQueue().drainTo(queued);
            queued.forEach(Runnable::run);
            super.stop();
        }
    }

    private static void sendUnavailable(Response response, Callback callback) {
        HttpResponses.plain(response, HttpStatus.SERVICE_UNAVAILABLE_503, "503 service unavailable", callback);
    }

    /** The handler was just removed: requests wait for its successor, in order, limited in number and time. Thread-safe. */
    private static final class WaitingRequests implements Route {
        private final Queue<Waiting> waiting = new ArrayDeque<>();
        private boolean over;

        private record Waiting(Request request, Response response, Callback callback) {
        }

        /** False if the wait is over: the caller has to look up the path again. */
        synchronized boolean add(Request request, Response response, Callback callback) {
            if (over) {
                return false;
            }
            if (waiting.size() == MOST_REQUESTS) {
                unavailable(new Waiting(request, response, callback));
            } else {
                waiting.add(new Waiting(request, response, callback));
            }
            return true;
        }

        /** Passes all waiting requests to the router, which has a handler for them again. */
        void serve(Handler router) {
            end().forEach(one -> {
                try {
                    router.handle(one.request, one.response, one.callback);
                } catch (Exception | Error failure) {
                    LOG.warn("HTTP request failed path={}", Request.getPathInContext(one.request), failure);
                    one.callback.failed(failure);
                }
            });
        }

        /** No handler came: refuses all waiting requests. */
        @Override
        public void stop() {
            end().forEach(WaitingRequests::unavailable);
        }

        private synchronized Queue<Waiting> end() {
            over = true;
            Queue<Waiting> all = new ArrayDeque<>(waiting);
            waiting.clear();
            return all;
        }

        private static void unavailable(Waiting one) {
            sendUnavailable(one.response, one.callback);
        }
    }

    private volatile Map<String, Route> routes = Map.of();
    /** The handlers of a bundle are removed one after the other. They share a deadline, because requests for the first one wait for all of them. */
    private volatile OptionalLong drainDeadlineNanos = OptionalLong.empty();

    void put(String path, Supplier<Handler> source) {
        drainDeadlineNanos = OptionalLong.empty();
        Served served = source instanceof GuardedHandler guarded ? route(path, guarded.source(), Optional.of(guarded.login()))
                : route(path, source, Optional.empty());
        Optional<Route> before = replace(path, Optional.of(served));
        if (before.isPresent() && before.get() instanceof WaitingRequests waiting) {
            waiting.serve(this);
        } else {
            before.ifPresent(Route::stop);
        }
    }

    private Served route(String path, Supplier<Handler> source, Optional<RequiredLogin> login) {
        return source instanceof AddedHandler added ? new Isolated(path, added, login) : new Served(source, login);
    }

    /**
     * Removes the handler of these paths, and blocks until it has answered its open requests: once its bundle is replaced it cannot load classes any more. New
     * requests wait for another handler, for a bounded time.
     */
    void remove(List<String> paths) {
        long deadlineNanos = drainDeadlineNanos.orElse(System.nanoTime() + WaitingCalls.DRAIN_TIMEOUT.toNanos());
        drainDeadlineNanos = OptionalLong.of(deadlineNanos);
        Map<String, WaitingRequests> queues = new HashMap<>();
        List<Route> before = new ArrayList<>();
        for (String path : paths) {
            var waiting = new WaitingRequests();
            queues.put(path, waiting);
            replace(path, Optional.of(waiting)).ifPresent(before::add);
        }
        for (Route route : before) {
            if (route instanceof Served served) {
                served.awaitAnswers(deadlineNanos);
            }
        }
        before.forEach(Route::stop);
        queues.forEach((path, waiting) -> getServer().getScheduler().schedule(() -> forget(path, waiting), LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void forget(String path, WaitingRequests waiting) {
        synchronized (this) {
            if (routes.get(path) == waiting) {
                replace(path, Optional.empty());
                drainDeadlineNanos = OptionalLong.empty();
            }
        }
        waiting.stop();
    }

    /** Answers all waiting requests: no handler will come. */
    void giveUp() {
        routes.values().stream().filter(WaitingRequests.class::isInstance).forEach(Route::stop);
    }

    /** Asks the handlers that are {@link Graceful} to end the requests that wait for an event. */
    void endLongPolls() {
        routes.values().stream().filter(Served.class::isInstance).map(Served.class::cast).forEach(Served::endLongPolls);
    }

    private synchronized Optional<Route> replace(String path, Optional<Route> route) {
        var changed = new HashMap<>(routes);
        var before = Optional.ofNullable(changed.remove(path));
        route.ifPresent(now -> changed.put(path, now));
        routes = changed;
        return before;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String path = Request.getPathInContext(request);
        // A route that does not take the request was replaced since the lookup.
        for (Optional<Route> route = find(path); route.isPresent(); route = findOther(path, route.get())) {
            if (route.get() instanceof WaitingRequests waiting && waiting.add(request, response, callback)) {
                return true;
            }
            if (route.get() instanceof Served served && served.admit(request, response)) {
                if (served.serve(request, response, callback)) {
                    return true;
                }
                break;
            }
        }
        HttpResponses.notFound(response, callback);
        return true;
    }

    private Optional<Route> findOther(String path, Route tried) {
        return find(path).filter(route -> route != tried);
    }

    private Optional<Route> find(String path) {
        Map<String, Route> now = routes;
        Route route = now.get(path);
        for (int slash = path.length(); route == null && slash >= 0; slash = path.lastIndexOf('/', slash - 1)) {
            route = now.get(path.substring(0, slash) + ANY_BELOW);
        }
        return Optional.ofNullable(route);
    }

    @Override
    protected void doStop() throws Exception {
        routes.values().forEach(Route::stop);
        routes = Map.of();
        super.doStop();
    }
}
