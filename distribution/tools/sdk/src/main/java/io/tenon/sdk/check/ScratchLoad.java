package io.tenon.sdk.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Clients that write, read and delete keys, and visit the HTTP paths. A bundle may refuse their calls, but no call may fail otherwise, and no acknowledged
 * write may be lost. One thread calls the methods.
 */
final class ScratchLoad {
    /** One writer always uses it, because a bundle may refuse all generated values below the prefix that it guards. */
    static final String DEFAULT_PREFIX = "/bundle-check/";

    private static final int KEYS_PER_WRITER = 17;
    /** Before and after an action. */
    private static final int ROUNDS = 20;
    private static final long PAUSE_MILLIS = 20;
    private static final long VISIT_PAUSE_MILLIS = 300;
    /** Not Base64, so it differs from every value. */
    private static final String DELETED = "-";

    private final ScratchMember member;
    private final String prefix;
    private final List<String> paths;
    /** In Base64. A key is absent while the outcome of its last write is unknown. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private final List<Thread> clients = new ArrayList<>();
    private final Set<String> answeredPaths = ConcurrentHashMap.newKeySet();
    private volatile boolean hasReadValue;
    private volatile boolean isStopped;

    ScratchLoad(ScratchMember member, String prefix, List<String> paths) {
        this.member = member;
        this.prefix = prefix;
        this.paths = Stream.concat(Stream.of("/metrics"), paths.stream().flatMap(path -> Stream.of(path.replace("*", ""), path.replace("*", "absent"))))
                .distinct().toList();
    }

    /** Runs an action under load, and then checks the data. */
    void during(StepRunner.Action action) throws IOException, InterruptedException {
        start();
        action.run();
        awaitRounds();
        stop();
        requireNoFailure();
        verify();
    }

    /** Kills the member under load, starts it again, and checks the data. */
    void killAndRestart() throws IOException, InterruptedException {
        start();
        member.kill();
        stop();
        failure.set(null);
        member.start();
        verify();
    }

    /** One line for each thing that the load could not check so far. */
    List<String> gaps() {
        return Stream.concat(Stream.of("lost writes, because all puts or all reads were refused").filter(_ -> !hasReadValue),
                paths.stream().filter(path -> !answeredPaths.contains(path)).map(path -> "GET " + path + ", which never got a complete answer")).toList();
    }

    String summary() {
        return accepted + " writes were acknowledged, and " + refused + " calls were refused";
    }

    private void start() throws IOException, InterruptedException {
        isStopped = false;
        for (String keys : List.of(DEFAULT_PREFIX + "0-", prefix + "1-")) {
            // With a counter of its own, each writer uses every kind of value.
            AtomicInteger own = new AtomicInteger(rounds.get());
            repeat(PAUSE_MILLIS, () -> {
                rounds.incrementAndGet();
                write(keys, own.getAndIncrement());
            });
        }
        for (String path : paths) {
            repeat(VISIT_PAUSE_MILLIS, () -> visit(path));
        }
        awaitRounds();
    }

    private void visit(String path) throws RejectedJarException, InterruptedException {
        Optional<ScratchMember.Answer> answer = member.visit("GET", path, "", ScratchMember.VISIT_TIMEOUT);
        answer.ifPresent(_ -> answeredPaths.add(path));
        if (answer.isPresent() && answer.get().status() == HttpURLConnection.HTTP_INTERNAL_ERROR) {
            throw new RejectedJarException("GET " + path + " fails with the status 500: " + answer.get().body());
        }
    }

    private void repeat(long pauseMillis, StepRunner.Action round) {
        clients.add(Thread.ofPlatform().daemon().name("check-load").start(() -> {
            try {
                while (!isStopped) {
                    round.run();
                    Thread.sleep(pauseMillis);
                }
            } catch (IOException failed) {
                failure.compareAndSet(null, failed);
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    private void awaitRounds() throws IOException, InterruptedException {
        int end = rounds.get() + ROUNDS;
        while (rounds.get() < end) {
            Thread.sleep(PAUSE_MILLIS);
            requireNoFailure();
        }
    }

    private void requireNoFailure() throws IOException {
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private void stop() throws InterruptedException {
        isStopped = true;
        for (Thread client : clients) {
            client.join();
        }
        clients.clear();
    }

    /** The values include those that authors forget: an empty one, a large one, and one that is not UTF-8. */
    private void write(String keys, int round) throws IOException {
        String key = ScratchMember.base64(keys + round % KEYS_PER_WRITER);
        String value = switch (round % 10) {
            case 1 -> "";
            case 2 -> Base64.getEncoder().encodeToString(new byte[] {-1, 0, (byte) round});
            case 3 -> ScratchMember.base64(round + "x".repeat(70_000));
            case 4, 5 -> DELETED;
            default -> ScratchMember.base64("{\"round\": " + round + "}");
        };
        Map<String, String> put = Map.of("key", key, "value", value);
        Optional<String> before = Optional.ofNullable(acknowledged.remove(key));
        ScratchMember.Answer answer = value.equals(DELETED) ? call("kv/deleterange", Map.of("key", key))
                : round % 3 == 0 ? call("kv/txn", Map.of("success", List.of(Map.of("request_put", put)))) : call("kv/put", put);
        if (answer.isOk()) {
            accepted.incrementAndGet();
            acknowledged.put(key, value);
            requireValue(key, value);
        } else {
            before.ifPresent(old -> acknowledged.put(key, old));
        }
    }

    private ScratchMember.Answer call(String method, Map<String, ?> request) throws RejectedJarException {
        ScratchMember.Answer answer = member.call(method, request);
        if (answer.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
            throw new RejectedJarException("a call of " + method + " fails with the status " + answer.status() + ": " + answer.body());
        }
        if (!answer.isOk()) {
            refused.incrementAndGet();
        }
        return answer;
    }

    private void verify() throws RejectedJarException {
        for (Map.Entry<String, String> row : acknowledged.entrySet()) {
            requireValue(row.getKey(), row.getValue());
        }
        member.shell("tenon:storage verify");
    }

    private void requireValue(String key, String expected) throws RejectedJarException {
        ScratchMember.Answer answer = call("kv/range", Map.of("key", key));
        if (answer.isOk() && !expected.equals(Optional.ofNullable(answer.json().getAsJsonArray("kvs")).map(rows -> rows.get(0).getAsJsonObject())
                .map(row -> row.has("value") ? row.get("value").getAsString() : "").orElse(DELETED))) {
            throw new RejectedJarException("an acknowledged write of " + new String(Base64.getDecoder().decode(key), UTF_8) + " is lost");
        }
        if (answer.isOk() && !expected.equals(DELETED)) {
            hasReadValue = true;
        }
    }
}
