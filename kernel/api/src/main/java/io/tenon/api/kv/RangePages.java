package io.tenon.api.kv;

import com.google.protobuf.ByteString;
import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.List;

/**
 * The answer to a range in pages, all of one revision. Pages are read on demand. The receiver must close this. Callable from any thread, one
 * call at a time.
 */
public interface RangePages extends AutoCloseable {

    /** Reads the next page. Do not call this before the last page has come, or after the end. */
    void next(Reply<Page> reply);

    /** Frees what is held. Idempotent. */
    @Override
    void close();

    /** Some of the keys. */
    sealed interface Page {

        /** Encoded KeyValue messages. */
        List<ByteString> kvs();

        /** More pages follow. */
        record Part(List<ByteString> kvs) implements Page {
        }

        /**
         * The last page, perhaps without a key.
         *
         * @param header with the store's revision when the read began, as for a range in one answer, even if the request names an older one
         * @param more   true when the limit cut the result
         * @param count  keys in the range, whatever the limit says
         */
        record End(List<ByteString> kvs, ResponseHeader header, boolean more, long count) implements Page {
        }
    }
}
