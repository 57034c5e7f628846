package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a {@link Preset}. It gives each server a {@link Turn} in each round, ends the clusters, shows the progress on standard error, and prints the tables.
 * Below them it names the rounds in which the host of a virtual machine has stolen much processor time.
 */
final class Runner implements AutoCloseable {
    /** The round of turns whose figures are dropped. */
    private static final int REHEARSAL = -1;

    private final List<NamedCommand> servers;
    private final List<String> names;
    private final int rounds;
    private final Callable<HostTime> host;
    /** The clusters that outlast the turns, by the name of their server. */
    private final Map<String, ClusterUnderTest> running = new HashMap<>();
    /** By their titles. This and the next two fields are guarded by this. */
    private final Map<String, FigureTable> figureTables = new LinkedHashMap<>();
    private final Set<ColumnTable> columnTables = new LinkedHashSet<>();
    /** The highest stolen share in percent, by the name of a distorted round. */
    private final Map<String, Double> distorted = new LinkedHashMap<>();

    /** The work on one server. */
    interface Step {
        void run(Turn turn) throws Exception;
    }

    /** @param servers first the one to measure, then the baselines */
    Runner(List<NamedCommand> servers, int rounds, Callable<HostTime> host) {
        this.servers = servers;
        this.rounds = rounds;
        this.host = host;
        names = servers.stream().map(NamedCommand::name).toList();
        Preset.require(Set.copyOf(names).size() == names.size(), "each --server needs a name of its own");
    }

    List<NamedCommand> servers() {
        return servers;
    }

    /** Runs a step on the last server, and drops its figures. The generator is a JVM too, and slow at first. */
    void warmGenerator(Step step) throws Exception {
        rehearse(servers.getLast(), step);
    }

    /** Runs a step, and drops its figures. */
    void rehearse(NamedCommand server, Step step) throws Exception {
        take(server, REHEARSAL, new Phaser(1), step);
    }

    /** Starts a cluster of each server for {@link Turn#running}. They run side by side until the preset ends. */
    void startAll(int members, Security security) throws Exception {
        for (NamedCommand server : servers) {
            ClusterUnderTest cluster = new ClusterUnderTest(server, members, security);
            running.put(server.name(), cluster);
            cluster.start();
            System.err.println(server.name() + ": all members serve");
        }
    }

    /** Runs a step on each server in each round. The rounds are numbered from 1. */
    void rounds(Step step) throws Exception {
        for (int round = 1; round <= rounds; round++) {
            for (NamedCommand server : Rounds.order(servers, round - 1)) {
                take(server, round, new Phaser(1), step);
            }
        }
    }

    /** Runs a step that prepares the rounds on each server, as round 0. */
    void prepare(Step step) throws Exception {
        for (NamedCommand server : servers) {
            take(server, 0, new Phaser(1), step);
        }
    }

    /** As {@link #rounds}, but the turns of a round run at the same time, and wait for each other in {@link Turn#awaitOthers}. */
    void roundsTogether(Step step) {
        for (int round = 1; round <= rounds; round++) {
            int number = round;
            Phaser barrier = new Phaser(servers.size());
            AtomicReference<Throwable> firstFailure = new AtomicReference<>();
            try (ExecutorService threads = Executors.newFixedThreadPool(servers.size())) {
                servers.forEach(server -> threads.execute(() -> {
                    try {
                        take(server, number, barrier, step);
                    } catch (Exception | Error failure) {
                        firstFailure.compareAndSet(null, failure);
                        barrier.forceTermination();
                    }
                }));
            }
            if (firstFailure.get() != null) {
                throw new IllegalStateException(firstFailure.get().getMessage(), firstFailure.get());
            }
        }
    }

    private void take(NamedCommand server, int round, Phaser barrier, Step step) throws Exception {
        System.err.println(server.name() + ": " + (round == REHEARSAL ? "warming up" : round == 0 ? "preparing" : "round " + round + " of " + rounds));
        try (Turn turn = new Turn(server, round, barrier)) {
            turn.stolenPercentDuring(step);
        }
    }

    synchronized void print(PrintStream out) {
        List<String> paragraphs = new ArrayList<>();
        columnTables.forEach(table -> paragraphs.add(table.text(names)));
        figureTables.forEach((title, table) -> paragraphs.add((title.isEmpty() ? "" : "**" + title + "**\n\n") + table.text()));
        distorted.forEach((round, percent) -> paragraphs.add(
                "**" + round + " is distorted**: the host stole " + Math.round(percent) + " % of the processor time.\n"));
        out.print(String.join("\n", paragraphs));
    }

    @Override
    public void close() throws IOException {
        for (ClusterUnderTest cluster : running.values()) {
            cluster.close();
        }
    }

    /** One server in one round. Its clusters end with it. One thread at a time. */
    final class Turn implements AutoCloseable {
        private final NamedCommand server;
        private final int round;
        private final Phaser barrier;
        private final List<ClusterUnderTest> clusters = new ArrayList<>();
        /** The title of the table that gets the figures. */
        private String title = "";

        private Turn(NamedCommand server, int round, Phaser barrier) {
            this.server = server;
            this.round = round;
            this.barrier = barrier;
        }

        NamedCommand server() {
            return server;
        }

        int round() {
            return round;
        }

        /** This server's cluster of {@link Runner#startAll}. */
        ClusterUnderTest running() {
            return running.get(server.name());
        }

        /** Starts a new cluster of this server, and returns it when all members answer. */
        ClusterUnderTest start(int members, Security security, String... flags) throws Exception {
            ClusterUnderTest cluster = cluster(members, security);
            cluster.start(flags);
            return cluster;
        }

        /** A new cluster of this server, which is not started yet. */
        ClusterUnderTest cluster(int members, Security security) throws IOException {
            return own(new ClusterUnderTest(server, members, security));
        }

        /** Lets a cluster end with this turn. */
        ClusterUnderTest own(ClusterUnderTest cluster) {
            clusters.add(cluster);
            return cluster;
        }

        /** Adds a figure to a {@link FigureTable}, which has a row for each figure, a column for each server, and the ratios. */
        void record(String figure, double value) {
            System.err.printf("  %s: %s: %,.1f%n", server.name(), figure, value);
            count(() -> figureTables.computeIfAbsent(title, _ -> new FigureTable(names)).add(server.name(), figure, value));
        }

        /** Runs a step whose figures form a table of their own. Its last row is the stolen share of that time. The title may be empty. */
        void table(String tableTitle, Step step) throws Exception {
            if (!tableTitle.isEmpty()) {
                System.err.println(server.name() + ": " + tableTitle);
            }
            title = tableTitle;
            record(HostTime.FIGURE, stolenPercentDuring(step));
            title = "";
        }

        /** Adds a value for each column to a row of a table. */
        void row(ColumnTable table, String label, double... values) {
            System.err.println("  " + server.name() + ": " + table.describe(label, values));
            count(() -> {
                columnTables.add(table);
                table.add(label, server.name(), values);
            });
        }

        /** Returns when all turns that run at the same time have called this. */
        void awaitOthers() {
            if (barrier.arriveAndAwaitAdvance() < 0) {
                throw new IllegalStateException("the turn of another server has failed");
            }
        }

        private double stolenPercentDuring(Step step) throws Exception {
            HostTime before = host.call();
            step.run(this);
            double percent = host.call().stolenPercentSince(before);
            if (round > 0 && percent > HostTime.MAX_STOLEN_PERCENT) {
                count(() -> distorted.merge("Round " + round + " of " + server.name(), percent, Math::max));
            }
            return percent;
        }

        private void count(Runnable addition) {
            if (round != REHEARSAL) {
                synchronized (Runner.this) {
                    addition.run();
                }
            }
        }

        @Override
        public void close() throws IOException {
            for (ClusterUnderTest cluster : clusters) {
                cluster.close();
            }
        }
    }
}
