package io.tenon.runtime.member.seat;

import java.util.List;
import java.util.Optional;

/** The providers that are deployed now, in use or not. Thread-safe. */
public interface DeployedProviders {

    <P> List<P> all(Class<P> contract);

    /** The one that was deployed first. */
    default <P> Optional<P> first(Class<P> contract) {
        return all(contract).stream().findFirst();
    }
}
