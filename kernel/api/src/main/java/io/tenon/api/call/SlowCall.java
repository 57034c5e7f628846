package io.tenon.api.call;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A call that took long. Long names, keys and texts are truncated.
 *
 * @param key     the first key of the call; empty without one
 * @param total   from its arrival to its end
 * @param queued  the part of the total for which filters have delayed it
 * @param refusal the text of the error; empty if the call was carried out
 */
public record SlowCall(Instant endedAt, Client client, ClientCall.Kind kind, String operation, ByteString key, int requestBytes, long responseBytes,
                       Duration total, Duration queued, Optional<String> refusal) {
}
