package io.tenon.edge.v2;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2Node;
import io.tenon.api.v2.V2Tree;
import io.tenon.api.v2.V2Watch;
import io.tenon.api.v2.V2Watcher;
import io.tenon.http.ChunkJoiner;
import io.tenon.http.DisconnectHandler;
import io.tenon.http.RequestExecutor;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * A client that waits for changes. It gets its headers at once, and one line per change. Events arrive on the apply loop and are written on the port's
 * threads, one at a time.
 */
final class KeysWatcher implements V2Watcher {
    /** The same limit as in etcd: if a client falls further behind, its answer ends, and it has to ask again from its last index. */
    static final int MOST_EVENTS = 100;
    /** Limit for the values of these events. */
    private static final long MOST_CHARS = 8L << 20;

    private final V2Tree tree;
    private final V2Watch watch;
    private final KeysReply answer;
    private final RequestExecutor executor;
    private final Request request;
    private final Listeners listeners;
    private volatile Runnable undo = () -> { };
    private final ArrayDeque<V2Event> events = new ArrayDeque<>();
    private long waitingChars;
    /** The index up to which it has all changes, from an earlier version of the tree's bundle. */
    private long toldIndex;
    private boolean begun;
    private boolean writing;
    private volatile boolean last;
    private volatile boolean over;

    /**
     * @param onEvent gets the size of each event that is sent
     * @param onOver  called when the answer has ended
     */
    record Listeners(IntConsumer onEvent, Consumer<KeysWatcher> onOver) {
    }

    KeysWatcher(V2Tree tree, V2Watch watch, Request request, KeysReply answer, Listeners listeners) {
        this.tree = tree;
        this.watch = watch;
        this.answer = answer;
        this.request = request;
        this.listeners = listeners;
        executor = RequestExecutor.of(request);
    }

    void start() {
        undo = DisconnectHandler.await(request, this::leave);
        tree.watch(watch, this);
    }

    private void settle() {
        undo.run();
        listeners.onOver.accept(this);
    }

    @Override
    public void begun(long index) {
        boolean first;
        synchronized (this) {
            first = !begun;
            begun = true;
            writing |= first;
        }
        if (first) {
            executor.execute(() -> {
                answer.beginAnswer(index);
                writeEmpty(false);
            });
        }
    }

    @Override
    public void refused(V2Error error) {
        boolean first;
        synchronized (this) {
            first = !begun;
            begun = true;
        }
        if (first) {
            executor.execute(() -> {
                over = true;
                settle();
                answer.fail(error);
            });
        } else {
            // The client has all changes up to a snapshot, which does not contain the changes that led to it.
            end();
        }
    }

    @Override
    public synchronized void changed(V2Event event) {
        if (last) {
            return;
        }
        boolean isTooSlow = events.size() == MOST_EVENTS || waitingChars > MOST_CHARS || !answer.limiter().takeEvent(event);
        last = !watch.stream() || isTooSlow;
        if (!isTooSlow) {
            events.add(event);
            waitingChars += chars(event);
        }
        writeOn();
    }

    private static long chars(V2Event event) {
        return (long) event.node().value().map(String::length).orElse(0) + event.previous().flatMap(V2Node::value).map(String::length).orElse(0);
    }

    /** Continues with the next version of the tree's bundle, if there is one in time. */
    @Override
    public void ended(Refusal reason, long index) {
        boolean hasHeaders;
        synchronized (this) {
            hasHeaders = begun;
            toldIndex = Math.max(toldIndex, index);
        }
        if (reason.equals(Refusals.WATCH_CANCELED)) {
            tree.watch(hasHeaders ? watch.from(toldIndex + 1) : watch, this);
        } else if (hasHeaders) {
            end();
        } else {
            refused(KeysReply.errorOf(reason));
        }
    }

    @Override
    public boolean isWanted() {
        return !over && !last;
    }

    /** Ends the answer after the queued events were written. */
    synchronized void end() {
        last = true;
        writeOn();
    }

    private void leave() {
        if (!over) {
            over = true;
            synchronized (this) {
                events.forEach(answer.limiter()::giveBackEvent);
                events.clear();
                last = true;
            }
            executor.execute(() -> {
                settle();
                answer.abandon();
            });
        }
    }

    private void writeOn() {
        if (!writing && begun && !over && (last || !events.isEmpty())) {
            writing = true;
            executor.execute(this::writeNext);
        }
    }

    private void writeNext() {
        V2Event event;
        boolean ends;
        synchronized (this) {
            event = events.poll();
            waitingChars -= event == null ? 0 : chars(event);
            ends = last;
        }
        if (event == null) {
            writeEmpty(ends);
        } else {
            write(event);
        }
    }

    /** The event keeps its memory until it is written. Its pieces make one chunk, because clients of etcd parse each chunk by itself. */
    private void write(V2Event event) {
        if (over) {
            answer.limiter().giveBackEvent(event);
            return;
        }
        Instant now = Instant.now();
        long sizeBytes = KeysJson.sizeBytes(event, now);
        listeners.onEvent.accept(Math.toIntExact(sizeBytes));
        ChunkJoiner.of(answer.response()).ifPresent(joiner -> joiner.joinNext(sizeBytes));
        new PieceWriter(new KeysJson(event, now), (_, piece, written) -> answer.response().write(false, piece, written),
                Callback.from(() -> answer.limiter().giveBackEvent(event), afterWrite())).iterate();
    }

    /** Sends the headers, or the end of the answer. */
    private void writeEmpty(boolean ends) {
        if (over) {
            return;
        }
        if (ends) {
            over = true;
            settle();
        }
        answer.response().write(ends, BufferUtil.EMPTY_BUFFER, ends ? answer.callback() : afterWrite());
    }

    private Callback afterWrite() {
        return Callback.from(this::written, _ -> leave());
    }

    private synchronized void written() {
        writing = false;
        writeOn();
    }
}
