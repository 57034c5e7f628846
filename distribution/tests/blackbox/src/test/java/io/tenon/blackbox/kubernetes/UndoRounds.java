package io.tenon.blackbox.kubernetes;

import io.tenon.blackbox.kubernetes.UndoCluster.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The seeds of a run of {@link SeededUndoIT} or {@link GeneratedUndoIT}, and their clusters. The seeds of a round run at the same time, phase by phase.
 *
 * @param count     of the seeds in the whole run
 * @param roundSize the most seeds in a round
 */
record UndoRounds(long first, int count, int roundSize, List<Variant> variants) {

    /** Reads the system properties that distribution/tests/README.md describes. The arguments are their defaults. */
    static UndoRounds fromProperties(int count, int roundSize, Variant variant) {
        List<Variant> variants = Stream.of(System.getProperty("tenon.undo.variant", variant.name()).split(",", -1))
                .map(name -> Variant.valueOf(name.toUpperCase(Locale.ROOT))).toList();
        return new UndoRounds(Long.getLong("tenon.undo.first", 1), Integer.getInteger("tenon.undo.seeds", count),
                Integer.getInteger("tenon.undo.round", roundSize), variants);
    }

    /** Divides the seeds in their order among clusters, each of which gets at most this many. */
    List<List<Long>> seedsByCluster(int maxSeeds) {
        return LongStream.range(first, first + count).boxed().gather(Gatherers.windowFixed(maxSeeds)).toList();
    }

    /** Starts the cluster with this index in a folder of its own. The variants take turns. */
    UndoCluster startCluster(Path folder, int index) throws IOException, GeneralSecurityException {
        return new UndoCluster(folder.resolve("cluster-" + index), variants.get(index % variants.size()));
    }

    /** Runs a phase for each seed on a thread of its own, and waits for all of them. */
    static <T> void inParallel(List<T> round, Consumer<T> phase) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            round.stream().map(seed -> CompletableFuture.runAsync(() -> phase.accept(seed), threads)).toList().forEach(CompletableFuture::join);
        }
    }
}
