package io.tenon.http;

import java.util.Optional;
import org.eclipse.jetty.server.Response;

/**
 * A response of HTTP/1.1 that can send several writes as one chunk. Jetty makes a chunk of each write, but clients of etcd parse each chunk by itself, and a
 * long message should not have to be in memory as a whole.
 */
public interface ChunkJoiner {

    /** The joiner of a response; empty if its protocol has no chunks. */
    static Optional<ChunkJoiner> of(Response response) {
        if (response instanceof ChunkJoiner joiner) {
            return Optional.of(joiner);
        }
        return response instanceof Response.Wrapper wrapper ? of(wrapper.getWrapped()) : Optional.empty();
    }

    /**
     * Makes one chunk of the next writes. They must have exactly this size together, and none of them may end the response. Called between writes, by the
     * thread that writes next.
     */
    void joinNext(long sizeBytes);
}
