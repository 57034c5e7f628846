package io.tenon.listener.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.tenon.api.LogPace;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.http.DisconnectHandler;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestBody;
import io.tenon.http.RequestExecutor;
import io.tenon.listener.added.ApiLimits;
import io.tenon.listener.added.GrpcClientKeys;
import io.tenon.listener.port.ListenAddress;
import io.tenon.spi.http.HttpApi;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the {@link HttpApi} of another bundle (ADR 90). The API runs on virtual threads, because a filter may delay its calls, and Jetty's few threads also
 * answer the health checks. Thread-safe.
 */
public final class HttpApiHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApiHandler.class);

    private final LogPace pace = new LogPace();
    private final HttpApi api;
    private final NodeCalls methods;
    private final ApiLimits limits;
    private final String bundle;
    private final Semaphore permits;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    private HttpApiHandler(HttpApi api, NodeCalls methods, ApiLimits limits, String bundle) {
        this.api = api;
        this.methods = methods;
        this.limits = limits;
        this.bundle = bundle;
        permits = new Semaphore(limits.maxOpenRequests());
    }

    /**
     * Returns the supertype, so that the JVM loads no class of Jetty when it verifies the caller.
     *
     * @param bundle the name of the API's bundle, for the log
     */
    public static Handler of(HttpApi api, NodeCalls methods, ApiLimits limits, String bundle) {
        return new HttpApiHandler(api, methods, limits, bundle);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        // A port for metrics passes on all paths below those of its probes, and an API's prefix may match them.
        if (request.getConnectionMetaData().getAttribute(JettyServer.MetricsPortFilter.OFFER) == ListenAddress.Services.PROBES) {
            return false;
        }
        HttpApi.Request head;
        try {
            head = head(request);
        } catch (RuntimeException malformed) {
            HttpResponses.plain(response, HttpStatus.BAD_REQUEST_400, "the path or the query is malformed", callback);
            return true;
        }
        var body = new RequestBody(request, limits.maxBodyBytes().getAsInt(), RequestMemory.FREE_BYTES);
        RequestMemory.Body bodyMemory = limits.memory().body(disconnection(request));
        var exchange = new ApiExchange(request, response, Callback.from(bodyMemory::release, callback));
        body.read(bodyMemory::hold, bodyMemory::complete, outcome -> {
            switch (outcome) {
                case RequestBody.Outcome.Whole whole -> exchange.start(head, UnsafeByteOperations.unsafeWrap(whole.bytes()));
                case RequestBody.Outcome.TooLong _ -> exchange.send(responseOf(Refusals.REQUEST_IS_TOO_LARGE));
                case RequestBody.Outcome.NoMemory _ -> exchange.send(responseOf(Refusals.TOO_MANY_REQUESTS));
                case RequestBody.Outcome.Broken broken -> exchange.callback.failed(broken.failure());
            }
        });
        return true;
    }

    /** Ends a request that has lost its memory. This also interrupts the API, which would keep the bytes. */
    private static Runnable disconnection(Request request) {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        RequestExecutor executor = RequestExecutor.of(request);
        return () -> executor.execute(connection::close);
    }

    private static HttpApi.Request head(Request request) {
        Map<String, String> query = new HashMap<>();
        Request.extractQueryParameters(request).forEach(field -> query.put(field.getName(), Objects.requireNonNullElse(field.getValue(), "")));
        Map<String, String> headers = new HashMap<>();
        request.getHeaders().forEach(field -> headers.putIfAbsent(field.getLowerCaseName(), Objects.requireNonNullElse(field.getValue(), "")));
        // Jetty's decoded path ends each segment at a semicolon, which would make it the name of another key.
        String path = URLDecoder.decode(request.getHttpURI().getPath().replace("+", "%2B"), StandardCharsets.UTF_8);
        return new HttpApi.Request(request.getMethod(), path, Map.copyOf(query), Map.copyOf(headers), ByteString.EMPTY);
    }

    private GrpcClientKeys.Caller caller(Request request) {
        var channel = (Channel) request.getConnectionMetaData().getConnection().getEndPoint().getTransport();
        Attributes.Builder known = Attributes.newBuilder().set(CallOrigin.KEY, CallOrigin.of(channel).forCall(CallOrigin.Protocol.JSON, OptionalLong.empty()));
        getServer().getDescendant(AccessControl.class).certificateName(request).ifPresent(name -> known.set(CertificateName.KEY, name));
        return new GrpcClientKeys.Caller(channel.eventLoop(), Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.AUTHORIZATION), ""), known.build());
    }

    private void reportIfBlocked(Thread thread) {
        if (threads.contains(thread)) {
            limits.reportIfBlocked(api, "the HTTP API", thread);
        }
    }

    /** The router has already waited for the answers. */
    @Override
    protected void doStop() throws Exception {
        threads.forEach(Thread::interrupt);
        super.doStop();
    }

    private static HttpApi.Response responseOf(Refusal refusal) {
        return HttpApi.Response.text(HttpRefusals.status(refusal), refusal.text() + "\n");
    }

    /** One request and its response. Owned by a thread of Jetty, and after {@link #start} by the request's own thread. */
    private final class ApiExchange {
        private final Request request;
        private final Response response;
        private final Callback callback;
        private final RequestMemory.Share answerMemory;

        ApiExchange(Request request, Response response, Callback callback) {
            this.request = request;
            this.response = response;
            answerMemory = limits.memory().share(disconnection(request));
            this.callback = Callback.from(answerMemory::release, callback);
        }

        void start(HttpApi.Request head, ByteString body) {
            if (permits.tryAcquire()) {
                Thread.ofVirtual().name("tenon-http-api").start(() -> run(new HttpApi.Request(head.method(), head.path(), head.query(), head.headers(), body)));
            } else {
                limits.refused().increment();
                send(responseOf(Refusals.TOO_MANY_REQUESTS));
            }
        }

        private void run(HttpApi.Request asked) {
            try {
                send(askWithPermit(asked));
            } catch (RuntimeException connectionClosed) {
                callback.failed(connectionClosed);
            }
        }

        private HttpApi.Response askWithPermit(HttpApi.Request asked) {
            threads.add(Thread.currentThread());
            try {
                return ask(asked);
            } finally {
                threads.remove(Thread.currentThread());
                permits.release();
            }
        }

        private HttpApi.Response ask(HttpApi.Request asked) {
            var keys = new GrpcClientKeys(methods, caller(request), answerMemory);
            Runnable stopWatching = DisconnectHandler.await(request, Thread.currentThread()::interrupt);
            Thread thread = Thread.currentThread();
            Scheduler.Task report = getServer().getScheduler().schedule(() -> reportIfBlocked(thread), limits.timeout());
            try {
                HttpApi.Response answer = Objects.requireNonNull(api.handle(asked, keys), "the API has returned null");
                if (answer.status() < HttpStatus.OK_200 || answer.status() > HttpStatus.MAX_CODE) {
                    throw new IllegalArgumentException("the API has returned the status " + answer.status());
                }
                return new HttpApi.Response(answer.status(), Map.copyOf(answer.headers()), Objects.requireNonNull(answer.body(), "the body is null"));
            } catch (RefusedException refused) {
                return responseOf(refused.refusal());
            } catch (InterruptedException stopped) {
                return responseOf(Refusals.REQUEST_CANCELED);
            } catch (Throwable failure) {
                if (!BundleFaults.report(BundleFaults.Kind.EXCEPTION, api, failure)) {
                    pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.error("an HTTP API has failed bundle={} left-out={}", bundle, leftOut, failure));
                }
                return responseOf(Refusal.of(StatusCode.INTERNAL, "the API has failed; the member's log names its bundle"));
            } finally {
                report.cancel();
                keys.close();
                stopWatching.run();
            }
        }

        void send(HttpApi.Response answer) {
            response.setStatus(answer.status());
            // Prevents cross-site scripting: a browser must not take a stored value for a page.
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/octet-stream");
            response.getHeaders().put("X-Content-Type-Options", "nosniff");
            answer.headers().forEach(response.getHeaders()::put);
            response.write(true, answer.body().asReadOnlyByteBuffer(), callback);
        }
    }
}
