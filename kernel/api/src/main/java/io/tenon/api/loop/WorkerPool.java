package io.tenon.api.loop;

/** A few threads for reads that are too long for an event loop or may touch the disk. Provided by the kernel as a slot. */
public interface WorkerPool {

    /** Queues the work. False when the queue is full: refuse the call as overloaded. */
    boolean execute(Runnable work);

    /** For reads of a few rows. By default the store counts as cached. */
    default ShortReads shortReads() {
        return this::execute;
    }
}
