package io.tenon.grpc.call;

import io.grpc.Metadata;

/** Reads the auth token that a client sends with a call. */
public final class ClientToken {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";
    /** Limit for tokens, which streams keep. A longer one is cut off, which is no problem: it is invalid anyway. */
    private static final int MAX_CHARS = 64 << 10;

    private ClientToken() {
    }

    /** The token in the metadata of a gRPC call; empty if there is none. */
    public static String of(Metadata headers) {
        String value = headers.get(TOKEN);
        if (value == null) {
            value = headers.get(AUTHORIZATION);
        }
        return value == null ? "" : of(value);
    }

    /** The token in the value of a header, which may begin with {@code Bearer}. */
    public static String of(String header) {
        int start = header.startsWith(BEARER) ? BEARER.length() : 0;
        return header.substring(start, Math.min(header.length(), start + MAX_CHARS));
    }
}
