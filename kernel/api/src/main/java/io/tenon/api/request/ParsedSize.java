package io.tenon.api.request;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates the heap that a protobuf message takes once it is parsed, without parsing it. An empty element of a list has two bytes on the wire and becomes an
 * object of a hundred, and so does an unknown field. Reads only the heads of fields and allocates nothing. Immutable, so any thread may use it.
 */
public final class ParsedSize {
    /** A message object, and its place in a list. */
    static final int MESSAGE_BYTES = 96;
    /** The objects around a string, or around bytes. */
    static final int TEXT_BYTES = 48;
    /** An element of a list of numbers. */
    static final int NUMBER_BYTES = 8;
    /** A field that the type does not have is kept, as boxed values in a map. */
    static final int UNKNOWN_BYTES = 128;
    /** Parsers refuse deeper messages before they make objects of them. */
    private static final int MOST_LEVELS = 500;

    private enum Kind { UNKNOWN, NUMBER, NUMBERS, TEXT, MESSAGE }

    /** By field number. */
    private Kind[] kinds = {};
    private ParsedSize[] messages = {};

    private ParsedSize() {
    }

    /** For messages of this type. Expensive: call it once. */
    public static ParsedSize of(Descriptor type) {
        return of(type, new HashMap<>());
    }

    /** Types may contain themselves, as transactions do. */
    private static ParsedSize of(Descriptor type, Map<Descriptor, ParsedSize> known) {
        ParsedSize before = known.get(type);
        if (before != null) {
            return before;
        }
        var size = new ParsedSize();
        known.put(type, size);
        int count = type.getFields().stream().mapToInt(FieldDescriptor::getNumber).max().orElse(0) + 1;
        size.kinds = new Kind[count];
        size.messages = new ParsedSize[count];
        for (FieldDescriptor field : type.getFields()) {
            size.kinds[field.getNumber()] = switch (field.getJavaType()) {
                case MESSAGE -> Kind.MESSAGE;
                case STRING, BYTE_STRING -> Kind.TEXT;
                case INT, LONG, FLOAT, DOUBLE, BOOLEAN, ENUM -> field.isRepeated() ? Kind.NUMBERS : Kind.NUMBER;
            };
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                size.messages[field.getNumber()] = of(field.getMessageType(), known);
            }
        }
        return size;
    }

    /**
     * The bytes of all objects, beyond those of the encoded message. A malformed message counts up to its fault.
     *
     * @param encoded from position to limit; both stay
     */
    public long objectBytes(ByteBuffer encoded) {
        return count(encoded, encoded.position(), encoded.limit(), 0);
    }

    /** True if messages are nested as deeply as parsers allow, or deeper: then counting one level less finds fewer objects. */
    public boolean reachesDepthLimit(ByteBuffer encoded) {
        return count(encoded, encoded.position(), encoded.limit(), 1) < objectBytes(encoded);
    }

    private long count(ByteBuffer in, int from, int to, int level) {
        long bytes = 0;
        int at = from;
        while (at < to) {
            long tag = varint(in, at, to);
            at = afterVarint(in, at, to);
            int wire = (int) tag & 7;
            Kind kind = kind(tag >>> 3, wire);
            switch (wire) {
                case WireFormat.WIRETYPE_VARINT -> at = afterVarint(in, at, to);
                case WireFormat.WIRETYPE_FIXED64 -> at += Long.BYTES;
                case WireFormat.WIRETYPE_FIXED32 -> at += Integer.BYTES;
                case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                    long length = varint(in, at, to);
                    at = afterVarint(in, at, to);
                    if (length < 0 || length > to - at) {
                        return bytes;
                    }
                    if (kind == Kind.MESSAGE && level < MOST_LEVELS) {
                        bytes += messages[(int) (tag >>> 3)].count(in, at, at + (int) length, level + 1);
                    } else if (kind == Kind.NUMBERS) {
                        bytes += length * NUMBER_BYTES;
                    }
                    at += (int) length;
                }
                // Groups: an unknown field of many others, whose heads are read next.
                default -> { }
            }
            bytes += bytesOf(kind);
        }
        return bytes;
    }

    /** A field of another wire type than its own is kept as an unknown one. */
    private Kind kind(long number, int wire) {
        Kind kind = number < kinds.length ? kinds[(int) number] : null;
        boolean sized = wire == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        boolean fits = kind == Kind.NUMBERS || kind == Kind.NUMBER && !sized || (kind == Kind.TEXT || kind == Kind.MESSAGE) && sized;
        return fits ? kind : Kind.UNKNOWN;
    }

    private static int bytesOf(Kind kind) {
        return switch (kind) {
            case UNKNOWN -> UNKNOWN_BYTES;
            case NUMBER -> 0;
            case NUMBERS -> NUMBER_BYTES;
            case TEXT -> TEXT_BYTES;
            case MESSAGE -> MESSAGE_BYTES;
        };
    }

    private static long varint(ByteBuffer in, int from, int to) {
        long value = 0;
        int shift = 0;
        for (int at = from; at < to && shift < Long.SIZE; at++) {
            byte one = in.get(at);
            value |= (long) (one & 0x7f) << shift;
            if (one >= 0) {
                break;
            }
            shift += 7;
        }
        return value;
    }

    private static int afterVarint(ByteBuffer in, int from, int to) {
        int at = from;
        while (at < to && in.get(at) < 0) {
            at++;
        }
        return at + 1;
    }
}
