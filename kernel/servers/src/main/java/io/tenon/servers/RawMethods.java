package io.tenon.servers;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Descriptors of gRPC methods whose messages are bytes. */
public final class RawMethods {

    private RawMethods() {
    }

    /** @param method such as {@code KV/Put}, or its full name if its package is not etcdserverpb; a leading slash is ignored */
    public static MethodDescriptor<byte[], byte[]> of(MethodDescriptor.MethodType type, String method) {
        String name = method.replaceFirst("^/", "");
        return MethodDescriptor.<byte[], byte[]>newBuilder().setType(type).setFullMethodName(name.contains(".") ? name : "etcdserverpb." + name)
                .setRequestMarshaller(Bytes.INSTANCE).setResponseMarshaller(Bytes.INSTANCE).build();
    }

    private enum Bytes implements MethodDescriptor.Marshaller<byte[]> {
        INSTANCE;

        @Override
        public InputStream stream(byte[] value) {
            return new KnownBytes(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try (stream) {
                if (!(stream instanceof KnownLength)) {
                    return stream.readAllBytes();
                }
                // One copy: readAllBytes would collect small buffers and join them.
                byte[] message = new byte[stream.available()];
                new DataInputStream(stream).readFully(message);
                return message;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private static final class KnownBytes extends ByteArrayInputStream implements KnownLength {
        KnownBytes(byte[] bytes) {
            super(bytes);
        }
    }
}
