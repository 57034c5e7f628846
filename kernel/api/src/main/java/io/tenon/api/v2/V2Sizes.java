package io.tenon.api.v2;

import io.tenon.api.text.JsonStrings;

/** The heap that nodes of the v2 API count in the state: their objects and strings, and their text in a snapshot's message. Any thread may call it. */
public final class V2Sizes {
    /** The objects of a node, without the characters of its strings. */
    public static final long NODE_BYTES = 250;
    /** The names and the punctuation of a node's fields in the text, with the longest numbers and the longest time. */
    public static final long FIELDS_BYTES = 162;
    /** A node keeps a path up to this length, and a client of Tenon writes no longer one. */
    public static final int MAX_KEPT_PATH_BYTES = 4096;
    private static final char LAST_OF_LATIN_1 = 0xff;

    private V2Sizes() {
    }

    /** The heap for the characters of a string. One character beyond Latin-1 makes the JVM use two bytes for each. */
    public static long heapBytes(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) > LAST_OF_LATIN_1) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    /** The growth of the state by a write that creates its node and all directories above it. A path counts up to {@link #MAX_KEPT_PATH_BYTES} characters. */
    public static long writeBytes(String path, String value) {
        long bytes = heapBytes(value) + JsonStrings.GO.sizeBytes(value);
        int charBytes = heapBytes(path) > path.length() ? 2 : 1;
        long pathBytes = 0;
        for (int from = 0, end; from < path.length(); from = end) {
            int slash = path.indexOf('/', from + 1);
            end = slash < 0 ? path.length() : slash;
            long nameBytes = (long) charBytes * (end - from) + JsonStrings.GO.sizeBytes(path.substring(from, end));
            pathBytes += end <= MAX_KEPT_PATH_BYTES ? nameBytes : 0;
            bytes += NODE_BYTES + FIELDS_BYTES + nameBytes + pathBytes;
        }
        return bytes;
    }
}
