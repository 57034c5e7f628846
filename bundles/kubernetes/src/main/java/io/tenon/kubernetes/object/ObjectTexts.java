package io.tenon.kubernetes.object;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.DecodedValue.Form;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes stored objects as text, for the shell and the console. Thread-safe. */
public final class ObjectTexts {
    private static final Gson JSON = new GsonBuilder().setPrettyPrinting().serializeNulls().disableHtmlEscaping().create();

    /** Decodes one value at a time, because the largest ones take tens of megabytes. Empty for a value that is not of Kubernetes. */
    public synchronized Optional<DecodedValue> decode(ByteString value) {
        try {
            return StoredObject.encryption(value)
                    .map(provider -> unreadable("kube-apiserver has encrypted this object (" + provider + "). Only it has the key."))
                    .or(() -> StoredObject.of(value).map(ObjectTexts::decode));
        } catch (MalformedObjectException malformed) {
            return Optional.of(unreadable("This value begins like an object of Kubernetes, but cannot be decoded: " + malformed.getMessage() + "."));
        }
    }

    /** Two versions as YAML for a diff, without the status and the values of a Secret or a Helm record. Empty if one cannot be read. */
    public synchronized List<String> comparable(ByteString key, ByteString before, ByteString after) {
        List<Fields> both = List.of(Fields.of(before), Fields.of(after));
        if (both.contains(Fields.NONE)) {
            return List.of();
        }
        for (Fields version : both) {
            version.object().remove("status");
            List.of("managedFields", "generation").forEach(version.at("metadata").object()::remove);
            version.at("metadata.annotations").object().remove("kubectl.kubernetes.io/last-applied-configuration");
        }
        if (key.startsWith(ObjectKey.folder("secrets")) || HelmRecord.of(key).isPresent()) {
            // Tools keep copies of the data in annotations.
            List.of("data", "stringData", "metadata.annotations").forEach(map -> mask(both.getFirst().at(map).object(), both.getLast().at(map).object()));
        }
        if (key.startsWith(ObjectKey.folder("ranges"))) {
            both.getFirst().object().addProperty("data", "(a bitmap of the ports or addresses in use)");
            both.getLast().object().addProperty("data", "(the same, with those of the restored Services)");
        }
        try {
            return both.stream().map(version -> BoundedText.yaml(version.json())).toList();
        } catch (MalformedObjectException tooLong) {
            return List.of();
        }
    }

    private static void mask(JsonObject before, JsonObject after) {
        Set<String> changed = before.keySet().stream().filter(name -> after.has(name) && !after.get(name).equals(before.get(name))).collect(Collectors.toSet());
        before.asMap().replaceAll((name, _) -> new JsonPrimitive(changed.contains(name) ? "*** (now)" : "***"));
        after.asMap().replaceAll((name, _) -> new JsonPrimitive(changed.contains(name) ? "*** (afterwards)" : "***"));
    }

    private static DecodedValue unreadable(String note) {
        return new DecodedValue(List.of(), Optional.empty(), Optional.of(note), false, false);
    }

    private static DecodedValue decode(StoredObject object) {
        StoredObject.Decoded decoded = object.decode();
        Fields fields = decoded.fields();
        BoundedText json = new BoundedText();
        JSON.toJson(fields.json(), json);
        // As in kubectl, YAML leaves the managed fields out.
        Optional<JsonElement> managed = Optional.ofNullable(fields.at("metadata").object().remove("managedFields"));
        List<Form> forms = new ArrayList<>(List.of(new Form("YAML", BoundedText.yaml(fields.json())), new Form("JSON", json.toString())));
        managed.ifPresent(tree -> forms.add(new Form("Managed fields", BoundedText.yaml(tree))));
        return new DecodedValue(forms, decoded.isKnown() ? Optional.of(Manifests.of(decoded)) : Optional.empty(), note(object, decoded),
                object.kind().equals("Secret"), object.isMarked());
    }

    private static Optional<String> note(StoredObject object, StoredObject.Decoded decoded) {
        if (!decoded.isKnown()) {
            return Optional.of("Tenon does not know the fields of " + object.apiVersion() + " " + object.kind()
                    + ". Beside the metadata they are shown by number, as text or in base64.");
        }
        return decoded.unknownFields().isEmpty() ? Optional.empty()
                : Optional.of("These fields are newer than Tenon, and are shown by number: " + String.join(", ", decoded.unknownFields()) + ".");
    }

    /** The kind and the state of an object. Empty for any other value. */
    public static Optional<String> summarize(ByteString value) {
        try {
            return StoredObject.encryption(value).map(provider -> "encrypted by kube-apiserver (" + provider + ")").or(() -> StoredObject.of(value)
                    .map(object -> object.kind() + " (" + object.apiVersion() + ")" + (object.isMarked() ? ", being deleted" : "")));
        } catch (MalformedObjectException malformed) {
            // The caller shows the first bytes instead.
            return Optional.empty();
        }
    }
}
