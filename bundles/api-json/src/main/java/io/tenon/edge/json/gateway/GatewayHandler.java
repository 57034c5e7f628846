package io.tenon.edge.json.gateway;

import io.grpc.Status;
import io.tenon.api.Slot;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.request.RequestMemory;
import io.tenon.edge.json.gateway.JsonClient.RequestSource;
import io.tenon.edge.json.gateway.RequestDecoder.Limits;
import io.tenon.grpc.call.CertificateName;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.Graceful;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code /v3/...}: etcd's gRPC methods for clients that speak JSON. */
@Component(service = Handler.class, property = {"tenon.http.path=/v3/*", "tenon.http.path=/v3beta/*", "tenon.public=true"})
public final class GatewayHandler extends Handler.Abstract implements Graceful {
    private static final String ROOT = "/v3";
    private static final String OLD_ROOT = "/v3beta";
    private static final String TIMEOUT = "Grpc-Timeout";
    /** etcd accepts messages up to this much above {@code --max-request-bytes}. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    private static final String NAME_IGNORED = "CommonName of client sending a request against gateway will be ignored and not used as expected";

    private final Gate gate;
    private final NodeConfig config;
    private final ErrorJson errorJson;
    private final Supplier<Limits> limits;
    private final OpenCalls calls;
    private final Map<String, Route> routes = Route.all();

    private Optional<WebSocketCalls> sockets = Optional.empty();

    @Activate
    public GatewayHandler(@Reference NodeConfig config, @Reference NodeCalls methods, @Reference(target = Slot.TARGET) Gate gate,
                          @Reference(target = Slot.TARGET) RequestMemory memory) {
        this.gate = gate;
        this.config = config;
        this.errorJson = new ErrorJson(config.compat());
        var decoding = new ReentrantLock();
        this.limits = () -> new Limits(config.limits().maxRequestBytes() + MESSAGE_OVERHEAD_BYTES, memory, decoding);
        this.calls = new OpenCalls(methods, new JsonResponseWriter.Shared(errorJson,
                new ResponseMemory(HeapBudget.JSON_RESPONSES.bytes(), System::nanoTime)));
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String path = Request.getPathInContext(request);
        if (!Flags.isOn(config.flags(), "enable-grpc-gateway") || path.equals(OLD_ROOT)) {
            return false;
        }
        if (path.equals(ROOT)) {
            response.setStatus(HttpStatus.MOVED_PERMANENTLY_301);
            response.getHeaders().put(HttpHeader.LOCATION, ROOT + "/");
            callback.succeeded();
            return true;
        }
        if (!gate.isOpen() && request.getConnectionMetaData().getAttribute(CertificateName.ATTRIBUTE) instanceof String name && !name.isEmpty()) {
            HttpResponses.plain(response, HttpStatus.BAD_REQUEST_400, NAME_IGNORED, callback);
            return true;
        }
        var outlet = new JsonClient.HttpResponseSink(response, callback);
        Optional<Route> route = Optional.ofNullable(routes.get(path.startsWith(OLD_ROOT) ? ROOT + path.substring(OLD_ROOT.length()) : path));
        if (route.isEmpty()) {
            refuse(outlet, Status.NOT_FOUND.withDescription("Not Found"));
        } else if (WebSocketCalls.isWanted(request)) {
            if (!sockets().open(route.get(), request, outlet)) {
                refuse(outlet, Status.INVALID_ARGUMENT.withDescription("websocket: the handshake is incomplete"));
            }
        } else if (!HttpMethod.POST.is(request.getMethod())) {
            refuse(outlet, Status.UNIMPLEMENTED.withDescription("Method Not Allowed"));
        } else {
            call(route.get(), request, outlet);
        }
        return true;
    }

    private synchronized WebSocketCalls sockets() {
        if (sockets.isEmpty()) {
            sockets = Optional.of(new WebSocketCalls(calls, limits));
        }
        return sockets.get();
    }

    private void refuse(JsonClient.HttpResponseSink outlet, Status status) {
        outlet.refuse(errorJson.httpStatus(status), errorJson.body(status), outlet.callback());
    }

    private void call(Route route, Request request, JsonClient.HttpResponseSink outlet) {
        String timeout = request.getHeaders().get(TIMEOUT);
        Optional<Duration> patience = Optional.ofNullable(timeout).flatMap(CallHeaders::timeout);
        if (timeout != null && patience.isEmpty()) {
            refuse(outlet, Status.INVALID_ARGUMENT.withDescription("invalid grpc-timeout: " + timeout));
            return;
        }
        var requests = new BodyRequestSource(route, request, new RequestDecoder(route.method().getInputType(), limits.get(), JsonClient.abort(request)));
        JsonClient client = JsonClient.of(request, requests, outlet);
        GatewayCall call = calls.start(route, client, CallHeaders.metadata(request.getHeaders()), patience);
        // Over HTTP/2 a client can abort a request without closing its connection.
        request.addFailureListener(gone -> client.loop().execute(call::leave));
    }

    /** Ends the calls that may wait without a limit. The client ports call it repeatedly while they wait for the answers of the others. */
    @Override
    public CompletableFuture<Void> shutdown() {
        calls.endLongCalls();
        return CompletableFuture.completedFuture(null);
    }

    /** Always false: this handler may serve the next version of the client ports. */
    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    protected void doStop() throws Exception {
        calls.end();
        synchronized (this) {
            sockets.ifPresent(WebSocketCalls::close);
            // This handler starts again when another one has had its path and is gone.
            sockets = Optional.empty();
        }
        super.doStop();
    }

    /** Requests in the body of an HTTP request, one after the other. The port's HTTP threads read the body, only as far as the call asks for it. */
    private static final class BodyRequestSource implements RequestSource {
        /** After the only request of a call, up to this much is read and ignored, so that its connection can be used again. As in Go's server. */
        private static final int MOST_IGNORED_BYTES = 256 << 10;

        private final Route route;
        private final Request request;
        private final RequestExecutor threads;
        private final RequestDecoder decoder;
        private boolean ended;
        private int ignoredBytes;

        BodyRequestSource(Route route, Request request, RequestDecoder decoder) {
            this.route = route;
            this.request = request;
            this.threads = RequestExecutor.of(request);
            this.decoder = decoder;
        }

        @Override
        public void next(Consumer<Next> taker) {
            threads.execute(() -> {
                decoder.forgetLast();
                read(decoder.next(), taker);
            });
        }

        private void read(Optional<Next> found, Consumer<Next> taker) {
            Optional<Next> next = found;
            while (next.isEmpty() || isFollowed()) {
                if (ended) {
                    next = Optional.of(decoder.end());
                    break;
                }
                Content.Chunk chunk = request.read();
                if (chunk == null) {
                    Optional<Next> last = next;
                    request.demand(() -> read(last, taker));
                    return;
                }
                next = take(chunk, next);
            }
            taker.accept(next.get());
        }

        /** True if more data may follow, which is ignored; perhaps only the end of the body. */
        private boolean isFollowed() {
            return route.takesOne() && !ended && ignoredBytes <= MOST_IGNORED_BYTES;
        }

        private Optional<Next> take(Content.Chunk chunk, Optional<Next> before) {
            if (Content.Chunk.isFailure(chunk)) {
                ended = true;
                return Optional.of(new Next.Gone());
            }
            ended = chunk.isLast();
            byte[] text = new byte[chunk.remaining()];
            chunk.getByteBuffer().get(text);
            chunk.release();
            if (before.isPresent()) {
                ignoredBytes += text.length;
                return before;
            }
            return decoder.add(text);
        }

        @Override
        public void close() {
            decoder.close();
        }
    }
}
