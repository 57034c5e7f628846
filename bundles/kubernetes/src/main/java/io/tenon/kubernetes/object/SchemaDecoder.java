package io.tenon.kubernetes.object;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.reflect.TypeToken;
import com.google.protobuf.ByteString;
import io.tenon.kubernetes.object.WireFields.Field;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Decodes the protobuf of one object to the tree that its JSON would have, by the names of fields that the build has saved. Used once, by one thread. */
final class SchemaDecoder {
    private static final String OBJECT_META = "meta.v1.ObjectMeta";
    private static final int MANAGED_FIELDS = 17;
    private static final int MAX_UNKNOWN_PATHS = 10;
    /** The end of the year 9999. */
    private static final long MAX_SECONDS = 253_402_300_799L;
    /** Messages whose fields are those of their parent in JSON, by their type or by the name of the field. */
    private static final Set<String> INLINE = Set.of("core.v1.VolumeSource", "core.v1.PersistentVolumeSource", "core.v1.ProbeHandler",
            "core.v1.EphemeralContainerCommon", "admissionregistration.v1.Rule", "networking.v1.IngressRuleValue", "localObjectReference",
            "ruleWithOperations");
    /** Texts that are stored only if they are set, and of which an empty one does not mean the default. */
    private static final Set<String> MEANT_WHEN_EMPTY = Set.of("storageClassName", "volumeAttributesClassName", "ingressClassName", "runtimeClassName");
    /** The schema lacks these beta versions and kinds, which became v1 with the same fields. */
    private static final Set<String> PROMOTED = Set.of("resource.k8s.io/v1beta2", "flowcontrol.apiserver.k8s.io/v1beta3",
            "networking.k8s.io/v1beta1 IPAddress", "networking.k8s.io/v1beta1 ServiceCIDR");
    private static final Map<Integer, List<String>> ANY_OBJECT = Map.of(1, List.of("metadata", OBJECT_META, "one"));

    private final Set<String> unknownFields = new LinkedHashSet<>();
    private final Deque<String> path = new ArrayDeque<>();
    private int values;

    /** Loaded at its first use. For each type and field number: the field's name, its type, and {@code one}, {@code list} or {@code map}. */
    private static final class Schema {
        static final Map<String, Map<Integer, List<String>>> TYPES = load();

        private static Map<String, Map<Integer, List<String>>> load() {
            try (Reader json = new InputStreamReader(Schema.class.getResourceAsStream("/kubernetes-schema.json"), StandardCharsets.UTF_8)) {
                return new Gson().fromJson(json, new TypeToken<Map<String, Map<Integer, List<String>>>>() { });
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    static String typeName(String apiVersion, String kind) {
        String[] version = apiVersion.split("/", -1);
        String group = version.length == 1 ? "core" : version[0].split("\\.", -1)[0];
        boolean isPromoted = PROMOTED.contains(apiVersion) || PROMOTED.contains(apiVersion + " " + kind);
        return group + "." + (isPromoted ? "v1" : version[version.length - 1]) + "." + kind;
    }

    static boolean isKnown(String typeName) {
        return Schema.TYPES.containsKey(typeName);
    }

    /** The numbers of the fields on a path of names with dots between them; empty if the object's type has no such path. */
    static List<Integer> numbers(String typeName, String names) {
        List<Integer> numbers = new ArrayList<>();
        Map<Integer, List<String>> type = Schema.TYPES.getOrDefault(typeName, ANY_OBJECT);
        for (String name : names.split("\\.", -1)) {
            var field = type.entrySet().stream().filter(one -> one.getValue().getFirst().equals(name)).findFirst();
            if (field.isEmpty()) {
                return List.of();
            }
            numbers.add(field.get().getKey());
            type = Schema.TYPES.getOrDefault(field.get().getValue().get(1), Map.of());
        }
        return List.copyOf(numbers);
    }

    /** Without the managed fields, which are often longer than the rest of the object. */
    JsonObject metadata(ByteString bytes) {
        Map<Integer, List<String>> type = new HashMap<>(Schema.TYPES.get(OBJECT_META));
        type.put(MANAGED_FIELDS, List.of("managedFields", "", "skip"));
        return message(bytes, type, new JsonObject());
    }

    /** @param tree has the API version and the kind, and gets the other fields */
    StoredObject.Decoded object(ByteString bytes, JsonObject tree) {
        String name = typeName(tree.get("apiVersion").getAsString(), tree.get("kind").getAsString());
        message(bytes, Schema.TYPES.getOrDefault(name, ANY_OBJECT), tree);
        return new StoredObject.Decoded(new Fields(tree), Schema.TYPES.containsKey(name), unknownFields);
    }

    private JsonObject message(ByteString bytes, Map<Integer, List<String>> type, JsonObject into) {
        WireFields.visit(bytes, field -> {
            StoredObject.checkSize(++values, path.size());
            if (!type.containsKey(field.number())) {
                addUnknown(field, into);
            } else if (!type.get(field.number()).get(2).equals("skip")) {
                add(field, type.get(field.number()), into);
            }
            return true;
        });
        return into;
    }

    private void addUnknown(Field field, JsonObject into) {
        String name = "#" + field.number();
        if (!into.has(name) && unknownFields.size() < MAX_UNKNOWN_PATHS) {
            unknownFields.add(path.isEmpty() ? name : String.join(".", path) + "." + name);
        }
        list(into, name).add(field.content().map(SchemaDecoder::textOrBase64).orElseGet(() -> new JsonPrimitive(field.varint())));
    }

    private static JsonPrimitive textOrBase64(ByteString bytes) {
        boolean isText = bytes.isValidUtf8() && bytes.toStringUtf8().chars().noneMatch(one -> one < ' ' && one != '\n' && one != '\t');
        return isText ? new JsonPrimitive(bytes.toStringUtf8()) : base64(bytes);
    }

    private static JsonPrimitive base64(ByteString bytes) {
        return new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    private static JsonArray list(JsonObject parent, String name) {
        return parent.asMap().computeIfAbsent(name, _ -> new JsonArray()).getAsJsonArray();
    }

    private void add(Field field, List<String> description, JsonObject into) {
        String name = description.get(0);
        String type = description.get(1);
        path.addLast(name);
        JsonElement value = value(field, type);
        path.removeLast();
        if (description.get(2).equals("list")) {
            list(into, name).add(value);
        } else if (description.get(2).equals("map")) {
            JsonElement entry = value.getAsJsonObject().has("value") ? value.getAsJsonObject().get("value") : new JsonPrimitive("");
            into.asMap().computeIfAbsent(name, _ -> new JsonObject()).getAsJsonObject().add(new Fields(value).text("key"), entry);
        } else if (INLINE.contains(type) || INLINE.contains(name)) {
            value.getAsJsonObject().asMap().forEach(into::add);
        } else if (!isUnset(name, value)) {
            into.add(name, value);
        }
    }

    /** Kubernetes stores every text field, and leaves the empty ones out of JSON. Most kinds have no generation. */
    private static boolean isUnset(String name, JsonElement value) {
        return value.isJsonPrimitive() && (value.getAsString().isEmpty() && !MEANT_WHEN_EMPTY.contains(name) || name.equals("generation")
                && value.getAsString().equals("0"));
    }

    private JsonElement value(Field field, String type) {
        return switch (type) {
            case "string" -> new JsonPrimitive(field.bytes().toStringUtf8());
            case "bytes" -> base64(field.bytes());
            case "bool" -> new JsonPrimitive(field.varint() != 0);
            case "int32", "int64" -> new JsonPrimitive(field.varint());
            case "meta.v1.Time" -> new JsonPrimitive(time(field.bytes()));
            case "meta.v1.MicroTime" -> new JsonPrimitive(time(field.bytes()).replace("Z",
                    String.format(Locale.ROOT, ".%06dZ", number(field.bytes(), 2) / 1_000)));
            case "meta.v1.FieldsV1", "runtime.RawExtension" -> embedded(WireFields.bytes(field.bytes(), 1));
            case "api.resource.Quantity" -> new JsonPrimitive(WireFields.text(field.bytes(), 1));
            case "util.intstr.IntOrString" -> number(field.bytes(), 1) == 0 ? new JsonPrimitive(number(field.bytes(), 2))
                    : new JsonPrimitive(WireFields.text(field.bytes(), 3));
            default -> message(field.bytes(), Schema.TYPES.getOrDefault(type, Map.of()), new JsonObject());
        };
    }

    private static long number(ByteString message, int field) {
        return WireFields.first(message, field).map(Field::varint).orElse(0L);
    }

    private static String time(ByteString message) {
        return message.isEmpty() ? "" : Instant.ofEpochSecond(Math.clamp(number(message, 1), 0, MAX_SECONDS)).toString();
    }

    private JsonElement embedded(ByteString json) {
        if (json.isEmpty() || json.byteAt(0) != '{') {
            return textOrBase64(json);
        }
        for (byte one : json) {
            values += one == ',' || one == '{' || one == '[' ? 1 : 0;
        }
        StoredObject.checkSize(values, path.size());
        return JsonSpans.parse(json);
    }
}
