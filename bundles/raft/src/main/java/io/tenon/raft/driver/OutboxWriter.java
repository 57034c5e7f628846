package io.tenon.raft.driver;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Message;
import io.tenon.api.loop.Inbox;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.Outbox;
import io.tenon.raft.core.RaftCore;
import io.tenon.spi.consensus.MessageSink;
import io.tenon.spi.log.LogAppend;
import io.tenon.spi.log.LogSession;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes the data of an outbox to the log, and then releases the messages that waited for it. Writes become durable in the order of outboxes;
 * many may be in flight at once. Owned by the raft loop, but for {@link Store#run}.
 *
 * <p>A new commit index alone gets no write of its own: it goes with the next store, or at a tick. It may be lost in a crash, since a leader
 * sends it again. The commit of a configuration change is synced at once.
 */
final class OutboxWriter {
    /** Stores in flight to the disk; more proposals and messages are taken when some are durable. */
    static final int MOST_IN_FLIGHT = 1024;

    /** One store in flight. */
    private final class Store implements Runnable {
        private final LogAppend append;
        private List<Message> messages;
        private Optional<Input.Durable> durable;

        Store(Outbox outbox, Optional<HardState> hardState) {
            append = new LogAppend(outbox.entries(), hardState, outbox.mustSync(), this);
            messages = outbox.whenDurable();
            durable = outbox.durable();
        }

        /** The commit index alone: nothing waits for it. */
        Store(HardState hardState) {
            append = new LogAppend(List.<Entry>of(), Optional.of(hardState), false, this);
            messages = List.of();
            durable = Optional.empty();
        }

        /** Called on the log's loop. The inbox holds all that may be in flight, so it cannot be full. */
        @Override
        public void run() {
            if (!done.offer(this)) {
                throw new IllegalStateException("more than " + done.capacity() + " stores were in flight");
            }
        }

        void alsoRelease(List<Message> more) {
            var all = new ArrayList<>(messages);
            all.addAll(more);
            messages = all;
        }
    }

    private final LogSession log;
    private final RaftCore core;
    private final MessageSink peers;
    private final UnsavedEntries unsaved;
    private final Inbox<Store> done = new Inbox<>(2 * MOST_IN_FLIGHT);
    /** Made once, as the steps need it each time: until a method is optimized, the JVM makes such an object by a native call. */
    private final Consumer<Store> finish = this::finish;
    /** Oldest first: stores that the log has accepted, then those it has not accepted yet. */
    private final ArrayDeque<Store> inFlight = new ArrayDeque<>();
    private final ArrayDeque<Store> refused = new ArrayDeque<>();
    private Optional<HardState> heldBack = Optional.empty();
    /** The newest state that was given to this writer, and the newest that the log has finished. */
    private HardState acceptedState;
    private HardState finishedState;

    OutboxWriter(LogSession log, RaftCore core, MessageSink peers, UnsavedEntries unsaved) {
        this.unsaved = unsaved;
        this.log = log;
        this.core = core;
        this.peers = peers;
        acceptedState = core.hardState();
        finishedState = acceptedState;
    }

    void onDurable(Runnable wake) {
        done.onOffer(wake);
    }

    /** True when the disk is so far behind that nothing should be added. */
    boolean isBehind() {
        return !refused.isEmpty() || inFlight.size() >= MOST_IN_FLIGHT;
    }

    /** Takes an outbox without a snapshot. */
    void store(Outbox outbox) {
        if (outbox.hardState().isPresent()) {
            heldBack = outbox.hardState();
            acceptedState = heldBack.get();
        }
        if (outbox.mustSync()) {
            begin(new Store(outbox, takeHeldBack()));
        } else if (!outbox.whenDurable().isEmpty()) {
            afterAllBefore(outbox.whenDurable());
        }
    }

    private Optional<HardState> takeHeldBack() {
        Optional<HardState> hardState = heldBack;
        heldBack = Optional.empty();
        return hardState;
    }

    /** Releases these messages when all earlier stores are durable. */
    private void afterAllBefore(List<Message> messages) {
        last().ifPresentOrElse(last -> last.alsoRelease(messages), () -> release(messages));
    }

    private Optional<Store> last() {
        return Optional.ofNullable(refused.isEmpty() ? inFlight.peekLast() : refused.peekLast());
    }

    private void begin(Store store) {
        unsaved.add(store.append.entries());
        if (refused.isEmpty() && log.append(store.append)) {
            inFlight.add(store);
        } else {
            refused.add(store);
        }
    }

    /** Finishes durable stores and offers refused ones to the log again; returns how many stores it handled. */
    int proceed() {
        int finished = done.drain(finish, MOST_IN_FLIGHT);
        while (!refused.isEmpty() && log.append(refused.peek().append)) {
            inFlight.add(refused.remove());
        }
        return finished;
    }

    private void finish(Store store) {
        Store oldest = inFlight.remove();
        if (oldest != store) {
            throw new IllegalStateException("a store became durable before " + oldest.append.entries().size() + " entries that came earlier");
        }
        unsaved.remove(store.append.entries());
        finishedState = store.append.hardState().orElse(finishedState);
        if (!store.messages.isEmpty()) {
            release(store.messages);
        }
        store.durable.ifPresent(core::step);
    }

    /** Sends messages to the peers, and gives the core those to this member itself. */
    private void release(List<Message> messages) {
        long self = core.id();
        var toOthers = new ArrayList<Message>(messages.size());
        for (Message message : messages) {
            if (message.to() == self) {
                core.step(new Input.Receive(message));
            } else {
                toOthers.add(message);
            }
        }
        if (!toOthers.isEmpty()) {
            peers.send(toOthers);
        }
    }

    /** Writes a commit index that has waited long enough. */
    void flush() {
        if (heldBack.isPresent() && inFlight.isEmpty() && refused.isEmpty()) {
            begin(new Store(takeHeldBack().get()));
        }
    }

    /** The store that the disk has to finish next: the same object until it is durable. Empty if none is in flight. */
    Optional<Object> oldestInFlight() {
        return Optional.ofNullable(inFlight.isEmpty() ? refused.peek() : inFlight.peek());
    }

    /** True while a new term or vote is not durable. */
    boolean isSavingVote() {
        return acceptedState.mustSyncAfter(finishedState);
    }

    /** True when a commit index waits to be written. */
    boolean holdsBack() {
        return heldBack.isPresent();
    }

    boolean isIdle() {
        return inFlight.isEmpty() && refused.isEmpty();
    }
}
