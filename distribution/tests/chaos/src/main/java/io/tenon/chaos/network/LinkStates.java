package io.tenon.chaos.network;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The state of every direction from one member to another. Data on a cut one waits, as if its packets were lost and retransmitted until they
 * arrive. Thread-safe.
 */
public final class LinkStates {
    private static final long LOOK_MILLIS = 20;

    private final Map<Direction, Link> links = new ConcurrentHashMap<>();
    /** Members by the id their requests carry. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    /** From one member to another, by names. */
    public record Direction(String from, String to) {
    }

    /** A fault of one direction. */
    sealed interface Link {
    }

    /** Nothing arrives. */
    private record Cut() implements Link {
    }

    /** Data arrives up to this much later. */
    private record Slow(int delayMillis) implements Link {
    }

    /** Names the member whose requests have this id. Until then, they pass. */
    public void know(long memberId, String name) {
        names.put(Long.toHexString(memberId), name);
    }

    Optional<String> name(String hexId) {
        return Optional.ofNullable(names.get(hexId));
    }

    /** Cuts one direction; the other one does not change. */
    public void cut(String from, String to) {
        links.put(new Direction(from, to), new Cut());
    }

    public void slow(String from, String to, int delayMillis) {
        links.put(new Direction(from, to), new Slow(delayMillis));
    }

    /** Ends all faults. */
    public void heal() {
        links.clear();
    }

    /** Waits as long as data must wait in this direction, or until it no longer has a receiver that wants it. */
    void pass(Optional<String> from, Optional<String> to, BooleanSupplier wanted) throws InterruptedException {
        if (from.isEmpty() || to.isEmpty()) {
            return;
        }
        Direction way = new Direction(from.get(), to.get());
        if (links.get(way) instanceof Slow slow) {
            TimeUnit.MILLISECONDS.sleep(slow.delayMillis / 2 + ThreadLocalRandom.current().nextInt(slow.delayMillis / 2 + 1));
        }
        while (links.get(way) instanceof Cut && wanted.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }
}
