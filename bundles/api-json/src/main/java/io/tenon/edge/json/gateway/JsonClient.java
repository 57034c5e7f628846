package io.tenon.edge.json.gateway;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.tenon.edge.json.gateway.JsonClient.ResponseSink;
import io.tenon.edge.json.proto.JsonBuffer;
import io.tenon.grpc.call.CallOrigin;
import io.tenon.http.ChunkJoiner;
import io.tenon.http.RequestExecutor;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * The client of a call.
 *
 * @param requests   reads its requests
 * @param responseSink     writes its answer
 * @param threads    read and write JSON
 * @param connection carried by a Netty channel of the client port
 */
record JsonClient(RequestSource requests, ResponseSink responseSink, RequestExecutor threads, EndPoint connection) {

    static JsonClient of(Request request, RequestSource requests, ResponseSink responseSink) {
        return new JsonClient(requests, responseSink, RequestExecutor.of(request), request.getConnectionMetaData().getConnection().getEndPoint());
    }

    /** Closes the connection of a request. */
    static Runnable abort(Request request) {
        return request.getConnectionMetaData().getConnection().getEndPoint()::close;
    }

    Channel channel() {
        return (Channel) connection.getTransport();
    }

    /** The connection as the client port has described it; no header has a part in it. */
    CallOrigin origin(OptionalLong deadlineNanos) {
        return CallOrigin.of(channel()).forCall(CallOrigin.Protocol.JSON, deadlineNanos);
    }

    /** The event loop of the connection, which is the call's. */
    RequestExecutor loop() {
        return new RequestExecutor(channel().eventLoop());
    }

    /** The source of a call's requests. */
    interface RequestSource {

        /** The result of reading on. */
        sealed interface Next {
            record Message(byte[] encoded) implements Next {
            }

            /** The client has ended its requests. */
            record End() implements Next {
            }

            /** The client sent a malformed request. */
            record Refused(Status status) implements Next {
            }

            /** The client has left. */
            record Gone() implements Next {
            }
        }

        /** Reads the next request. The consumer is called once, on any thread, perhaps before this returns. Must not be called again before that. */
        void next(Consumer<Next> taker);

        /** Stops reading. Idempotent. */
        void close();
    }

    /** Writes the JSON of an answer. One call at a time; the next may follow when the callback of the last has completed. */
    interface ResponseSink {

        /** The position of the text in its message: more follows, or it is the end. */
        enum Place { INSIDE, LAST }

        /** The separator after each message of a stream. */
        String messageEnd();

        /**
         * Announces the size of the next message, so that it becomes one chunk or frame.
         *
         * @return false if that needs the whole message in one write
         */
        boolean joinNext(long sizeBytes);

        /** Writes a part of a message. */
        void write(JsonBuffer text, Place place, Callback written);

        /** Writes the rest and ends the answer. */
        void end(JsonBuffer rest, Callback written);

        /** Answers only with an error. */
        void refuse(int httpStatus, JsonBuffer error, Callback written);

        /** Closes the connection: a write in progress fails at once. Thread-safe. */
        void abort(Throwable cause);

        /** The answer was written completely. */
        void succeeded();

        /** Aborts the answer, so that the client sees that it is incomplete. */
        void failed(Throwable cause);
    }

    /** Writes to an HTTP response; a stream has one line per message, which over HTTP/1.1 is one chunk. */
    record HttpResponseSink(Response response, Callback callback) implements ResponseSink {

        @Override
        public String messageEnd() {
            return "\n";
        }

        @Override
        public boolean joinNext(long sizeBytes) {
            ChunkJoiner.of(response).ifPresent(joiner -> joiner.joinNext(sizeBytes));
            return true;
        }

        @Override
        public void write(JsonBuffer text, Place place, Callback written) {
            begin();
            response.write(false, text.bytes(), written);
        }

        @Override
        public void end(JsonBuffer rest, Callback written) {
            begin();
            response.write(true, rest.bytes(), written);
        }

        private void begin() {
            if (!response.isCommitted()) {
                response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
                response.getHeaders().put("Grpc-Metadata-Content-Type", "application/grpc");
            }
        }

        @Override
        public void refuse(int httpStatus, JsonBuffer error, Callback written) {
            response.setStatus(httpStatus);
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
            response.write(true, error.bytes(), written);
        }

        @Override
        public void abort(Throwable cause) {
            response.getRequest().getConnectionMetaData().getConnection().getEndPoint().close(cause);
        }

        @Override
        public void succeeded() {
            callback.succeeded();
        }

        @Override
        public void failed(Throwable cause) {
            callback.failed(cause);
        }
    }
}
