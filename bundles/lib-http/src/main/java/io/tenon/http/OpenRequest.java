package io.tenon.http;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;

/**
 * Marks an HTTP/1.1 connection from the end of a request's head to the end of its answer and body. Jetty's counts of messages cannot tell that state: they
 * count an answer when it begins, and count {@code 100 Continue} as an answer. Thread-safe.
 */
public final class OpenRequest {
    private static final String ATTRIBUTE = OpenRequest.class.getName();

    private OpenRequest() {
    }

    private enum Phase { UNANSWERED, ANSWERED }

    /** A customizer for Jetty, which calls it before any handler. Jetty calls the listener before it reads the next request. */
    static Request mark(Request request, HttpFields.Mutable responseHeaders) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        connection.setAttribute(ATTRIBUTE, Phase.UNANSWERED);
        Request.addCompletionListener(request, _ -> connection.removeAttribute(ATTRIBUTE));
        return request;
    }

    /** The rest of the body is discarded from now on. It has the time limit of a head, but takes no memory. */
    public static void answered(ConnectionMetaData connection) {
        connection.setAttribute(ATTRIBUTE, Phase.ANSWERED);
    }

    static boolean isOn(Connection connection) {
        return connection instanceof ConnectionMetaData marked && marked.getAttribute(ATTRIBUTE) != null;
    }

    static boolean isUnanswered(Connection connection) {
        return connection instanceof ConnectionMetaData marked && marked.getAttribute(ATTRIBUTE) == Phase.UNANSWERED;
    }
}
