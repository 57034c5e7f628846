package io.tenon.chaos.versus;

import io.tenon.chaos.versus.TroubleSchedule.Demand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the clients of one cluster have suffered in one play of a schedule.
 *
 * @param quiet        the requests of the clients that cause no load. Each kind counts apart, so that thousands of puts cannot hide one delete
 * @param outageMillis the longest time without a successful put at any member
 * @param elections    the rise of the term
 */
record Harm(Requests quiet, Map<Demand, Requests> heavy, long outageMillis, long elections, Losses losses) {
    /** Two runs of one program differ too, so only a difference beyond these margins counts. */
    private static final double FACTOR = 1.5;
    private static final double FAILED_SHARE = 0.05;
    private static final int FAILED_REQUESTS = 2;
    private static final long OUTAGE_MILLIS = 1_500;
    /** A leader whose own disk is slow hands over once, on purpose. */
    private static final int ELECTIONS = 1;

    enum Measure {
        FAILURES, THROUGHPUT, OUTAGE, ELECTIONS, LEASES, WATCHES, PROCESSES;

        /** True if a busy machine alone can cause a difference. */
        boolean dependsOnTiming() {
            return this != WATCHES && this != PROCESSES;
        }
    }

    enum Watcher {
        AT_LEADER, AT_FOLLOWER, AT_OTHER_FOLLOWER, OF_PYTHON, AT_PROXY,
        /** Begins after the schedule, while a suspended client still has the same watch at the proxy. */
        LATER_AT_PROXY
    }

    /** A measure in which Tenon is clearly worse, with the values of both clusters. */
    record Difference(Measure measure, String text) {
    }

    /**
     * @param watches   why each has ended or is silent
     * @param leases    the members at which a lease has expired although it was renewed
     * @param processes the members that have ended by themselves
     */
    record Losses(Map<Watcher, String> watches, Set<String> leases, Set<String> processes) {
    }

    /**
     * @param inTime the requests that have succeeded before the end of the schedule
     * @param errors the number of failed requests by their message
     */
    record Requests(int sent, int inTime, Map<String, Integer> errors) {

        int failed() {
            return errors.values().stream().mapToInt(Integer::intValue).sum();
        }

        private boolean failMoreThan(Requests other) {
            double margin = Math.min(sent / 2.0, Math.max(FAILED_REQUESTS, FAILED_SHARE * sent));
            // Steady clients send different numbers of requests to the two clusters.
            double expected = (double) other.failed() * sent / Math.max(1, other.sent);
            // Where most requests fail, the factor alone would allow all of them to.
            return failed() > Math.min(FACTOR * expected, (sent + expected) / 2) + margin;
        }

        /** With slow syncs, all open calls end together, so one such batch is the least step of the count. */
        private boolean areFewerThan(Requests other) {
            return FACTOR * (inTime + TroubleSchedule.OPEN_CALLS) < other.inTime;
        }

        private Difference failures(String name, Requests other) {
            return new Difference(Measure.FAILURES, "%s: %d of %d failed %s, with etcd %d of %d".formatted(name, failed(), sent, errors, other.failed(),
                    other.sent));
        }
    }

    /** The measures in which this harm, which is Tenon's, is clearly greater. */
    List<Difference> beyond(Harm etcd) {
        List<Difference> found = new ArrayList<>();
        if (quiet.failMoreThan(etcd.quiet)) {
            found.add(quiet.failures("quiet requests", etcd.quiet));
        }
        heavy.forEach((demand, requests) -> {
            Requests other = etcd.heavy.get(demand);
            if (requests.failMoreThan(other)) {
                found.add(requests.failures(TroubleSchedule.words(demand), other));
            }
            if (demand.isSteady() && requests.areFewerThan(other)) {
                found.add(new Difference(Measure.THROUGHPUT, "%s: %d served, with etcd %d".formatted(TroubleSchedule.words(demand), requests.inTime,
                        other.inTime)));
            }
        });
        if (outageMillis > etcd.outageMillis + OUTAGE_MILLIS) {
            found.add(new Difference(Measure.OUTAGE, "%d ms without service, with etcd %d".formatted(outageMillis, etcd.outageMillis)));
        }
        if (elections > etcd.elections + ELECTIONS) {
            found.add(new Difference(Measure.ELECTIONS, "%d elections, with etcd %d".formatted(elections, etcd.elections)));
        }
        found.addAll(lossesBeyond(etcd.losses));
        return found;
    }

    private List<Difference> lossesBeyond(Losses etcd) {
        List<Difference> found = new ArrayList<>();
        losses.leases.stream().filter(member -> !etcd.leases.contains(member))
                .forEach(member -> found.add(new Difference(Measure.LEASES, "the lease at the " + member + " has expired, and etcd has kept it")));
        losses.watches.forEach((watcher, reason) -> {
            // The proxy has faults of its own. Other watches must survive even if etcd's has ended: with TLS, etcd 3.5 ends that of the Python client.
            boolean proxied = watcher == Watcher.AT_PROXY || watcher == Watcher.LATER_AT_PROXY;
            if (!proxied || !etcd.watches.containsKey(watcher)) {
                found.add(new Difference(Measure.WATCHES, "the watch " + TroubleSchedule.words(watcher) + " " + reason));
            }
        });
        if (losses.processes.size() > etcd.processes.size()) {
            found.add(new Difference(Measure.PROCESSES, "ended members: " + losses.processes + ", with etcd " + etcd.processes));
        }
        return found;
    }

    /** A line for each kind of error. */
    Stream<String> errors() {
        return Stream.concat(Stream.of(quiet), heavy.values().stream()).flatMap(requests -> requests.errors.entrySet().stream())
                .map(error -> error.getValue() + " failed: " + error.getKey());
    }

    String text() {
        String served = heavy.entrySet().stream().filter(entry -> entry.getKey().isSteady())
                .map(entry -> "; served: " + entry.getValue().inTime + " " + TroubleSchedule.words(entry.getKey())).collect(Collectors.joining());
        return String.format(Locale.ROOT, "failed: %d of %d quiet, %d of %d heavy%s; outage: %.1f s; elections: %d; lost: %d leases, %d watches, %d processes",
                quiet.failed(), quiet.sent, heavy.values().stream().mapToInt(Requests::failed).sum(), heavy.values().stream().mapToInt(Requests::sent).sum(),
                served, outageMillis / 1e3, elections, losses.leases.size(), losses.watches.size(), losses.processes.size());
    }
}
