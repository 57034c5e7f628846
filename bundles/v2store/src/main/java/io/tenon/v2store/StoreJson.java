package io.tenon.v2store;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import io.tenon.api.text.JsonStrings;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Sizes;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Nodes in the JSON of the v2 store that etcd puts into snapshots. */
final class StoreJson {
    private static final String NO_TIME = "0001-01-01T00:00:00Z";
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final String MEMBERSHIP = "0";
    private static final String INDEX = "CurrentIndex";
    private static final String MALFORMED = "the v2 store is malformed JSON, or is nested too deeply";
    /** Two levels for each part of a path: more than members of etcd accept, and no more than the stack of a loop holds. */
    private static final int MAX_DEPTH = 100_000;
    private static final int CHUNK_CHARS = 32 << 10;

    private StoreJson() {
    }

    /** Which nodes are written. */
    enum Scope { EVERYTHING, SHORT_PATHS }

    /** The text is encoded in chunks while it is written, so it is in memory only once. */
    static ByteString write(StoreNode node, Scope scope) {
        ChunkWriter writer = new ChunkWriter(scope);
        writer.append(node);
        writer.endChunk();
        return ByteString.copyFrom(writer.chunks);
    }

    /** An upper bound for the text of a node in its directory, without its children. */
    static long sizeBytes(StoreNode node) {
        return V2Sizes.FIELDS_BYTES + JsonStrings.GO.sizeBytes(node.name()) + node.escapedPathBytes() + JsonStrings.GO.sizeBytes(node.value);
    }

    private static final class ChunkWriter {
        private final List<ByteString> chunks = new ArrayList<>();
        private final StringBuilder out = new StringBuilder();
        private final Scope scope;

        ChunkWriter(Scope scope) {
            this.scope = scope;
        }

        void append(StoreNode node) {
            out.append("{\"Path\":");
            appendText(node.path());
            out.append(",\"CreatedIndex\":").append(node.created).append(",\"ModifiedIndex\":").append(node.modified);
            out.append(",\"ExpireTime\":\"").append(time(node.expireNanos)).append("\",\"Value\":");
            appendText(node.value);
            out.append(",\"Children\":");
            if (!node.isDirectory()) {
                out.append("null}");
                return;
            }
            out.append('{');
            String separator = "";
            for (StoreNode child : node.children()) {
                if (scope == Scope.EVERYTHING || !child.hasLongPath()) {
                    out.append(separator);
                    appendText(child.name());
                    out.append(':');
                    append(child);
                    separator = ",";
                }
            }
            out.append("}}");
        }

        private void appendText(String text) {
            int at = JsonStrings.GO.appendPart(out.append('"'), text, 0, CHUNK_CHARS);
            while (at < text.length()) {
                endChunk();
                at = JsonStrings.GO.appendPart(out, text, at, CHUNK_CHARS);
            }
            out.append('"');
        }

        void endChunk() {
            chunks.add(ByteString.copyFromUtf8(out.toString()));
            out.setLength(0);
        }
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
     * @throws IllegalArgumentException if the text is no store
     */
    static void read(ByteString json, Consumer<NodeRowCodec.Row> nodes, Consumer<NodeRowCodec.Row> members) {
        JsonObject store = parse(json);
        JsonObject root = store.has("Root") ? object(store.get("Root")) : new JsonObject();
        children(root).forEach((name, child) -> node(object(child), name.equals(MEMBERSHIP) ? members : nodes));
    }

    /**
     * Reads only the index of a store, and keeps none of its text.
     *
     * @throws IllegalArgumentException if the text is no store
     */
    static long readIndex(ByteString json) {
        JsonObject store = new JsonObject();
        try (JsonReader reader = reader(json)) {
            reader.beginObject();
            while (reader.hasNext()) {
                if (reader.nextName().equals(INDEX)) {
                    store.add(INDEX, JsonParser.parseReader(reader));
                } else {
                    reader.skipValue();
                }
            }
            reader.endObject();
            requireEnd(reader);
        } catch (IOException | JsonParseException | IllegalStateException malformed) {
            throw new IllegalArgumentException(MALFORMED, malformed);
        }
        return number(store, INDEX);
    }

    private static JsonReader reader(ByteString json) {
        JsonReader reader = new JsonReader(new InputStreamReader(json.newInput(), StandardCharsets.UTF_8));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_DEPTH);
        return reader;
    }

    private static void requireEnd(JsonReader reader) throws IOException {
        if (reader.peek() != JsonToken.END_DOCUMENT) {
            throw new IOException("text follows the object");
        }
    }

    /** The names are keys of users, so their case matters and paths may be deep: {@code JsonFields} does not fit. */
    private static JsonObject parse(ByteString json) {
        try (JsonReader reader = reader(json)) {
            JsonObject store = object(JsonParser.parseReader(reader));
            requireEnd(reader);
            return store;
        } catch (IOException | JsonParseException malformed) {
            throw new IllegalArgumentException(MALFORMED, malformed);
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
