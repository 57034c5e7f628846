package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A version of a key.
 *
 * @param time    empty if no time was recorded for its revision
 * @param value   empty for a deletion
 * @param lease   0 for none
 * @param changes from the version before, as lines that begin with {@code +}, {@code -} or a blank
 */
public record KeyVersion(long revision, Optional<Instant> time, Optional<ByteString> value, long lease, List<String> changes) {
}
