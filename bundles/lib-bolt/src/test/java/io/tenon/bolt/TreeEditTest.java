package io.tenon.bolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class TreeEditTest {
    private static final byte[] NO_BOUND = {};
    private static final byte[] NAME = TestBuckets.text("rows");

    @TempDir
    private Path folder;

    /** Pages in memory, like those of a file. Freed pages must not be read or freed again. */
    private static final class Memory implements PageSource, PageTarget {
        private final int pageBytes;
        private final Map<Long, byte[]> pages = new HashMap<>();
        private final Set<Long> freed = new HashSet<>();
        private long end = PageFormat.FIRST_DATA_PAGE;
        private int added;

        Memory(int pageBytes) {
            this.pageBytes = pageBytes;
        }

        @Override
        public Page page(long id) throws IOException {
            assertTrue(pages.containsKey(id), () -> "page " + id + " is not there");
            return Page.of(id, pages.get(id));
        }

        @Override
        public int pageSizeBytes() {
            return pageBytes;
        }

        @Override
        public long add(Draft page) {
            long id = end;
            end += page.pages(pageBytes);
            pages.put(id, page.image(id, pageBytes));
            added++;
            return id;
        }

        @Override
        public void free(Page page) {
            assertTrue(pages.containsKey(page.id()) && freed.add(page.id()), () -> "page " + page.id() + " is freed again");
        }

        private void commit() {
            freed.forEach(pages::remove);
            freed.clear();
        }

        private Path write(Path file, long root) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate((int) end * pageBytes);
            Meta meta = new Meta(pageBytes, root, PageFormat.NO_PAGE, end, 2);
            bytes.put(0, meta.page(0)).put(pageBytes, new Meta(pageBytes, root, PageFormat.NO_PAGE, end, 1).page(1));
            pages.forEach((id, page) -> bytes.put((int) (id * pageBytes), page));
            return Files.write(file, bytes.array());
        }

        /** The fraction of used bytes in all leaves. */
        private double fill() {
            long used = 0;
            long all = 0;
            for (byte[] page : pages.values()) {
                used += Page.of(0, PageFormat.wrap(page)).isLeaf() ? page.length - trailingZeros(page) : 0;
                all += Page.of(0, PageFormat.wrap(page)).isLeaf() ? page.length : 0;
            }
            return (double) used / all;
        }

        private static int trailingZeros(byte[] page) {
            int count = 0;
            while (count < page.length && page[page.length - 1 - count] == 0) {
                count++;
            }
            return count;
        }
    }

    /** A tree and its expected content. */
    private static final class Twin {
        private final Memory memory;
        private final TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        private BoltBucket bucket = BoltBucket.empty();
        private Optional<Long> root = Optional.empty();

        Twin(int pageBytes) {
            memory = new Memory(pageBytes);
        }

        private void apply(TreeMap<byte[], Optional<byte[]>> changes) throws IOException {
            List<Change> list = new ArrayList<>();
            changes.forEach((key, value) -> list.add(value.map(to -> Change.put(key, to)).orElseGet(() -> Change.remove(key))));
            TreeMap<byte[], byte[]> observed = new TreeMap<>(model);
            TreeEdit edit = new TreeEdit(memory, memory);
            bucket = edit.bucket(bucket, list, new TreeEdit.Observer() {
                @Override
                public void added(byte[] key, byte[] value) {
                    assertFalse(observed.containsKey(key), "the old row is removed first");
                    observed.put(key, value);
                }

                @Override
                public void removed(byte[] key, byte[] value) {
                    assertArrayEquals(observed.remove(key), value);
                }
            });
            List<Change> named = List.of(Change.bucket(NAME, bucket));
            root = Optional.of(root.isPresent() ? edit.root(root.get(), named) : edit.newRoot(named));
            memory.commit();
            changes.forEach((key, value) -> value.ifPresentOrElse(to -> model.put(key, to), () -> model.remove(key)));
            assertArrayEquals(model.keySet().toArray(), observed.keySet().toArray());
        }

        private void check(Path file) throws IOException {
            List<byte[]> keys = new ArrayList<>();
            assertTrue(bucket.scan(memory, NO_BOUND, NO_BOUND, (key, value) -> {
                assertArrayEquals(model.get(key), value);
                return keys.add(key);
            }));
            assertEquals(model.size(), keys.size());
            BitSet used;
            try (BoltFile bolt = BoltFile.open(memory.write(file, root.orElseThrow()))) {
                used = bolt.read(new BoltVisitor() {
                    @Override
                    public void bucket(int depth, byte[] name) {
                        assertArrayEquals(NAME, name);
                    }

                    @Override
                    public void row(int depth, byte[] key, byte[] value) {
                        assertArrayEquals(model.get(key), value);
                    }
                });
            }
            int pages = memory.pages.values().stream().mapToInt(page -> page.length / memory.pageBytes).sum();
            assertEquals(used.cardinality(), pages, "every page that is kept is in the tree");
            for (byte[] page : memory.pages.values()) {
                checkBranch(Page.of(0, PageFormat.wrap(page)));
            }
        }

        /** bolt finds a child of a branch again by the child's first key. */
        private void checkBranch(Page page) throws IOException {
            for (int i = 0; !page.isLeaf() && i < page.count(); i++) {
                assertArrayEquals(memory.page(page.child(i)).key(0), page.key(i));
            }
        }
    }

    private static byte[] bytes(Random random, int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] revision(long number) {
        return ByteBuffer.allocate(17).putLong(number).put((byte) '_').array();
    }

    private TreeMap<byte[], Optional<byte[]>> changes(Random random, Twin twin, int most) {
        TreeMap<byte[], Optional<byte[]>> changes = new TreeMap<>(Arrays::compareUnsigned);
        int count = random.nextInt(most + 1);
        int longest = random.nextInt(6) == 0 ? 3000 : 60;
        double removals = random.nextDouble();
        List<byte[]> there = List.copyOf(twin.model.keySet());
        for (int i = 0; i < count; i++) {
            byte[] key = there.isEmpty() || random.nextInt(3) == 0 ? bytes(random, 1 + random.nextInt(longest)) : there.get(random.nextInt(there.size()));
            changes.put(key, random.nextDouble() < removals ? Optional.empty() : Optional.of(bytes(random, random.nextInt(longest))));
        }
        return changes;
    }

    @Test
    void randomEditsMatchATreeMap() throws IOException {
        for (long seed = 0; seed < TestEffort.of(30, 60); seed++) {
            Random random = new Random(seed);
            Twin twin = new Twin(512 << random.nextInt(4));
            for (int round = 0; round < 25; round++) {
                twin.apply(changes(random, twin, 1 << random.nextInt(10)));
                for (byte[] key : twin.model.keySet()) {
                    assertArrayEquals(twin.model.get(key), twin.bucket.get(twin.memory, key).orElseThrow());
                }
            }
            twin.check(folder.resolve("file"));
            TreeMap<byte[], Optional<byte[]>> none = new TreeMap<>(Arrays::compareUnsigned);
            twin.model.keySet().forEach(key -> none.put(key, Optional.empty()));
            twin.apply(none);
            twin.check(folder.resolve("file"));
            assertEquals(1, twin.memory.pages.size(), "an empty bucket stands within the root");
        }
    }

    @Test
    void scanBoundsAreHalfOpen() throws IOException {
        Random random = new Random(4);
        Twin twin = new Twin(512);
        TreeMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 500; i++) {
            rows.put(bytes(random, 1 + random.nextInt(3)), Optional.of(bytes(random, 20)));
        }
        twin.apply(rows);
        for (int i = 0; i < 500; i++) {
            byte[] from = bytes(random, random.nextInt(4));
            byte[] to = bytes(random, random.nextInt(4));
            List<String> seen = new ArrayList<>();
            twin.bucket.scan(twin.memory, from, to, (key, value) -> seen.add(Arrays.toString(key)));
            List<String> expected = twin.model.keySet().stream().filter(key -> Arrays.compareUnsigned(key, from) >= 0
                    && (to.length == 0 || Arrays.compareUnsigned(key, to) < 0)).map(Arrays::toString).toList();
            assertEquals(expected, seen);
        }
    }

    @Test
    void ascendingKeysFillPages() throws IOException {
        for (int atOnce : new int[] {1, 7, 100, 5000}) {
            Twin twin = new Twin(4096);
            for (int next = 0; next < 5000; next += atOnce) {
                TreeMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
                for (int i = next; i < Math.min(next + atOnce, 5000); i++) {
                    byte[] value = new byte[100];
                    Arrays.fill(value, (byte) 1);
                    rows.put(revision(i), Optional.of(value));
                }
                twin.apply(rows);
            }
            twin.check(folder.resolve("file"));
            assertTrue(twin.memory.fill() > 0.85, atOnce + " at once fill " + twin.memory.fill());
        }
    }

    @Test
    void onlyPagesOnThePathAreReplaced() throws IOException {
        Twin twin = new Twin(4096);
        TreeMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 100_000; i++) {
            rows.put(revision(i), Optional.of(new byte[30]));
        }
        twin.apply(rows);
        int before = twin.memory.added;
        rows.keySet().removeIf(key -> !Arrays.equals(key, revision(50_000)));
        twin.apply(rows);
        assertEquals(before + 4, twin.memory.added, "leaf, branch, the bucket's root and the root of buckets");
        assertEquals(Optional.empty(), twin.bucket.get(twin.memory, revision(100_000)));
    }

    @Test
    void pagesAreMergedAfterDeletions() throws IOException {
        Twin twin = new Twin(4096);
        TreeMap<byte[], Optional<byte[]>> rows = new TreeMap<>(Arrays::compareUnsigned);
        TreeMap<byte[], Optional<byte[]>> most = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 50_000; i++) {
            rows.put(revision(i), Optional.of(new byte[60]));
            if (i % 50 != 0) {
                most.put(revision(i), Optional.empty());
            }
        }
        twin.apply(rows);
        int full = twin.memory.pages.size();
        twin.apply(most);
        twin.check(folder.resolve("file"));
        assertTrue(twin.memory.pages.size() < full / 15, twin.memory.pages.size() + " pages after " + full);
    }
}
