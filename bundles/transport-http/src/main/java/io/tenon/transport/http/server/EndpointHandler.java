package io.tenon.transport.http.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.LogPace;
import io.tenon.api.Reply;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.http.RequestBody;
import io.tenon.http.RequestBody.Outcome;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes all requests that are not Raft's to the endpoints of other bundles, by path. Thread-safe. */
public final class EndpointHandler extends Handler.Abstract {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointHandler.class);
    private static final int INTERNAL_ERROR = 500;
    private static final int TOO_LARGE = 413;
    private static final int UNAVAILABLE = 503;
    private static final int BAD_REQUEST = 400;

    /** Paths of every peer port of etcd. Between two versions of a bundle, and before the first, these must not count as unknown. */
    private static final Set<String> OF_ETCD =
            Set.of("/members", "/members/promote/", "/members/hashkv", "/version", "/downgrade/enabled", "/leases", "/leases/internal");

    private final RequestMemory memory;
    private final LogPace pace = new LogPace();
    private final Map<String, PeerEndpoint> byPath = new ConcurrentHashMap<>();
    /** Paths that have had an endpoint; those of bundles, which are few. */
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    public EndpointHandler(RequestMemory memory) {
        this.memory = memory;
        known.addAll(OF_ETCD);
        known.add(PeerEndpoint.PROTECTIONS_PATH);
    }

    /** Adds an endpoint; of two with the same path, the later one serves. */
    public void put(PeerEndpoint endpoint) {
        known.addAll(endpoint.paths());
        endpoint.paths().forEach(path -> byPath.put(path, endpoint));
    }

    /** Answers the paths of Raft with 503, on a port that has no member yet. */
    public void refuseRaft() {
        known.addAll(List.of("/raft", "/raft/"));
    }

    public void remove(PeerEndpoint endpoint) {
        endpoint.paths().forEach(path -> byPath.remove(path, endpoint));
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        String path = Request.getPathInContext(request);
        // This very path, or else its longest prefix.
        while (!known.contains(path) && path.indexOf('/') >= 0) {
            path = path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
        }
        PeerEndpoint endpoint = byPath.get(path);
        if (endpoint != null) {
            ask(endpoint, request, response, callback);
        } else if (known.contains(path)) {
            // To a peer a 404 is an answer: that lease, or that member, does not exist.
            PeerAnswers.write(PeerAnswer.text(UNAVAILABLE, "not served at the moment"), response, callback);
        } else {
            PeerAnswers.write(PeerAnswers.NOT_FOUND, response, callback);
        }
        return true;
    }

    private void ask(PeerEndpoint endpoint, Request request, Response response, Callback callback) {
        var reader = new RequestBody(request, endpoint.mostBodyBytes(), RequestMemory.FREE_BYTES);
        RequestMemory.Body held = memory.body(reader::lost);
        reader.read(held::hold, held::release, outcome -> {
            switch (outcome) {
                case Outcome.Whole(ByteBuffer body) -> answerOnce(endpoint, peerRequest(request, UnsafeByteOperations.unsafeWrap(body)),
                        answer -> PeerAnswers.write(answer, response, callback));
                case Outcome.TooLong() -> PeerAnswers.write(PeerAnswer.text(TOO_LARGE, "request body too large"), response, callback);
                case Outcome.NoMemory() -> PeerAnswers.write(PeerAnswers.TOO_MANY_REQUESTS, response, callback);
                case Outcome.Broken(_) -> PeerAnswers.write(PeerAnswer.text(BAD_REQUEST, "error reading body"), response, callback);
            }
        });
    }

    /** Sends the endpoint's first answer, or an error if it throws before it has answered. */
    private void answerOnce(PeerEndpoint endpoint, PeerRequest request, Consumer<PeerAnswer> send) {
        var answered = new AtomicBoolean();
        Consumer<PeerAnswer> once = answer -> {
            Objects.requireNonNull(answer, "the answer of a peer endpoint");
            if (answered.compareAndSet(false, true)) {
                send.accept(answer);
            } else {
                BundleFaults.report(BundleFaults.Kind.SECOND_ANSWER, endpoint, new IllegalStateException("a peer endpoint has answered a request twice"));
            }
        };
        try {
            endpoint.handle(request, Reply.of(once, refusal -> once.accept(PeerAnswer.text(UNAVAILABLE, refusal.text()))));
        } catch (RuntimeException | Error failure) {
            if (!BundleFaults.report(BundleFaults.Kind.EXCEPTION, endpoint, failure)) {
                pace.pass(System.nanoTime())
                        .ifPresent(leftOut -> LOG.warn("a peer endpoint has failed endpoint={} left-out={}", endpoint.getClass().getName(), leftOut, failure));
            }
            if (answered.compareAndSet(false, true)) {
                send.accept(PeerAnswer.text(INTERNAL_ERROR, "internal error"));
            }
        }
    }

    private static PeerRequest peerRequest(Request request, ByteString body) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (HttpField field : request.getHeaders()) {
            headers.putIfAbsent(field.getName(), field.getValue() == null ? "" : field.getValue());
        }
        String query = request.getHttpURI().getQuery();
        return new PeerRequest(request.getMethod(), Request.getPathInContext(request), query == null ? "" : query, headers, body);
    }
}
