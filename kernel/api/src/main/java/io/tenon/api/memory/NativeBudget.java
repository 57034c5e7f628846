package io.tenon.api.memory;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of a process outside of the heap (ADR 100): the limit of its container, less the heap and the JVM's own part.
 *
 * <p>A storage engine and the compression between peers size themselves by their {@link Share}, and reserve what they take. The buffers of connections get
 * the rest, so a node without these users has more for its clients. Thread-safe.
 */
public final class NativeBudget {
    private static final long MIB = 1 << 20;
    /** The collector's tables take one such part of the heap's size. */
    private static final int COLLECTOR_PARTS = 32;
    /** Large requests arrive in direct buffers, and may take an eighth of the heap's size. The budget is at least twice that. */
    private static final int MIN_HEAP_PARTS = 4;
    private static final int UNITS = 16;
    /** For gaps in the pools of buffers, and for the pages of the program's files that are in use. */
    private static final int SPARE_UNITS = 1;
    /** The buffers of connections keep this much, whatever the other users take. */
    private static final int MIN_BUFFER_UNITS = 2;
    /** {@code bin/tenon} sets the properties. Any other process, such as an application with embedded members, has no limit. */
    private static final NativeBudget OF_PROCESS = new NativeBudget(Long.getLong("tenon.limit.mib", Integer.MAX_VALUE) * MIB,
            Long.getLong("tenon.jvm.mib", 0) * MIB, HeapBudget.heapBytes());

    private final long limitBytes;
    private final long jvmBytes;
    private final long heapBytes;
    private final long bytes;
    private final AtomicLong reservedBytes = new AtomicLong();

    /** The users that size themselves, with their sixteenths of the budget. */
    public enum Share {
        /** The caches and write buffers of a storage engine in native code. */
        ENGINE(5),
        /** The windows and tables of all compressed streams between peers. */
        COMPRESSION(2);

        private final int units;

        Share(int units) {
            this.units = units;
        }
    }

    /**
     * @param limitBytes of the whole process
     * @param jvmBytes   for classes, compiled code and threads
     */
    public NativeBudget(long limitBytes, long jvmBytes, long heapBytes) {
        this.limitBytes = limitBytes;
        this.jvmBytes = jvmBytes;
        this.heapBytes = heapBytes;
        bytes = Math.max(heapBytes / MIN_HEAP_PARTS, limitBytes - jvmBytes - heapBytes - heapBytes / COLLECTOR_PARTS);
    }

    public static NativeBudget ofProcess() {
        return OF_PROCESS;
    }

    /** The size of the budget. If the heap leaves too little, it is the minimum all the same, and there is a {@link #shortfall}. */
    public long bytes() {
        return bytes;
    }

    /** The most that a user should reserve. */
    public long bytes(Share share) {
        return bytes / UNITS * share.units;
    }

    /**
     * The memory that is left for responses in the buffers of connections, now.
     *
     * @param requestBytes of the requests that are in such buffers
     */
    public long responseBytes(long requestBytes) {
        long unitBytes = bytes / UNITS;
        return Math.max(MIN_BUFFER_UNITS * unitBytes, bytes - SPARE_UNITS * unitBytes - reservedBytes.get() - requestBytes);
    }

    /** Takes memory from the buffers of connections until the reservation is closed. It never fails: the caller keeps to its share. */
    public Reservation reserve(long sizeBytes) {
        reservedBytes.addAndGet(sizeBytes);
        return new Reservation(sizeBytes);
    }

    /** Present if the heap, the JVM and the smallest budget together exceed the limit. */
    public Optional<Shortfall> shortfall() {
        long neededBytes = jvmBytes + heapBytes + heapBytes / COLLECTOR_PARTS + bytes;
        long fittingHeapBytes = Math.max(0, limitBytes - jvmBytes) / (COLLECTOR_PARTS + 1 + COLLECTOR_PARTS / MIN_HEAP_PARTS) * COLLECTOR_PARTS;
        return neededBytes <= limitBytes ? Optional.empty()
                : Optional.of(new Shortfall(limitBytes / MIB, Math.ceilDiv(neededBytes, MIB), fittingHeapBytes / MIB));
    }

    /**
     * The figures for an operator whose heap does not fit.
     *
     * @param neededLimitMib the limit that this heap needs
     * @param fittingHeapMib the heap that this limit allows
     */
    public record Shortfall(long limitMib, long neededLimitMib, long fittingHeapMib) {
    }

    /** Native memory that one user holds. */
    public final class Reservation implements AutoCloseable {
        private final AtomicLong heldBytes;

        private Reservation(long sizeBytes) {
            heldBytes = new AtomicLong(sizeBytes);
        }

        /** Gives the memory back. Idempotent. */
        @Override
        public void close() {
            reservedBytes.addAndGet(-heldBytes.getAndSet(0));
        }
    }
}
