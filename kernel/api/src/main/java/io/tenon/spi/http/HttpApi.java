package io.tenon.spi.http;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An HTTP API on the client port, which uses keys with the permissions of its client (ADR 90). Registered as a service with the property
 * {@code tenon.http.path}: an exact path, or a prefix that ends in a slash and a star. The bundle needs neither Jetty nor a reference to a service.
 *
 * {@snippet :
 * public Response handle(Request request, ClientKeys keys) {
 *     RangeResponse found = keys.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(request.path())).build());
 *     return found.getKvsCount() == 0 ? Response.text(404, "no such key") : Response.text(200, found.getKvs(0).getValue().toStringUtf8());
 * }
 * }
 */
@ConsumerType
public interface HttpApi {

    /**
     * Answers one request. Each request has its own virtual thread, which may block, and is interrupted when the client leaves or the bundle stops.
     * While authentication is on, anonymous requests arrive here only if the service has the property {@code tenon.public=true}. Each call of {@code keys}
     * checks the client's permissions.
     *
     * <p>A {@link io.tenon.api.RefusedException} becomes a response with its text and the fitting status, such as 400, 401, 403 or 429. Any other exception
     * becomes the status 500, and the log names the bundle.
     *
     * <p>A client logs in with its certificate, or sends a token of {@code /v3/auth/authenticate} in the header {@code Authorization}. A web page of another
     * site can use the browser's certificate only if {@code --cors} names its origin; a star is not enough.
     *
     * <p>With 1,024 open requests for one path, the next gets the status 429. A request that still blocks its thread after 60 s, outside a call of
     * {@code keys}, is reported as a fault of the bundle, and goes on.
     */
    Response handle(Request request, ClientKeys keys) throws IOException, InterruptedException;

    /**
     * A request that has arrived completely.
     *
     * @param method  such as {@code GET}
     * @param path    the whole path, decoded, without the query
     * @param query   the first value of each parameter, decoded
     * @param headers the first value of each header, by its name in lower case
     * @param body    at most {@code --max-request-bytes}; a longer request gets the status 413 and does not arrive here
     */
    record Request(String method, String path, Map<String, String> query, Map<String, String> headers, ByteString body) {
    }

    /**
     * A whole response.
     *
     * @param headers without a {@code Content-Type}, the type is {@code application/octet-stream}
     */
    record Response(int status, Map<String, String> headers, ByteString body) {

        /** A response of plain text in UTF-8. */
        public static Response text(int status, String text) {
            return new Response(status, Map.of("Content-Type", "text/plain; charset=utf-8"), ByteString.copyFromUtf8(text));
        }
    }
}
