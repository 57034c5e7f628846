package io.tenon.api.kv;

import io.tenon.api.contract.Contract;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ProviderType;

/** The limit on deletes of this member, for operators. Its slot comes from {@link io.tenon.api.contract.Contracts}. Thread-safe. */
@ProviderType
@Contract(absent = "the bundle delete-limit does not run; start it, or put it into the folder deploy")
public interface DeleteLimit {
    /** The longest time for which {@link #allow} suspends the limit. */
    Duration LONGEST = Duration.ofHours(24);

    /**
     * What holds now.
     *
     * @param mostKeys   that one request may delete; empty for any number
     * @param prefixes   below them a range may not delete more than one key
     * @param allowedFor time until the limit holds again; zero while it holds
     * @param refused    requests that were refused since the bundle was started
     */
    record State(OptionalLong mostKeys, List<String> prefixes, Duration allowedFor, long refused) {
    }

    State state();

    /**
     * Suspends the limit and the protection of prefixes on this member, from now on. Replaces the time that was given before.
     *
     * @param time at most {@link #LONGEST}; zero ends a suspension
     */
    void allow(Duration time);
}
