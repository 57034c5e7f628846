package io.tenon.spi.node;

import java.io.IOException;
import java.net.URI;
import java.util.List;

/**
 * Work that a new member has to finish before it joins a running cluster, and so before it stores any data. The bundle registers it when it starts, without
 * a slot.
 */
public interface JoinStep {

    /**
     * Called on a thread of its own, when the node's bundles have started. May block; a stop of the node interrupts it.
     *
     * @param peers the peer URLs of the other members
     * @throws IOException the member must not join yet. The kernel logs the message as the reason of the wait, and calls all steps again
     */
    void beforeJoin(List<URI> peers) throws IOException, InterruptedException;
}
