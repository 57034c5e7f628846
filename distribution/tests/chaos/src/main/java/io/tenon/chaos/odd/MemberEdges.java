package io.tenon.chaos.odd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.StoredRows;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Connections to the gRPC services and the JSON gateway of one member. Thread-safe. */
final class MemberEdges implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    /** For calls that may wait for other clients. */
    private static final Duration WAIT_TIMEOUT = Duration.ofMillis(50);
    private static final String ROOT_TOKEN = GeneratedRequest.Sender.ROOT.token();

    private final MemberProcess member;
    private final RawCalls calls;
    private final RawCalls waitingCalls;

    /**
     * The outcome of a request.
     *
     * @param code     of gRPC or HTTP
     * @param revision of the keyspace, or 0 if the answer does not tell it
     */
    record Answer(String code, String description, long revision) {
        static final String OK = Status.Code.OK.name();
        static final String TIMEOUT = Status.Code.DEADLINE_EXCEEDED.name();

        /** True if the client or the member has given up. */
        boolean timedOut() {
            return code.equals(TIMEOUT) || description.contains("request timed out");
        }
    }

    MemberEdges(MemberProcess member) {
        this.member = member;
        calls = new RawCalls(connect(member), CALL_TIMEOUT);
        waitingCalls = new RawCalls(connect(member), WAIT_TIMEOUT);
    }

    /** Answers are only handed to the waiting client, which needs no further thread. */
    private static ManagedChannel connect(MemberProcess member) {
        return NettyChannelBuilder.forTarget(member.endpoint()).usePlaintext().directExecutor().maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    MemberProcess process() {
        return member;
    }

    Answer send(GeneratedRequest request) {
        if (request.form().isJson()) {
            return post(request);
        }
        RpcMethod method = request.method();
        RawCalls.Reply reply = (method.mayWait() ? waitingCalls : calls).call(method.type(), method.fullName(), request.body().toByteArray(),
                request.sender().token());
        // The header is the first field of these answers, and the only one of a compaction's.
        boolean hasRevision = reply.isOk() && method.service().equals("KV") && !method.descriptor().isServerStreaming();
        return new Answer(reply.code().name(), reply.isOk() ? "" : String.valueOf(reply.status().getDescription()),
                hasRevision ? parse(reply, CompactionResponse.parser()).getHeader().getRevision() : 0);
    }

    private Answer post(GeneratedRequest request) {
        try {
            URI target = URI.create("http://" + member.endpoint() + request.method().path().orElseThrow());
            HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
            try {
                return exchange(connection, request);
            } catch (SocketTimeoutException late) {
                connection.disconnect();
                return new Answer(Answer.TIMEOUT, "", 0);
            } catch (IOException broken) {
                connection.disconnect();
                return new Answer(Status.Code.UNAVAILABLE.name(), broken.toString(), 0);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Answer exchange(HttpURLConnection connection, GeneratedRequest request) throws IOException {
        connection.setReadTimeout((int) (request.method().mayWait() ? WAIT_TIMEOUT : CALL_TIMEOUT).toMillis());
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        if (!request.sender().user().isEmpty()) {
            connection.setRequestProperty("Authorization", request.sender().token());
        }
        request.body().writeTo(connection.getOutputStream());
        int status = connection.getResponseCode();
        // The connection is used again only after the whole body was read.
        try (var body = status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
            if (body != null) {
                body.readAllBytes();
            }
        }
        return new Answer(status == HttpURLConnection.HTTP_OK ? Answer.OK : "HTTP " + status, "", 0);
    }

    /** Sends a request as root, which may be refused. */
    RawCalls.Reply attempt(String method, Message request) {
        return calls.call(method, request, ROOT_TOKEN);
    }

    /**
     * Sends a request as root, and returns the parsed answer.
     *
     * @throws io.grpc.StatusRuntimeException it was refused
     */
    <A> A ask(String method, Message request, Parser<A> parser) {
        RawCalls.Reply reply = attempt(method, request);
        if (!reply.isOk()) {
            throw reply.status().withDescription(method + " at " + this + ": " + reply.verdict()).asRuntimeException();
        }
        return parse(reply, parser);
    }

    /** As {@link #ask}, and returns the revision in the answer's header. */
    long tell(String method, Message request) {
        return ask(method, request, CompactionResponse.parser()).getHeader().getRevision();
    }

    private <A> A parse(RawCalls.Reply reply, Parser<A> parser) {
        try {
            return parser.parseFrom(reply.first());
        } catch (InvalidProtocolBufferException unreadable) {
            throw Status.DATA_LOSS.withDescription("an answer of " + this + " cannot be read: " + unreadable.getMessage()).asRuntimeException();
        }
    }

    /** As {@link StoredRows#of}. */
    List<String> rows(Set<String> buckets) {
        return StoredRows.of(calls, ROOT_TOKEN, buckets);
    }

    @Override
    public String toString() {
        return member.name() + " (" + member.kind().name().toLowerCase(Locale.ROOT) + ")";
    }

    @Override
    public void close() {
        calls.close();
        waitingCalls.close();
    }
}
