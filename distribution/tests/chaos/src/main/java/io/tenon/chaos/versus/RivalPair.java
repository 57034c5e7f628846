package io.tenon.chaos.versus;

import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.versus.TroubleSchedule.Demand;
import io.tenon.harness.ServerKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A cluster of etcd and one of Tenon. Each is started when it is needed, and stays as long as it is fit. One thread calls the methods. */
final class RivalPair implements AutoCloseable {
    private final RivalCluster.Site site;
    private final Path folder;
    private final Map<ServerKind, RivalCluster> clusters = new EnumMap<>(ServerKind.class);
    private int started;
    private int plays;

    /** One cluster has not come to serve. The next play starts new clusters. */
    static final class StuckRivalException extends Exception {
        private static final long serialVersionUID = 1;
        private final ServerKind kind;

        StuckRivalException(ServerKind kind, ProcessCluster.StuckException cause) {
            super(TroubleSchedule.words(kind) + " is stuck: " + cause.getMessage().replace('\n', ' '), cause);
            this.kind = kind;
        }

        ServerKind kind() {
            return kind;
        }
    }

    private interface Task<T> {
        T run(RivalCluster cluster) throws IOException, InterruptedException, ExecutionException;
    }

    RivalPair(RivalCluster.Site site, Path folder) {
        this.site = site;
        this.folder = folder;
    }

    /** The clusters play one after the other, because they share the processors, and take turns in being first. */
    Map<ServerKind, ScheduleRun.Outcome> play(TroubleSchedule schedule, Duration length) throws IOException, InterruptedException, StuckRivalException {
        for (ServerKind kind : ServerKind.values()) {
            if (clusters.containsKey(kind) && clusters.get(kind).hasGrownTooLarge()) {
                RivalCluster large = clusters.remove(kind);
                large.close();
                large.removeData();
            }
            clusters.computeIfAbsent(kind, _ -> new RivalCluster(kind, site, folder.resolve(TroubleSchedule.words(kind) + "-" + ++started)));
        }
        withBoth(2, cluster -> {
            if (!cluster.isStarted()) {
                cluster.start();
            }
            ScheduleRun.prepare(cluster, schedule);
            return cluster;
        });
        plays++;
        // A schedule with unread watches is long, and mostly idle.
        return withBoth(schedule.has(Demand.UNREAD_WATCHES) ? 2 : 1, cluster -> {
            try (ScheduleRun run = new ScheduleRun(cluster, schedule, length)) {
                return run.run();
            }
        });
    }

    private <T> Map<ServerKind, T> withBoth(int threadCount, Task<T> task) throws IOException, InterruptedException, StuckRivalException {
        List<ServerKind> kinds = List.of(ServerKind.values());
        Map<ServerKind, Future<T>> running = new EnumMap<>(ServerKind.class);
        try (ExecutorService threads = Executors.newFixedThreadPool(threadCount)) {
            (plays % 2 == 0 ? kinds : kinds.reversed()).forEach(kind -> running.put(kind, threads.submit(() -> task.run(clusters.get(kind)))));
        }
        Map<ServerKind, T> results = new EnumMap<>(ServerKind.class);
        for (ServerKind kind : kinds) {
            try {
                results.put(kind, running.get(kind).get());
            } catch (ExecutionException failure) {
                if (failure.getCause() instanceof ProcessCluster.StuckException stuck) {
                    clusters.get(kind).warnings().forEach(line -> System.out.println("           " + line));
                    close();
                    throw new StuckRivalException(kind, stuck);
                }
                throw new IOException("the play with " + TroubleSchedule.words(kind) + " has failed", failure);
            }
        }
        return results;
    }

    @Override
    public void close() throws IOException {
        for (RivalCluster cluster : clusters.values()) {
            cluster.close();
        }
        clusters.clear();
    }
}
