package io.tenon.chaos.odd;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/** Encodes a message with one oddity, at a random depth. */
final class WireMutations {
    /** In ISO 8859-1: malformed UTF-8 of every kind, text that is valid but unusual, and names around the largest key of etcd's database. */
    static final List<String> ODD_TEXTS = List.of("", "\0", "caf\u00e9", "\u00ff", "\u00c0\u0080", "\u00ed\u00a0\u0080", "\u00f4\u0090\u0080\u0080",
            "\u00e2\u0082", "\u00ef\u00bf\u00bd", "\u00f0\u009f\u0098\u0080", "n".repeat(32_768), "n".repeat(32_769));

    private static final List<Long> ODD_NUMBERS = List.of(-1L, -2L, 2L, 3L, 5L, 77L, (long) Integer.MAX_VALUE, (long) Integer.MIN_VALUE, 1L << 32,
            (1L << 32) + 1, 9_000_000_000L, 9_000_000_001L, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<Integer> WIRE_TYPES = List.of(WIRETYPE_VARINT, WIRETYPE_FIXED64, WIRETYPE_LENGTH_DELIMITED, WIRETYPE_START_GROUP,
            WIRETYPE_FIXED32);
    private static final long MAX_FIELD_NUMBER = (1 << 29) - 1;
    private static final List<Long> UNKNOWN_NUMBERS = List.of(15L, 100L, 1_000L, 19_000L, MAX_FIELD_NUMBER);
    /** Around the limits of protobuf-java (100 messages) and of Go's protobuf (10,000). */
    private static final List<Integer> GROUP_DEPTHS = List.of(1, 2, 3, 99, 101, 300, 9_999, 10_001);
    /** Around the limit of protobuf-java, and the default of {@code --max-txn-ops}. */
    private static final List<Integer> TRANSACTION_DEPTHS = List.of(10, 48, 51, 120, 130);
    /** Field 0, the wire types 6 and 7, a stray end of a group, a varint of 11 bytes, one of 70 bits, a length beyond the message, and a negative one. */
    private static final List<String> MALFORMED = List.of("0001", "7e01", "7f01", "7c", "788080808080808080808001", "78ffffffffffffffffff7f", "7affffffff07",
            "7affffffffffffffffff01");

    private final RandomGenerator random;

    WireMutations(RandomGenerator random) {
        this.random = random;
    }

    ByteString of(Message message) {
        List<FieldDescriptor> nested = message.getAllFields().keySet().stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE).toList();
        if (nested.isEmpty() || random.nextInt(4) == 0) {
            return here(message);
        }
        FieldDescriptor field = any(nested);
        List<?> children = field.isRepeated() ? (List<?>) message.getField(field) : List.of(message.getField(field));
        int odd = random.nextInt(children.size());
        List<ByteString> parts = new ArrayList<>(List.of(without(message, field)));
        for (int i = 0; i < children.size(); i++) {
            Message child = (Message) children.get(i);
            parts.add(delimited(field.getNumber(), i == odd ? of(child) : child.toByteString()));
        }
        return ByteString.copyFrom(parts);
    }

    private ByteString here(Message message) {
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        ByteString whole = message.toByteString();
        // The last cases need a field.
        return switch (random.nextInt(fields.isEmpty() ? 4 : 16)) {
            case 0, 1 -> beside(whole, field(any(UNKNOWN_NUMBERS), any(WIRE_TYPES)));
            case 2 -> beside(whole, groups());
            case 3 -> whole.concat(ByteString.copyFrom(HexFormat.of().parseHex(any(MALFORMED))));
            case 4 -> random.nextBoolean() ? ByteString.EMPTY : whole.substring(0, random.nextInt(whole.size() + 1));
            case 5 -> message instanceof TxnRequest ? deeplyNested(whole) : whole.concat(whole);
            case 6 -> whole.concat(oddTag(any(fields)));
            case 7, 8, 9 -> wrongWireType(message, any(fields));
            default -> oddValue(message, any(fields));
        };
    }

    private ByteString wrongWireType(Message message, FieldDescriptor field) {
        int type = any(WIRE_TYPES.stream().filter(other -> other != field.getLiteType().getWireType()).toList());
        return beside(random.nextBoolean() ? message.toByteString() : without(message, field), field(field.getNumber(), type));
    }

    private ByteString oddValue(Message message, FieldDescriptor field) {
        ByteString encoded = switch (field.getJavaType()) {
            case MESSAGE -> delimited(field.getNumber(), ByteString.EMPTY);
            case STRING, BYTE_STRING -> delimited(field.getNumber(), ByteString.copyFrom(any(ODD_TEXTS), StandardCharsets.ISO_8859_1));
            case INT, LONG, ENUM, BOOLEAN -> tag(field.getNumber(), WIRETYPE_VARINT).concat(varint(any(ODD_NUMBERS)));
            case FLOAT, DOUBLE -> throw new IllegalStateException("no values for " + field.getFullName());
        };
        return beside(random.nextInt(4) == 0 ? message.toByteString() : without(message, field), encoded);
    }

    /** A field whose tag has needless bytes, or whose number is that of a known field only for a parser that drops the upper bits. */
    private ByteString oddTag(FieldDescriptor field) {
        int type = field.getLiteType().getWireType();
        ByteString value = payload(field.getNumber(), type);
        if (random.nextBoolean()) {
            return tag(field.getNumber() + any(List.of(MAX_FIELD_NUMBER + 1, 1L << 31, 1L << 32)), type).concat(value);
        }
        byte[] padded = tag(field.getNumber(), type).concat(ByteString.copyFrom(new byte[1])).toByteArray();
        padded[padded.length - 2] |= (byte) 0x80;
        return ByteString.copyFrom(padded).concat(value);
    }

    /** Unknown groups in one another; some end with another number than they begin with. */
    private ByteString groups() {
        long number = UNKNOWN_NUMBERS.getFirst();
        if (random.nextInt(4) == 0) {
            return tag(number, WIRETYPE_START_GROUP).concat(tag(number + 1, WIRETYPE_END_GROUP));
        }
        int depth = any(GROUP_DEPTHS);
        return ByteString.copyFrom(Collections.nCopies(depth, tag(number, WIRETYPE_START_GROUP)))
                .concat(ByteString.copyFrom(Collections.nCopies(depth, tag(number, WIRETYPE_END_GROUP))));
    }

    private ByteString deeplyNested(ByteString transaction) {
        ByteString outer = transaction;
        for (int left = any(TRANSACTION_DEPTHS); left > 0; left--) {
            outer = delimited(TxnRequest.SUCCESS_FIELD_NUMBER, delimited(RequestOp.REQUEST_TXN_FIELD_NUMBER, outer));
        }
        return outer;
    }

    private ByteString beside(ByteString fields, ByteString more) {
        return random.nextInt(4) == 0 ? more.concat(fields) : fields.concat(more);
    }

    private static ByteString without(Message message, FieldDescriptor field) {
        return message.toBuilder().clearField(field).build().toByteString();
    }

    private static ByteString field(long number, int type) {
        return tag(number, type).concat(payload(number, type));
    }

    private static ByteString payload(long number, int type) {
        return switch (type) {
            case WIRETYPE_VARINT -> varint(1);
            case WIRETYPE_FIXED64 -> ByteString.copyFromUtf8("12345678");
            case WIRETYPE_FIXED32 -> ByteString.copyFromUtf8("1234");
            // These two bytes are valid as text, and as a message.
            case WIRETYPE_LENGTH_DELIMITED -> varint(2).concat(ByteString.copyFromUtf8("x1"));
            default -> tag(1, WIRETYPE_VARINT).concat(varint(1)).concat(tag(number, WIRETYPE_END_GROUP));
        };
    }

    private static ByteString delimited(int number, ByteString content) {
        return tag(number, WIRETYPE_LENGTH_DELIMITED).concat(varint(content.size())).concat(content);
    }

    private static ByteString tag(long number, int type) {
        return varint(number << 3 | type);
    }

    private static ByteString varint(long value) {
        byte[] bytes = new byte[10];
        int size = 0;
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        return ByteString.copyFrom(bytes, 0, size);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
