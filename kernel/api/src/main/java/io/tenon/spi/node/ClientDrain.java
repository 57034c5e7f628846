package io.tenon.spi.node;

import java.util.function.BooleanSupplier;

/** A bundle that serves clients registers this service to answer their calls before the member stops (ADR 46). */
public interface ClientDrain {

    /**
     * Stops accepting connections, tells clients to use another member, ends streams, and blocks until the calls that have begun are answered. The kernel
     * calls it once in an orderly stop, on the thread that stops the framework, while all bundles still run. No client is served after it has returned.
     *
     * @param keepWaiting false once the time limit has passed, or the member cannot answer for lack of a quorum; open calls then end as unavailable. It may
     *                    block briefly, so it must not be called on an event loop.
     */
    void drain(BooleanSupplier keepWaiting);
}
