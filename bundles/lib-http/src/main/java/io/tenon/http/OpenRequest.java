package io.tenon.http;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;

/**
 * Marks an HTTP/1.1 connection from the end of a request's head to the end of its answer. Jetty's counts of messages cannot tell that state: they count an
 * answer when it begins, and count {@code 100 Continue} as an answer. Thread-safe.
 */
public final class OpenRequest {
    private static final String ATTRIBUTE = OpenRequest.class.getName();

    private OpenRequest() {
    }

    /** A customizer for Jetty, which calls it before any handler. Jetty calls the listener before it reads the next request. */
    static Request mark(Request request, HttpFields.Mutable responseHeaders) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        connection.setAttribute(ATTRIBUTE, true);
        Request.addCompletionListener(request, _ -> end(connection));
        return request;
    }

    /** Removes the mark when the request is answered. The limits of a head then apply to all that the client still sends. */
    public static void end(ConnectionMetaData connection) {
        connection.removeAttribute(ATTRIBUTE);
    }

    static boolean isOn(Connection connection) {
        return connection instanceof ConnectionMetaData marked && marked.getAttribute(ATTRIBUTE) != null;
    }
}
