package io.tenon.api;

/** Stops the node: orderly, or after a fatal error. Provided by the kernel as a slot. */
public interface NodeControl {

    /**
     * Logs one line and stops the node with exit code 1, because it cannot do what it was configured for. Thread-safe; returns at
     * once; the first message counts.
     *
     * @param message what failed and where, as etcd says it where etcd has words for it
     */
    void fail(String message);

    /**
     * Logs one line and stops the node, because it was removed from the cluster: orderly with exit code 0 if it has served since its start, otherwise
     * as {@link #fail} does. Thread-safe; returns at once.
     */
    void finish(String message);
}
