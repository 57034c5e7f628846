package io.tenon.console.http;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import java.util.Set;
import org.eclipse.jetty.http.HttpStatus;

/** A request is refused. The page shows the message. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Set<Refusal> UNCONFIRMED = Set.of(Refusals.NO_LEADER, Refusals.REQUEST_TIMED_OUT,
            Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_PREVIOUS_LEADER_FAILURE, Refusals.REQUEST_TIMED_OUT_POSSIBLY_DUE_TO_CONNECTION_LOST);

    private final int status;

    /** @param status of HTTP */
    public ApiException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** The request is wrong: status 400. */
    public static ApiException badRequest(String message) {
        return new ApiException(HttpStatus.BAD_REQUEST_400, message);
    }

    /** The request cannot be served now: status 503. */
    public static ApiException unavailable(String message) {
        return new ApiException(HttpStatus.SERVICE_UNAVAILABLE_503, message);
    }

    /** A refusal of the node, with etcd's text. */
    static ApiException of(Refusal refusal) {
        if (refusal.code() == StatusCode.DEADLINE_EXCEEDED || UNCONFIRMED.contains(refusal)) {
            return unavailable("The cluster has not confirmed the request, perhaps because it has no quorum: see the page Cluster. "
                    + "A change may still be applied later. (" + refusal.text() + ")");
        }
        return new ApiException(switch (refusal.code()) {
            case UNAUTHENTICATED -> HttpStatus.UNAUTHORIZED_401;
            case PERMISSION_DENIED -> HttpStatus.FORBIDDEN_403;
            case NOT_FOUND -> HttpStatus.NOT_FOUND_404;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpStatus.BAD_REQUEST_400;
            case FAILED_PRECONDITION, ALREADY_EXISTS, ABORTED -> HttpStatus.UNPROCESSABLE_ENTITY_422;
            case UNIMPLEMENTED -> HttpStatus.NOT_IMPLEMENTED_501;
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> HttpStatus.SERVICE_UNAVAILABLE_503;
        }, refusal.text());
    }

    /** This error for the filters of calls. */
    Refusal asRefusal() {
        return Refusal.of(switch (status) {
            case HttpStatus.UNAUTHORIZED_401 -> StatusCode.UNAUTHENTICATED;
            case HttpStatus.FORBIDDEN_403 -> StatusCode.PERMISSION_DENIED;
            case HttpStatus.NOT_FOUND_404 -> StatusCode.NOT_FOUND;
            case HttpStatus.CONFLICT_409, HttpStatus.UNPROCESSABLE_ENTITY_422 -> StatusCode.FAILED_PRECONDITION;
            case HttpStatus.SERVICE_UNAVAILABLE_503 -> StatusCode.UNAVAILABLE;
            default -> HttpStatus.isClientError(status) ? StatusCode.INVALID_ARGUMENT : StatusCode.INTERNAL;
        }, String.valueOf(getMessage()));
    }

    public int status() {
        return status;
    }
}
