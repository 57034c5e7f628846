package io.tenon.chaos.odd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tenon.chaos.member.MessageJson;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Writes a message for the JSON gateway, as it is or with one oddity at a random depth. Each character of the results stands for one byte. */
final class JsonMutations {
    private static final List<String> WRONG_TYPES = List.of("null", "true", "[]", "[null]", "[{}]", "{}", "\"\"", "\"!\"", "7",
            "[".repeat(400) + "]".repeat(400));
    private static final List<String> NUMBERS = List.of("-1", "-2", "-0", "3", "77", "1.5", "3e0", "1e400", "\"1e3\"", "\"0x10\"", "\"UNKNOWN\"", "2147483648",
            "9223372036854775807", "\"-9223372036854775808\"", "9223372036854775808", "\"18446744073709551615\"", "18446744073709551616");
    /** Unpaired surrogates, a pair in the wrong order, and a zero. */
    private static final List<String> ESCAPES = List.of("\\ud800", "x\\udfff", "\\udc00\\ud800", "\\u0000");
    private static final List<String> BASE64 = List.of("YQ", "YQ=", "_-8=", "/w==", "AA==", "Y Q==");

    private final RandomGenerator random;

    JsonMutations(RandomGenerator random) {
        this.random = random;
    }

    String of(Message message) {
        List<FieldDescriptor> nested = message.getAllFields().keySet().stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE).toList();
        if (nested.isEmpty() || random.nextInt(4) == 0) {
            return here(message);
        }
        FieldDescriptor field = any(nested);
        if (!field.isRepeated()) {
            return replaced(message, field, of((Message) message.getField(field)));
        }
        List<?> children = (List<?>) message.getField(field);
        List<String> elements = new ArrayList<>(children.stream().map(MessageJson::value).toList());
        int odd = random.nextInt(children.size());
        elements.set(odd, of((Message) children.get(odd)));
        return replaced(message, field, "[" + String.join(",", elements) + "]");
    }

    private String here(Message message) {
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        List<String> members = MessageJson.members(message);
        // The last cases need a field.
        switch (random.nextInt(fields.isEmpty() ? 3 : 12)) {
            case 0 -> members.add("\"unknown\":" + any(WRONG_TYPES));
            case 1 -> members.clear();
            case 2 -> {
                return MessageJson.object(members).substring(0, random.nextInt(MessageJson.object(members).length()));
            }
            case 3 -> members.addAll(MessageJson.members(message));
            case 4, 5 -> {
                return replaced(message, any(fields), any(WRONG_TYPES));
            }
            default -> {
                FieldDescriptor field = any(fields);
                return replaced(message, field, field.isRepeated() ? "[" + oddValue(field) + "]" : oddValue(field));
            }
        }
        return MessageJson.object(members);
    }

    private String oddValue(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> "{}";
            case STRING -> '"' + any(random.nextBoolean() ? ESCAPES : WireMutations.ODD_TEXTS) + '"';
            case BYTE_STRING -> '"' + any(BASE64) + '"';
            case INT, LONG, ENUM, BOOLEAN, FLOAT, DOUBLE -> any(NUMBERS);
        };
    }

    private String replaced(Message message, FieldDescriptor field, String value) {
        List<String> members = MessageJson.members(message.toBuilder().clearField(field).build());
        members.add('"' + (random.nextBoolean() ? field.getName() : field.getJsonName()) + "\":" + value);
        return MessageJson.object(members);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
