package io.tenon.mvcc.read;

import com.google.protobuf.MessageLite;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;

/**
 * A response without the rows that are too many or too large for one message.
 *
 * @param response its other parts
 * @param listings for each range, put and deletion in it, in their order, the rows that belong there
 * @param revision compactions up to this one remove none of these rows
 * @param memory   of the listings; the receiver releases it
 */
public record PartialResponse(MessageLite response, List<Optional<RowPieces>> listings, long revision, ListMemory memory) {

    List<RowPieces> rows() {
        return listings.stream().flatMap(Optional::stream).toList();
    }

    /** The header of a response inside of a transaction: a revision alone. */
    public static ResponseHeader innerHeader(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
