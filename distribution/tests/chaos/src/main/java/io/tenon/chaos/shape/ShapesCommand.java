package io.tenon.chaos.shape;

import io.tenon.chaos.shape.ShapeTrial.Verdict;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code chaos shapes}. */
@Command(name = "shapes", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Generates loads, and runs each at a size and at ten times that size on members with small heaps. The members have to answer every "
                + "write and /livez, to survive, and to start again. Their work may grow by n log n.",
        exitCodeListHeading = "%nExit codes:%n", exitCodeList = {"0:no failure", "1:a load has failed", "2:bad arguments"})
public final class ShapesCommand implements Callable<Integer> {
    @Option(names = "--seed", split = ",", paramLabel = "N", description = "seeds of the first loads (default: one, random)")
    private List<Long> seeds = List.of(ThreadLocalRandom.current().nextLong(1L << 40));

    @Option(names = "--loads", paramLabel = "N", description = "number of loads from each of these seeds on (default: ${DEFAULT-VALUE})")
    private int loads = 1;

    @Option(names = "--probe-seconds", paramLabel = "S", description = "time in which /livez has to answer (default: ${DEFAULT-VALUE})")
    private int probeSeconds = 5;

    @Option(names = "--step-seconds", paramLabel = "S", description = "time after which a step of the large run begins no more writes; the small run "
            + "gets a quarter (default: ${DEFAULT-VALUE})")
    private int stepSeconds = 4;

    @Option(names = "--without", split = ",", paramLabel = "TRAIT", description = "leave these traits out, to find the cause of a failure: "
            + "${COMPLETION-CANDIDATES}")
    private Set<LoadShape.Trait> omitted = Set.of();

    @Option(names = "--list", description = "only print the shapes")
    private boolean list;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (loads < 1 || probeSeconds < 1 || stepSeconds < 1) {
            throw new IllegalArgumentException("--loads, --probe-seconds and --step-seconds have to be positive");
        }
        long[] all = seeds.stream().flatMapToLong(first -> LongStream.range(first, first + loads)).toArray();
        List<Long> failed = new ArrayList<>();
        int limited = 0;
        for (long seed : all) {
            LoadShape shape = ShapeGenerator.draw(seed).without(omitted);
            System.out.println("seed " + seed + ": " + shape);
            limited += ShapeMembers.isLimited(shape) ? 1 : 0;
            if (!list && !passes(shape)) {
                failed.add(seed);
            }
        }
        if (!list) {
            System.out.printf("%d of %d loads have failed. %d ran under a real limit of memory.%n", failed.size(), all.length, limited);
        }
        if (!failed.isEmpty()) {
            System.out.println("again: distribution/tests/chaos/chaos shapes --seed " + failed.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return failed.isEmpty() ? 0 : 1;
    }

    /** Processor time varies between runs, so too much growth counts only if a second trial has it too. */
    private boolean passes(LoadShape shape) throws IOException, InterruptedException {
        Verdict verdict = trial(shape);
        if (verdict instanceof Verdict.Outgrown) {
            verdict = trial(shape);
        }
        switch (verdict) {
            case Verdict.Passed _ -> { }
            case Verdict.Outgrown(String text) -> System.out.println("  FAILED: " + text);
            case Verdict.Failed(String text) -> System.out.println("  FAILED: " + text);
        }
        return verdict instanceof Verdict.Passed;
    }

    private Verdict trial(LoadShape shape) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("tenon-shape");
        long startNanos = System.nanoTime();
        Verdict verdict = ShapeTrial.run(shape, folder, new ShapeTrial.Times(Duration.ofSeconds(probeSeconds), Duration.ofSeconds(stepSeconds)), System.out);
        System.out.println("  took " + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s");
        if (verdict instanceof Verdict.Failed) {
            System.out.println("  data and logs are in " + folder);
        } else {
            FileTree.remove(folder);
        }
        return verdict;
    }
}
