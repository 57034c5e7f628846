package io.tenon.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that differ from what was written are reported; no answer is wrong, and no commit of a closed store is missing without an error. */
public abstract class DamagedFilesContract {
    protected static final EngineOptions OPTIONS = new EngineOptions(16 << 20, false);
    protected static final int COMMITS = 60;
    protected static final int COMMITS_AFTER_FLUSH = 15;
    private static final int MOST_SHOWN = 10;
    private static final int LEAST_SHARE_NOTICED = 5;

    @TempDir(factory = MemoryTempDir.class)
    protected Path temp;
    protected final CommitScript script = new CommitScript(77, 80);
    /** The files after a session was closed. */
    protected Map<String, byte[]> closed;
    /** The files after the process was killed, just after a flush. */
    protected Map<String, byte[]> killed;
    /** The files after the process was killed some commits after a flush. */
    protected Map<String, byte[]> later;

    protected abstract StorageEngine engine();

    /** Whether a store cannot be opened without a file. */
    protected abstract boolean isRequired(String file, Map<String, byte[]> store);

    /** False if damage can lead the store of a killed process back to an older commit than the last flush. */
    protected boolean keepsFlushAfterKill() {
        return false;
    }

    @BeforeEach
    void writeStores() throws Exception {
        Path folder = temp.resolve("engine");
        try (EngineSession session = engine().open(folder, OPTIONS)) {
            script.commit(session, 1, COMMITS / 2);
            session.flush();
            script.commit(session, COMMITS / 2 + 1, COMMITS);
            session.flush();
            killed = files(folder);
            script.commit(session, COMMITS + 1, COMMITS + COMMITS_AFTER_FLUSH);
            later = files(folder);
        }
        closed = files(folder);
        assertEquals(new DamageReport(false, 0, List.of(), COMMITS), open(killed));
        assertEquals(new DamageReport(false, 0, List.of(), COMMITS + COMMITS_AFTER_FLUSH), open(closed));
        assertTrue(open(later).applied() >= COMMITS);
    }

    /** The files in a folder, read while no thread of the engine changes them. */
    protected static Map<String, byte[]> files(Path folder) throws IOException {
        Map<String, byte[]> before = read(folder);
        Map<String, byte[]> now = read(folder);
        while (!same(before, now)) {
            before = now;
            now = read(folder);
        }
        return now;
    }

    private static boolean same(Map<String, byte[]> one, Map<String, byte[]> other) {
        return one.keySet().equals(other.keySet()) && one.keySet().stream().allMatch(name -> Arrays.equals(one.get(name), other.get(name)));
    }

    private static Map<String, byte[]> read(Path folder) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> names = Files.list(folder)) {
            for (Path file : names.toList()) {
                try {
                    files.put(file.getFileName().toString(), Files.readAllBytes(file));
                } catch (NoSuchFileException removed) {
                    // Removed by a thread of the engine; the caller reads the files again.
                }
            }
        }
        return files;
    }

    protected final DamageReport open(Map<String, byte[]> files) throws IOException {
        return DamageReport.of(engine(), folderOf(files), script);
    }

    /** A folder with only these files. */
    protected final Path folderOf(Map<String, byte[]> files) throws IOException {
        Path folder = Files.createDirectories(temp.resolve("damaged"));
        try (Stream<Path> before = Files.list(folder)) {
            for (Path file : before.toList()) {
                Files.delete(file);
            }
        }
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Files.write(folder.resolve(file.getKey()), file.getValue());
        }
        return folder;
    }

    protected static Map<String, byte[]> with(Map<String, byte[]> files, String name, byte[] bytes) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(name, bytes);
        return changed;
    }

    protected static byte[] flipped(byte[] bytes, long bit) {
        byte[] flipped = bytes.clone();
        flipped[(int) (bit / 8)] ^= (byte) (1 << bit % 8);
        return flipped;
    }

    /** Half of the damage is at a random byte, half in a random file, so that small files have their share. */
    private static String choose(Map<String, byte[]> files, SplittableRandom random) {
        List<String> names = files.keySet().stream().filter(name -> files.get(name).length > 0).toList();
        if (random.nextBoolean()) {
            return names.get(random.nextInt(names.size()));
        }
        int at = random.nextInt(files.values().stream().mapToInt(bytes -> bytes.length).sum());
        for (String name : names) {
            at -= files.get(name).length;
            if (at < 0) {
                return name;
            }
        }
        throw new IllegalStateException("no file");
    }

    /** Damages a file. */
    protected interface Damage {
        byte[] of(byte[] file, SplittableRandom random);
    }

    /** Damages one file of each store at a time, and returns the share of tries that were noticed, in percent. */
    private int tryDamage(int tries, Damage damage) throws IOException {
        int noticed = 0;
        for (Map<String, byte[]> store : List.of(closed, killed, later)) {
            for (int seed = 0; seed < tries; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                String name = choose(store, random);
                noticed += tryDamage(store, name, damage.of(store.get(name), random), "seed " + seed) ? 1 : 0;
            }
        }
        return noticed * 100 / (3 * tries);
    }

    /** Opens a store with a damaged file, and returns whether the damage was noticed. */
    protected final boolean tryDamage(Map<String, byte[]> store, String name, byte[] damaged, String what) throws IOException {
        return check(open(with(store, name, damaged)), store, what + " of " + name);
    }

    private boolean check(DamageReport report, Map<String, byte[]> store, String what) {
        int least = store == closed ? COMMITS + COMMITS_AFTER_FLUSH : keepsFlushAfterKill() ? COMMITS : 0;
        assertEquals(List.of(), report.wrong().stream().limit(MOST_SHOWN).toList(), what);
        assertTrue(report.refused() || report.applied() >= least, what + ": older without an error, at " + report.applied());
        return report.refused() || report.reported() > 0 || report.applied() < COMMITS;
    }

    @Test
    void flippedBitIsReported() throws Exception {
        int noticed = tryDamage(TestEffort.of(60, 2000), (file, random) -> flipped(file, random.nextInt(file.length * 8)));
        assertTrue(noticed > 100 / LEAST_SHARE_NOTICED, noticed + " % of changed bits were noticed: most of the files have no effect");
    }

    @Test
    void zeroedRangeIsReported() throws Exception {
        tryDamage(TestEffort.of(20, 300), (file, random) -> {
            byte[] damaged = file.clone();
            int from = random.nextInt(damaged.length);
            Arrays.fill(damaged, from, Math.min(damaged.length, from + 1 + random.nextInt(8192)), (byte) 0);
            return damaged;
        });
    }

    @Test
    void truncatedFileIsReported() throws Exception {
        tryDamage(TestEffort.of(20, 300), (file, random) -> Arrays.copyOf(file, random.nextInt(file.length)));
    }

    /** A file is missing under its name, but the folder is not empty. */
    private static Map<String, byte[]> renamed(Map<String, byte[]> files, String name) {
        Map<String, byte[]> renamed = with(files, name + ".bak", files.get(name));
        renamed.remove(name);
        return renamed;
    }

    @Test
    void missingOrEmptyFileIsReported() throws Exception {
        for (Map<String, byte[]> store : List.of(closed, killed, later)) {
            for (String name : store.keySet()) {
                DamageReport report = open(renamed(store, name));
                check(report, store, name + " missing");
                assertTrue(report.refused() || !isRequired(name, store), name + " missing");
                if (isRequired(name, store)) {
                    assertTrue(open(with(store, name, new byte[0])).refused(), name + " empty");
                }
            }
        }
    }

    @Test
    void errorNamesTheFolderAndTheRemedy() throws Exception {
        String file = closed.keySet().stream().filter(name -> isRequired(name, closed)).findFirst().orElseThrow();
        byte[] garbage = new byte[closed.get(file).length];
        Arrays.fill(garbage, (byte) 0x55);
        for (Map<String, byte[]> files : List.of(renamed(closed, file), with(closed, file, garbage))) {
            Path folder = folderOf(files);
            EngineCorruptException report = assertThrows(EngineCorruptException.class, () -> engine().open(folder, OPTIONS));
            assertTrue(report.getMessage().contains(folder.toString()) && report.getMessage().contains("restore a snapshot"), report.getMessage());
        }
    }
}
