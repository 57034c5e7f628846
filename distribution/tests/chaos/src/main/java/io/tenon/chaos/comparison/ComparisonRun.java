package io.tenon.chaos.comparison;

import io.tenon.chaos.member.ProcessCluster;
import io.tenon.harness.ServerKind;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs one script after the other until members differ or time is over. Then it looks for fewer requests that show the difference. */
final class ComparisonRun {
    /** How long members may differ: they may still be applying requests. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** The same while a known difference is reduced to fewer requests. */
    private static final Duration SHORT_PATIENCE = Duration.ofSeconds(1);
    private static final long SAID_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Plan plan;
    private final LongFunction<Script> scripts;
    private final Path folder;
    private final PrintStream out;
    private final Report.RequestCounts requestCounts = new Report.RequestCounts();

    /**
     * @param scripts by their seeds
     * @param folder  that is empty, for data and logs
     */
    ComparisonRun(Plan plan, LongFunction<Script> scripts, Path folder, PrintStream out) {
        this.plan = plan;
        this.scripts = scripts;
        this.folder = folder;
        this.out = out;
    }

    Report run() throws InterruptedException {
        try (ScriptedClusters scriptedClusters = new ScriptedClusters(plan.members(), flags(), folder)) {
            out.printf("members %s, seed %d; data and logs in %s%n", plan.members(), plan.seed(), folder);
            long end = System.nanoTime() + plan.duration().toNanos();
            long said = System.nanoTime();
            ScriptRun scriptRun = new ScriptRun(scriptedClusters, PATIENCE);
            for (long seed = plan.seed(); seed == plan.seed() || seed < plan.endSeed() && System.nanoTime() - end < 0; seed++) {
                Script script = scripts.apply(seed);
                ScriptRun.Result result = scriptRun.run(script);
                requestCounts.add(result.sent());
                if (plan.verbosity() == Plan.Verbosity.REQUESTS) {
                    result.sent().forEach(out::println);
                }
                if (result.difference().isPresent()) {
                    return new Report(requestCounts, Optional.of(finding(scriptedClusters, script, result)));
                }
                if (System.nanoTime() - said > SAID_EVERY_NANOS) {
                    said = System.nanoTime();
                    out.printf("%s; seed %d: no difference%n", requestCounts, seed);
                }
            }
            return new Report(requestCounts, Optional.empty());
        }
    }

    /**
     * Signed tokens keep the auth revision they were made at, so a request with an old one can be sent at any time. The quota suffices for a few of the
     * largest values. Without the strict check members need not be connected for 5 s before they take changes of the members, and more of these are
     * logged.
     */
    private List<String> flags() {
        Path key = folder.resolve("token.key");
        try {
            Files.writeString(key, "of members that last for minutes");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return Stream.concat(Stream.of("--bcrypt-cost", "4", "--auth-token", "jwt,sign-method=HS256,priv-key=" + key,
                "--quota-backend-bytes", Integer.toString(ScriptedCluster.QUOTA_BYTES), "--strict-reconfig-check=false"), plan.flags().stream()).toList();
    }

    private Report.Finding finding(ScriptedClusters scriptedClusters, Script script, ScriptRun.Result first) throws InterruptedException {
        out.printf("%s%nseed %d: members differ; looking for the requests that matter%n", first.difference().orElseThrow(), script.seed());
        ScriptShrinker scriptShrinker = new ScriptShrinker(new ScriptRun(scriptedClusters, SHORT_PATIENCE), script, plan.shrinking(), out);
        ScriptRun.Result shortest = scriptShrinker.shortest(first.sent()).orElse(first);
        return new Report.Finding(script.seed(), shortest.difference().orElseThrow(), shortest.sent(), shortest != first);
    }

    /**
     * The plan of a comparison.
     *
     * @param flags     of etcd that all members get
     * @param seed      of the first script; the next one has the next number
     * @param endSeed   seed of the script before which it ends, if there is time for so many
     * @param duration  after which no script begins
     * @param shrinking how long to look for fewer requests that show the same difference
     */
    record Plan(List<ServerKind> members, List<String> flags, long seed, long endSeed, Duration duration, Duration shrinking, Verbosity verbosity) {

        /** What to print for scripts without a difference. */
        enum Verbosity {
            PROGRESS,
            REQUESTS
        }
    }

    /** Counts of the requests, and the difference that ended the comparison. */
    record Report(RequestCounts requestCounts, Optional<Finding> finding) {

        /**
         * A difference.
         *
         * @param seed  of the script
         * @param sent  requests that lead there, the fewest that were found
         * @param alone whether the script alone leads there, on a new cluster
         */
        record Finding(long seed, Difference difference, List<StepOutcome> sent, boolean alone) {

            /** Numbers of the requests, as a command takes them. */
            String numbers() {
                return sent.stream().map(one -> Integer.toString(one.step().number())).collect(Collectors.joining(","));
            }
        }

        void print(PrintStream out) {
            finding.ifPresent(found -> {
                out.println("requests:");
                found.sent.forEach(out::println);
                out.println(found.difference);
            });
            out.printf("%s: %s%n", requestCounts, finding.isPresent() ? "MEMBERS DIFFER" : "no difference");
        }

        /** Counts of the requests. */
        static final class RequestCounts {
            private final Set<String> methods = new TreeSet<>();
            private int scripts;
            private long requests;
            private long refused;

            void add(List<StepOutcome> sent) {
                scripts++;
                requests += sent.size();
                refused += sent.stream().filter(one -> !one.reply().isOk()).count();
                sent.forEach(one -> methods.add(one.subject()));
            }

            long requests() {
                return requests;
            }

            long refused() {
                return refused;
            }

            @Override
            public String toString() {
                return String.format("%,d scripts, %,d requests of %d methods, %,d of them refused", scripts, requests, methods.size(), refused);
            }
        }
    }

    /** Repeats a script that showed a difference, with ever fewer steps. */
    static final class ScriptShrinker {
        /** Because requests that are sent at the same time do not always meet alike. */
        private static final int ATTEMPTS = 3;

        private final ScriptRun scriptRun;
        private final Script script;
        private final long end;
        private final PrintStream out;
        private Optional<ScriptRun.Result> shortest = Optional.empty();

        /** @param duration after which the shortest list so far is the result */
        ScriptShrinker(ScriptRun scriptRun, Script script, Duration duration, PrintStream out) {
            this.scriptRun = scriptRun;
            this.script = script;
            end = System.nanoTime() + duration.toNanos();
            this.out = out;
        }

        /**
         * The ending of the shortest list; empty if the script alone shows no difference on a new cluster.
         *
         * @param sent up to the difference
         */
        Optional<ScriptRun.Result> shortest(List<StepOutcome> sent) throws InterruptedException {
            // Refused requests have mostly had no effect.
            List<Script.Step> all = sent.stream().map(StepOutcome::step).toList();
            List<Script.Step> steps = sent.stream().filter(one -> one.reply().isOk()).map(StepOutcome::step).toList();
            if (!differs(steps)) {
                steps = all;
                for (int attempt = 0; attempt < ATTEMPTS && !differs(all); attempt++) {
                    out.println("  not this time");
                }
            }
            if (shortest.isPresent()) {
                DeltaDebugging.of(steps, this::differs);
            }
            return shortest;
        }

        private boolean differs(List<Script.Step> steps) throws InterruptedException {
            if (System.nanoTime() - end > 0 || steps.isEmpty()) {
                return false;
            }
            ScriptRun.Result ending = scriptRun.run(script.with(steps));
            if (ending.difference().isEmpty()) {
                return false;
            }
            shortest = Optional.of(ending);
            out.printf("  %d steps are enough%n", steps.size());
            return true;
        }

        /** Removes steps that a failure does not need: first halves, then ever smaller parts, in the end single steps. */
        static final class DeltaDebugging {

            private DeltaDebugging() {
            }

            /** Tries a shorter list. */
            interface Trial<T> {

                /** True if it fails like the whole list; also false if there is no time for more. */
                boolean fails(List<T> rest) throws InterruptedException;
            }

            /** The shortest list found, none of whose members alone can be left out if trials always end alike. */
            static <T> List<T> of(List<T> all, Trial<T> trial) throws InterruptedException {
                List<T> needed = List.copyOf(all);
                int part = Math.max(1, needed.size() / 2);
                while (true) {
                    int before = needed.size();
                    needed = without(needed, part, trial);
                    if (part > 1) {
                        part = part / 2;
                    } else if (needed.size() == before) {
                        return needed;
                    }
                }
            }

            private static <T> List<T> without(List<T> all, int part, Trial<T> trial) throws InterruptedException {
                List<T> needed = all;
                // From the end: requests after the relevant ones are useless, and those before may prepare them.
                for (int end = needed.size(); end > 0; end = Math.min(end - part, needed.size())) {
                    List<T> rest = new ArrayList<>(needed.subList(0, Math.max(0, end - part)));
                    rest.addAll(needed.subList(end, needed.size()));
                    if (!rest.isEmpty() && trial.fails(rest)) {
                        needed = rest;
                    }
                }
                return needed;
            }
        }
    }

    /** Clusters for one script after the other: the same one as long as all effects can be removed, and then a new one. One thread. */
    static final class ScriptedClusters implements AutoCloseable {
        private final List<ServerKind> members;
        private final List<String> flags;
        private final Path folder;
        private Optional<ScriptedCluster> current = Optional.empty();
        private int started;

        /** @param folder that is empty; each cluster gets one in it */
        ScriptedClusters(List<ServerKind> members, List<String> flags, Path folder) {
            this.members = members;
            this.flags = flags;
            this.folder = folder;
        }

        /** A cluster without effects of earlier scripts. */
        ScriptedCluster clean() {
            if (current.isEmpty()) {
                ProcessCluster cluster = new ProcessCluster(folder.resolve("cluster" + ++started), flags);
                try {
                    cluster.start(members);
                    current = Optional.of(new ScriptedCluster(cluster));
                } catch (RuntimeException | Error failure) {
                    cluster.close();
                    throw failure;
                }
            }
            return current.get();
        }

        /** Gives up the last one. Its data and logs stay. */
        void drop() {
            current.ifPresent(ScriptedCluster::close);
            current = Optional.empty();
        }

        @Override
        public void close() {
            drop();
        }
    }
}
