package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A path on the peer port at which a member tells something of its backup. It changes nothing. Thread-safe.
 *
 * @param answers gets the query of a request, and does not block
 */
record TextEndpoint(String path, Function<String, Optional<String>> answers) implements PeerEndpoint {
    private static final int OK = 200;
    private static final int NO_SUCH_METHOD = 405;
    private static final int UNAVAILABLE = 503;

    @Override
    public List<String> paths() {
        return List.of(path);
    }

    @Override
    public int mostBodyBytes() {
        return 0;
    }

    @Override
    public void handle(PeerRequest request, Reply<PeerAnswer> reply) {
        if (!request.method().equals("GET")) {
            reply.accept(PeerAnswer.text(NO_SUCH_METHOD, "Method Not Allowed"));
            return;
        }
        reply.accept(answers.apply(request.query()).map(text -> PeerAnswer.of(OK, "text/plain; charset=utf-8", ByteString.copyFromUtf8(text)))
                .orElseGet(() -> PeerAnswer.text(UNAVAILABLE, "the backup has no answer to this question")));
    }
}
