package io.tenon.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.disk.DurableFiles;
import io.tenon.offline.snapshot.TestSnapshots;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.MemberStore;
import io.tenon.servers.ChildProcess;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives random command lines to etcdutl 3.5 and to Tenon, and compares exit codes, the printed status, and the restored directories with their members and
 * revisions. {@code -Dtenon.arguments.cases} is their number, and {@code -Dtenon.arguments.seed} the first; each case has a seed of its own.
 *
 * <p>A boolean option without a value never precedes a word of the command here: etcdutl takes that word for its value and fails, while Tenon runs.
 */
@Tag("full")
class EtcdutlDifferenceTest {
    private static final long FIRST_SEED = Long.getLong("tenon.arguments.seed", 1);
    private static final int CASES = Integer.getInteger("tenon.arguments.cases", 40);
    /** Stands for the folder in which one program runs one case. */
    private static final String PLACE = "PLACE";
    private static final List<String> BOOLEANS = List.of("true", "false", "1", "0", "T", "f", "True", "FALSE", "", "yes");
    private static final List<String> NUMBERS = List.of("1000", "7", "0x10", "010", "1_000", "0b11", "0o17", "0X_f", "0", "", "-1", "+1", "09", "1__0", "1e3");
    private static final Flag FORMAT = new Flag("--write-out", List.of("json", "table", "fields", "simple", "simple", "", "status"));
    private static final Flag DATA = new Flag("--data-dir", List.of(PLACE + "/a", PLACE + "/b=c", PLACE + "/d e"));
    private static final Flag BUMP = new Flag("--bump-revision", NUMBERS);
    private static final Flag MARK = new Flag("--mark-compacted", BOOLEANS);
    private static final List<Flag> RESTORE_FLAGS = List.of(FORMAT, DATA, new Flag("--wal-dir", List.of("", PLACE + "/wal")),
            new Flag("--name", List.of("default", "default", "other")), new Flag("--skip-hash-check", BOOLEANS),
            new Flag("--initial-cluster-token", List.of("", "restore", "snapshot", "--name", "-w", "--", "@token", "a=b", "\"quoted\"", "${user.home}")),
            new Flag("--initial-cluster", List.of("default=http://localhost:2380,other=http://localhost:2381", "default=http://localhost:2380", "")),
            new Flag("--initial-advertise-peer-urls", List.of("http://localhost:2380", "http://localhost:2380", "")),
            new Flag("--initial-memory-map-size", List.of("0", "0x100000", "")));

    @TempDir
    private Path folder;

    private record Flag(String name, List<String> values) {
    }

    /** @param results the printed status, or the restored directories; empty after a failure, whose text may differ */
    private record Outcome(int exit, List<String> results) {
    }

    @Test
    void commandLinesHaveTheOutcomeOfEtcdutl() throws IOException, InterruptedException {
        Path etcdutl = TestPrograms.find("etcdutl").orElseGet(() -> Assumptions.abort(TestPrograms.missing()));
        Path snapshot = TestSnapshots.snapshot(folder);
        List<String> differences = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
            var random = new SplittableRandom(seed);
            boolean isStatus = random.nextInt(4) == 0;
            List<String> line = commandLine(random, isStatus ? "status" : "restore", snapshot);
            Path place = Files.createDirectory(folder.resolve("case"));
            List<String> words = line.stream().map(word -> word.replace(PLACE, place.toString())).toList();
            UtilResult ofEtcd = run(etcdutl, words);
            Outcome expected = outcome(ofEtcd, isStatus ? Optional.empty() : Optional.of(place));
            DurableFiles.deleteTree(place);
            Files.createDirectory(place);
            UtilResult ofTenon = UtilResult.of(words.toArray());
            Outcome actual = outcome(ofTenon, isStatus ? Optional.empty() : Optional.of(place));
            DurableFiles.deleteTree(place);
            if (!expected.equals(actual)) {
                differences.add("-Dtenon.arguments.seed=" + seed + " -Dtenon.arguments.cases=1: " + line + "\n  etcdutl: " + expected + "\n  Tenon:   " + actual
                        + " " + ofTenon.err());
            }
        }
        assertEquals("", String.join("\n", differences));
    }

    private static List<String> commandLine(SplittableRandom random, String command, Path snapshot) {
        List<Flag> flags = new ArrayList<>();
        boolean isRestore = command.equals("restore");
        if (isRestore && random.nextInt(20) > 0) {
            flags.add(DATA);
        }
        if (isRestore && random.nextInt(3) == 0) {
            flags.addAll(List.of(BUMP, MARK));
        }
        for (int count = random.nextInt(4); count > 0; count--) {
            flags.add(random.nextInt(30) == 0 ? new Flag("--data", List.of("a")) : isRestore ? pick(random, RESTORE_FLAGS) : FORMAT);
        }
        // The places before, between and behind the two words of the command and the file.
        List<List<String>> gaps = Stream.<List<String>>generate(ArrayList::new).limit(4).toList();
        for (Flag flag : flags) {
            int gap = random.nextInt(gaps.size());
            boolean isBare = flag.values().equals(BOOLEANS) && gap >= 2 && random.nextBoolean();
            gaps.get(gap).addAll(isBare ? List.of(flag.name()) : spelling(random, flag));
        }
        List<String> file = switch (random.nextInt(20)) {
            case 0 -> List.of();
            case 1 -> List.of(snapshot.toString(), "extra");
            case 2, 3 -> List.of("--", snapshot.toString());
            default -> List.of(snapshot.toString());
        };
        return Stream.of(gaps.get(0), List.of("snapshot"), gaps.get(1), List.of(command), gaps.get(2), file, gaps.get(3)).flatMap(List::stream).toList();
    }

    private static List<String> spelling(SplittableRandom random, Flag flag) {
        String value = pick(random, flag.values());
        if (flag.equals(FORMAT) && !value.isEmpty() && random.nextBoolean()) {
            return pick(random, List.of(List.of("-w", value), List.of("-w" + value), List.of("-w=" + value)));
        }
        return flag.values().equals(BOOLEANS) || random.nextBoolean() ? List.of(flag.name() + "=" + value) : List.of(flag.name(), value);
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private UtilResult run(Path program, List<String> words) throws IOException, InterruptedException {
        Process process = ChildProcess.builder(Stream.concat(Stream.of(program.toString()), words.stream()).toList()).directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new UtilResult(process.waitFor(), out.strip(), "");
    }

    /** @param place of a restore; without it the output counts */
    private static Outcome outcome(UtilResult result, Optional<Path> place) throws IOException {
        if (result.exit() != 0) {
            return new Outcome(result.exit(), List.of());
        }
        return new Outcome(0, place.isPresent() ? restored(place.get()) : List.of(result.out()));
    }

    /** The ids of the members depend on the token and the URLs, and the hash names the revision. */
    private static List<String> restored(Path place) throws IOException {
        List<String> results = new ArrayList<>();
        Optional<Path> wal = Optional.of(place.resolve("wal")).filter(Files::exists);
        try (Stream<Path> entries = Files.list(place)) {
            for (Path entry : entries.sorted().toList()) {
                results.add(entry.getFileName().toString());
                if (Files.exists(entry.resolve("member"))) {
                    try (MemberStore store = MemberStore.open(new MemberFolder(entry, wal)); EngineView view = store.session().view()) {
                        view.scan(Bucket.MEMBERS, new byte[0], new byte[0], (id, _) -> results.add(new String(id, StandardCharsets.UTF_8)));
                    }
                    results.add(UtilResult.of("hashkv", entry.resolve("member/snap/db")).ok());
                }
            }
        }
        return results;
    }
}
