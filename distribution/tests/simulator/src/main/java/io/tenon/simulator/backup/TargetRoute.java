package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.MILLISECOND;
import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.backup.BackupTarget;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The way of one process to the target. Each call blocks its thread for a while. A request that was sent has its effect even if the process ends. */
final class TargetRoute implements BackupTarget {
    /** The name under which the requests of all members are counted. */
    static final String REQUESTS = "requests";
    /** The longest time that a request takes while the condition is {@link Condition#HEALTHY}. */
    static final long MAX_LATENCY_NANOS = 60 * MILLISECOND;
    /** The longest time that a request takes, or is under way, in any condition. */
    private static final long MAX_DELAY_NANOS = 12 * SECOND;

    private final BackupWorld world;
    private final SimulatedTarget target;
    private final BlockingThreads threads;
    private final RandomStream random;
    private final Caller caller;

    enum Condition {
        HEALTHY, SLOW,
        /** Refuses every request at once. */
        DOWN,
        /** Answers no request, so that each one ends with a timeout. */
        SILENT,
        /** Refuses every third request. */
        UNRELIABLE,
        /** Half of the requests have their effect, and fail all the same. */
        LOSES_ANSWERS,
        /** Half of the requests fail, and have their effect some seconds later. */
        DELIVERS_LATE
    }

    /** The member behind a route, and the checks of its requests. */
    interface Caller {
        String name();

        Condition condition();

        /** Called as an upload is sent. */
        void onPut(String name, byte[] content);

        void onRead(String name);

        /** Runs a deletion as it arrives. */
        void onDelete(String name, Effect<Boolean> deletion) throws IOException;
    }

    /** What a request does in the target. */
    interface Effect<T> {
        T happen() throws IOException;
    }

    TargetRoute(BackupWorld world, SimulatedTarget target, BlockingThreads threads, RandomStream random, Caller caller) {
        this.world = world;
        this.target = target;
        this.threads = threads;
        this.random = random;
        this.caller = caller;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        upload(name, content, () -> {
            target.put(name, content);
            return true;
        });
    }

    @Override
    public void putUsingReserve(String name, byte[] content) throws IOException {
        upload(name, content, () -> {
            target.putUsingReserve(name, content);
            return true;
        });
    }

    private void upload(String name, byte[] content, Effect<Boolean> effect) throws IOException {
        threads.requireProcess();
        caller.onPut(name, content);
        send("put", name, effect);
        world.count("uploaded: " + StoredFile.parse(name).map(StoredFile::kind).orElse(name.contains("/parts/") ? "part" : "other object"));
    }

    @Override
    public byte[] get(String name, int maxBytes) throws IOException {
        return send("get", name, () -> {
            caller.onRead(name);
            return target.get(name, maxBytes);
        });
    }

    @Override
    public List<StoredObject> list(String folder, String after) throws IOException {
        return send("list", after, () -> target.list(folder, after));
    }

    @Override
    public void delete(String name) throws IOException {
        send("delete", name, () -> {
            caller.onDelete(name, () -> {
                target.delete(name);
                return true;
            });
            return true;
        });
    }

    /** A bucket answers this without a request. */
    @Override
    public Optional<Space> space() throws IOException {
        return target.kind() == SimulatedTarget.Kind.DIRECTORY ? send("space", "", target::space) : Optional.empty();
    }

    private <T> T send(String verb, String name, Effect<T> effect) throws IOException {
        threads.requireProcess();
        world.count(REQUESTS);
        Condition condition = caller.condition();
        long latencyNanos = condition == Condition.SLOW ? random.between(MAX_LATENCY_NANOS, 3 * SECOND) : random.between(MILLISECOND, MAX_LATENCY_NANOS);
        boolean isHit = switch (condition) {
            case HEALTHY, SLOW -> false;
            case DOWN, SILENT -> true;
            case UNRELIABLE -> random.happens(0.3);
            case LOSES_ANSWERS, DELIVERS_LATE -> random.happens(0.5);
        };
        Request<T> request = new Request<>(verb, name, effect);
        long waitNanos = condition == Condition.SILENT ? MAX_DELAY_NANOS : latencyNanos;
        long arrivalNanos = isHit && condition == Condition.DELIVERS_LATE ? random.between(latencyNanos, MAX_DELAY_NANOS) : random.between(0, latencyNanos);
        if (!isHit || condition == Condition.LOSES_ANSWERS || condition == Condition.DELIVERS_LATE) {
            world.schedule().after(arrivalNanos, request::arrive);
        }
        if (condition != Condition.HEALTHY) {
            world.disturbFor(Math.max(waitNanos, arrivalNanos));
        }
        threads.sleep(waitNanos);
        if (isHit) {
            world.count("failed request: " + condition);
            world.note(verb.hashCode(), () -> "%s fails to %s %s: %s".formatted(caller.name(), verb, name, condition));
            throw new IOException("the target does not answer");
        }
        return request.answer();
    }

    private final class Request<T> {
        private final String verb;
        private final String name;
        private final Effect<T> effect;
        private Optional<T> result = Optional.empty();
        private Optional<IOException> refusal = Optional.empty();

        Request(String verb, String name, Effect<T> effect) {
            this.verb = verb;
            this.name = name;
            this.effect = effect;
        }

        void arrive() {
            try {
                result = Optional.of(effect.happen());
            } catch (IOException refused) {
                refusal = Optional.of(refused);
            }
            world.note(name.hashCode(), () -> "%s: %s %s%s".formatted(caller.name(), verb, name, refusal.map(why -> " FAILS: " + why).orElse("")));
        }

        T answer() throws IOException {
            return result.orElseThrow(refusal::orElseThrow);
        }
    }

    @Override
    public void close() {
        // It holds nothing.
    }
}
