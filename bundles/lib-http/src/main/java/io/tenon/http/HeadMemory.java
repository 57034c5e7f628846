package io.tenon.http;

import java.util.function.LongPredicate;
import org.eclipse.jetty.io.Connection;

/**
 * The memory of a request's head that has not arrived completely, for one HTTP/1.1 connection: a client may begin thousands of requests and end none. Its
 * fields are objects already, and may be tiny. Used by the thread that reads the connection.
 */
public final class HeadMemory {
    /** Heap for each byte of the shortest fields. */
    private static final int OBJECTS = 6;

    private final LongPredicate take;
    private final Runnable giveBack;
    private boolean held;
    /** The requests that the connection had when it last waited for another one; -1 if it has waited within a request since. */
    private long requests;
    /** Bytes read since the last of them was answered. */
    private long bytes;

    /**
     * @param take     grows the memory to a number of bytes; returns false if there is none
     * @param giveBack gives all of it back
     */
    public HeadMemory(LongPredicate take, Runnable giveBack) {
        this.take = take;
        this.giveBack = giveBack;
    }

    /** Bytes were read. */
    public void read(int count) {
        bytes += Math.max(0, count);
    }

    /** The parser has used all bytes and waits for more. False if there is no memory for the head that it has: the connection has to be closed. */
    public boolean mayWait(Connection connection) {
        boolean isBetweenRequests = connection != null && !OpenRequest.isOn(connection);
        if (isBetweenRequests && connection.getMessagesIn() == requests) {
            held |= bytes > 0;
            return bytes == 0 || take.test(OBJECTS * bytes);
        }
        requests = connection == null ? 0 : isBetweenRequests ? connection.getMessagesIn() : -1;
        bytes = 0;
        release();
        return true;
    }

    /** The connection is closed. */
    public void release() {
        if (held) {
            held = false;
            giveBack.run();
        }
    }
}
