package io.tenon.fairness.schedule;

import com.google.protobuf.ByteString;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;

/** The place of a call in the tree of flows. It has only hashes, so a flow takes the same memory for names and keys of any length. */
record FlowKey(long client, long connection, long prefix) {
    private static final int MAX_HASHED_LENGTH = 128;
    private static final int PREFIX_SEGMENTS = 2;
    /** The constants of the hash FNV-1a. */
    private static final long BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    static FlowKey of(ClientCall call) {
        Client client = call.client();
        long prefix = call.keys().isEmpty() ? BASIS : prefixHash(call.keys().getFirst().key());
        return new FlowKey(hash(client.name()), mix(mix(BASIS, client.host().hashCode()), client.connection()), prefix);
    }

    private static long hash(String text) {
        long hash = mix(BASIS, text.hashCode());
        for (int at = 0; at < Math.min(text.length(), MAX_HASHED_LENGTH); at++) {
            hash = mix(hash, text.charAt(at));
        }
        return hash;
    }

    /**
     * The prefix is the first two segments that end with a slash: {@code /registry/pods/} for a pod, {@code /a/} for {@code /a/b}, and none for {@code a}.
     * It is text. Some binary keys have the byte of a slash by chance, and a client that writes them would contend with itself.
     */
    private static long prefixHash(ByteString key) {
        long prefix = BASIS;
        long hash = BASIS;
        int segments = 0;
        boolean ascii = true;
        for (int at = 0; at < Math.min(key.size(), MAX_HASHED_LENGTH) && segments < PREFIX_SEGMENTS; at++) {
            byte next = key.byteAt(at);
            if (next >= 0 && next < ' ') {
                break;
            }
            ascii &= next > 0;
            hash = mix(hash, next);
            if (next == '/' && at > 0 && (ascii || key.substring(0, at).isValidUtf8())) {
                prefix = hash;
                segments++;
            }
        }
        return prefix;
    }

    private static long mix(long hash, long value) {
        return (hash ^ value) * PRIME;
    }
}
