package io.tenon.edge.v2;

import io.tenon.api.cluster.MemberJson;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import io.tenon.edge.v2.FormParameters.BadRequestException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;

/** Encodes nodes and errors as JSON, exactly like etcd. An event is encoded piece by piece, so its text is never in memory at once. Not thread-safe. */
final class KeysJson implements Iterator<ByteBuffer> {
    /** A piece ends soon after this length. */
    static final int PIECE_CHARS = 8 << 10;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int MOST_DIGITS = 9;
    /** Fractions of a second have no trailing zeros. */
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendPattern("yyyy-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, MOST_DIGITS, true).appendLiteral('Z').toFormatter().withZone(ZoneOffset.UTC);
    private static final Map<Integer, String> MESSAGES = Map.ofEntries(
            Map.entry(V2Error.KEY_NOT_FOUND, "Key not found"),
            Map.entry(V2Error.COMPARE_FAILED, "Compare failed"),
            Map.entry(V2Error.NOT_A_FILE, "Not a file"),
            Map.entry(V2Error.NOT_A_DIRECTORY, "Not a directory"),
            Map.entry(V2Error.KEY_ALREADY_EXISTS, "Key already exists"),
            Map.entry(V2Error.ROOT_IS_READ_ONLY, "Root is read only"),
            Map.entry(V2Error.DIRECTORY_NOT_EMPTY, "Directory not empty"),
            Map.entry(KeysReply.UNAUTHORIZED, "The request requires user authentication"),
            Map.entry(BadRequestException.PREVIOUS_VALUE_REQUIRED, "PrevValue is Required in POST form"),
            Map.entry(BadRequestException.TTL_NO_NUMBER, "The given TTL in POST form is not a number"),
            Map.entry(BadRequestException.INDEX_NO_NUMBER, "The given index in POST form is not a number"),
            Map.entry(BadRequestException.INVALID_FIELD, "Invalid field"),
            Map.entry(BadRequestException.INVALID_FORM, "Invalid POST form"),
            Map.entry(BadRequestException.REFRESH_WITH_VALUE, "Value provided on refresh"),
            Map.entry(BadRequestException.REFRESH_WITHOUT_TTL, "A TTL must be provided on refresh"),
            Map.entry(V2Error.INTERNAL, "Raft Internal Error"),
            Map.entry(KeysReply.ELECTION, "During Leader Election"),
            Map.entry(V2Error.HISTORY_CLEARED, "The event in requested index is outdated and cleared"));

    private final long nowNanos;
    private final StringBuilder out = new StringBuilder();
    /** The steps that remain, the next one first. There are a few for each level of directories. */
    private final Deque<Runnable> steps = new ArrayDeque<>();
    /** True if the current node has a field already. */
    private boolean hasField;

    /** @param now start of the remaining time of nodes that expire */
    KeysJson(V2Event event, Instant now) {
        nowNanos = now.getEpochSecond() * SECOND_NANOS + now.getNano();
        out.append("{\"action\":\"").append(event.action()).append("\",\"node\":");
        steps.add(() -> append(event.node()));
        event.previous().ifPresent(node -> steps.add(() -> {
            out.append(",\"prevNode\":");
            append(node);
        }));
        steps.add(() -> out.append("}\n"));
    }

    @Override
    public boolean hasNext() {
        return !steps.isEmpty();
    }

    @Override
    public ByteBuffer next() {
        do {
            steps.pop().run();
        } while (hasNext() && out.length() < PIECE_CHARS);
        ByteBuffer piece = ByteBuffer.wrap(out.toString().getBytes(StandardCharsets.UTF_8));
        out.setLength(0);
        return piece;
    }

    /** The size of all pieces. It encodes the event, but keeps no piece. */
    static long sizeBytes(V2Event event, Instant now) {
        long bytes = 0;
        for (KeysJson json = new KeysJson(event, now); json.hasNext(); ) {
            bytes += json.next().remaining();
        }
        return bytes;
    }

    /** For clients that do not want their own writes returned. */
    static String ofAction(V2Event event) {
        return "{\"action\":\"" + event.action() + "\"}\n";
    }

    static String of(V2Error error) {
        StringBuilder out = new StringBuilder("{\"errorCode\":").append(error.code()).append(",\"message\":\"").append(MESSAGES.get(error.code())).append('"');
        String cause = outside(error.cause());
        if (!cause.isEmpty()) {
            MemberJson.appendText(out.append(",\"cause\":"), cause);
        }
        return out.append(",\"index\":").append(error.index()).append("}\n").toString();
    }

    /** Each field but the first begins with a comma, because the text before it may have been sent. */
    private void append(V2Node node) {
        out.append('{');
        steps.push(() -> {
            number("modifiedIndex", node.modifiedIndex());
            number("createdIndex", node.createdIndex());
            out.append('}');
        });
        if (!node.nodes().isEmpty()) {
            steps.push(() -> {
                field("nodes").append('[');
                appendNext(node.nodes().iterator());
            });
        }
        steps.push(() -> {
            if (node.kind() == V2Node.Kind.DIRECTORY) {
                field("dir").append("true");
            }
            node.expirationNanos().ifPresent(this::appendTime);
        });
        node.value().ifPresent(value -> steps.push(() -> text("value", value)));
        hasField = false;
        String key = outside(node.key());
        if (!key.isEmpty()) {
            text("key", key);
        }
    }

    private void appendNext(Iterator<V2Node> nodes) {
        steps.push(() -> {
            hasField = true;
            out.append(nodes.hasNext() ? ',' : ']');
            if (nodes.hasNext()) {
                appendNext(nodes);
            }
        });
        append(nodes.next());
    }

    private StringBuilder field(String name) {
        out.append(hasField ? ",\"" : "\"").append(name).append("\":");
        hasField = true;
        return out;
    }

    private void text(String name, String text) {
        field(name).append('"');
        appendText(text, 0);
    }

    private void appendText(String text, int from) {
        int next = JsonStrings.GO.appendPart(out, text, from, PIECE_CHARS);
        if (next < text.length()) {
            steps.push(() -> appendText(text, next));
        } else {
            out.append('"');
        }
    }

    private void appendTime(long nanos) {
        field("expiration").append('"');
        TIME.formatTo(Instant.ofEpochSecond(Math.floorDiv(nanos, SECOND_NANOS), Math.floorMod(nanos, SECOND_NANOS)), out);
        out.append('"');
        long leftNanos = nanos - nowNanos;
        number("ttl", leftNanos / SECOND_NANOS + (leftNanos % SECOND_NANOS > 0 ? 1 : 0));
    }

    /** Leaves out a field that is 0. */
    private void number(String name, long value) {
        if (value != 0) {
            field(name).append(value);
        }
    }

    /** Removes the name space, which clients do not see. */
    private static String outside(String path) {
        return path.startsWith(KeysRequest.SPACE) ? path.substring(KeysRequest.SPACE.length()) : path;
    }
}
