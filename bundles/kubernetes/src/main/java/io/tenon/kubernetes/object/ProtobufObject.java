package io.tenon.kubernetes.object;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Four bytes of magic, and a message with the type of the object and its bytes. Every object has its metadata in field 1. */
record ProtobufObject(ByteString value) implements StoredObject {
    static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
    private static final int TYPE = 1;
    private static final int RAW = 2;
    private static final int API_VERSION = 1;
    private static final int KIND = 2;
    private static final int METADATA = 1;
    private static final int SPEC = 2;
    private static final int STATUS = 3;
    private static final int UID = 5;
    private static final int DELETION_TIMESTAMP = 9;
    private static final int DELETION_GRACE_PERIOD = 10;
    private static final int NAMESPACE_FINALIZERS = 1;
    private static final int NAMESPACE_PHASE = 1;
    private static final int ENTRY_KEY = 1;
    private static final int ENTRY_VALUE = 2;

    private ByteString envelope() {
        return value.substring(MAGIC.size());
    }

    ByteString raw() {
        return WireFields.bytes(envelope(), RAW);
    }

    ByteString editRaw(UnaryOperator<ByteString> change) {
        return ByteString.copyFrom(MAGIC.concat(WireFields.edit(envelope(), RAW, change)).toByteArray());
    }

    @Override
    public String apiVersion() {
        return WireFields.text(WireFields.bytes(envelope(), TYPE), API_VERSION);
    }

    @Override
    public String kind() {
        return WireFields.text(WireFields.bytes(envelope(), TYPE), KIND);
    }

    @Override
    public boolean isMarked() {
        return !WireFields.bytes(WireFields.bytes(raw(), METADATA), DELETION_TIMESTAMP).isEmpty();
    }

    @Override
    public Fields metadata() {
        return new Fields(new SchemaDecoder().metadata(WireFields.bytes(raw(), METADATA)));
    }

    @Override
    public Decoded decode() {
        JsonObject tree = new JsonObject();
        tree.addProperty("apiVersion", apiVersion());
        tree.addProperty("kind", kind());
        return new SchemaDecoder().object(raw(), tree);
    }

    @Override
    public ByteString withoutMark() {
        return editRaw(raw -> {
            ByteString live = WireFields.edit(raw, METADATA, fields -> WireFields.without(WireFields.without(fields, DELETION_TIMESTAMP),
                    DELETION_GRACE_PERIOD));
            if (!kind().equals("Namespace")) {
                return live;
            }
            ByteString active = WireFields.edit(live, STATUS, status -> WireFields.edit(status, NAMESPACE_PHASE, _ -> ByteString.copyFromUtf8("Active")));
            return WireFields.edit(active, SPEC, spec -> spec.isEmpty() ? WireFields.encode(NAMESPACE_FINALIZERS, ByteString.copyFromUtf8("kubernetes"))
                    : spec);
        });
    }

    @Override
    public ByteString withUid(String uid) {
        return editRaw(raw -> WireFields.edit(raw, METADATA, fields -> WireFields.edit(fields, UID, _ -> ByteString.copyFromUtf8(uid))));
    }

    @Override
    public ByteString withMore(MetadataMap map, Map<String, String> entries) {
        ByteString more = ByteString.copyFrom(entries.entrySet().stream().map(entry -> WireFields.encode(map.fieldNumber(),
                WireFields.encode(ENTRY_KEY, ByteString.copyFromUtf8(entry.getKey()))
                        .concat(WireFields.encode(ENTRY_VALUE, ByteString.copyFromUtf8(entry.getValue()))))).toList());
        return editRaw(raw -> WireFields.edit(raw, METADATA, fields -> fields.concat(more)));
    }
}
