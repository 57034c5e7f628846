package io.tenon.runtime.plan;

import static io.tenon.api.deploy.PlannedBundle.RunState.RUNNING;
import static io.tenon.api.deploy.PlannedBundle.RunState.STOPPED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.PlannedBundle.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeded sequences of an operator's steps on the pure plan. The oracle knows no rule of precedence: it compares what runs before and after each step, and
 * remembers what the operator has asked for.
 */
@Tag("full")
class GeneratedPlanTest {
    private static final int SEQUENCES = 10_000;
    private static final int MAX_FINDINGS = 10;
    private static final int STEPS = 16;
    private static final List<String> BUNDLES = List.of("lease", "option", "limit", "api-v2", "tool", "storage-rocksdb", "filter", "engine", "user", "library");
    private static final Map<String, String> ENGINES = Map.of("mvstore", "storage-mvstore", "rocksdb", "storage-rocksdb", "own", "engine");
    private static final Map<String, String> DEPENDENCIES = Map.of("tool", "gogo", "storage-rocksdb", "lib-rocksdb");

    @Test
    void invariantsHoldAfterEveryStep() {
        long first = Long.getLong("tenon.test.seed", 1);
        List<String> findings = new ArrayList<>();
        for (long seed = first; seed < first + SEQUENCES && findings.size() < MAX_FINDINGS; seed++) {
            Sequence sequence = new Sequence(new SplittableRandom(seed));
            try {
                sequence.run();
            } catch (AssertionError | RuntimeException failure) {
                findings.add("\nseed " + seed + ": " + sequence.steps + ": " + failure);
            }
        }
        assertEquals(List.of(), findings);
    }

    private static final class Sequence {
        private final SplittableRandom random;
        private final PlannedNode node = new PlannedNode();
        private final List<String> steps = new ArrayList<>();
        /** Few bundles for each sequence, so that steps meet. */
        private final List<String> subjects;
        /** The bundles that the next restart may change, and those that the present step may change. */
        private final Set<String> temporary = new TreeSet<>();
        private final Set<String> touched = new TreeSet<>();
        /** The bundles that each file has ever had, since it was created. */
        private final Map<String, Set<String>> contents = new TreeMap<>();
        private boolean askedForV2;
        private Plan plan = node.settle();

        Sequence(SplittableRandom random) {
            this.random = random;
            subjects = List.of(any(BUNDLES), any(BUNDLES), any(BUNDLES));
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        /** The digest of each running bundle. */
        private Map<String, String> running() {
            Map<String, String> running = new TreeMap<>();
            plan.bundles().keySet().stream().filter(name -> plan.state(name) == RUNNING).forEach(name -> running.put(name, plan.digest(name)));
            return running;
        }

        void run() {
            List<Runnable> kinds = List.of(this::deploy, this::deploy, this::deploy, this::deployBroken, this::damage, this::remove, this::rename,
                    this::startOrStop, this::startOrStop, this::update, this::reset, this::swap, this::restart, this::restart, this::reconfigure,
                    this::killInStep);
            for (int step = 0; step < STEPS; step++) {
                Map<String, String> before = running();
                touched.clear();
                (step == STEPS - 1 ? (Runnable) this::restart : any(kinds)).run();
                plan = node.settle();
                Map<String, String> after = running();
                checkSafety(after);
                List.copyOf(touched).forEach(name -> touched.add(name.equals("user") ? "library" : DEPENDENCIES.getOrDefault(name, name)));
                before.keySet().removeAll(touched);
                after.keySet().removeAll(touched);
                Set<Map.Entry<String, String>> same = Map.copyOf(before).entrySet();
                before.entrySet().removeAll(after.entrySet());
                after.entrySet().removeAll(same);
                assertEquals(before, after, "bundles that the step must not change");
            }
        }

        private void checkSafety(Map<String, String> running) {
            assertEquals(List.of(), plan.errors());
            for (String needed : List.of(ENGINES.get(node.engine), "lease", node.started.containsKey("limit") ? "limit" : "wal")) {
                assertTrue(running.containsKey(needed) || temporary.contains(needed) && plan.state(needed) == STOPPED, needed + " does not run");
            }
            assertTrue(askedForV2 || !running.containsKey("api-v2"), "the v2 API is open");
            DEPENDENCIES.forEach((user, used) -> assertTrue(!running.containsKey(user) || running.containsKey(used), user + " lacks " + used));
            for (String name : subjects) {
                boolean isOlder = !List.of("filter", "engine", "user", "library").contains(name)
                        && plan.bundles().get(name).jar().version().getMajor() < Integer.parseInt(node.release);
                assertTrue(!isOlder || plan.warnings().getOrDefault(name, "").contains("older"), "an older " + name + " runs unnoticed");
            }
        }

        private String file(String step) {
            String file = any(subjects) + any(List.of("-a", "-b"));
            steps.add(step + " " + file);
            return file;
        }

        /** The library of a temporarily stopped bundle is installed if the bundle would run, and a change of an untried jar may decide that. */
        private String changedFile(String step) {
            String file = file(step);
            String name = file.substring(0, file.length() - 2);
            if (plan.state(name) == STOPPED && temporary.contains(name) && DEPENDENCIES.containsKey(name)) {
                touched.add(DEPENDENCIES.get(name));
            }
            return file;
        }

        private BundleJar write(String quality) {
            int version = random.nextInt(2, 6);
            String file = file("write " + quality + " " + version);
            String bundle = file.substring(0, file.length() - 2);
            node.write(file, PlannedNode.jar(quality, bundle, version));
            contents.computeIfAbsent(file, _ -> new TreeSet<>()).add(bundle);
            return node.folder.get(file).orElseThrow();
        }

        private void deploy() {
            touched.add(write("good").symbolicName());
        }

        /** A broken jar changes nothing once it has failed. One that is outranked or stopped is never started, and so cannot differ from a good one. */
        private void deployBroken() {
            BundleJar jar = write("broken");
            assertTrue(node.settle().state("filter") == RUNNING || !running().containsKey("filter"), "a broken jar has ended the protection");
            if (!node.failed.containsKey(jar.digest())) {
                touched.add(jar.symbolicName());
            }
        }

        private void damage() {
            node.folder.put(changedFile("truncate"), Optional.empty());
        }

        private void remove() {
            String file = file("remove");
            node.folder.remove(file);
            touched.addAll(contents.getOrDefault(file, Set.of()));
        }

        private void rename() {
            String file = changedFile("rename");
            String other = file.substring(0, file.length() - 1) + (file.endsWith("a") ? "b" : "a");
            if (node.folder.getOrDefault(file, Optional.empty()).isPresent() && !node.folder.containsKey(other)) {
                node.write(other, node.folder.remove(file).orElseThrow());
                contents.put(other, contents.get(file));
            }
        }

        private Scope lifetime(String step, String name) {
            Scope lifetime = any(List.of(Scope.UNTIL_RESTART, Scope.KEPT));
            steps.add(step + " " + name + " " + lifetime);
            touched.add(name);
            if (lifetime == Scope.UNTIL_RESTART) {
                temporary.add(name);
            }
            return lifetime;
        }

        private void startOrStop() {
            String name = any(subjects);
            RunState state = any(List.of(RUNNING, STOPPED));
            plan.find(name).ifPresent(entry -> {
                node.choose(Choices.state(entry, state), lifetime(state.name(), name));
                askedForV2 |= name.equals("api-v2") && state == RUNNING;
                Plan next = node.plan();
                assertTrue(next.state(name) == state || next.warnings().containsKey(name), "the choice is ignored silently");
            });
        }

        private void update() {
            BundleJar jar = PlannedNode.jar("good", any(subjects), random.nextInt(2, 6));
            node.update(jar, lifetime("update " + jar.version(), jar.symbolicName()));
            assertEquals(jar.digest(), node.plan().digest(jar.symbolicName()));
        }

        private void reset() {
            String name = any(subjects);
            steps.add("reset " + name);
            node.stored = node.stored.without(choice -> choice.isCalled(name));
            touched.add(name);
        }

        private void swap() {
            String engine = any(List.of("mvstore", "rocksdb", "own"));
            if (running().containsKey(ENGINES.get(engine))) {
                steps.add("swap " + engine);
                touched.add(ENGINES.get(node.engine));
                node.engine = engine;
            }
        }

        private void restart() {
            steps.add("restart");
            // A temporary choice may have hidden that the jar of a protection is broken.
            boolean served = node.serves && node.folder.values().stream().flatMap(Optional::stream)
                    .filter(jar -> List.of("filter", "limit").contains(jar.symbolicName()) && temporary.contains(jar.symbolicName()))
                    .noneMatch(jar -> jar.digest().startsWith("broken") && !node.failed.containsKey(jar.digest()));
            kill();
            node.settle();
            assertTrue(node.serves || !served, "the member no longer serves");
        }

        private void kill() {
            touched.addAll(temporary);
            temporary.clear();
            node.kill();
        }

        /** The process ends before it has seen a change of the folder. */
        private void killInStep() {
            boolean wasProtected = running().containsKey("filter") && !temporary.contains("filter");
            touched.add(write(any(List.of("good", "broken"))).symbolicName());
            steps.add("kill");
            kill();
            assertTrue(node.settle().state("filter") == RUNNING || !wasProtected, "the protection is lost");
        }

        private void reconfigure() {
            kill();
            node.profile = any(List.of("full", "minimal"));
            node.words = any(List.of(List.of(), List.of("-option"), List.of("@tools"), List.of("-@tools", "-storage-*"), List.of("tool", "-lease")));
            node.release = String.valueOf(Integer.parseInt(node.release) + random.nextInt(2));
            node.started.clear();
            node.started.putAll(any(List.of(Map.of(), Map.of("limit", "protect"), Map.of("api-v2", "enable-v2"))));
            node.words = node.started.containsKey("api-v2") ? List.of() : node.words;
            node.given = any(List.of(List.of(), List.of("enable-v2")));
            askedForV2 |= node.started.containsKey("api-v2");
            steps.add("restart release " + node.release + " " + node.profile + " " + node.words + " " + node.started + " " + node.given);
            touched.addAll(List.of("lease", "option", "limit", "api-v2", "tool", "storage-rocksdb", "storage-mvstore"));
        }
    }
}
