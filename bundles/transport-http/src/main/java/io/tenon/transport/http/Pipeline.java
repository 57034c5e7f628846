package io.tenon.transport.http;

import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.spi.transport.PeerMessages;
import io.tenon.spi.transport.PeerRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each message as a request of its own, for as long as there is no stream. One is in flight at a time, because messages keep their order. Thread-safe.
 */
final class Pipeline {
    static final String PATH = "/raft";
    /** Messages that wait, as in etcd; proposals not counted. */
    static final int MOST_WAITING = 64;
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int DELIVERED = 204;
    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

    private final PeerTarget to;
    private final PeerServices parts;
    private final MessageQueue waiting = new MessageQueue(MOST_WAITING);
    private final ProposalQueue proposals = new ProposalQueue();
    /** Taken while a request is in flight. */
    private final Semaphore flight = new Semaphore(1);
    private volatile String lastFailure = "";
    /** Owned by the sending thread. */
    private boolean wasProposal;

    Pipeline(PeerTarget to, PeerServices parts) {
        this.to = to;
        this.parts = parts;
    }

    /** False if the queue is full: the message is not taken. */
    boolean offer(Message message) {
        // A read request does not overtake proposals: a member that leaves takes its answer as the proof of their arrival.
        boolean ordered = message.type() == MessageType.PROPOSE || message.type() == MessageType.READ_INDEX && !proposals.isEmpty();
        return ordered ? proposals.offer(message, System.nanoTime()) : waiting.offer(message);
    }

    /** Bytes of waiting messages, without proposals. */
    long waitingBytes() {
        return waiting.bytes();
    }

    /** Begins to send the waiting messages. Returns at once. */
    void wake() {
        if (!(waiting.isEmpty() && proposals.isEmpty()) && flight.tryAcquire()) {
            parts.calls().execute(this::sendNext);
        }
    }

    private void sendNext() {
        Optional<Message> next = next();
        if (next.isPresent()) {
            wasProposal = next.get().type() == MessageType.PROPOSE;
            send(next.get());
        } else {
            flight.release();
            wake();
        }
    }

    /** Proposals and other messages take turns, so that neither keeps the other waiting. */
    private synchronized Optional<Message> next() {
        return wasProposal ? waiting.poll().or(this::nextProposal) : nextProposal().or(waiting::poll);
    }

    private Optional<Message> nextProposal() {
        return proposals.poll(System.nanoTime());
    }

    private void send(Message message) {
        URI url = to.urls().pick();
        var request = new PeerRequest("POST", PATH, "", headers(),
                UnsafeByteOperations.unsafeWrap(PeerMessages.encode(message, parts.identity().compat())));
        parts.calls().call(url, request, LIMIT, Reply.of(answer -> {
            if (answer.status() == DELIVERED) {
                lastFailure = "";
                to.traffic().sent(request.body().size());
            } else {
                failed(url, answer.status() + " " + answer.body().toStringUtf8().strip());
            }
            sendNext();
        }, refusal -> {
            failed(url, refusal.text());
            sendNext();
        }));
    }

    private Map<String, String> headers() {
        var headers = parts.identity().requestHeaders();
        headers.put("Content-Type", "application/protobuf");
        headers.put(PeerHeaders.TENON_SNAPSHOT, PeerHeaders.CANONICAL);
        return headers;
    }

    private void failed(URI url, String reason) {
        if (!reason.equals(lastFailure)) {
            lastFailure = reason;
            LOG.info("message was not delivered member={} to={} reason=\"{}\"", parts.identity().hex(), to.hex(), reason);
        }
        to.urls().failed(url);
        to.traffic().sendFailed();
        parts.inbox().unreachable(to.id());
    }

    /** Moves the waiting messages to a stream, which carries all later ones. A request that took one meanwhile would overtake those that have moved. */
    synchronized void moveTo(OutgoingStream stream) {
        // Proposals first, while the queue has space for all of them: consensus repeats other messages that are left out.
        for (Optional<Message> next = nextProposal(); next.isPresent(); next = nextProposal()) {
            stream.offer(next.get());
        }
        for (Optional<Message> next = waiting.poll(); next.isPresent(); next = waiting.poll()) {
            stream.offer(next.get());
        }
    }

    /** Waits for the answer to the request in flight, so that later messages do not arrive before it; but not for long. */
    void settle(Duration most) {
        try {
            if (flight.tryAcquire(most.toMillis(), TimeUnit.MILLISECONDS)) {
                flight.release();
                wake();
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    /** Drops the waiting messages. */
    void clear() {
        waiting.clear();
        proposals.clear();
    }

    /**
     * Queues messages with proposals while there is no stream. Their limit is separate from that of other messages: consensus repeats those, but it is
     * unknown whether a lost proposal was logged, so it is not proposed again, and its client times out. Old proposals are dropped: their clients have
     * timed out, or soon will, and may write something else. Thread-safe.
     */
    static final class ProposalQueue {
        /** As many as fit into a stream together with the other waiting messages. */
        static final int MOST = OutgoingStream.MOST_WAITING - Pipeline.MOST_WAITING;
        /** No client waits for less. */
        static final Duration PATIENCE = Duration.ofSeconds(5);

        private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
        private long bytes;

        private record Waiting(Message message, long sinceNanos) {
            boolean isLateAt(long nowNanos) {
                return nowNanos - sinceNanos > PATIENCE.toNanos();
            }
        }

        /** False if the queue is full: the message is not taken. */
        synchronized boolean offer(Message message, long nowNanos) {
            dropLate(nowNanos);
            long size = MessageQueue.sizeBytes(message);
            if (waiting.size() >= MOST || bytes > 0 && bytes + size > MessageQueue.MOST_BYTES) {
                return false;
            }
            bytes += size;
            waiting.add(new Waiting(message, nowNanos));
            return true;
        }

        /** The next message. */
        synchronized Optional<Message> poll(long nowNanos) {
            dropLate(nowNanos);
            return Optional.ofNullable(waiting.peek()).map(next -> removeFirst());
        }

        private void dropLate(long nowNanos) {
            while (!waiting.isEmpty() && waiting.peek().isLateAt(nowNanos)) {
                removeFirst();
            }
        }

        private Message removeFirst() {
            Message first = waiting.remove().message;
            bytes -= MessageQueue.sizeBytes(first);
            return first;
        }

        synchronized boolean isEmpty() {
            return waiting.isEmpty();
        }

        synchronized void clear() {
            waiting.clear();
            bytes = 0;
        }
    }
}
