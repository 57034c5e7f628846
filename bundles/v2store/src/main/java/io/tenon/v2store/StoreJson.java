package io.tenon.v2store;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.v2.V2Node;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Nodes in the JSON of the v2 store that etcd puts into snapshots. */
final class StoreJson {
    private static final String NO_TIME = "0001-01-01T00:00:00Z";
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final String MEMBERSHIP = "0";
    /** Two levels for each part of a path: more than members of etcd accept, and no more than the stack of a loop holds. */
    private static final int MAX_DEPTH = 100_000;

    private StoreJson() {
    }

    /** Which nodes are written. */
    enum Scope { EVERYTHING, SHORT_PATHS }

    static String write(StoreNode node, Scope scope) {
        StringBuilder out = new StringBuilder();
        append(out, node, scope);
        return out.toString();
    }

    private static void append(StringBuilder out, StoreNode node, Scope scope) {
        MemberJson.appendText(out.append("{\"Path\":"), node.path());
        out.append(",\"CreatedIndex\":").append(node.created).append(",\"ModifiedIndex\":").append(node.modified);
        MemberJson.appendText(out.append(",\"ExpireTime\":\"").append(time(node.expireNanos)).append("\",\"Value\":"), node.value);
        out.append(",\"Children\":");
        if (!node.isDirectory()) {
            out.append("null}");
            return;
        }
        out.append('{');
        List<StoreNode> children = node.children().stream().filter(child -> scope == Scope.EVERYTHING || !child.hasLongPath()).toList();
        for (int i = 0; i < children.size(); i++) {
            MemberJson.appendText(i == 0 ? out : out.append(','), children.get(i).name()).append(':');
            append(out, children.get(i), scope);
        }
        out.append("}}");
    }

    /** As Go writes it: without trailing zeros in the fraction of the second. */
    private static String time(long nanos) {
        if (nanos == StoreNode.NEVER) {
            return NO_TIME;
        }
        Instant at = Instant.ofEpochSecond(Math.floorDiv(nanos, SECOND_NANOS), Math.floorMod(nanos, SECOND_NANOS));
        String text = at.atOffset(ZoneOffset.UTC).toString();
        String seconds = text.length() == "2000-01-01T00:00Z".length() ? text.replace("Z", ":00Z") : text;
        return seconds.contains(".") ? seconds.replaceFirst("0+Z$", "Z") : seconds;
    }

    /**
     * Reads a store: every node but the root, directories before their nodes.
     *
     * @param members gets the nodes of the membership, {@code /0} among them
     * @return the store's index
     * @throws IllegalArgumentException if the text is no store
     */
    static long read(String json, Consumer<NodeRowCodec.Row> nodes, Consumer<NodeRowCodec.Row> members) {
        JsonObject store = parse(json);
        JsonObject root = store.has("Root") ? object(store.get("Root")) : new JsonObject();
        children(root).forEach((name, child) -> node(object(child), name.equals(MEMBERSHIP) ? members : nodes));
        return number(store, "CurrentIndex");
    }

    /** The names are keys of users, so their case matters and paths may be deep: {@code JsonFields} does not fit. */
    private static JsonObject parse(String json) {
        JsonReader reader = new JsonReader(new StringReader(json));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_DEPTH);
        try {
            JsonObject store = object(JsonParser.parseReader(reader));
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IOException("text follows the object");
            }
            return store;
        } catch (IOException | JsonParseException malformed) {
            throw new IllegalArgumentException("the v2 store is malformed JSON, or is nested too deeply", malformed);
        }
    }

    /** In the order of their names. */
    private static Map<String, JsonElement> children(JsonObject node) {
        return node.get("Children") instanceof JsonObject children ? new TreeMap<>(children.asMap()) : Map.of();
    }

    private static void node(JsonObject fields, Consumer<NodeRowCodec.Row> nodes) {
        V2Node.Kind kind = fields.get("Children") instanceof JsonObject ? V2Node.Kind.DIRECTORY : V2Node.Kind.FILE;
        String path = text(fields, "Path");
        StoreNode node = new StoreNode(NodePaths.name(path), kind, number(fields, "CreatedIndex"));
        node.modified = number(fields, "ModifiedIndex");
        node.expireNanos = nanos(text(fields, "ExpireTime"));
        node.value = text(fields, "Value");
        nodes.accept(new NodeRowCodec.Row(node, new NodeRowCodec.Directory.Path(NodePaths.parent(path))));
        children(fields).forEach((name, child) -> node(object(child), nodes));
    }

    private static JsonObject object(JsonElement value) {
        if (value instanceof JsonObject object) {
            return object;
        }
        throw new IllegalArgumentException("the v2 store or one of its nodes is no JSON object");
    }

    private static String text(JsonObject fields, String name) {
        if (fields.asMap().getOrDefault(name, new JsonPrimitive("")) instanceof JsonPrimitive value && value.isString()) {
            return value.getAsString();
        }
        throw new IllegalArgumentException(name + " is no text");
    }

    private static long number(JsonObject fields, String name) {
        if (fields.asMap().getOrDefault(name, new JsonPrimitive(0)) instanceof JsonPrimitive value && value.isNumber()) {
            return Long.parseUnsignedLong(value.getAsString());
        }
        throw new IllegalArgumentException(name + " is no number");
    }

    private static long nanos(String time) {
        if (time.isEmpty() || time.equals(NO_TIME)) {
            return StoreNode.NEVER;
        }
        try {
            Instant at = OffsetDateTime.parse(time).toInstant();
            return Math.addExact(Math.multiplyExact(at.getEpochSecond(), SECOND_NANOS), at.getNano());
        } catch (DateTimeParseException | ArithmeticException bad) {
            throw new IllegalArgumentException("\"" + time + "\" is no time of a node", bad);
        }
    }
}
