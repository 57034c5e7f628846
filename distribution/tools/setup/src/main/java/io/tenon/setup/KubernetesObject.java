package io.tenon.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A mutable object of Kubernetes, or a part of one. It keeps the fields that this program does not know, so an update loses none. */
record KubernetesObject(JsonObject json) {

    static KubernetesObject create(String kind, String name, Map<String, String> labels) {
        var object = new KubernetesObject(new JsonObject());
        object.json.addProperty("apiVersion", "v1");
        object.json.addProperty("kind", kind);
        object.part("metadata").addProperty("name", name);
        labels.forEach(object.part("metadata", "labels")::addProperty);
        return object;
    }

    String name() {
        return text("metadata", "name");
    }

    /** The empty text if the field is missing. */
    String text(String... path) {
        return find(path).orElse(null) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    boolean has(String... path) {
        return find(path).isPresent();
    }

    List<KubernetesObject> list(String... path) {
        return find(path).orElse(null) instanceof JsonArray items
                ? items.asList().stream().map(item -> new KubernetesObject(item.getAsJsonObject())).toList() : List.of();
    }

    private Optional<JsonElement> find(String... path) {
        Optional<JsonElement> found = Optional.of(json);
        for (String key : path) {
            found = found.map(parent -> parent instanceof JsonObject object ? object.get(key) : null);
        }
        return found;
    }

    /** The object at this path, which is added if it is missing. */
    JsonObject part(String... path) {
        JsonObject part = json;
        for (String key : path) {
            if (!(part.get(key) instanceof JsonObject)) {
                part.add(key, new JsonObject());
            }
            part = part.getAsJsonObject(key);
        }
        return part;
    }

    /** A file of a Secret, with one character for each byte; empty if it is missing. */
    String file(String key) {
        return new String(Base64.getDecoder().decode(text("data", key)), ISO_8859_1);
    }

    void putFile(String key, String content) {
        part("data").addProperty(key, Base64.getEncoder().encodeToString(content.getBytes(ISO_8859_1)));
    }

    /** Leaves out the data, which may be secret. */
    @Override
    public String toString() {
        return text("kind") + " " + name();
    }
}
