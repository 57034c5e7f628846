package io.tenon.simulator.bug;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs seeds with a planted bug until one finds it: first the known seed, then all from 1 on. */
record BugHunt(Path root) {
    /** A bug has to be found within this many seeds. */
    static final int MOST_SEEDS = 1_000;
    private static final long MOST_SECONDS = 300;
    private static final Pattern VIOLATED = Pattern.compile("^violated (\\S+): .* --seed (\\d+)", Pattern.MULTILINE);
    private static final Pattern MESSAGE = Pattern.compile("^VIOLATION of \\S+: (.*)$", Pattern.MULTILINE);

    /**
     * The result for one bug.
     *
     * @param printed the whole output, to be shown if nothing was found
     */
    record Outcome(PlantedBug bug, Optional<Found> found, double seconds, String printed) {

        String line() {
            return String.format(Locale.ROOT, "%-40s  %5s  %-24s  %5.1f s", bug.name(), found.map(seen -> Long.toString(seen.seed())).orElse("-"),
                    found.map(Found::invariant).orElse("NOT FOUND"), seconds);
        }
    }

    /** The seed that found it, and what it violated. */
    record Found(long seed, String invariant, String message) {
    }

    static String heading() {
        return String.format(Locale.ROOT, "%-40s  %5s  %-24s  %s", "bug", "seed", "violated", "took");
    }

    /** Runs several at once, each in a process of its own. The results are in the order of the bugs. */
    List<Outcome> all(List<PlantedBug> bugs, int atOnce) throws IOException, InterruptedException {
        try (ExecutorService hunters = Executors.newFixedThreadPool(atOnce)) {
            List<Future<Outcome>> hunts = bugs.stream().map(bug -> hunters.submit(() -> one(bug))).toList();
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Outcome> hunt : hunts) {
                outcomes.add(hunt.get());
                System.out.println(outcomes.getLast().line());
            }
            return outcomes;
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause().getMessage(), failed.getCause());
        }
    }

    private Outcome one(PlantedBug bug) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (PatchedSources patchedSources = PatchedSources.of(bug, root)) {
            String printed = run(patchedSources, bug, bug.seed(), 1);
            if (found(printed).isEmpty()) {
                printed = run(patchedSources, bug, 1, MOST_SEEDS);
            }
            return new Outcome(bug, found(printed), (System.nanoTime() - startNanos) / 1e9, printed);
        }
    }

    private static String run(PatchedSources patchedSources, PlantedBug bug, long from, int count) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--from", Long.toString(from), "--count", Integer.toString(count)));
        arguments.addAll(bug.options());
        Process simulator = patchedSources.simulate(arguments, ProcessBuilder.Redirect.PIPE);
        simulator.toHandle().onExit().orTimeout(MOST_SECONDS, TimeUnit.SECONDS).exceptionally(late -> {
            simulator.destroyForcibly();
            return simulator.toHandle();
        });
        String printed = new String(simulator.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        simulator.waitFor();
        return printed;
    }

    private static Optional<Found> found(String printed) {
        Matcher violated = VIOLATED.matcher(printed);
        Matcher message = MESSAGE.matcher(printed);
        return violated.find() && message.find() ? Optional.of(new Found(Long.parseLong(violated.group(2)), violated.group(1), message.group(1)))
                : Optional.empty();
    }
}
