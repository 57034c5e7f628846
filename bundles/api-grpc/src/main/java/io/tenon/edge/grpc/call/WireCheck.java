package io.tenon.edge.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Compares an encoded request with its type, at any depth. Java's parser keeps a field of another wire type as an unknown one, and would write it into the
 * log, where members of etcd read it in different ways or end (ADR 21). Reads only the heads of fields, and strings if asked to. Immutable.
 */
final class WireCheck {
    /** By field number; null for a number that the type does not have. */
    private final FieldDescriptor[] fields;
    private final WireCheck[] messages;

    /** Which bytes a string may have. */
    enum Strings { ANY_BYTES, UTF8 }

    /** Types may contain themselves, as transactions do. */
    private WireCheck(Descriptor type, Map<Descriptor, WireCheck> known) {
        known.put(type, this);
        fields = new FieldDescriptor[type.getFields().stream().mapToInt(FieldDescriptor::getNumber).max().orElse(0) + 1];
        messages = new WireCheck[fields.length];
        for (FieldDescriptor field : type.getFields()) {
            fields[field.getNumber()] = field;
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                WireCheck inner = known.get(field.getMessageType());
                messages[field.getNumber()] = inner != null ? inner : new WireCheck(field.getMessageType(), known);
            }
        }
    }

    /** Expensive: call it once for a type. */
    static WireCheck of(Descriptor type) {
        return new WireCheck(type, new HashMap<>());
    }

    /**
     * Reads a message that the parser has accepted, so that its depth is limited.
     *
     * @return whether it has a field that its type does not know
     * @throws InvalidProtocolBufferException a known field has another wire type, or a string has other bytes than allowed
     */
    boolean findUnknownFields(CodedInputStream in, Strings strings) throws IOException {
        boolean found = false;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = number < fields.length ? fields[number] : null;
            if (field == null) {
                found = true;
                in.skipField(tag);
            } else if (!fits(field, WireFormat.getTagWireType(tag))) {
                throw new InvalidProtocolBufferException("proto: wrong wireType = " + WireFormat.getTagWireType(tag) + " for field " + field.getName());
            } else if (messages[number] != null) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                found |= messages[number].findUnknownFields(in, strings);
                in.popLimit(outerLimit);
            } else if (strings == Strings.UTF8 && field.getType() == FieldDescriptor.Type.STRING) {
                requireUtf8(in.readBytes());
            } else {
                in.skipField(tag);
            }
        }
        return found;
    }

    private static boolean fits(FieldDescriptor field, int wireType) {
        return wireType == field.getLiteType().getWireType() || field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    private static void requireUtf8(ByteString text) throws InvalidProtocolBufferException {
        if (!text.isValidUtf8()) {
            throw new InvalidProtocolBufferException("string field contains invalid UTF-8");
        }
    }
}
