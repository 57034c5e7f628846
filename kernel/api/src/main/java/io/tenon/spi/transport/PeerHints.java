package io.tenon.spi.transport;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Tells the transports where members have answered, before the log says so (ADR 52). Provided by the kernel as a slot. Thread-safe. */
@ProviderType
public interface PeerHints {

    /** Replaces all earlier hints. The {@link PeerBook} then has these addresses for these members, except for removed ones. Returns at once. */
    void hint(List<PeerAddress> members);
}
