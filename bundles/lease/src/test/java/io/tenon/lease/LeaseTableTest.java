package io.tenon.lease;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The columns of leases, keys and deadlines against maps of the JDK. */
class LeaseTableTest {
    private static final int STEPS = 200_000;

    @Test
    void attachedKeysCountUntilTheyAreDetached() {
        Attachments attachments = new Attachments();
        ByteString key = ByteString.copyFrom(new byte[10_000]);
        attachments.attach(0, key);
        assertEquals(10_000, (double) attachments.heapBytes(), 500);
        attachments.detach(key);
        assertEquals(0, (double) attachments.heapBytes(), 500);
    }

    @Test
    void leasesReserveTheGrowthOfTheirTable() {
        LeaseTable table = new LeaseTable();
        for (int id = 1; id <= 1024; id++) {
            table.add(id, 5);
        }
        long reserved = table.heapBytes() + table.reservedHeapBytes();
        table.add(1025, 5);
        assertTrue(table.heapBytes() < reserved);
        for (int id = 1; id <= 1025; id++) {
            table.remove(table.find(id));
        }
        assertEquals(0, table.reservedHeapBytes());
    }

    @Test
    void attachmentsReserveTheGrowthOfTheirColumns() {
        Attachments attachments = new Attachments();
        for (int key = 0; key < 1024; key++) {
            attachments.attach(0, ByteString.copyFromUtf8("k" + key));
        }
        long reserved = attachments.heapBytes() + attachments.reservedHeapBytes();
        attachments.attach(0, ByteString.copyFromUtf8("last"));
        assertEquals((double) reserved, (double) attachments.heapBytes(), 100);
    }

    @Test
    void tablesShrinkAndKeepTheRemainingLeases() {
        LeaseNode node = new LeaseNode(LeaseModelTest.Checkpoints.IN_MEMORY.terms());
        node.node.leadershipChanged(true);
        for (long id = 1; id <= 5_000; id++) {
            node.grant(id, id % 1_000 == 0 ? id / 50 : 5).answer();
            node.put("key" + id, id);
        }
        long fullBytes = node.machine.heapBytes();
        node.pass(Duration.ofSeconds(15));
        assertTrue(node.machine.heapBytes() < fullBytes / 10, node.machine.heapBytes() + " of " + fullBytes);
        for (long id = 1_000; id <= 5_000; id += 1_000) {
            assertEquals(id, node.machine.leaseOf(ByteString.copyFromUtf8("key" + id)));
            assertEquals(List.of(ByteString.copyFromUtf8("key" + id)), node.timeToLive(id).answer().getKeysList());
            assertEquals(4, (double) node.timeToLive(id).answer().getTTL(), 1);
            node.pass(Duration.ofSeconds(20));
            assertFalse(node.machine.exists(id));
        }
        assertEquals(Map.of(), node.keyspace.leaseOfKey);
    }

    @Test
    void tableAgreesWithMap() {
        Random random = new Random(1);
        LeaseTable table = new LeaseTable();
        Map<Long, Long> model = new HashMap<>();
        for (int i = 0; i < STEPS; i++) {
            // Ids as they are made up differ in few bits; some are small, some negative.
            long id = random.nextBoolean() ? 0x694da2038afb0000L + random.nextInt(500) : random.nextInt(-300, 300);
            int place = table.find(id);
            assertEquals(model.containsKey(id), place != LeaseTable.NONE);
            if (place == LeaseTable.NONE) {
                model.put(id, 1L + random.nextInt(9));
                assertEquals(id, table.id(table.add(id, model.get(id))));
            } else {
                assertEquals(model.remove(id), table.ttlSeconds(place));
                table.remove(place);
            }
            assertEquals(model.size(), table.size());
        }
        assertTrue(table.places() < 1200, "places are used again");
    }

    @Test
    void leaseIsAddedOnce() {
        LeaseTable table = new LeaseTable();
        table.add(7, 5);
        assertThrows(IllegalStateException.class, () -> table.add(7, 5));
        assertThrows(IllegalStateException.class, () -> table.add(8, 0));
    }

    @Test
    void keysAreFoundByNameAndByLease() {
        Random random = new Random(2);
        Attachments attachments = new Attachments();
        Map<ByteString, Integer> model = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        assertEquals(Attachments.NONE, attachments.leaseOf(ByteString.EMPTY));
        attachments.detach(ByteString.EMPTY);
        for (int i = 0; i < STEPS; i++) {
            ByteString key = ByteString.copyFrom(new byte[] {(byte) random.nextInt(), (byte) random.nextInt(4)});
            assertEquals(model.getOrDefault(key, Attachments.NONE), attachments.leaseOf(key));
            if (random.nextBoolean()) {
                attachments.detach(key);
                model.remove(key);
            } else if (!model.containsKey(key)) {
                int lease = random.nextInt(40);
                attachments.attach(lease, key);
                model.put(key, lease);
            }
            assertEquals(model.size(), attachments.size());
            if (i % 500 == 0) {
                checkLeases(attachments, model);
            }
        }
        assertThrows(IllegalStateException.class, () -> model.forEach((key, lease) -> attachments.attach(lease, key)));
    }

    @Test
    void prefixOfALeaseShrinksUntilItHasNoKeys() {
        Attachments attachments = new Attachments();
        Stream.of("/app/one", "/app/other", "/app/two").forEach(key -> attachments.attach(3, ByteString.copyFromUtf8(key)));
        attachments.moveLeases(_ -> 1, 2);
        attachments.detach(ByteString.copyFromUtf8("/app/two"));
        assertEquals("/app/", attachments.prefixOf(1).orElseThrow().toStringUtf8());
        Stream.of("/app/one", "/app/other").forEach(key -> attachments.detach(ByteString.copyFromUtf8(key)));
        attachments.attach(1, ByteString.copyFromUtf8("new"));
        assertEquals("new", attachments.prefixOf(1).orElseThrow().toStringUtf8());
    }

    /** All these keys have one {@code hashCode}, and these ids differ only in their highest bits. */
    @Test
    void chosenKeysAndIdsSpreadOverATable() {
        int count = 1 << 12;
        Stream<ByteString> keys = IntStream.range(0, count)
                .mapToObj(bits -> ByteString.copyFromUtf8(Integer.toBinaryString(count | bits).replace("0", "Aa").replace("1", "BB")));
        assertTrue(keys.map(key -> SeededHash.of(key) & count - 1).distinct().count() > count / 2);
        assertTrue(LongStream.range(0, count).map(bits -> SeededHash.of(bits << 51) & count - 1).distinct().count() > count / 2);
    }

    private static void checkLeases(Attachments attachments, Map<ByteString, Integer> model) {
        for (int lease = 0; lease < 50; lease++) {
            int wanted = lease;
            ByteString[] keys = model.entrySet().stream().filter(entry -> entry.getValue() == wanted).map(Map.Entry::getKey)
                    .toArray(ByteString[]::new);
            assertArrayEquals(keys, attachments.keysOf(lease));
            assertEquals(keys.length, attachments.count(lease));
            Optional<ByteString> prefix = attachments.prefixOf(lease);
            assertEquals(keys.length > 0, prefix.isPresent());
            assertTrue(Stream.of(keys).allMatch(key -> key.startsWith(prefix.orElseThrow())));
        }
    }

    @Test
    void deadlinesAreOrderedAcrossClockOverflow() {
        Random random = new Random(3);
        LeaseExpiryQueue expiryQueue = new LeaseExpiryQueue();
        // Times relative to one from which the clock soon wraps.
        long zero = Long.MAX_VALUE - 500;
        Map<Integer, Integer> model = new HashMap<>();
        for (int i = 0; i < STEPS; i++) {
            int place = random.nextInt(300);
            int at = random.nextInt(1000);
            assertEquals(model.containsKey(place), expiryQueue.contains(place));
            if (!model.containsKey(place)) {
                expiryQueue.add(place, zero + at);
                model.put(place, at);
            } else if (random.nextInt(3) == 0) {
                expiryQueue.notAfter(place, zero + at);
                model.merge(place, at, Math::min);
            } else {
                expiryQueue.remove(place);
                model.remove(place);
            }
            int first = model.values().stream().mapToInt(Integer::intValue).min().orElse(0);
            assertEquals(!model.isEmpty(), expiryQueue.isDue(zero + first));
            assertFalse(expiryQueue.isDue(zero + first - 1));
            if (i % 1000 == 0) {
                drain(expiryQueue, zero, model);
            }
        }
    }

    private static void drain(LeaseExpiryQueue expiryQueue, long zero, Map<Integer, Integer> model) {
        List<Integer> times = new ArrayList<>();
        while (expiryQueue.isDue(zero + 1000)) {
            times.add(model.remove(expiryQueue.poll()));
        }
        Integer[] sorted = times.toArray(Integer[]::new);
        Arrays.sort(sorted);
        assertEquals(List.of(sorted), times);
        assertTrue(model.isEmpty());
    }
}
