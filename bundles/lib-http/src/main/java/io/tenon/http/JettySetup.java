package io.tenon.http;

import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Configures Jetty for the client port and the peer port: its answers are like those of Go's server. */
public final class JettySetup {
    private static final int MOST_HEADER_BYTES = 64 << 10;
    private static final int THREAD_IDLE_MILLIS = 30_000;

    private JettySetup() {
    }

    /** A server without connectors and handlers, whose threads do not keep the process alive. */
    public static Server newServer(String threadName, int mostThreads, int fewestThreads) {
        // Jetty needs a queue without a limit; a connection has at most one read and one write in it. Jetty's own queue is not used: it asks the JVM for the
        // length of its cache lines, and that loads all of its management classes.
        var threads = new QueuedThreadPool(mostThreads, fewestThreads, THREAD_IDLE_MILLIS, new LinkedBlockingQueue<>());
        threads.setName(threadName);
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        var server = new Server(threads);
        server.setErrorHandler(JettySetup::answerError);
        return server;
    }

    public static HttpConfiguration configuration() {
        var configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setRequestHeaderSize(MOST_HEADER_BYTES);
        // The cache of parsed headers would take about 100 KB of heap for each connection of HTTP/1.
        configuration.setHeaderCacheSize(0);
        // Paths that are not clean are redirected, not refused.
        configuration.setUriCompliance(UriCompliance.from(UriCompliance.AMBIGUOUS_VIOLATIONS));
        configuration.addCustomizer(OpenRequest::mark);
        return configuration;
    }

    /** Answers requests that cannot be parsed with status and reason as plain text. */
    private static boolean answerError(Request request, Response response, Callback callback) {
        String text = response.getStatus() + " " + HttpStatus.getMessage(response.getStatus());
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, HttpResponses.PLAIN);
        // Do not use Response.writeError: it would call this method again.
        Content.Sink.write(response, true, text, callback);
        return true;
    }

    /**
     * Redirects some requests permanently, and passes on all others.
     *
     * @param locations from the path and the query to the location; empty if the request is not redirected
     * @param page      the HTML page for a location, which GET requests get
     */
    public static Handler redirecting(BiFunction<String, Optional<String>, Optional<String>> locations, UnaryOperator<String> page, Handler next) {
        return new Handler.Wrapper(next) {
            @Override
            public boolean handle(Request request, Response response, Callback callback) throws Exception {
                Optional<String> location = HttpMethod.CONNECT.is(request.getMethod()) ? Optional.empty()
                        : locations.apply(request.getHttpURI().getPath(), Optional.ofNullable(request.getHttpURI().getQuery()));
                if (location.isEmpty()) {
                    return super.handle(request, response, callback);
                }
                response.setStatus(HttpStatus.MOVED_PERMANENTLY_301);
                response.getHeaders().put(HttpHeader.LOCATION, location.get());
                boolean isGet = HttpMethod.GET.is(request.getMethod());
                if (isGet || HttpMethod.HEAD.is(request.getMethod())) {
                    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/html; charset=utf-8");
                }
                Content.Sink.write(response, true, isGet ? page.apply(location.get()) : "", callback);
                return true;
            }
        };
    }
}
