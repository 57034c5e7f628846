package io.tenon.chaos.odd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Fills any request with values that a client might send, by the names and types of its fields. There are few keys, leases, users and roles, so that
 * requests affect one another. Ends of ranges do not depend on their keys, so many ranges are reversed.
 */
final class OrdinaryMessages {
    static final List<String> USERS = List.of("ann", "bob", "eve");
    static final List<String> ROLES = List.of("r1", "r2", "r3");

    /** Counts messages: a transaction in a transaction is at depth 2. */
    private static final int MAX_DEPTH = 6;
    private static final List<String> KEYS = List.of("a", "a", "a1", "b", "b", "c", "d", "e", "f", "g", "l/1", "l/2");
    private static final List<String> ENDS = List.of("", "", "", "", "", "a", "b", "c", "d", "f", "z", "\0");
    private static final long UNKNOWN_MEMBER = 5;

    private final RandomGenerator random;
    private final String unusedUrl;
    private final long revision;
    private final long changeableMember;

    /**
     * @param unusedUrl        a peer URL that refuses connections
     * @param revision         of the keyspace now
     * @param changeableMember the id of a member that never starts, or of none
     */
    OrdinaryMessages(RandomGenerator random, String unusedUrl, long revision, long changeableMember) {
        this.random = random;
        this.unusedUrl = unusedUrl;
        this.revision = revision;
        this.changeableMember = changeableMember;
    }

    /** A message of the prototype's type. */
    Message of(Message prototype) {
        return fill(prototype.newBuilderForType(), 0);
    }

    private Message fill(Message.Builder message, int depth) {
        Descriptor type = message.getDescriptorForType();
        for (OneofDescriptor choice : type.getRealOneofs()) {
            FieldDescriptor field = any(choice.getFields());
            message.setField(field, value(message, field, depth));
        }
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                for (int left = count(field, depth); left > 0; left--) {
                    message.addRepeatedField(field, value(message, field, depth));
                }
            } else if (field.getRealContainingOneof() == null) {
                message.setField(field, value(message, field, depth));
            }
        }
        return message.build();
    }

    private int count(FieldDescriptor field, int depth) {
        return switch (field.getName()) {
            case "peerURLs" -> 1;
            case "compare" -> any(List.of(0, 0, 1, 2));
            default -> depth >= MAX_DEPTH ? 0 : any(List.of(0, 1, 1, 2, 2, 3));
        };
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE -> fill(parent.newBuilderForField(field), depth + 1);
            case ENUM -> any(field.getEnumType().getValues());
            case BOOLEAN -> field.getName().equals("isLearner") || percent(field.getName().startsWith("ignore_") ? 3 : 25);
            case BYTE_STRING -> ByteString.copyFromUtf8(bytes(field));
            case STRING -> text(field);
            case LONG -> number(field);
            case INT, FLOAT, DOUBLE -> throw new IllegalStateException("no values for " + field.getFullName());
        };
    }

    private String bytes(FieldDescriptor field) {
        return switch (field.getName()) {
            case "key" -> any(KEYS);
            case "range_end" -> any(ENDS);
            case "name" -> any(List.of("l", "m"));
            default -> any(List.of("", "1", "2", "3"));
        };
    }

    private String text(FieldDescriptor field) {
        return switch (field.getName()) {
            case "password" -> any(List.of("", "p"));
            case "hashedPassword" -> any(List.of("", "", "YWJj", "!"));
            // None of them is the target of a downgrade.
            case "version" -> any(List.of("", "3", "3.3", "3.9.0", "v"));
            case "peerURLs" -> percent(80) ? unusedUrl : "no URL";
            default -> {
                boolean role = field.getName().equals("role") || field.getContainingType().getName().startsWith("AuthRole");
                yield percent(4) ? "root" : any(role ? ROLES : USERS);
            }
        };
    }

    private long number(FieldDescriptor field) {
        String type = field.getContainingType().getName();
        if (type.startsWith("Member")) {
            return percent(70) ? changeableMember : UNKNOWN_MEMBER;
        }
        long nearRevision = revision - any(List.of(-1_000, -1, 0, 0, 0, 1, 2, 10, 100));
        return switch (field.getName()) {
            case "lease" -> percent(type.equals("PutRequest") ? 80 : 10) ? 0 : 1 + random.nextInt(4);
            case "ID" -> 1 + random.nextInt(4);
            case "TTL" -> percent(5) ? 1 : 1_000;
            case "memberID", "targetID" -> UNKNOWN_MEMBER;
            case "revision" -> type.equals("RangeRequest") && percent(70) ? 0 : nearRevision;
            case "limit", "version", "watch_id" -> random.nextInt(3);
            default -> percent(type.equals("RangeRequest") ? 90 : 30) ? 0 : nearRevision;
        };
    }

    private boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
