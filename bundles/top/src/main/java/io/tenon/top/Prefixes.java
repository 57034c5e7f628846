package io.tenon.top;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyPrefix;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/** Groups keys by prefix. A prefix is a string with one character for each byte, so it never refers to the memory of a request. Any thread may call it. */
final class Prefixes {
    static final int MAX_BYTES = 128;
    /** Limits the prefix of a key without a folder. */
    private static final int MAX_WORD_BYTES = 32;
    private static final String REGISTRY = "/registry/";
    private static final String SERVICES = "services/";
    /** The folders whose names are not those that kubectl's users know. */
    private static final Map<String, String> IRREGULAR = Map.of("minions", "nodes", "services/specs", "services", "services/endpoints", "endpoints",
            "controllers", "replicationcontrollers", "ingress", "ingresses");

    private Prefixes() {
    }

    /**
     * Returns the first two folders that contain the whole range, or the folder of a resource of Kubernetes. Without a folder it returns the leading word, so
     * that {@code job17} and {@code job18} count together. The time does not depend on the length of the key.
     */
    static String of(ByteString key, ByteString rangeEnd) {
        String shared = key.substring(0, sharedBytes(key, rangeEnd)).toString(StandardCharsets.ISO_8859_1);
        int first = shared.indexOf('/', 1) + 1;
        if (first == 0) {
            return leadingWord(shared);
        }
        int second = shared.indexOf('/', first) + 1;
        if (second == 0) {
            return shared.substring(0, first);
        }
        boolean isGroup = shared.startsWith(REGISTRY) && (shared.indexOf('.', first, second) >= 0 || shared.startsWith(SERVICES, first));
        return shared.substring(0, isGroup ? Math.max(second, shared.indexOf('/', second) + 1) : second);
    }

    /** How many bytes all keys of the range have in common, up to {@link #MAX_BYTES}. */
    private static int sharedBytes(ByteString key, ByteString rangeEnd) {
        int limit = Math.min(key.size(), MAX_BYTES);
        if (rangeEnd.isEmpty()) {
            return limit;
        }
        if (rangeEnd.equals(KeyPrefix.UNBOUNDED)) {
            return 0;
        }
        int same = 0;
        while (same < limit && same < rangeEnd.size() && key.byteAt(same) == rangeEnd.byteAt(same)) {
            same++;
        }
        boolean endsAfterPrefix = same < limit && rangeEnd.size() == same + 1 && rangeEnd.byteAt(same) == (byte) (key.byteAt(same) + 1);
        return endsAfterPrefix ? same + 1 : same;
    }

    private static String leadingWord(String key) {
        int length = 0;
        while (length < Math.min(key.length(), MAX_WORD_BYTES) && isOfWord(key.charAt(length))) {
            length++;
        }
        return key.substring(0, length);
    }

    private static boolean isOfWord(char character) {
        return character >= 'a' && character <= 'z' || character >= 'A' && character <= 'Z' || "/_-.".indexOf(character) >= 0;
    }

    /** The prefix as the shell prints keys. */
    static String printable(String prefix) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < prefix.length(); at++) {
            char character = prefix.charAt(at);
            if (character > ' ' && character <= '~') {
                text.append(character == '\\' ? "\\" : "").append(character);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits((byte) character));
            }
        }
        return text.toString();
    }

    /** The resource of Kubernetes below a prefix that {@link #of} has returned, such as {@code pods} or {@code widgets.example.com}. */
    static Optional<String> resource(String prefix) {
        if (!prefix.startsWith(REGISTRY) || prefix.length() <= REGISTRY.length() + 1) {
            return Optional.empty();
        }
        String folder = printable(prefix.substring(REGISTRY.length(), prefix.length() - 1));
        int slash = folder.indexOf('/');
        if (slash < 0 && folder.contains(".")) {
            return Optional.empty(); // a whole group
        }
        return Optional.of(IRREGULAR.getOrDefault(folder, slash < 0 ? folder : folder.substring(slash + 1) + "." + folder.substring(0, slash)));
    }
}
