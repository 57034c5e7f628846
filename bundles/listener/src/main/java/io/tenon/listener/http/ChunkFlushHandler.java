package io.tenon.listener.http;

import io.tenon.http.ChunkJoiner;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Frames chunked answers as etcd does. Each chunk ends at once: Jetty writes the end of a chunk together with the next one, which may come hours later.
 * Clients such as Python's deliver a chunk only when it has ended, so Patroni would not learn of a lost leader until something else happens. And a handler
 * may write one chunk in several pieces, by {@link ChunkJoiner}.
 */
final class ChunkFlushHandler extends Handler.Wrapper {

    ChunkFlushHandler(Handler next) {
        super(next);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        boolean chunks = request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1 && !HttpMethod.HEAD.is(request.getMethod())
                && request.getConnectionMetaData().getConnection().getEndPoint() instanceof NettyEndPoint;
        return super.handle(request, chunks ? new FramedResponse(request, response) : response, callback);
    }

    /** Owned by the thread that writes; a write begins only after the callback of the previous one. */
    private static final class FramedResponse extends Response.Wrapper implements ChunkJoiner {
        private final NettyEndPoint endPoint;
        private boolean chunked;
        /** The size of the chunk that several writes fill. */
        private long joinedBytes;
        /** The part of that chunk that is still to be written; 0 if each write is a chunk. */
        private long missingBytes;

        FramedResponse(Request request, Response response) {
            super(request, response);
            endPoint = (NettyEndPoint) request.getConnectionMetaData().getConnection().getEndPoint();
        }

        @Override
        public void joinNext(long sizeBytes) {
            joinedBytes = sizeBytes;
            missingBytes = sizeBytes;
        }

        @Override
        public void write(boolean last, ByteBuffer content, Callback callback) {
            if (!isCommitted() && !last && getStatus() != HttpStatus.SWITCHING_PROTOCOLS_101 && !getHeaders().contains(HttpHeader.CONTENT_LENGTH)) {
                // Otherwise Jetty decides on chunks, and does not tell how.
                getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
                chunked = true;
            }
            int sizeBytes = BufferUtil.length(content);
            if (missingBytes > 0 && (last || sizeBytes > missingBytes)) {
                callback.failed(new IllegalStateException("the open chunk lacks " + missingBytes + " bytes, but a write has " + sizeBytes + ", last=" + last));
            } else if (!chunked || last || sizeBytes == 0) {
                super.write(last, content, callback);
            } else if (missingBytes == 0) {
                super.write(false, content, endingChunk(callback));
            } else if (isCommitted()) {
                writeJoined(content, callback);
            } else {
                super.write(false, BufferUtil.EMPTY_BUFFER, Callback.from(() -> writeJoined(content, callback), callback::failed));
            }
        }

        private void writeJoined(ByteBuffer content, Callback callback) {
            if (missingBytes == joinedBytes) {
                endPoint.beginChunk(joinedBytes, content.remaining());
            } else {
                endPoint.continueChunk(content.remaining());
            }
            missingBytes -= content.remaining();
            super.write(false, content, missingBytes == 0 ? endingChunk(callback) : callback);
        }

        private Callback endingChunk(Callback callback) {
            return new Callback.Nested(callback) {
                @Override
                public void succeeded() {
                    endPoint.endChunk();
                    super.succeeded();
                }
            };
        }
    }
}
