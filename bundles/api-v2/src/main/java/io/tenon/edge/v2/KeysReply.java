package io.tenon.edge.v2;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Result;
import io.tenon.http.HttpResponses;
import io.tenon.http.RequestExecutor;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * The answer to a request for keys.
 *
 * @param answersNode false for a client that does not want its own writes returned
 */
record KeysReply(NodeHeaders node, LargeAnswerLimiter limiter, RequestExecutor executor, Response response, Callback callback, boolean answersNode)
        implements Reply<V2Result> {
    static final int UNAUTHORIZED = 110;
    static final int ELECTION = 301;
    private static final String CREATE = "create";
    private static final String SET = "set";
    /** Actions whose result a client may not want back. */
    private static final Set<String> WRITES = Set.of(CREATE, SET, "update", "compareAndSwap");

    /** Answers with a result for which no memory is reserved yet. */
    @Override
    public void accept(V2Result result) {
        executor.execute(() -> {
            switch (result) {
                case V2Event event when LargeAnswerLimiter.sizeBytes(event) <= AnswerMemory.FREE_BYTES -> write(event, response, callback);
                case V2Event event -> limiter.take(LargeAnswerLimiter.sizeBytes(event), response, step(share -> accept(event, share)));
                case V2Error error -> fail(error);
                case V2LargeAnswer _ -> callback.failed(new IllegalStateException("a large answer has to be read again"));
            }
        });
    }

    /** Answers with an event, and releases its share when the answer has ended. */
    void accept(V2Event event, AnswerMemory.Share share) {
        Content.Sink touching = (last, piece, written) -> {
            share.touch();
            response.write(last, piece, written);
        };
        executor.execute(() -> write(event, touching, Callback.from(callback, share::release)));
    }

    @Override
    public void refuse(Refusal refusal) {
        executor.execute(() -> fail(errorOf(refusal)));
    }

    private void write(V2Event event, Content.Sink sink, Callback ending) {
        boolean created = event.action().equals(CREATE) || event.action().equals(SET) && event.previous().isEmpty();
        response.setStatus(created ? HttpStatus.CREATED_201 : HttpStatus.OK_200);
        if (answersNode || !WRITES.contains(event.action())) {
            beginAnswer(event.index());
            Instant now = Instant.now();
            new PieceWriter(new KeysJson(event, now), (last, piece, written) -> {
                if (!last && !response.isCommitted()) {
                    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, KeysJson.sizeBytes(event, now));
                }
                sink.write(last, piece, written);
            }, ending).iterate();
        } else {
            node.tellIndexes(response, event.index());
            HttpResponses.answer(response, HttpResponses.JSON, KeysJson.ofAction(event), ending);
        }
    }

    void fail(V2Error found) {
        // An internal error has no index of the tree.
        V2Error error = found.code() == V2Error.INTERNAL ? new V2Error(found.code(), found.cause(), 0) : found;
        response.setStatus(httpStatus(error));
        response.getHeaders().put("X-Etcd-Index", Long.toUnsignedString(error.index()));
        HttpResponses.answer(response, HttpResponses.JSON, KeysJson.of(error), callback);
    }

    /** Sets the headers of an answer whose text comes later. */
    void beginAnswer(long index) {
        node.tellIndexes(response, index);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, HttpResponses.JSON);
    }

    /** The client has left. */
    void abandon() {
        callback.failed(new CancellationException("the client has left"));
    }

    private static int httpStatus(V2Error error) {
        return switch (error.code()) {
            case V2Error.KEY_NOT_FOUND -> HttpStatus.NOT_FOUND_404;
            case V2Error.COMPARE_FAILED, V2Error.KEY_ALREADY_EXISTS -> HttpStatus.PRECONDITION_FAILED_412;
            case V2Error.NOT_A_FILE, V2Error.DIRECTORY_NOT_EMPTY -> HttpStatus.FORBIDDEN_403;
            case UNAUTHORIZED -> HttpStatus.UNAUTHORIZED_401;
            case V2Error.INTERNAL, ELECTION -> HttpStatus.INTERNAL_SERVER_ERROR_500;
            default -> HttpStatus.BAD_REQUEST_400;
        };
    }

    /** The error for a request that the node refused. */
    static V2Error errorOf(Refusal refusal) {
        return new V2Error(refusal.equals(Refusals.NO_LEADER) ? ELECTION : V2Error.INTERNAL, refusal.text(), 0);
    }
}
