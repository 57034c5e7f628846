package io.tenon.console.http;

import io.tenon.api.RefusedException;
import io.tenon.api.config.ConsoleChoice;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.http.HttpResponses;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    private final ConsolePort.Site site;
    private final ConsolePort.Rules rules;
    private final PortLimits limits;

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
        try {
            Route route = route(method, path);
            exchange.caller().require(route.right());
            if (exchange.isReadOnly() && !HttpMethod.GET.is(method)) {
                throw new ApiException(HttpStatus.FORBIDDEN_403, "this console is read-only");
            }
            exchange.begin(route.right());
            route.action().run(exchange);
        } catch (Exception failure) {
            exchange.sendError(refusal(failure, path));
        }
    }

    private Route route(String method, String path) {
        List<Route> known = site.routes().stream().filter(route -> route.hasPath(path)).toList();
        return known.stream().filter(route -> route.method().equals(method)).findFirst().orElseThrow(() -> known.isEmpty()
                ? new ApiException(HttpStatus.NOT_FOUND_404, "the API has no such path")
                : new ApiException(HttpStatus.METHOD_NOT_ALLOWED_405, "this path does not take " + method));
    }

    private static ApiException refusal(Exception failure, String path) {
        return switch (failure) {
            case ApiException refusal -> refusal;
            case RefusedException refused -> ApiException.of(refused.refusal());
            case SwapRefusedException refused -> new ApiException(HttpStatus.UNPROCESSABLE_ENTITY_422, refused.getMessage());
            case HttpException malformed -> new ApiException(malformed.getCode(), malformed.getReason());
            case IllegalArgumentException wrong -> new ApiException(HttpStatus.BAD_REQUEST_400, wrong.getMessage());
            // Services say so while a part of the node is missing.
            case IllegalStateException missing -> new ApiException(HttpStatus.SERVICE_UNAVAILABLE_503, missing.getMessage());
            case InterruptedException _ -> new ApiException(HttpStatus.SERVICE_UNAVAILABLE_503, "the console stops");
            // Of a file, or of the connection: then the answer cannot be sent either.
            case IOException _, UncheckedIOException _ -> new ApiException(HttpStatus.INTERNAL_SERVER_ERROR_500, failure.toString());
            default -> {
                LOG.warn("a request to the console has failed path=\"{}\"", path, failure);
                yield new ApiException(HttpStatus.INTERNAL_SERVER_ERROR_500, failure.toString());
            }
        };
    }
}
