package io.tenon.http;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Answers exactly like etcd's HTTP server. */
public final class HttpResponses {
    public static final String PLAIN = "text/plain; charset=utf-8";
    public static final String JSON = "application/json";

    private HttpResponses() {
    }

    public static void answer(Response response, String contentType, String body, Callback callback) {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, contentType);
        Content.Sink.write(response, true, body, callback);
    }

    /** Ends with a newline, and forbids browsers to guess another type than text. */
    public static void plain(Response response, int status, String body, Callback callback) {
        response.setStatus(status);
        response.getHeaders().put("X-Content-Type-Options", "nosniff");
        answer(response, PLAIN, body + "\n", callback);
    }

    public static void notFound(Response response, Callback callback) {
        plain(response, HttpStatus.NOT_FOUND_404, "404 page not found", callback);
    }

    /** @param allowed names of methods as etcd lists them; empty to name none */
    public static void methodNotAllowed(Response response, String allowed, Callback callback) {
        if (!allowed.isEmpty()) {
            response.getHeaders().put(HttpHeader.ALLOW, allowed);
        }
        plain(response, HttpStatus.METHOD_NOT_ALLOWED_405, "Method Not Allowed", callback);
    }
}
