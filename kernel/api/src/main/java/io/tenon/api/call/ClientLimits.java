package io.tenon.api.call;

import io.tenon.api.contract.Contract;
import java.util.List;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/** The rate limits and quotas of this member, for operators. Its slot comes from {@link io.tenon.api.contract.Contracts}. Thread-safe; nothing blocks. */
@ProviderType
@Contract(absent = "the bundle fairness does not run")
public interface ClientLimits {

    /** What happens to a call beyond a limit. */
    enum Mode {
        /** The call is delayed or refused. */
        ENFORCE,
        /** The call is counted, and passes. */
        REPORT
    }

    /**
     * A rate limit. An empty rate is unlimited.
     *
     * @param client  a {@linkplain Client#name name}, or {@code *} for each client without a limit of its own
     * @param delayed calls that were delayed so far, or would have been
     * @param waiting calls that are delayed now
     */
    record Rate(String client, OptionalLong callsPerSecond, OptionalLong bytesPerSecond, long delayed, long refused, int waiting) {
    }

    /**
     * A quota. An empty maximum is unlimited.
     *
     * @param keys     that exist below the prefix; empty while they are being counted, like the bytes
     * @param bytes    of those keys and their current values
     * @param exceeded writes that were refused so far, or would have been
     */
    record Quota(String prefix, OptionalLong keys, OptionalLong maxKeys, OptionalLong bytes, OptionalLong maxBytes, long exceeded) {
    }

    Mode mode();

    /** In the order of the flag. */
    List<Rate> rates();

    /** In the order of the flag. */
    List<Quota> quotas();
}
