package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * What a client needs of a page of a list to ask for the next one. The values are skipped: pages of 100 MB in the heap would pause the generator, and
 * the pauses would count as latency of the server.
 */
record ListPage(long revision, int keys, ByteString lastKey, boolean more) {
    /** {@code KV/Range}, with this as its answer. */
    static final MethodDescriptor<byte[], ListPage> RANGE = RangeCommand.RANGE.toBuilder(RangeCommand.RANGE.getRequestMarshaller(), new Reader()).build();

    private static final class Reader implements MethodDescriptor.Marshaller<ListPage> {

        @Override
        public InputStream stream(ListPage page) {
            throw new UnsupportedOperationException("a client sends no pages");
        }

        @Override
        public ListPage parse(InputStream stream) {
            try (stream) {
                return read(CodedInputStream.newInstance(stream));
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }

        private static ListPage read(CodedInputStream in) throws IOException {
            long revision = 0;
            int keys = 0;
            ByteString lastKey = ByteString.EMPTY;
            boolean more = false;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case RangeResponse.HEADER_FIELD_NUMBER -> revision = ResponseHeader.parseFrom(in.readBytes()).getRevision();
                    case RangeResponse.KVS_FIELD_NUMBER -> {
                        keys++;
                        lastKey = readKey(in);
                    }
                    case RangeResponse.MORE_FIELD_NUMBER -> more = in.readBool();
                    default -> in.skipField(tag);
                }
            }
            return new ListPage(revision, keys, lastKey, more);
        }

        private static ByteString readKey(CodedInputStream in) throws IOException {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            ByteString key = ByteString.EMPTY;
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == KeyValue.KEY_FIELD_NUMBER) {
                    key = in.readBytes();
                } else {
                    in.skipField(tag);
                }
            }
            in.popLimit(outerLimit);
            return key;
        }
    }
}
