package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Values of one size that compress like the objects of Kubernetes. They are made from {@code pod.bin}, which is what kube-apiserver 1.34 stored for a running
 * pod with two containers: 9,258 bytes, of which LZ4 leaves 41 % and Deflate 33 %. Each value has its own identifiers and digests, and ends with the time
 * of its request. A value that is longer than the pod is still a valid pod for undo: the rest is a field that readers skip. Not thread-safe.
 */
final class ObjectValues {
    static final int MIN_BYTES = Long.BYTES;
    private static final byte[] POD = readPod();
    private static final Pattern IDENTIFIER = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<=sha256:|://)[0-9a-f]{64}");
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    /** The tag of field 15 with a length, which the envelope of Kubernetes does not have, and three bytes of that length. */
    private static final byte FILLER_TAG = 15 << 3 | 2;
    private static final int FILLER_HEAD_BYTES = 4;

    private final byte[] template;
    /** The places of identifiers and digests in the template. */
    private final List<MatchResult> identifiers;
    private final SplittableRandom random = new SplittableRandom(1);

    ObjectValues(int sizeBytes) {
        template = new byte[sizeBytes];
        for (int at = 0; at < sizeBytes; at++) {
            // A longer value repeats the pod with other byte values, so that a compressor finds no matches between the copies.
            template[at] = (byte) (POD[at % POD.length] + at / POD.length);
        }
        int fillerBytes = sizeBytes - POD.length - FILLER_HEAD_BYTES;
        if (fillerBytes >= Long.BYTES) {
            ByteBuffer.wrap(template).position(POD.length).put(FILLER_TAG).put((byte) (fillerBytes | 0x80)).put((byte) (fillerBytes >> 7 | 0x80))
                    .put((byte) (fillerBytes >> 14));
        }
        identifiers = IDENTIFIER.matcher(new String(template, StandardCharsets.ISO_8859_1)).results().toList();
    }

    private static byte[] readPod() {
        try (InputStream in = ObjectValues.class.getResourceAsStream("pod.bin")) {
            return in.readAllBytes();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    ByteString next(long plannedNanos) {
        byte[] value = template.clone();
        for (MatchResult identifier : identifiers) {
            for (int at = identifier.start(); at < identifier.end(); at++) {
                value[at] = HEX[random.nextInt(HEX.length)];
            }
        }
        ByteBuffer.wrap(value).putLong(value.length - Long.BYTES, plannedNanos);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    static long plannedNanos(ByteString value) {
        return value.substring(value.size() - Long.BYTES).asReadOnlyByteBuffer().getLong();
    }
}
