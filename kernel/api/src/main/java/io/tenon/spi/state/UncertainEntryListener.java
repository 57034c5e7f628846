package io.tenon.spi.state;

import io.tenon.api.call.KeyAccess;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** A service that learns of each entry whose effect on other members is not certain (ADR 21). Called on any thread; returns at once. */
@ConsumerType
public interface UncertainEntryListener {

    /** Called before readers see the effect, with the revision before the entry and the keys that it may write. */
    void onUncertainEntry(long revision, List<KeyAccess> writes);
}
