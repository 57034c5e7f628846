package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.InitialCluster;
import io.tenon.blackbox.TenonServer;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kubernetes judges {@code undo}: each seed installs random applications, has a random accident, undoes it, and compares what kube-apiserver says then
 * with its record. distribution/tests/README.md describes the properties.
 *
 * <p>The seeds run in {@link UndoRounds}. Only the spans of unfiltered seeds have the cluster to themselves.
 *
 * <p>The tests with fixed {@link Accidents} cover cases that no seed generates: {@code undelete}, the deletion of all keys past kube-apiserver, an encrypted
 * custom kind, exported manifests, and {@code restore} from a snapshot of etcd. They compare the whole cluster, so they cannot share it with seeds.
 */
class SeededUndoIT {
    private static final UndoRounds ROUNDS = UndoRounds.fromProperties(10, 13, UndoCluster.Variant.MEMBER);
    private static final String OPTIONS = System.getProperty("tenon.undo.options", "");
    private static final int MAX_RESTART_DELAY_MILLIS = 10_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Every wait has its own limit; this one allows for long searches. */
    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void undoRestoresTheRecordOrNamesTheObjects() throws Exception {
        ControlPlane.assumePrograms();
        assumeTrue(TestPrograms.find("helm").isPresent(), "Helm is missing: run distribution/tests/programs/fetch-deployment-tools");
        List<UndoSeed> done = new ArrayList<>();
        List<List<Long>> shares = ROUNDS.seedsByCluster(Math.clamp(Math.ceilDiv(ROUNDS.count(), ROUNDS.variants().size()), 1, SeedObjects.MAX_SEEDS));
        for (int part = 0; part < shares.size(); part++) {
            try (UndoCluster cluster = ROUNDS.startCluster(folder, part)) {
                List<UndoSeed> round = List.of();
                for (List<Long> seeds : shares.get(part).stream().gather(Gatherers.windowFixed(ROUNDS.roundSize())).toList()) {
                    inParallel(round, UndoSeed::cleanUp);
                    round = seeds.stream().map(seed -> new UndoSeed(cluster, seed)).toList();
                    run(cluster, round);
                    done.addAll(round);
                }
            }
        }
        List<Long> failed = done.stream().filter(seed -> !seed.hasPassed()).map(UndoSeed::seed).toList();
        long succeeded = done.stream().filter(seed -> seed.hasPassed() && seed.hasSucceeded()).count();
        System.out.println(done.size() + " seeds: " + succeeded + " undos succeeded, " + (done.size() - succeeded - failed.size())
                + " failed and named the objects, " + failed.size() + " seeds found a fault " + failed);
        assertTrue(failed.isEmpty(), () -> "the seeds " + failed + " have failed; the logs are in " + folder + ". The first one:\n"
                + done.stream().filter(seed -> !seed.hasPassed()).findFirst().orElseThrow().report());
    }

    /** kube-apiserver encrypts Secrets and a custom kind. Both have objects with finalizers, and the custom object owns many others. */
    @Test
    @Timeout(600)
    void encryptedObjectsComeBackAndStay() throws Exception {
        ControlPlane.assumePrograms();
        Path configuration = UndoCluster.writeKeys(folder, "secrets, widgets.example.com", 0);
        try (TenonServer tenon = TenonServer.start(folder.resolve("data"), "--profile=kubernetes");
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of("--encryption-provider-config=" + configuration))) {
            Accidents accidents = new Accidents(plane, tenon);
            accidents.deleteAndRestoreByKubectl(Accidents.Watch.FULL);
            String export = accidents.shell("history /registry/secrets/shop/db --yaml").output();
            assertTrue(export.contains("has encrypted this object (aescbc)"), export);
            accidents.deleteAndRestoreAllKeys(tenon.endpoint(), Accidents.Watch.SHORT);
        }
    }

    /** Kubernetes runs on Go etcd, and knows nothing of the learner that undoes its accidents. */
    @Test
    @Timeout(600)
    void learnerRestoresTheObjectsOfEtcd() throws Exception {
        ControlPlane.assumePrograms();
        InitialCluster first = InitialCluster.of("go");
        try (EtcdServer etcd = EtcdServer.start(folder.resolve("go"), first.flags("go"));
                TenonServer learner = TenonServer.start(folder.resolve("learner"), UndoCluster.addLearner(etcd, first));
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), etcd.endpoint(), List.of())) {
            Accidents accidents = new Accidents(plane, learner);
            String snapshot = folder.resolve("snapshot.db").toString();
            Etcdctl.ok(etcd.endpoint(), "snapshot", "save", snapshot);
            accidents.deleteAndRestoreByKubectl(Accidents.Watch.SHORT);
            accidents.deleteAndRestoreAllKeys(etcd.endpoint(), Accidents.Watch.FULL);
            accidents.rollBack(snapshot);
        }
    }

    private static void run(UndoCluster cluster, List<UndoSeed> round) {
        long startNanos = System.nanoTime();
        inParallel(round, UndoSeed::install);
        round.stream().filter(UndoSeed::isUnfiltered).forEach(seed -> seed.attempt(UndoSeed::causeAccident));
        int delayMillis = new SplittableRandom(round.getFirst().seed()).nextInt(MAX_RESTART_DELAY_MILLIS);
        CompletableFuture<Void> restart = CompletableFuture.runAsync(cluster::restartControllers,
                CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS));
        inParallel(round, seed -> {
            if (!seed.isUnfiltered()) {
                seed.causeAccident();
            }
            seed.undo(OPTIONS);
        });
        restart.join();
        inParallel(round, UndoSeed::useCluster);
        round.stream().filter(UndoSeed::hasPassed).forEach(seed -> System.out.println(seed.title() + (seed.hasSucceeded() ? ": undone" : ": objects named")));
        System.out.println("a round of variant " + cluster.variant() + " took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s");
    }

    private static void inParallel(List<UndoSeed> round, Consumer<UndoSeed> phase) {
        UndoRounds.inParallel(round, seed -> seed.attempt(phase));
    }
}
