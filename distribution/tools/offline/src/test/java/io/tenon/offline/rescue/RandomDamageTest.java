package io.tenon.offline.rescue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.UtilResult;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages a stopped member at random, and runs the steps of {@code docs/recovery.md} in random order, with starts in between. Each result is
 * complete, or is reported as incomplete. {@code -Dtenon.damage.seeds=2000} runs more seeds, and {@code -Dtenon.damage.first=N} begins at another one.
 * A seed decides requests and damage. The members run on real threads, so their files may differ between two runs of a seed.
 */
@Tag("full")
class RandomDamageTest {
    /** The seeds from 0 that reach every kind of outcome. Each run includes them. */
    private static final int MIN_SEEDS = 30;
    private static final int SEEDS = Integer.getInteger("tenon.damage.seeds", TestEffort.of(MIN_SEEDS, 500));
    private static final long FIRST_SEED = Long.getLong("tenon.damage.first", 0);
    /** Consecutive seeds damage copies of one member. */
    private static final int SEEDS_PER_HISTORY = 10;
    private static final int BLOCK_BYTES = 4096;
    private static final List<String> FOLDERS = List.of("member/wal", "member/snap", "member/tenon");
    private static final Pattern APPLIED_ENTRIES = Pattern.compile("\nlog .*, of which (\\d+) to (\\d+) are applied");
    /** The files that tell how long the log was. If they are damaged together with the end of the log, nothing shows the loss. */
    private static final Set<String> WITNESSES = Set.of("member/wal/SYNCED", "member/tenon/FINGERPRINT", "member/tenon");

    @TempDir(factory = MemoryTempDir.class)
    private Path folder;
    private final Map<String, Integer> outcomes = new TreeMap<>();

    private enum Damage { ZEROED, CUT, REMOVED, OLDER }

    @Test
    void resultIsCompleteOrReportedAsIncomplete() throws IOException {
        runSeeds(FIRST_SEED, SEEDS);
        if (FIRST_SEED != 0 || SEEDS < MIN_SEEDS) {
            runSeeds(0, MIN_SEEDS);
        }
        assertTrue(outcomes.keySet().containsAll(List.of("start refused", "start complete", "rescue 0", "rescue 2", "recover 0")), outcomes.toString());
    }

    private void runSeeds(long first, int count) throws IOException {
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count;) {
            long number = seed / SEEDS_PER_HISTORY;
            Path made = Files.createDirectory(folder.resolve("history"));
            MemberHistory history = MemberHistory.make(made, new SplittableRandom(number).nextLong());
            for (; seed / SEEDS_PER_HISTORY == number && seed < first + count; seed++) {
                Trial trial = new Trial(history, Files.createDirectory(folder.resolve("trial")), seed);
                try {
                    trial.run();
                } catch (AssertionError | IOException | RuntimeException failure) {
                    failures.add("seed " + seed + ", " + trial.steps + ": " + failure);
                }
                DurableFiles.deleteTree(folder.resolve("trial"));
            }
            DurableFiles.deleteTree(made);
        }
        System.out.println(count + " seeds from " + first + ": " + outcomes);
        assertEquals("", String.join("\n", failures));
    }

    /** The rows of a store with gaps may include some that its entries write again. Each entry that the rescue applies adds at most one revision. */
    private static long maxRepeatedRevisions(String report) {
        Matcher applied = APPLIED_ENTRIES.matcher(report);
        return report.contains("\nmissing  store: ") && applied.find() ? Long.parseLong(applied.group(2)) - Long.parseLong(applied.group(1)) + 1 : 0;
    }

    /** One seed. */
    private final class Trial {
        private final MemberHistory history;
        private final Path work;
        private final Path data;
        private final Random random;
        private final List<String> steps = new ArrayList<>();
        private final List<String> damaged = new ArrayList<>();
        /** No rescue may go back behind this revision, which an undamaged source holds. */
        private long minRevision;
        private boolean wasComplete;

        Trial(MemberHistory history, Path work, long seed) throws IOException {
            this.history = history;
            this.work = work;
            data = MemberHistory.copy(history.directory(), work.resolve("data"));
            random = new Random(new SplittableRandom(seed).nextLong());
        }

        void run() throws IOException {
            for (int count = 1 + random.nextInt(history.ofEtcd() ? 1 : 3); count > 0; count--) {
                damage();
            }
            history.snapshots().forEach((name, revision) -> minRevision = Math.max(minRevision, damaged.contains("snapshots/" + name) ? 0 : revision));
            if (damaged.stream().noneMatch(name -> name.startsWith("member/tenon") || name.startsWith("member/snap"))) {
                try (MemberStore intact = MemberStore.open(new MemberFolder(history.directory(), Optional.empty()));
                     EngineView view = intact.session().view()) {
                    minRevision = Math.max(minRevision, MemberHistory.State.of(view::scan).revision());
                }
            }
            for (int count = random.nextInt(5); count > 0; count--) {
                switch (random.nextInt(7)) {
                    case 0 -> inspect("hashkv", data);
                    case 1 -> inspect("check", "v2store", "--data-dir", data);
                    case 2 -> inspect("snapshot", "save", work.resolve(steps.size() + ".db"), "--data-dir", data);
                    case 3 -> rescue();
                    default -> start();
                }
            }
            rescue();
            recover();
        }

        /** Snapshots from before the member's restore may be of another history, and then the operator has to choose. */
        private void recover() throws IOException {
            Path recovered = work.resolve("recovered");
            UtilResult result = unchanged("recover", data, "--data-dir", recovered, "--bump-revision", 0, "--name", "m", "--alone");
            outcomes.merge("recover " + result.exit(), 1, Integer::sum);
            if (result.exit() != 0) {
                boolean hasEarlierHistory = Stream.of("before0.db", "before1.db").anyMatch(name -> Files.exists(data.resolve("snapshots/" + name)));
                assertTrue(result.err().contains("from before and after a restore") ? hasEarlierHistory
                        : minRevision <= 1 && result.err().contains("none of the sources"), result.toString());
                return;
            }
            MemberHistory.State served = MemberHistory.served(recovered);
            assertTrue(served.equals(history.truth()) || (!wasComplete && result.out().matches("(?s).*(  missing |DAMAGED).*")),
                    "a recovery has lost data silently: " + served + "\n" + result.out());
        }

        private void damage() throws IOException {
            List<String> names = new ArrayList<>(FOLDERS);
            try (Stream<Path> files = Files.walk(data)) {
                // Segments and stores count more often than the many small files.
                files.filter(Files::isRegularFile).sorted().map(file -> data.relativize(file).toString())
                        .forEach(name -> names.addAll(Collections.nCopies(name.matches(".*(\\.wal|\\.mv|/db|\\.sst|\\.log|checkpoint)") ? 4 : 1, name)));
            }
            names.removeIf(name -> !Files.exists(data.resolve(name)) || !isDetectable(name));
            String name = names.get(random.nextInt(names.size()));
            Path path = data.resolve(name);
            Path older = history.olderCopies().get(random.nextInt(history.olderCopies().size())).resolve(name);
            Damage kind = Damage.values()[Files.isDirectory(path) ? 2 + random.nextInt(2) : random.nextInt(4)];
            // etcd's database has no checksums, so zeros within a value cannot be noticed.
            kind = kind == Damage.ZEROED && history.ofEtcd() && name.endsWith("/db") ? Damage.CUT : kind;
            damaged.add(name);
            steps.add(kind + " " + name);
            if (kind == Damage.REMOVED || kind == Damage.OLDER) {
                DurableFiles.deleteTree(path);
                if (kind == Damage.OLDER && Files.exists(older)) {
                    MemberHistory.copy(older, path);
                }
            } else {
                damageContent(path, kind);
            }
        }

        private void damageContent(Path path, Damage kind) throws IOException {
            byte[] bytes = Files.readAllBytes(path);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            int at = random.nextInt(end + 1);
            if (kind == Damage.ZEROED) {
                at -= at % BLOCK_BYTES;
                Arrays.fill(bytes, at, Math.min(bytes.length, at + BLOCK_BYTES * (1 + random.nextInt(3))), (byte) 0);
            }
            steps.add("at " + at + " of " + end);
            Files.write(path, kind == Damage.CUT ? Arrays.copyOf(bytes, at) : bytes);
        }

        /** False for damage that, with the damage so far, removes every record of a loss. */
        private boolean isDetectable(String name) {
            List<String> all = Stream.concat(damaged.stream(), Stream.of(name)).toList();
            boolean log = all.stream().anyMatch(each -> each.endsWith(".wal") || each.equals("member/wal"));
            boolean checksums = all.stream().anyMatch(each -> each.contains("/sums.") || each.equals("member/tenon") || each.endsWith("MANIFEST"));
            // Older copies of both folders are a restored backup.
            boolean backup = all.contains("member/wal") && (all.contains("member/snap") || all.contains("member/snap/db"));
            return !(log && all.stream().anyMatch(WITNESSES::contains) || checksums && all.contains("member/snap/db") || backup);
        }

        private UtilResult unchanged(Object... command) throws IOException {
            steps.add(command[0].toString());
            Map<String, Integer> before = RescueTest.hashes(data);
            UtilResult result = UtilResult.of(command);
            assertEquals(before, RescueTest.hashes(data), "the command has changed the directory");
            return result;
        }

        private void inspect(Object... command) throws IOException {
            UtilResult result = unchanged(command);
            outcomes.merge(result.exit() == 0 ? "inspection passed" : "inspection failed", 1, Integer::sum);
            assertTrue(result.exit() == 0 || result.err().contains("docs/recovery.md"), result.err());
        }

        private void start() throws IOException {
            steps.add("start");
            Map<String, Integer> log = RescueTest.hashes(data.resolve("member/wal"));
            MemberHistory.State served;
            try {
                served = MemberHistory.served(data);
            } catch (IOException refused) {
                outcomes.merge("start refused", 1, Integer::sum);
                assertTrue(refused.getMessage().contains("tenon util "), refused.getMessage());
                // An engine finds some damage only when its rows are read, after the log was opened.
                assertTrue(refused.getMessage().contains("the store ") || log.equals(RescueTest.hashes(data.resolve("member/wal"))),
                        "a refused start has changed the log: " + refused.getMessage());
                return;
            }
            outcomes.merge("start complete", 1, Integer::sum);
            assertEquals(history.truth(), served, "a start has lost data silently");
        }

        private void rescue() throws IOException {
            Path rescued = work.resolve("rescued" + steps.size());
            UtilResult result = unchanged("rescue", data, "--to", rescued);
            outcomes.merge("rescue " + result.exit(), 1, Integer::sum);
            if (result.exit() == 1) {
                assertTrue(minRevision <= 1 && result.err().contains("nothing can be read"), result.err());
                return;
            }
            MemberHistory.State served = MemberHistory.served(rescued);
            assertTrue(served.revision() >= minRevision, "went back to " + served + " from revision " + minRevision + "\n" + result.out());
            assertTrue(served.revision() <= history.truth().revision() + maxRepeatedRevisions(result.out())
                    || result.out().startsWith("store    " + data.resolve("snapshots/before")), "has too many revisions: " + served + "\n" + result.out());
            if (result.exit() == 0) {
                assertEquals(history.truth(), served, "a rescue has lost data silently\n" + result.out());
            } else {
                assertTrue(result.out().contains("\nmissing  "), result.out());
                assertFalse(wasComplete, "an attempt to start has destroyed data\n" + result.out());
            }
            wasComplete = result.exit() == 0;
            minRevision = served.revision() <= history.truth().revision() ? served.revision() : minRevision;
        }
    }
}
