package io.tenon.backup.scenario;

import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.TargetFullException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The objects of a target with its faults, and the numbers of its requests. */
final class MemoryTarget {
    private final NavigableMap<String, Stored> objects = new TreeMap<>();
    private final Map<String, Integer> requests = new TreeMap<>();
    /** Any of {@code down}, {@code no-delete}, {@code ignore-delete} and {@code versioned}. */
    private final Set<String> faults = new TreeSet<>();
    private long usedBytes;
    private long capacityBytes = Long.MAX_VALUE / 2;
    private long reserveBytes;
    private Runnable beforePut = () -> { };

    private record Stored(byte[] content, Instant modified) {
    }

    /** The clock that dates an object. */
    interface Clock {
        Instant now();
    }

    void setFaults(List<String> now) {
        faults.clear();
        faults.addAll(now);
    }

    void limit(long freeBytes, long reserve) {
        capacityBytes = usedBytes + freeBytes;
        reserveBytes = reserve;
    }

    /** Runs this once, while the next put hangs. */
    void beforeNextPut(Runnable others) {
        beforePut = others;
    }

    List<String> names() {
        return List.copyOf(objects.keySet());
    }

    void damage(String name) {
        objects.get(name).content[objects.get(name).content.length - 1] ^= 1;
    }

    void remove(String name) {
        Optional.ofNullable(objects.remove(name)).ifPresent(old -> usedBytes -= faults.contains("versioned") ? 0 : old.content.length);
    }

    /** Since the last call, by their kind. */
    Map<String, Integer> takeRequests() {
        Map<String, Integer> taken = new TreeMap<>(requests);
        requests.clear();
        return taken;
    }

    private void count(String kind) throws IOException {
        requests.merge(kind, 1, Integer::sum);
        if (faults.contains("down")) {
            throw new IOException("the target is down");
        }
    }

    /** A client of the target. */
    BackupTarget open(Clock clock) {
        return new BackupTarget() {
            @Override
            public void put(String name, byte[] content) throws IOException {
                store(name, new Stored(content, clock.now()), capacityBytes);
            }

            @Override
            public void putUsingReserve(String name, byte[] content) throws IOException {
                store(name, new Stored(content, clock.now()), capacityBytes + reserveBytes);
            }

            @Override
            public Optional<Space> space() {
                return Optional.of(new Space(Math.max(0, capacityBytes - usedBytes), Math.clamp(capacityBytes + reserveBytes - usedBytes, 0, reserveBytes)));
            }

            @Override
            public byte[] get(String name, int maxBytes) throws IOException {
                count("get");
                return Optional.ofNullable(objects.get(name)).orElseThrow(() -> new NoSuchFileException(name)).content.clone();
            }

            @Override
            public List<StoredObject> list(String folder, String after) throws IOException {
                count("list");
                return objects.subMap(after, false, folder + Character.MAX_VALUE, false).entrySet().stream().limit(MAX_LISTED)
                        .map(one -> new StoredObject(one.getKey(), one.getValue().content.length, Optional.of(one.getValue().modified))).toList();
            }

            @Override
            public void delete(String name) throws IOException {
                count("delete");
                if (faults.contains("no-delete")) {
                    throw new IOException("access denied");
                }
                if (!faults.contains("ignore-delete")) {
                    remove(name);
                }
            }

            @Override
            public void close() {
                // It holds nothing.
            }
        };
    }

    private void store(String name, Stored object, long limitBytes) throws IOException {
        Runnable others = beforePut;
        beforePut = () -> { };
        others.run();
        count("put");
        if (usedBytes + object.content.length > limitBytes) {
            throw new TargetFullException("the target is full");
        }
        remove(name);
        objects.put(name, object);
        usedBytes += object.content.length;
    }
}
