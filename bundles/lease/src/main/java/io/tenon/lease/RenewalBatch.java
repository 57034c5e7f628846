package io.tenon.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The encoding of several renewals in one call to the leader, and of its answer. Format: {@code docs/formats/renewals.md}. */
final class RenewalBatch {
    static final String PATH = "/tenon/renewals";
    static final String CONTENT_TYPE = "application/octet-stream";
    /** In the answer to a single renewal, this header offers the path. */
    static final String OFFER = "X-Tenon-Renewals";
    static final String VERSION = "1";
    static final int MAX_LEASES = 1024;

    private RenewalBatch() {
    }

    /** Encodes the ids of a request, or the TTLs of an answer. */
    static ByteString encode(long[] numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * numbers.length);
        bytes.asLongBuffer().put(numbers);
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    /** Empty for a malformed body. */
    static Optional<long[]> decode(ByteString body) {
        if (body.size() % Long.BYTES != 0 || body.size() > Long.BYTES * MAX_LEASES) {
            return Optional.empty();
        }
        long[] numbers = new long[body.size() / Long.BYTES];
        body.asReadOnlyByteBuffer().asLongBuffer().get(numbers);
        return Optional.of(numbers);
    }
}
