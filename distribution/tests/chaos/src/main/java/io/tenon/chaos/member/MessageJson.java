package io.tenon.chaos.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a generated request for the JSON gateway. Its strings must need no escapes. */
public final class MessageJson {

    private MessageJson() {
    }

    public static String of(Message message) {
        return object(members(message));
    }

    /** @param members as of {@link #members} */
    public static String object(List<String> members) {
        return "{" + String.join(",", members) + "}";
    }

    /** Each field that is set, as its name and value. The caller may change the list. */
    public static List<String> members(Message message) {
        List<String> members = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> members.add('"' + field.getName() + "\":" + value(value)));
        return members;
    }

    /** @param value of a field, or one element of a repeated field */
    public static String value(Object value) {
        return switch (value) {
            case List<?> elements -> elements.stream().map(MessageJson::value).collect(Collectors.joining(",", "[", "]"));
            case Message message -> of(message);
            case ByteString bytes -> '"' + Base64.getEncoder().encodeToString(bytes.toByteArray()) + '"';
            case EnumValueDescriptor constant -> '"' + constant.getName() + '"';
            case Boolean truth -> truth.toString();
            default -> '"' + value.toString() + '"';
        };
    }
}
