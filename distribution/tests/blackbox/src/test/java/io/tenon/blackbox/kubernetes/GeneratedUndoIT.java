package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tenon.blackbox.kubernetes.UndoCluster.Variant;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.testkit.TestEffort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Composes accidents from random changes to objects of every kind, and lets {@link UndoOracle} judge {@code undo --since}. The seeds of a round have their
 * accidents at the same time, and one command undoes them. distribution/tests/README.md describes the properties.
 */
class GeneratedUndoIT {
    private static final UndoRounds ROUNDS = UndoRounds.fromProperties(6, 25, Variant.PREFIXES);
    /**
     * These seeds must end without a conflict, unless a key is rotated. They only create and delete objects, and each volume or claim that they delete is in
     * use, so no disk is destroyed. Of the other default seeds, 2 removes the labels of a ControllerRevision, 3 creates a Job again with another immutable
     * selector, and 5 races with the garbage collector. Choose again if the steps change, as they do with a new kind in {@code samples.txt}.
     */
    private static final Set<Long> REVERSIBLE_SEEDS = Set.of(1L, 4L, 6L);
    /** The share of the seeds without a key rotation that may end with a conflict. Many accidents destroy a disk or change an immutable field. */
    private static final double MAX_REFUSED_SHARE = 0.5;
    /** A run of a few seeds may exceed that share by chance. */
    private static final int MAX_EXTRA_REFUSALS = 2;
    /** A span may begin two seconds early. */
    private static final long QUIET_MILLIS = 3_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern RETAIN = Pattern.compile("kubectl (patch pv .*) -p '(.*)'");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;
    private final List<String> faults = new ArrayList<>();
    private int counted;
    private int refused;

    /** Every wait has its own limit; this one allows for long searches. */
    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void everyObjectIsAsItWasOrIsNamed() throws Exception {
        ControlPlane.assumePrograms();
        List<List<Long>> rounds = new ArrayList<>(ROUNDS.seedsByCluster(ROUNDS.roundSize()));
        if (TestEffort.LONG && ROUNDS.first() != 1) {
            // Any new seed may end with a conflict, so only these show that undo succeeds.
            rounds.add(REVERSIBLE_SEEDS.stream().sorted().toList());
        }
        for (int round = 0; round < rounds.size(); round++) {
            try (UndoCluster cluster = ROUNDS.startCluster(folder, round)) {
                List<ApiResource> kinds = ClusterDump.kinds(cluster.plane());
                assertEquals(List.of(), kinds.stream().filter(kind -> !GeneratedAccident.SAMPLES.containsKey(kind.kind())).toList(), "kinds without a sample");
                run(cluster, rounds.get(round).stream().map(seed -> new GeneratedAccident(seed, cluster, kinds)).toList());
            }
        }
        String summary = ROUNDS.count() + " seeds: " + faults.size() + " faults; " + refused + " of " + counted + " without a rotation ended with a conflict";
        System.out.println(summary);
        assertEquals(List.of(), faults);
        assertTrue(refused <= counted * MAX_REFUSED_SHARE + MAX_EXTRA_REFUSALS, summary);
    }

    private void run(UndoCluster cluster, List<GeneratedAccident> round) throws Exception {
        Optional<ControlPlane> neighbour = cluster.variant() == Variant.PREFIXES ? Optional.of(cluster.startNeighbour()) : Optional.empty();
        neighbour.ifPresent(plane -> plane.ok("create", "configmap", "unwanted"));
        await("the controllers", () -> cluster.copies(ApiResource.ACCOUNT::equals).findAny().isPresent());
        UndoRounds.inParallel(round, GeneratedAccident::install);
        await("the workloads", () -> cluster.copies(Set.of(ApiResource.DEPLOYMENT, ApiResource.STATEFUL_SET)::contains)
                .filter(workload -> workload.number("status.readyReplicas") == 2).count() == 2L * round.size()
                && cluster.copies(ApiResource.CLAIM::equals).allMatch(claim -> claim.text("status.phase").equals("Bound")));
        ClusterDump start = settle(cluster);
        boolean deletesCreated = round.getFirst().seed() % 2 == 1;
        String command = "undo --since " + Instant.now().truncatedTo(ChronoUnit.MILLIS) + (deletesCreated ? " --delete-created" : "")
                + (neighbour.isPresent() ? " --prefix " + UndoCluster.OTHER_PREFIX : "");
        neighbour.ifPresent(plane -> plane.ok("delete", "configmap", "unwanted"));
        UndoRounds.inParallel(round, accident -> accident.cause(start));
        ClusterDump damaged = settle(cluster);
        if (cluster.variant() == Variant.ENCRYPTED) {
            cluster.rotateKey();
            damaged = settle(cluster);
        }
        List<ApiObject> disks = start.objects().values().stream().filter(volume -> volume.is(ApiResource.VOLUME) && cluster.standIns().hasDisk(volume.name()))
                .toList();
        CommandResult result = cluster.shell(command + " --yes --wait 10s --json");
        assertTrue(result.out().startsWith("{"), result::output);
        UndoOracle oracle = new UndoOracle(start, damaged, JsonParser.parseString(result.out()).getAsJsonObject());
        assertEquals(List.of(), ApiObject.list(oracle.answer(), "unknown"));
        assertEquals(ApiObject.list(oracle.answer(), "problems").isEmpty() ? 0 : 1, result.exitCode(), result::output);
        ClusterDump end = settle(cluster);
        for (GeneratedAccident accident : round) {
            Stream<String> left = oracle.created(accident.seed(), end).filter(object -> deletesCreated && object.name().matches("s\\d+-[a-z]+-\\d\\d?"))
                    .map(object -> object + " was created in the span, and is not deleted");
            report(cluster, accident, oracle, Stream.concat(oracle.faults(accident.seed(), end), left).toList());
        }
        followAdvice(cluster, oracle, end);
        disks.stream().filter(volume -> !cluster.standIns().hasDisk(volume.name())).forEach(volume -> faults.add(volume + " has lost its data"));
        neighbour.ifPresent(plane -> checkNeighbour(cluster, plane));
    }

    private void report(UndoCluster cluster, GeneratedAccident accident, UndoOracle oracle, List<String> found) {
        List<String> named = oracle.start().ofSeed(accident.seed()).stream()
                .flatMap(object -> oracle.problem(object).map(reason -> "named " + object + ": " + reason).stream()).toList();
        if (cluster.variant() != Variant.ENCRYPTED) {
            counted++;
            refused += named.isEmpty() ? 0 : 1;
            if (REVERSIBLE_SEEDS.contains(accident.seed())) {
                named.forEach(conflict -> faults.add("the undo of seed " + accident.seed() + " must succeed, but it " + conflict));
            }
        }
        // A new quota or limit stays, unless the operator deletes it.
        boolean isLimited = oracle.created(accident.seed(), oracle.damaged()).anyMatch(object -> object.resource().kind().matches("ResourceQuota|LimitRange"));
        faults.addAll(found);
        System.out.print(cluster.variant() + " " + accident + Stream.concat(named.stream(), found.stream().map(fault -> "FAULT " + fault))
                .collect(Collectors.joining("\n")).indent(2));
        String namespace = named.isEmpty() && !isLimited ? accident.namespace() : "default";
        Await.value("a new pod in " + namespace, () -> GeneratedAccident.attempt(() -> cluster.api().create(ApiResource.POD, namespace,
                "{metadata: {generateName: new}, spec: {containers: [{name: c, image: a}]}}")), String::isEmpty);
    }

    /** Does literally what the conflicts advise, and then stops all pods, which lets each pending deletion of a claim finish. */
    private static void followAdvice(UndoCluster cluster, UndoOracle oracle, ClusterDump end) {
        for (ApiObject object : end.objects().values()) {
            String advice = oracle.problem(object).orElse("");
            Matcher retain = RETAIN.matcher(advice);
            if (retain.find()) {
                cluster.plane().ok((retain.group(1) + " -p " + retain.group(2)).split(" ", -1));
            }
            if (advice.matches(".*(delete the object|delete it with kubectl|delete the new claim).*")) {
                GeneratedAccident.attempt(() -> cluster.api().delete(object, "{}"));
            }
        }
        end.objects().values().stream().filter(pod -> pod.is(ApiResource.POD) && pod.text("spec.volumes").contains("claimName"))
                .forEach(pod -> GeneratedAccident.attempt(() -> cluster.api().delete(pod, "{}")));
        awaitQuiet(cluster);
    }

    /** Its deletion has stayed, and has a line of its own. */
    private static void checkNeighbour(UndoCluster cluster, ControlPlane neighbour) {
        assertEquals("", neighbour.ok("get", "configmap", "unwanted", "--ignore-not-found"));
        String ambiguous = cluster.shell("undo --revisions 2-3 --namespace default").output();
        assertTrue(ambiguous.contains("--prefix /b/ or --prefix " + UndoCluster.OTHER_PREFIX), ambiguous);
        JsonElement line = ApiObject.list(JsonParser.parseString(cluster.shell("deleted /b/ --json").ok()), "deleted").getFirst();
        assertEquals("ConfigMap default/unwanted", ApiObject.text(line, "what"));
        cluster.shell("undo " + ApiObject.text(line, "number") + " --yes --no-wait").ok();
        neighbour.ok("get", "configmap", "unwanted");
    }

    /** A dump after the controllers have finished. The deletion of a namespace begins five seconds after its mark. */
    private static ClusterDump settle(UndoCluster cluster) {
        await("the deletion of namespaces", () -> cluster.copies(ApiResource.NAMESPACE::equals)
                .noneMatch(namespace -> namespace.isTerminating() && namespace.list("status.conditions").isEmpty()));
        // A controller may pause for longer than the quiet time, but a deletion may also wait for ever. So this wait ends without a failure.
        long deadlineNanos = System.nanoTime() + DELETION_TIMEOUT.toNanos();
        return Await.value(TIMEOUT, "a dump", () -> {
            awaitQuiet(cluster);
            cluster.awaitApplied();
            return ClusterDump.of(cluster.plane());
        }, dump -> !dump.hasPendingDeletion() || System.nanoTime() - deadlineNanos > 0);
    }

    private static void await(String what, Callable<Boolean> check) {
        Await.value(TIMEOUT, what, check, holds -> holds);
    }

    private static void awaitQuiet(UndoCluster cluster) {
        await("the end of the controllers' work", () -> {
            Set<ApiObject> before = cluster.copies(_ -> true).collect(Collectors.toSet());
            SeedObjects.pause(QUIET_MILLIS);
            return before.equals(cluster.copies(_ -> true).collect(Collectors.toSet()));
        });
    }
}
