package io.tenon.edge.v2;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.call.KeyAccess.Use;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree.Depth;
import io.tenon.api.v2.V2Watch;
import io.tenon.edge.v2.FormParameters.BadRequestException;
import io.tenon.wire.etcdserverpb.Request;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A request for keys with validated parameters. They are checked in etcd's order.
 *
 * @param logged      the entry for the log; a wait or a read of only this member is not logged
 * @param waits       true if it waits for a change
 * @param answersNode false if the client does not want its own writes returned
 */
record KeysRequest(Request logged, boolean waits, boolean answersNode) {
    /** The keys of clients have a name space of their own. */
    static final String SPACE = "/1";

    /**
     * Reads a request.
     *
     * @param path the rest after {@code /v2/keys}
     * @param now  start of the TTL of nodes
     */
    static KeysRequest read(String method, String path, FormParameters form, Instant now) throws BadRequestException {
        long previousIndex = form.number("prevIndex", BadRequestException.INDEX_NO_NUMBER);
        long waitIndex = form.number("waitIndex", BadRequestException.INDEX_NO_NUMBER);
        Request.Builder request = Request.newBuilder().setMethod(method).setPath(SPACE + path).setPrevIndex(previousIndex).setSince(waitIndex)
                .setRecursive(form.flag("recursive")).setSorted(form.flag("sorted"));
        boolean waits = form.flag("wait");
        request.setDir(form.flag("dir")).setQuorum(form.flag("quorum")).setStream(form.flag("stream"));
        if (waits && !method.equals("GET")) {
            throw new BadRequestException(BadRequestException.INVALID_FIELD, "\"wait\" can only be used with GET requests");
        }
        if (form.has("prevValue") && form.text("prevValue").isEmpty()) {
            throw new BadRequestException(BadRequestException.PREVIOUS_VALUE_REQUIRED, "\"prevValue\" cannot be empty");
        }
        boolean answersNode = !form.flag("noValueOnSuccess");
        if (!form.text("ttl").isEmpty()) {
            long seconds = form.number("ttl", BadRequestException.TTL_NO_NUMBER);
            request.setExpiration(nanos(now) + seconds * TimeUnit.SECONDS.toNanos(1));
        }
        if (form.has("prevExist")) {
            request.setPrevExist(form.flag("prevExist", new BadRequestException(BadRequestException.INVALID_FIELD, "invalid value for prevExist")));
        }
        readRefresh(form, request);
        request.setVal(form.text("value")).setPrevValue(form.text("prevValue"));
        return new KeysRequest(request.build(), waits, answersNode);
    }

    private static void readRefresh(FormParameters form, Request.Builder request) throws BadRequestException {
        if (!form.has("refresh")) {
            return;
        }
        boolean refresh = form.flag("refresh", new BadRequestException(BadRequestException.INVALID_FIELD, "invalid value for refresh"));
        if (refresh && !form.text("value").isEmpty()) {
            throw new BadRequestException(BadRequestException.REFRESH_WITH_VALUE, "A value was provided on a refresh");
        }
        if (refresh && form.text("ttl").isEmpty()) {
            throw new BadRequestException(BadRequestException.REFRESH_WITHOUT_TTL, "No TTL value set");
        }
        request.setRefresh(refresh);
    }

    private static long nanos(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }

    /** The key without the name space. */
    String key() {
        return logged.getPath().substring(SPACE.length());
    }

    /** True if the request reads this member's tree. */
    boolean isLocal() {
        return logged.getMethod().equals("GET") && !logged.getQuorum();
    }

    /** In the log, a quorum read has a method of its own. */
    Request forLog() {
        return logged.getMethod().equals("GET") ? logged.toBuilder().setMethod("QGET").build() : logged;
    }

    /** The request for the filters of calls. A recursive one names all paths that begin with its key, as the permissions of v2 do. */
    V2Call.Content content() {
        return switch (logged.getMethod()) {
            case "GET" -> waits ? content(Kind.WATCH, "v2 watch", Use.WATCH) : content(logged.getRecursive() ? Kind.LIST : Kind.GET, "v2 get", Use.READ);
            case "DELETE" -> content(Kind.WRITE, "v2 delete", Use.DELETE);
            case "POST" -> content(Kind.WRITE, "v2 create", Use.PUT);
            default -> content(Kind.WRITE, "v2 set", Use.PUT);
        };
    }

    private V2Call.Content content(Kind kind, String operation, Use use) {
        ByteString key = ByteString.copyFromUtf8(key());
        var access = use == Use.PUT ? new KeyAccess(use, key, ByteString.EMPTY, logged.getValBytes().size(), KeyAccess.Branch.ALWAYS)
                : KeyAccess.of(use, key, logged.getRecursive() ? KeyPrefix.end(key) : ByteString.EMPTY);
        return new V2Call.Content(kind, operation, List.of(access), "", logged.getSerializedSize());
    }

    /** The result for the filters of calls. The cause of an error is left out, because it may quote values. */
    CallOutcome outcome(V2Result result) {
        return switch (result) {
            case V2Event event -> CallOutcome.answered(0, LargeAnswerLimiter.encodedBytes(event.node()));
            case V2LargeAnswer large -> CallOutcome.answered(0, large.sizeBytes());
            case V2Error error when error.code() == V2Error.KEY_NOT_FOUND && logged.getMethod().equals("GET") -> CallOutcome.answered(0, 0);
            case V2Error error -> CallOutcome.refused(Refusal.of(StatusCode.FAILED_PRECONDITION, "v2 error " + error.code()));
        };
    }

    Depth depth() {
        return logged.getRecursive() ? Depth.EVERYTHING : Depth.CHILDREN;
    }

    V2Watch watch() {
        return new V2Watch(logged.getPath(), logged.getRecursive(), logged.getStream(), logged.getSince());
    }
}
