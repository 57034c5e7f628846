package io.tenon.transport.http.client;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.tls.HostDialer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls to one peer URL. Each connection has a thread, which resolves the name, connects, and sends one call after another. So a silent peer or a slow
 * name service delays only the calls to this URL. Thread-safe.
 */
final class CallQueue {
    /** More than the renewals of leases use, of which a leader that runs etcd takes one in each call. */
    static final int MAX_CONNECTIONS = 64;
    static final int MAX_WAITING = 1024;
    static final String STOPPED = "the transport is stopped";
    /** Longer than the interval of the probes, which keep one connection open. etcd closes a connection after 5 s, and a call must not cross that. */
    static final Duration IDLE_TIMEOUT = Duration.ofMillis(4500);
    private static final int BUFFER_BYTES = 4 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(CallQueue.class);

    private final URI base;
    private final Services services;
    /** All further fields are guarded by this object. */
    private final List<Sender> senders = new ArrayList<>();
    /** The last one to be used is first, so that the surplus ones time out. */
    private final Deque<Sender> idle = new ArrayDeque<>();
    /** Empty unless all senders are busy. */
    private final Queue<Call> waiting = new ArrayDeque<>();
    /** When the timer next looks for expired calls. A timer for each call would wake its thread for each call. */
    private Optional<Long> timerNanos = Optional.empty();
    private boolean closed;

    /** Shared by the queues of all URLs. */
    record Services(PeerDialer dialer, Executor threads, ScheduledExecutorService timer) {
    }

    CallQueue(URI base, Services services) {
        this.base = base;
        this.services = services;
    }

    /** Never blocks. The caller runs the result outside of its locks: it refuses a call that was not taken. */
    Runnable call(PeerRequest request, Duration timeout, Reply<PeerAnswer> reply) {
        var call = new Call(request, System.nanoTime() + timeout.toNanos(), reply);
        Optional<String> refusal = take(call);
        return () -> refusal.ifPresent(call::fail);
    }

    /** Returns the reason of a refusal. */
    private synchronized Optional<String> take(Call call) {
        if (closed) {
            return Optional.of(STOPPED);
        }
        if (waiting.size() >= MAX_WAITING) {
            return Optional.of("too many calls are in flight");
        }
        try {
            expireAt(call.deadlineNanos);
            if (idle.isEmpty() && senders.size() < MAX_CONNECTIONS) {
                var sender = new Sender();
                services.threads.execute(sender);
                senders.add(sender);
                idle.add(sender);
            }
        } catch (RejectedExecutionException stopped) {
            return Optional.of(STOPPED);
        }
        if (idle.isEmpty()) {
            waiting.add(call);
        } else {
            idle.removeFirst().assign(call);
        }
        return Optional.empty();
    }

    private synchronized void expireAt(long deadlineNanos) {
        if (timerNanos.isEmpty() || deadlineNanos - timerNanos.get() < 0) {
            var _ = services.timer.schedule(() -> expire(deadlineNanos), deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            timerNanos = Optional.of(deadlineNanos);
        }
    }

    private void expire(long plannedNanos) {
        List<Call> expired;
        synchronized (this) {
            if (closed || !timerNanos.equals(Optional.of(plannedNanos))) {
                return;
            }
            timerNanos = Optional.empty();
            long nowNanos = System.nanoTime();
            expired = abort(call -> nowNanos - call.deadlineNanos >= 0);
            waiting.forEach(call -> expireAt(call.deadlineNanos));
            senders.forEach(sender -> sender.current.ifPresent(call -> expireAt(call.deadlineNanos)));
        }
        expired.forEach(call -> call.fail("request timed out"));
    }

    /** Takes calls out of the queue and away from their senders, and closes their connections. The caller refuses them outside of the lock. */
    private synchronized List<Call> abort(Predicate<Call> chosen) {
        List<Call> aborted = new ArrayList<>(waiting.stream().filter(chosen).toList());
        waiting.removeIf(chosen);
        for (Sender sender : senders) {
            sender.current.filter(chosen).ifPresent(call -> {
                aborted.add(call);
                sender.current = Optional.empty();
                sender.dialer.ifPresent(HostDialer::close);
            });
        }
        return aborted;
    }

    /** The number of connections that wait for a call. */
    synchronized int idleCount() {
        return idle.size();
    }

    /** True if it has no connection and no call. */
    synchronized boolean isUnused() {
        return senders.isEmpty();
    }

    /** Refuses all calls, and closes all connections. The owner of the threads interrupts them afterwards. */
    void close() {
        List<Call> aborted;
        synchronized (this) {
            closed = true;
            aborted = abort(_ -> true);
        }
        aborted.forEach(call -> call.fail(STOPPED));
    }

    private final class Call {
        private final PeerRequest request;
        private final long deadlineNanos;
        private final Reply<PeerAnswer> reply;

        Call(PeerRequest request, long deadlineNanos, Reply<PeerAnswer> reply) {
            this.request = request;
            this.deadlineNanos = deadlineNanos;
            this.reply = reply;
        }

        void succeed(PeerAnswer answer) {
            deliver(() -> reply.accept(answer));
        }

        void fail(String reason) {
            deliver(() -> reply.refuse(Refusal.of(StatusCode.UNAVAILABLE, request.method() + " " + base + request.path() + ": " + reason)));
        }

        /** The reply may belong to an added bundle, and this thread has other calls to serve. */
        private void deliver(Runnable outcome) {
            try {
                outcome.run();
            } catch (RuntimeException | Error failure) {
                LOG.warn("the receiver of a peer's answer has failed path={}", request.path(), failure);
            }
        }
    }

    /** One connection and its thread. The thread that removes a call from {@link #current} answers it. */
    private final class Sender implements Runnable {
        /** Has at most one call: the sender is not idle again before its thread has taken it. */
        private final BlockingQueue<Call> inbox = new LinkedBlockingQueue<>();
        /** These two are guarded by the queue. */
        private Optional<Call> current = Optional.empty();
        private Optional<HostDialer> dialer = Optional.empty();
        /** Owned by the thread. */
        private Optional<PeerHttpConnection> connection = Optional.empty();

        void assign(Call call) {
            current = Optional.of(call);
            inbox.add(call);
        }

        @Override
        public void run() {
            try {
                while (true) {
                    Call call = inbox.poll(IDLE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
                    if (call != null) {
                        serve(call);
                    } else if (retire()) {
                        return;
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            } finally {
                disconnect();
            }
        }

        private boolean retire() {
            synchronized (CallQueue.this) {
                return idle.remove(this) && senders.remove(this);
            }
        }

        private void serve(Call call) {
            Runnable outcome;
            try {
                PeerAnswer answer = connect().exchange(call.request);
                outcome = () -> call.succeed(answer);
            } catch (IOException | RuntimeException failure) {
                disconnect();
                outcome = () -> call.fail(reason(failure));
            }
            if (connection.filter(PeerHttpConnection::isReusable).isEmpty()) {
                disconnect();
            }
            if (claim()) {
                outcome.run();
            } else {
                disconnect();
            }
            // Afterwards, so that no call waits for a slow reply.
            takeNext();
        }

        private PeerHttpConnection connect() throws IOException {
            // The peer may have closed it meanwhile, and a request is never sent twice.
            if (connection.isPresent() && !connection.get().isSilent()) {
                disconnect();
            }
            HostDialer used;
            synchronized (CallQueue.this) {
                if (current.isEmpty()) {
                    throw new IOException("the call has ended");
                }
                used = dialer.orElseGet(() -> services.dialer.newChannelDialer(base));
                dialer = Optional.of(used);
            }
            if (connection.isEmpty()) {
                connection = Optional.of(services.dialer.connect(used, base, BUFFER_BYTES));
            }
            return connection.get();
        }

        /** False if the call was aborted. */
        private boolean claim() {
            synchronized (CallQueue.this) {
                boolean wanted = current.isPresent();
                current = Optional.empty();
                return wanted;
            }
        }

        private void takeNext() {
            synchronized (CallQueue.this) {
                if (waiting.isEmpty()) {
                    idle.addFirst(this);
                } else {
                    assign(waiting.remove());
                }
            }
        }

        /** Closes the socket below TLS, which never blocks. */
        private void disconnect() {
            synchronized (CallQueue.this) {
                dialer.ifPresent(HostDialer::close);
                dialer = Optional.empty();
            }
            connection = Optional.empty();
        }
    }

    private static String reason(Exception failure) {
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }
}
