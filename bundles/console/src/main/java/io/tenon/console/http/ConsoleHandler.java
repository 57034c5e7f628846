package io.tenon.console.http;

import io.tenon.api.LogPace;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.call.ClientCall;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.http.HttpResponses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes every request to a port of the console: refuses those of other sites, checks the caller's right, and runs the route. Thread-safe. */
final class ConsoleHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleHandler.class);
    private static final String API = "/api/";
    private static final String INTERNAL_ERROR = "internal error; the log of the node has the cause";

    private final ConsolePort.Site site;
    private final ConsolePort.Rules rules;
    private final PortLimits limits;
    private final LogPace bugs = new LogPace();

    ConsoleHandler(ConsolePort.Site site, ConsolePort.Rules rules, PortLimits limits) {
        this.limits = limits;
        this.site = site;
        this.rules = rules;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws IOException {
        response.getHeaders().put("Content-Security-Policy", site.files().contentSecurityPolicy()).put("X-Frame-Options", "DENY")
                .put("X-Content-Type-Options", "nosniff").put("Referrer-Policy", "same-origin").put("Cross-Origin-Resource-Policy", "same-origin")
                .put("Cross-Origin-Opener-Policy", "same-origin").put(HttpHeader.CACHE_CONTROL, "no-store");
        String path = request.getHttpURI().getPath();
        if (!isOwnHost(request)) {
            HttpResponses.plain(response, HttpStatus.MISDIRECTED_REQUEST_421, "this console answers only as localhost or at a loopback address", callback);
        } else if (!isOwnOrigin(request)) {
            HttpResponses.plain(response, HttpStatus.FORBIDDEN_403, "pages of other sites may not use this console", callback);
        } else if (path.startsWith(API)) {
            Exchange exchange = new Exchange(request, response, rules, limits);
            exchange.receiveSmallBody(() -> {
                try (exchange) {
                    answer(request.getMethod(), path.substring(API.length()), exchange);
                } catch (IOException | RuntimeException failure) {
                    callback.failed(failure);
                    return;
                }
                callback.succeeded();
            }, callback::failed);
        } else {
            sendFile(request, response, callback);
        }
        return true;
    }

    /**
     * Another site can give its name the address of this port. With TLS, Jetty has checked that the certificate has the name. Any port is accepted: it differs
     * behind a forwarded one.
     */
    private static boolean isOwnHost(Request request) {
        return request.getConnectionMetaData().isSecure() || ConsoleChoice.isLoopback(Request.getServerName(request));
    }

    private static boolean isOwnOrigin(Request request) {
        String origin = request.getHeaders().get(HttpHeader.ORIGIN);
        String scheme = request.getConnectionMetaData().isSecure() ? "https://" : "http://";
        return origin == null || origin.equalsIgnoreCase(scheme + request.getHeaders().get(HttpHeader.HOST));
    }

    private void sendFile(Request request, Response response, Callback callback) throws IOException {
        Optional<WebFiles.WebFile> file = site.files().find(request.getHttpURI().getPath());
        if (file.isEmpty()) {
            HttpResponses.notFound(response, callback);
        } else if (!HttpMethod.GET.is(request.getMethod()) && !HttpMethod.HEAD.is(request.getMethod())) {
            HttpResponses.methodNotAllowed(response, "GET, HEAD", callback);
        } else {
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, file.get().type());
            response.write(true, ByteBuffer.wrap(file.get().content()), callback);
        }
    }

    /** @throws IOException the browser has disconnected */
    private void answer(String method, String path, Exchange exchange) throws IOException {
        // The message of an exception may contain paths and keys, so only callers who may read all of these get it.
        boolean showsCause = false;
        try {
            Route route = route(method, path);
            exchange.describe(route);
            exchange.caller().require(route.right());
            showsCause = route.right() == Route.Right.ROOT || route.right() == Route.Right.OWNER;
            if (exchange.isReadOnly() && !HttpMethod.GET.is(method)) {
                throw new ApiException(HttpStatus.FORBIDDEN_403, "this console is read-only");
            }
            exchange.begin(route.right());
            if (RouteCalls.kind(route) != ClientCall.Kind.WRITE) {
                exchange.call().awaitAdmission();
            }
            route.action().run(exchange);
            exchange.call().answer(0);
        } catch (Exception | Error failure) {
            Optional<ApiException> refusal = refusal(failure);
            exchange.call().refuse(switch (failure) {
                case RefusedException refused -> refused.refusal();
                case NodeTimeoutException _ -> Refusals.REQUEST_TIMED_OUT;
                default -> refusal.map(ApiException::asRefusal).orElse(exchange.isDisconnected() ? Refusals.REQUEST_CANCELED : Refusal.unknown(INTERNAL_ERROR));
            });
            // A failed write is the normal end of every watch.
            if (refusal.isEmpty() && !exchange.isDisconnected()) {
                BundleFaults.report(failure);
                bugs.pass(System.nanoTime())
                        .ifPresent(leftOut -> LOG.error("a request to the console has failed path=\"{}\" left-out={}", path, leftOut, failure));
            }
            String text = showsCause ? failure.toString() : INTERNAL_ERROR;
            exchange.sendError(refusal.orElseGet(() -> new ApiException(HttpStatus.INTERNAL_SERVER_ERROR_500, text)));
        }
    }

    private Route route(String method, String path) {
        List<Route> known = site.routes().stream().filter(route -> route.hasPath(path)).toList();
        return known.stream().filter(route -> route.method().equals(method)).findFirst().orElseThrow(() -> known.isEmpty()
                ? new ApiException(HttpStatus.NOT_FOUND_404, "the API has no such path")
                : new ApiException(HttpStatus.METHOD_NOT_ALLOWED_405, "this path does not take " + method));
    }

    /** The answer to an expected error; empty for a bug or an I/O error. */
    private static Optional<ApiException> refusal(Throwable failure) {
        return switch (failure) {
            case ApiException refusal -> Optional.of(refusal);
            case RefusedException refused -> Optional.of(ApiException.of(refused.refusal()));
            case SwapRefusedException refused -> Optional.of(new ApiException(HttpStatus.UNPROCESSABLE_ENTITY_422, refused.getMessage()));
            case HttpException malformed -> Optional.of(new ApiException(malformed.getCode(), malformed.getReason()));
            case NodeTimeoutException late -> Optional.of(ApiException.unavailable(late.getMessage()));
            // A service that cannot declare InterruptedException wraps it.
            default -> failure instanceof InterruptedException || failure.getCause() instanceof InterruptedException
                    ? Optional.of(ApiException.unavailable("the console stops")) : Optional.empty();
        };
    }
}
