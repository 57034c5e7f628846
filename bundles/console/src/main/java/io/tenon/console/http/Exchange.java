package io.tenon.console.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.text.Durations;
import io.tenon.commands.KeyText;
import io.tenon.commands.Times;
import io.tenon.http.HttpResponses;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/** One request to the API, and its answer. Owned by the thread of the request; reading and sending block. */
public final class Exchange implements AutoCloseable {
    /** A body up to this size is received before the request gets a thread. Callers without a login must not be allowed a larger one. */
    public static final int MAX_SMALL_BODY_BYTES = 4096;
    /** Bytes in an answer are keys, and times are milliseconds since 1970. */
    private static final Gson GSON = new GsonBuilder().serializeNulls()
            .registerTypeHierarchyAdapter(ByteString.class, (JsonSerializer<ByteString>) (key, _, _) -> new JsonPrimitive(KeyText.of(key)))
            .registerTypeAdapter(Instant.class, (JsonSerializer<Instant>) (time, _, _) -> new JsonPrimitive(time.toEpochMilli()))
            .registerTypeHierarchyAdapter(Enum.class, (JsonSerializer<Enum<?>>) (constant, _, _) ->
                    new JsonPrimitive(constant.name().toLowerCase(Locale.ROOT).replace('_', ' ')))
            .registerTypeAdapter(Optional.class, (JsonSerializer<Optional<?>>) (value, _, context) -> value.map(context::serialize).orElse(JsonNull.INSTANCE))
            .create();

    private final Request request;
    private final Response response;
    private final ConsolePort.Rules rules;
    private final PortLimits limits;
    /** Give back the memory and the shares that this request holds. */
    private final List<Runnable> releases = new ArrayList<>();
    private final Optional<ByteBuffer> smallBody;
    private final ConsoleCall call;
    private boolean writeFailed;

    Exchange(Request request, Response response, ConsolePort.Rules rules, PortLimits limits) {
        this.request = request;
        this.response = response;
        this.rules = rules;
        this.limits = limits;
        call = new ConsoleCall(rules.calls());
        smallBody = bodyBytes() > 0 && bodyBytes() <= MAX_SMALL_BODY_BYTES ? Optional.of(ByteBuffer.allocate((int) bodyBytes())) : Optional.empty();
    }

    /**
     * Waits for a small body without a thread, so that slow senders cannot take all threads of the port.
     *
     * @param received runs on a thread that may block; at once if the body is absent or large
     */
    void receiveSmallBody(Runnable received, Consumer<Throwable> failed) {
        while (smallBody.isPresent() && smallBody.get().hasRemaining()) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(() -> receiveSmallBody(received, failed));
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                failed.accept(chunk.getFailure());
                return;
            }
            smallBody.get().put(chunk.getByteBuffer());
            chunk.release();
        }
        received.run();
    }

    /** Describes the request for the filters of calls. This precedes the check of rights, so that they also see a denial. */
    void describe(Route route) throws InterruptedException {
        call.describe(route, this, (InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress());
        if (route.right() != Route.Right.ANYONE) {
            call.identify(caller().name());
        }
    }

    public ConsoleCall call() {
        return call;
    }

    /** Takes the caller's share of the port's threads, until this request ends. The caller has this right. */
    void begin(Route.Right right) throws InterruptedException {
        releases.add(right == Route.Right.ANYONE ? limits.beginAnonymousRequest() : limits.beginRequest(caller().limitedUser()));
        releases.add(limits.protect(request.getConnectionMetaData().getConnection()));
    }

    /** Takes one of the caller's watches on this port, until this request ends. */
    public void beginWatch() throws InterruptedException {
        releases.add(limits.beginWatch(caller().limitedUser()));
    }

    public Caller caller() {
        return rules.callers().apply(token());
    }

    /** As the request has it; empty if it has none. */
    public String token() {
        return Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION)).orElse("").replaceFirst("^Bearer ?", "");
    }

    public boolean isReadOnly() {
        return rules.mode() == ConsolePort.Mode.READ_ONLY;
    }

    /** The last part of the path. */
    public String name() {
        String path = request.getHttpURI().getPath();
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** All parameters of the query. */
    public Map<String, String> query() {
        Map<String, String> all = new HashMap<>();
        Request.extractQueryParameters(request).forEach(field -> all.put(field.getName(), Optional.ofNullable(field.getValue()).orElse("")));
        return all;
    }

    /** A parameter of the query; empty if it is missing. */
    public String text(String name) {
        return query().getOrDefault(name, "");
    }

    /** A parameter in the form of {@link KeyText}. */
    public ByteString key(String name) {
        return KeyText.parse(text(name));
    }

    /** The keys from the parameter {@code start} up to {@code end}, or else those with the parameter {@code prefix}. */
    public KeyRange range() {
        return text("start").isEmpty() ? KeyRange.ofPrefix(key("prefix")) : new KeyRange(key("start"), key("end"));
    }

    /** A parameter that must be there. */
    public long number(String name) {
        String text = text(name);
        if (!text.matches("[0-9]{1,18}")) {
            throw ApiException.badRequest("the parameter " + name + " must be a number, not \"" + text + "\"");
        }
        return Long.parseLong(text);
    }

    public long number(String name, long otherwise) {
        return text(name).isEmpty() ? otherwise : number(name);
    }

    /** A parameter that is a duration of docs/reference/units.md, or a plain number of seconds. */
    public Duration duration(String name, Duration otherwise) {
        String text = text(name);
        return text.isEmpty() ? otherwise : Durations.parse(text.matches("[0-9]+") ? text + "s" : text).filter(duration -> !duration.isNegative())
                .orElseThrow(() -> ApiException.badRequest("the parameter " + name + " must be a duration such as 30s, not \"" + text + "\""
                        + Durations.advice(text)));
    }

    /** A parameter that is a time of docs/reference/units.md, or any plain number of milliseconds since 1970. */
    public Instant time(String name, Instant otherwise) {
        String text = text(name);
        if (text.matches("[0-9]{1,18}")) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        return text.isEmpty() ? otherwise : Times.parse(text, ZonedDateTime.now(ZoneId.systemDefault()))
                .orElseThrow(() -> ApiException.badRequest("the parameter " + name + " must be a time such as 10m or 02:55, not \"" + text + "\""
                        + Durations.advice(text)));
    }

    /**
     * The body, whose length must be announced.
     *
     * @param limit names the limit, for the refusal of a longer body
     */
    public InputStream body(long mostBytes, String limit) {
        if (request.getLength() < 0 && request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING)) {
            throw new ApiException(HttpStatus.LENGTH_REQUIRED_411, "the request needs the header Content-Length");
        }
        if (request.getLength() > mostBytes) {
            throw new ApiException(HttpStatus.PAYLOAD_TOO_LARGE_413,
                    String.format(Locale.ROOT, "%,d bytes are too many: %s is %,d", request.getLength(), limit, mostBytes));
        }
        return smallBody.isPresent() ? new ByteArrayInputStream(smallBody.get().array()) : new BodyStream(Content.Source.asInputStream(request));
    }

    /** A body that stalls or ends early is an error of the client. Other I/O errors of a route are errors of the node, and are logged. */
    private static final class BodyStream extends InputStream {
        private final InputStream source;

        BodyStream(InputStream source) {
            this.source = source;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            try {
                return source.read(into, offset, length);
            } catch (IOException incomplete) {
                throw ApiException.badRequest("the body of the request did not arrive completely: " + incomplete.getMessage());
            }
        }

        @Override
        public void close() throws IOException {
            source.close();
        }
    }

    /** The announced length of the body. */
    public long bodyBytes() {
        return Math.max(0, request.getLength());
    }

    /** Takes a share of the memory that all requests to the node have, until this one ends. */
    public void hold(long bytes) {
        if (bytes > RequestMemory.FREE_BYTES) {
            releases.add(rules.memory().hold(bytes, () -> Thread.startVirtualThread(this::disconnect)).orElseThrow(
                    () -> new ApiException(HttpStatus.SERVICE_UNAVAILABLE_503, "the node has no memory for another large request now; try again")));
        }
    }

    private void disconnect() {
        request.getConnectionMetaData().getConnection().getEndPoint().close();
    }

    public void sendJson(Object answer) throws IOException {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, HttpResponses.JSON);
        byte[] json = GSON.toJson(answer).getBytes(StandardCharsets.UTF_8);
        call.answer(json.length);
        write(true, ByteBuffer.wrap(json));
    }

    /** Sends one more line of an answer that has a JSON value in each line. */
    public void sendLine(Object line) throws IOException {
        if (!response.isCommitted()) {
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/x-ndjson");
        }
        byte[] json = (GSON.toJson(line) + "\n").getBytes(StandardCharsets.UTF_8);
        call.countLine(json.length);
        write(false, ByteBuffer.wrap(json));
    }

    public void sendBytes(ByteString bytes) throws IOException {
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/octet-stream").put(HttpHeader.CONTENT_LENGTH, bytes.size());
        call.answer(bytes.size());
        // In pieces: the JDK copies all that is written at once to memory outside of the heap.
        for (int at = 0; at < bytes.size(); at += RequestMemory.FREE_BYTES) {
            write(false, bytes.substring(at, Math.min(bytes.size(), at + RequestMemory.FREE_BYTES)).asReadOnlyByteBuffer());
        }
    }

    private void write(boolean last, ByteBuffer bytes) throws IOException {
        try {
            Content.Sink.write(response, last, bytes);
        } catch (IOException disconnected) {
            writeFailed = true;
            throw disconnected;
        }
    }

    /** Whether a part of the answer could not be sent, because the connection has ended. */
    boolean isDisconnected() {
        return writeFailed;
    }

    /** As the whole answer, or as the last line of one that has begun. */
    void sendError(ApiException refusal) throws IOException {
        Map<String, Object> error = Map.of("error", String.valueOf(refusal.getMessage()), "status", refusal.status());
        if (response.isCommitted()) {
            sendLine(error);
        } else {
            response.setStatus(refusal.status());
            sendJson(error);
        }
    }

    @Override
    public void close() {
        // A call that is still open was left by an Error.
        call.refuse(Refusal.unknown("internal error"));
        releases.forEach(Runnable::run);
    }
}
