package __package__;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.spi.http.ClientKeys;
import io.tenon.spi.http.HttpApi;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;

/** The path {@code /api/__name__/a} is the key {@code /__name__/a}. Each call of {@code ClientKeys} has the permissions and limits of the client. */
@Component(immediate = true, property = "tenon.http.path=/api/__name__/*")
public final class RestApi implements HttpApi {
    private static final int MAX_LISTED_KEYS = 1_000;
    private static final Response DONE = new Response(204, Map.of(), ByteString.EMPTY);
    private static final Response NOT_FOUND = Response.text(404, "no such key\n");

    @Override
    public Response handle(Request request, ClientKeys keys) {
        if (!request.path().startsWith("/api/__name__/")) {
            return NOT_FOUND;
        }
        ByteString key = ByteString.copyFromUtf8(request.path().substring("/api".length()));
        return switch (request.method()) {
            case "GET" -> request.path().endsWith("/") ? list(key, keys) : get(key, keys);
            case "PUT" -> {
                keys.put(PutRequest.newBuilder().setKey(key).setValue(request.body()).build());
                yield DONE;
            }
            case "DELETE" -> keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build()).getDeleted() == 0 ? NOT_FOUND : DONE;
            default -> new Response(405, Map.of("Allow", "GET, PUT, DELETE"), ByteString.EMPTY);
        };
    }

    private static Response get(ByteString key, ClientKeys keys) {
        RangeResponse found = keys.range(RangeRequest.newBuilder().setKey(key).build());
        return found.getKvsCount() == 0 ? NOT_FOUND : new Response(200, Map.of(), found.getKvs(0).getValue());
    }

    /** The first keys with the prefix, a line each. A header has the number of all of them. */
    private static Response list(ByteString prefix, ClientKeys keys) {
        RangeResponse found = keys.range(RangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyPrefix.end(prefix)).setKeysOnly(true)
                .setLimit(MAX_LISTED_KEYS).build());
        String lines = found.getKvsList().stream().map(row -> row.getKey().substring(prefix.size()).toStringUtf8() + "\n").collect(Collectors.joining());
        return new Response(200, Map.of("Content-Type", "text/plain; charset=utf-8", "X-Total-Count", String.valueOf(found.getCount())),
                ByteString.copyFromUtf8(lines));
    }
}
