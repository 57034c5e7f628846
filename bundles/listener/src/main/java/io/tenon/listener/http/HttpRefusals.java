package io.tenon.listener.http;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.http.HttpResponses;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** The responses to refused requests of the paths that bundles add. */
final class HttpRefusals {
    /** etcd gives these errors a general code. The JSON gateway has to keep that, but a new API does not. */
    private static final Map<String, Integer> STATUS_BY_TEXT = Map.of(
            Refusals.USER_NAME_IS_EMPTY.text(), HttpStatus.UNAUTHORIZED_401,
            Refusals.REVISION_OF_AUTH_STORE_IS_OLD.text(), HttpStatus.UNAUTHORIZED_401,
            Refusals.REQUEST_IS_TOO_LARGE.text(), HttpStatus.PAYLOAD_TOO_LARGE_413,
            Refusals.TOO_MANY_REQUESTS.text(), HttpStatus.TOO_MANY_REQUESTS_429);

    private HttpRefusals() {
    }

    static void send(Refusal refusal, Response response, Callback callback) {
        HttpResponses.plain(response, status(refusal), refusal.text(), callback);
    }

    static int status(Refusal refusal) {
        return STATUS_BY_TEXT.getOrDefault(refusal.text(), statusOfCode(refusal));
    }

    private static int statusOfCode(Refusal refusal) {
        return switch (refusal.code()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpStatus.BAD_REQUEST_400;
            case UNAUTHENTICATED -> HttpStatus.UNAUTHORIZED_401;
            case PERMISSION_DENIED -> HttpStatus.FORBIDDEN_403;
            case NOT_FOUND -> HttpStatus.NOT_FOUND_404;
            case ALREADY_EXISTS, ABORTED -> HttpStatus.CONFLICT_409;
            case RESOURCE_EXHAUSTED -> HttpStatus.TOO_MANY_REQUESTS_429;
            case UNIMPLEMENTED -> HttpStatus.NOT_IMPLEMENTED_501;
            case UNAVAILABLE, CANCELLED -> HttpStatus.SERVICE_UNAVAILABLE_503;
            case DEADLINE_EXCEEDED -> HttpStatus.GATEWAY_TIMEOUT_504;
            case OK, UNKNOWN, INTERNAL, DATA_LOSS -> HttpStatus.INTERNAL_SERVER_ERROR_500;
        };
    }
}
