package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One seed of {@link SeededUndoIT}. Its phases are called in the order of this file, by one thread at a time. */
final class UndoSeed {
    /** A span includes the whole seconds of its limits, and a write may be recorded a second late (docs/undo.md). */
    private static final long SECOND_MILLIS = 1_000;
    private static final String WAIT = " --wait 3s";

    private final long seed;
    private final UndoCluster cluster;
    private final RandomGenerator random;
    private final SeedObjects objects;
    private final RandomAccident accident;
    private final RandomApplications applications;
    private final List<String> steps = new ArrayList<>();
    /** The ids of the objects that unrelated changes have written. */
    private final Set<String> unrelated = new TreeSet<>();
    private final boolean hasEnd;
    private String span = "";
    /** Whether every object has to be as recorded, named or not. */
    private boolean isComplete;
    private Optional<CommandResult> answer = Optional.empty();
    private Optional<Throwable> failure = Optional.empty();

    UndoSeed(UndoCluster cluster, long seed) {
        this.seed = seed;
        this.cluster = cluster;
        random = new SplittableRandom(seed);
        objects = new SeedObjects(cluster, seed);
        accident = new RandomAccident(objects, seed, random, steps::add);
        applications = new RandomApplications(objects, random, accident.neededParts());
        hasEnd = isUnfiltered() || accident.obstacle() != RandomAccident.Obstacle.NONE || random.nextBoolean();
    }

    boolean isUnfiltered() {
        return RandomAccident.isUnfiltered(seed);
    }

    /** Runs a phase unless an earlier one has failed, and keeps its failure. */
    void attempt(Consumer<UndoSeed> phase) {
        try {
            if (failure.isEmpty()) {
                phase.accept(this);
            }
        } catch (AssertionError | RuntimeException failed) {
            failure = Optional.of(failed);
            System.out.println(report());
        }
    }

    void install() {
        applications.install();
        changeUnrelated(objects.main());
    }

    void causeAccident() {
        span = " --since " + limit(2 * SECOND_MILLIS, 0);
        applications.runCronJob();
        changeOutsideOfFilter();
        accident.cause(applications);
        changeOutsideOfFilter();
        // A deletion may go on after the end of the span.
        boolean endsEarly = hasEnd && random.nextBoolean();
        if (endsEarly) {
            span += " --until " + limit(SECOND_MILLIS, 2 * SECOND_MILLIS);
        }
        accident.awaitEffects();
        if (hasEnd && !endsEarly) {
            span += " --until " + limit(SECOND_MILLIS, 2 * SECOND_MILLIS);
        }
    }

    /** The present time, with a pause on each side that keeps the seed's writes on their side of it. */
    private Instant limit(long beforeMillis, long afterMillis) {
        cluster.awaitApplied();
        // A revision gets its time when it is recorded.
        Await.until("the record of the last revision", () -> !cluster.shell("deleted").output().contains("may be missing"));
        SeedObjects.pause(beforeMillis);
        Instant limit = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        steps.add("limit of the span: " + limit);
        SeedObjects.pause(afterMillis);
        return limit;
    }

    /** @param options more options of the command */
    void undo(String options) {
        accident.raiseObstacle();
        changeAfterSpan();
        if (random.nextBoolean() || cluster.variant() == UndoCluster.Variant.BACKUP) {
            steps.add("wait for a compaction");
            cluster.awaitCompaction();
        }
        String command = confirmed(("undo" + span + accident.filterOptions() + " " + options).strip());
        steps.add(command);
        CompletableFuture<CommandResult> running = CompletableFuture.supplyAsync(() -> cluster.shell(command), Thread::startVirtualThread);
        changeAfterSpan();
        answer = Optional.of(running.join());
        isComplete = hasSucceeded();
        if (!hasSucceeded()) {
            assertEquals(1, answer.orElseThrow().exitCode(), "the exit code");
            if (cluster.variant() == UndoCluster.Variant.ENCRYPTED && accident.filter() == RandomAccident.Filter.RELEASE) {
                chooseEncryptedSecret();
            }
            assertTrue(isComplete || accident.obstacle() != RandomAccident.Obstacle.NONE, "the undo of an ordinary accident has failed");
            assertTrue(objects.expected().keySet().stream().anyMatch(this::isNamed), "the undo has failed without naming an object");
        }
        accident.contested().forEach(id -> assertTrue(!hasSucceeded() && isNamed(id), id + " is not as recorded, so the undo has to fail and name it"));
        settle();
    }

    /** Every third seed looks at the preview, and runs the command that it prints. A preview with nothing to write prints none. */
    private String confirmed(String command) {
        if (seed % 3 == 0) {
            String preview = cluster.shell(command).output();
            steps.add(command + "\n" + preview.indent(2).stripTrailing());
            Matcher printed = Pattern.compile("run: +(undo .*--yes)").matcher(preview);
            if (printed.find()) {
                return printed.group(1) + WAIT;
            }
            assertNotEquals(RandomAccident.Obstacle.NONE, accident.obstacle(), "the preview of an ordinary accident offers no command");
        }
        return command + " --yes" + WAIT;
    }

    /**
     * The release of an encrypted Secret cannot be read, so the undo of a release names each Secret that has changed in the span, and leaves the choice
     * to the operator. After that choice, the cluster has to pass all checks.
     */
    private void chooseEncryptedSecret() {
        String id = "secrets/" + objects.main() + "/" + RandomApplications.RELEASE;
        Stream<String> named = objects.expected().keySet().stream().filter(this::isNamed);
        assertEquals(List.of(), named.filter(other -> !other.equals(id) && !unrelated.contains(other)).toList(),
                "the named objects, besides Secrets of an unknown release");
        if (isNamed(id)) {
            String command = "undo" + span + " --namespace " + objects.main() + " --key /registry/" + id + " --yes" + WAIT;
            steps.add(command);
            cluster.shell(command).ok();
        }
        isComplete = true;
    }

    /** Whether a line of the answer has the object's key. */
    private boolean isNamed(String id) {
        return Pattern.compile("/" + Pattern.quote(id.replaceFirst("^services/", "services/specs/")) + "(?![\\w.-])")
                .matcher(answer.orElseThrow().output()).find();
    }

    /** After a failure, only the objects that the command has named may differ from the record or be unhealthy. */
    private List<ApiObject> settle() {
        return objects.settle("the cluster is as the answer says", all -> {
            ClusterChecks checks = new ClusterChecks(objects, all);
            Predicate<String> isPromised = id -> isComplete || !isNamed(id) || unrelated.contains(id) || accident.contested().contains(id);
            Stream<String> health = checks.health().filter(problem -> isComplete || !isNamed(problem.substring(0, problem.indexOf(' '))));
            return Stream.of(checks.differences(isPromised), checks.harm(), health).flatMap(problems -> problems);
        });
    }

    /** Checks again, because controllers may act late, and then uses the cluster. */
    void useCluster() {
        settle().stream().filter(object -> object.is(ApiResource.SERVICE) && !object.text("spec.clusterIP").equals("None")).forEach(service -> {
            assertTaken(service, service.text("spec.clusterIP"), 0);
            if (ClusterChecks.nodePort(service) != 0) {
                assertTaken(service, objects.nextClusterIp(), ClusterChecks.nodePort(service));
            }
        });
        if (isComplete && applications.parts().contains(RandomApplications.Part.HELM)) {
            String path = ApiResource.SECRET.path(objects.main()) + "?labelSelector=status%3Ddeployed";
            List<ApiObject> deployed = cluster.api().list(ApiResource.SECRET, path).items();
            assertEquals(1, deployed.size(), () -> "the deployed revisions of the release are " + deployed);
            applications.helm("upgrade", "--reuse-values", "--set=note=upgraded");
            ApiObject settings = cluster.api().get(ApiResource.CONFIG_MAP, objects.main(), RandomApplications.RELEASE);
            assertEquals("good upgraded", settings.text("data.tag") + " " + settings.text("data.note"), "the values after helm upgrade --reuse-values");
        }
    }

    private void assertTaken(ApiObject service, String ip, long nodePort) {
        ApiServerClient.RefusedException refused = assertThrows(ApiServerClient.RefusedException.class,
                () -> cluster.api().create(ApiResource.SERVICE, objects.other(), RandomApplications.service("duplicate", "none", ip, nodePort)),
                "a new Service got an address of " + service);
        assertTrue(refused.getMessage().contains("already allocated"), refused::getMessage);
    }

    void cleanUp() {
        applications.removeOperator();
    }

    /** An unfiltered undo takes back every change and deletion in its span, but leaves new objects. */
    private void changeOutsideOfFilter() {
        switch (accident.filter()) {
            case NONE -> createUnrelated(objects.other());
            case NAMESPACE -> changeUnrelated(objects.other());
            case KIND, RELEASE -> changeUnrelated(objects.main());
        }
    }

    private void changeAfterSpan() {
        if (hasEnd) {
            changeUnrelated(accident.mistake() == RandomAccident.Mistake.DELETE_NAMESPACE ? objects.other() : objects.main());
        } else {
            changeOutsideOfFilter();
        }
    }

    /** Rotates a Secret, and perhaps deletes another one or creates an object. */
    private void changeUnrelated(String namespace) {
        ApiObject rotated = objects.expected().get("secrets/" + namespace + "/rotated");
        keep(cluster.api().patch(rotated, "{stringData: {a: '%d'}}".formatted(steps.size())));
        String spare = "secrets/" + namespace + "/spare-" + random.nextInt(4);
        if (objects.expected().containsKey(spare)) {
            steps.add("unrelated: delete " + spare);
            cluster.api().delete(objects.expected().remove(spare), "{}");
            objects.deletedOnPurpose().add(spare);
        } else if (random.nextBoolean()) {
            createUnrelated(namespace);
        }
    }

    private void createUnrelated(String namespace) {
        String name = "new-" + steps.size();
        keep(random.nextBoolean() ? cluster.api().create(ApiResource.CONFIG_MAP, namespace, "{metadata: {name: '%s'}}".formatted(name))
                : cluster.api().create(ApiResource.SERVICE, namespace, RandomApplications.service(name, "web", objects.nextClusterIp(), 0)));
    }

    /** In the main namespace, a later accident may still delete the object. */
    private void keep(ApiObject object) {
        steps.add("unrelated: write " + object);
        objects.expect(object);
        if (!span.isEmpty()) {
            unrelated.add(object.id());
        }
    }

    /** Whether the command has reported success. */
    boolean hasSucceeded() {
        return answer.filter(result -> result.exitCode() == 0).isPresent();
    }

    boolean hasPassed() {
        return failure.isEmpty();
    }

    long seed() {
        return seed;
    }

    String title() {
        return "seed " + seed + ": " + accident.mistake() + ", filter " + accident.filter() + ", obstacle " + accident.obstacle() + ", " + applications.parts();
    }

    /** Describes the failure. */
    String report() {
        Throwable cause = failure.orElseThrow();
        String place = Stream.of(cause.getStackTrace()).filter(frame -> frame.getClassName().startsWith("io.tenon")).limit(5)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber()).collect(Collectors.joining(" < "));
        return "FAILED " + title() + "\n  " + cause + "\n  at " + place + "\n  steps:\n" + String.join("\n", steps).indent(4)
                + answer.map(result -> "  answer, with exit code " + result.exitCode() + ":\n" + result.output().indent(4)).orElse("")
                + "  to repeat: distribution/tests/run 'SeededUndoIT#undo*' -Dtenon.undo.first=" + seed + " -Dtenon.undo.seeds=1 -Dtenon.undo.variant="
                + cluster.variant().name().toLowerCase(Locale.ROOT);
    }
}
