package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.wire.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Cuts a snapshot into messages as etcd does: pieces of 32 KiB with the size that remains, then the SHA-256 of all. The writer blocks while earlier pieces
 * are unsent. Written by one thread; {@link #sent} and {@link #cancel} are called on any.
 */
final class SnapshotPieces extends OutputStream {
    static final int PIECE_BYTES = 32 << 10;
    /** Limit of pieces between the reader of the state and the socket. */
    static final int MOST_UNSENT = 16;

    private final String version;
    private final Consumer<SnapshotResponse> sink;
    private final Semaphore permits = new Semaphore(MOST_UNSENT);
    private final MessageDigest digest = SnapshotTrailer.newDigest();
    private final byte[] piece = new byte[PIECE_BYTES];
    private int filled;
    private long remainingBytes;
    private volatile boolean cancelled;

    /** @param sink receives the messages */
    SnapshotPieces(String version, Consumer<SnapshotResponse> sink) {
        this.version = version;
        this.sink = sink;
    }

    void begin(long sizeBytes) {
        remainingBytes = sizeBytes;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int written = 0;
        while (written < length) {
            int count = Math.min(length - written, PIECE_BYTES - filled);
            System.arraycopy(bytes, from + written, piece, filled, count);
            filled += count;
            written += count;
            if (filled == PIECE_BYTES) {
                sendPiece();
            }
        }
    }

    private void sendPiece() throws IOException {
        if (filled > 0) {
            digest.update(piece, 0, filled);
            remainingBytes -= filled;
            send(ByteString.copyFrom(piece, 0, filled));
            filled = 0;
        }
    }

    /** Sends the rest and the checksum. */
    void end() throws IOException {
        sendPiece();
        if (remainingBytes != 0) {
            throw new IOException("the snapshot is " + remainingBytes + " bytes shorter than announced");
        }
        send(ByteString.copyFrom(digest.digest()));
    }

    private void send(ByteString blob) throws IOException {
        awaitPermit();
        sink.accept(SnapshotResponse.newBuilder().setRemainingBytes(remainingBytes).setBlob(blob).setVersion(version).build());
    }

    private void awaitPermit() throws IOException {
        try {
            permits.acquire();
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node stops");
        }
        if (cancelled) {
            throw new IOException("the client has disconnected");
        }
    }

    /** Reports that this many pieces are on their way to the client. */
    void sent(int count) {
        permits.release(count);
    }

    /** The client has left: the next write fails. */
    void cancel() {
        cancelled = true;
        permits.release();
    }

    boolean isCancelled() {
        return cancelled;
    }
}
