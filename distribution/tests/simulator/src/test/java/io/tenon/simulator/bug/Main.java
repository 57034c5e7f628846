package io.tenon.simulator.bug;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The command {@code bugs/run}: runs the simulator with each planted bug, or with those whose names begin with the given words. All arguments from
 * the first option on go to the simulator, which then has one bug in it.
 */
public final class Main {

    private Main() {
    }

    /** @param arguments the root of the repository first */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path root = Path.of(arguments[0]);
        List<String> words = Arrays.stream(arguments).skip(1).takeWhile(word -> !word.startsWith("-")).toList();
        List<String> options = Arrays.stream(arguments).skip(1L + words.size()).toList();
        List<PlantedBug> bugs = PlantedBug.in(root.resolve("distribution/tests/simulator/bugs")).stream()
                .filter(bug -> words.isEmpty() || words.stream().anyMatch(bug.name()::startsWith)).toList();
        if (bugs.isEmpty() || !options.isEmpty() && bugs.size() > 1) {
            System.err.println(bugs.isEmpty() ? "no such bug" : "options are for one bug");
            System.exit(2);
        }
        System.exit(options.isEmpty() ? hunt(root, bugs) : simulate(root, bugs.getFirst(), options));
    }

    private static int hunt(Path root, List<PlantedBug> bugs) throws IOException, InterruptedException {
        System.out.println(BugHunt.heading());
        int atOnce = Math.min(2, Runtime.getRuntime().availableProcessors());
        return new BugHunt(root).all(bugs, atOnce).stream().allMatch(outcome -> outcome.found().isPresent()) ? 0 : 1;
    }

    private static int simulate(Path root, PlantedBug bug, List<String> options) throws IOException, InterruptedException {
        System.out.println(bug.name() + ": " + bug.title());
        try (PatchedSources patchedSources = PatchedSources.of(bug, root)) {
            return patchedSources.simulate(options, ProcessBuilder.Redirect.INHERIT).waitFor();
        }
    }
}
