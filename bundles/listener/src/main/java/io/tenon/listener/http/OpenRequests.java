package io.tenon.listener.http;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/** The HTTP requests that a drain waits for. Thread-safe. */
final class OpenRequests {
    private final Set<Response> open = ConcurrentHashMap.newKeySet();

    /** Tracks a request until it is complete. */
    void add(Request request, Response response) {
        open.add(response);
        Request.addCompletionListener(request, _ -> open.remove(response));
    }

    void remove(Response response) {
        open.remove(response);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** True if a response has not begun. One that has begun is a stream, or about to end. */
    boolean hasUnanswered() {
        return open.stream().anyMatch(response -> !response.isCommitted());
    }

    /** True if a client waits for this member. A client that withholds its body does not count, or it could delay the calls of all others in an update. */
    boolean hasWaitingClient() {
        return open.stream().anyMatch(response -> !response.isCommitted() && isReceived(response.getRequest()));
    }

    private static boolean isReceived(Request request) {
        if (request.getLength() >= 0) {
            return Request.getContentBytesRead(request) >= request.getLength();
        }
        return !request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING) && !HttpMethod.POST.is(request.getMethod())
                && !HttpMethod.PUT.is(request.getMethod());
    }
}
