package io.tenon.chaos.member;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltVisitor;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.SnapshotRequest;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** Rows of a member's database, read from a snapshot. */
public final class StoredRows {

    private StoredRows() {
    }

    /**
     * The rows of these buckets, each in one line: bucket, key and value.
     *
     * @throws io.grpc.StatusRuntimeException the member gives no snapshot
     */
    public static List<String> of(RawCalls member, String token, Set<String> buckets) {
        RawCalls.Reply reply = member.call(MethodType.SERVER_STREAMING, "Maintenance/Snapshot", SnapshotRequest.getDefaultInstance(), token);
        if (reply.code() != Status.Code.OK) {
            throw reply.status().withDescription("no snapshot: " + reply.verdict()).asRuntimeException();
        }
        try {
            Path file = Files.createTempFile("snapshot", ".db");
            try {
                write(reply.messages(), file);
                return read(file, buckets);
            } finally {
                Files.delete(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The last message has a checksum. */
    private static void write(List<byte[]> messages, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (byte[] message : messages.subList(0, messages.size() - 1)) {
                SnapshotResponse.parseFrom(message).getBlob().writeTo(out);
            }
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("a snapshot cannot be read", unreadable);
        }
    }

    private static List<String> read(Path file, Set<String> buckets) throws IOException {
        List<String> rows = new ArrayList<>();
        try (BoltFile database = BoltFile.open(file)) {
            database.read(new BoltVisitor() {
                private String bucket = "";

                @Override
                public void bucket(int depth, byte[] name) {
                    bucket = new String(name, StandardCharsets.UTF_8);
                }

                @Override
                public void row(int depth, byte[] key, byte[] value) {
                    if (buckets.contains(bucket)) {
                        rows.add(bucket + " " + HexFormat.of().formatHex(key) + " " + HexFormat.of().formatHex(value));
                    }
                }
            });
        }
        return rows;
    }
}
