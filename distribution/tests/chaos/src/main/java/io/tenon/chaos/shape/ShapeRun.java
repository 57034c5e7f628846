package io.tenon.chaos.shape;

import io.tenon.chaos.shape.ClientGroup.Answer;
import io.tenon.chaos.shape.ClientGroup.Call;
import io.tenon.chaos.shape.ClientGroup.Reading;
import io.tenon.chaos.shape.LoadShape.Trait;
import io.tenon.servers.ServerAddresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The clients of one run. Watchers come first. The readers come after three quarters of the writes, and stay until the keys have ended. Every write has to get
 * an answer, which may be a refusal. Each step has a limited time, because all answers together may take minutes.
 */
final class ShapeRun implements AutoCloseable {
    private static final int MAX_GRPC_CONNECTIONS = 200;
    private static final int SMALL_WINDOW_BYTES = 64 << 10;
    private static final int LARGE_WINDOW_BYTES = 1 << 29;
    private static final int LEASE_CLIENTS = 64;
    private static final int MAX_TEXT_CHARS = 110;
    /** A request may wait a minute for memory. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration QUIET_TIME = Duration.ofMillis(50);

    private final LoadShape shape;
    private final LoadCalls calls;
    private final ServerAddresses member;
    private final Duration stepTime;
    private final List<ClientGroup> opened = new ArrayList<>();
    private final List<CompletableFuture<Answer>> reads = new ArrayList<>();
    private final Map<String, Integer> tally = new ConcurrentSkipListMap<>();
    private final AtomicReference<Optional<String>> failure = new AtomicReference<>(Optional.empty());
    private final AtomicInteger acceptedWrites = new AtomicInteger();
    /** Set by the first answer that reports a full store. Further writes would only get the same. */
    private volatile boolean isFull;

    /**
     * What the clients saw.
     *
     * @param answers how often each occurred
     * @param failure the first request that got no proper answer
     */
    record Result(Map<String, Integer> answers, int acceptedWrites, Optional<String> failure) {
    }

    /** @param stepTime for the readers, and for beginning the writes of each step */
    ShapeRun(LoadShape shape, LoadCalls calls, ServerAddresses member, Duration stepTime) {
        this.stepTime = stepTime;
        this.shape = shape;
        this.calls = calls;
        this.member = member;
    }

    Result run() throws InterruptedException {
        int requests = shape.size(Dimension.REQUESTS);
        int early = Math.ceilDiv(3 * requests, 4);
        ClientGroup writers = connect(shape.size(Dimension.WRITERS), Reading.ALL);
        send("grant", writers, calls.grants());
        if (!shape.has(Trait.LATE_WATCHERS)) {
            watch();
        }
        write(writers, 0, early);
        read();
        write(writers, early, requests);
        if (shape.has(Trait.LATE_WATCHERS)) {
            watch();
        }
        awaitReaders();
        isFull = false;
        send("end", writers, calls.ending());
        awaitReaders();
        reads.stream().filter(CompletableFuture::isDone).forEach(read -> note("read", read.join()));
        return new Result(Map.copyOf(tally), acceptedWrites.get(), failure.get());
    }

    private void watch() throws InterruptedException {
        List<Call> streams = calls.watches();
        ClientGroup watchers = connect(streams.size(), shape.has(Trait.UNREAD_WATCHERS) ? Reading.NOTHING : Reading.ALL);
        // The member may end the stream of a watcher at any time, and clients then resume.
        streams.forEach(watchers::start);
        awaitReaders();
    }

    private void read() {
        Call call = calls.read();
        ClientGroup idle = connect(shape.size(Dimension.UNREAD_ANSWERS), Reading.NOTHING);
        Collections.nCopies(shape.size(Dimension.UNREAD_ANSWERS), call).forEach(idle::start);
        ClientGroup readers = connect(shape.size(Dimension.READERS), Reading.ALL);
        Collections.nCopies(shape.size(Dimension.READERS), call).stream().map(readers::start).forEach(reads::add);
    }

    /** Waits until the readers have their answers and no more events arrive, or for a third of a step's time. */
    private void awaitReaders() throws InterruptedException {
        long untilNanos = System.nanoTime() + stepTime.toNanos() / 3;
        long beforeBytes;
        do {
            beforeBytes = receivedBytes();
            Thread.sleep(QUIET_TIME);
        } while ((receivedBytes() > beforeBytes || !reads.stream().allMatch(CompletableFuture::isDone)) && System.nanoTime() - untilNanos < 0);
    }

    private long receivedBytes() {
        return opened.stream().mapToLong(ClientGroup::receivedBytes).sum();
    }

    private void write(ClientGroup writers, int from, int to) {
        AtomicInteger next = new AtomicInteger(from);
        long untilNanos = System.nanoTime() + stepTime.toNanos();
        runClients(shape.size(Dimension.WRITERS), next, to, request -> {
            if (System.nanoTime() - untilNanos > 0) {
                next.set(to);
            }
            Answer answer = note("write", answerTo(writers, calls.write(request)));
            acceptedWrites.addAndGet(answer.kind() == Answer.Kind.OK ? 1 : 0);
            return answer;
        });
    }

    private void send(String step, ClientGroup connections, List<Call> all) {
        runClients(LEASE_CLIENTS, new AtomicInteger(), all.size(), index -> note(step, answerTo(connections, all.get(index))));
    }

    /** Lets the clients make the requests with the numbers from {@code next} to {@code end}, each client one at a time. */
    private void runClients(int clients, AtomicInteger next, int end, IntFunction<Answer> request) {
        Runnable client = () -> {
            for (int number = next.getAndIncrement(); number < end && !isFull && failure.get().isEmpty(); number = next.getAndIncrement()) {
                if (request.apply(number).text().contains("database space exceeded")) {
                    isFull = true;
                }
            }
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, clients).mapToObj(_ -> CompletableFuture.runAsync(client, threads)).toList().forEach(CompletableFuture::join);
        }
    }

    private static Answer answerTo(ClientGroup connections, Call call) {
        return connections.start(call).completeOnTimeout(Answer.broken("timeout"), ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private Answer note(String step, Answer answer) {
        String text = step + " " + answer.text().substring(0, Math.min(answer.text().length(), MAX_TEXT_CHARS));
        tally.merge(text, 1, Integer::sum);
        if (answer.kind() == Answer.Kind.BROKEN) {
            failure.updateAndGet(first -> first.or(() -> Optional.of(text)));
        }
        return answer;
    }

    private ClientGroup connect(int clients, Reading reading) {
        ClientGroup connections = shape.protocol() == LoadShape.Protocol.GRPC
                ? new GrpcClients(member, Math.min(clients, MAX_GRPC_CONNECTIONS), shape.has(Trait.LARGE_WINDOW) ? LARGE_WINDOW_BYTES : SMALL_WINDOW_BYTES,
                        reading)
                : new Http1Clients(member, shape, reading);
        opened.add(connections);
        return connections;
    }

    @Override
    public void close() {
        opened.forEach(ClientGroup::close);
    }
}
