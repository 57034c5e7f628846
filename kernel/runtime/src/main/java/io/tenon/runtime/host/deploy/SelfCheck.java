package io.tenon.runtime.host.deploy;

import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/**
 * Checks that a new version works: it is active; all its components have started and all its services are available; the handover of state
 * had no error; and no slot, engine, log or consensus is missing that was there before. Used by the deploy thread.
 *
 * <p>Of each wait for the node, only a short part counts against a time limit. So the limit does not run while the node hands state over or restores it,
 * which takes long on a slow machine. On a busy machine, time counts only a tenth, unless a service of the version cannot be created.
 */
record SelfCheck(ComponentCheck components, NodeHealth health, TrialVersions trialVersions, DeployClock clock, Duration limit) {
    private static final Set<String> DECIDE_WHO_LEADS = Set.of(ConsensusProvider.class.getName(), LogStore.class.getName());
    private static final long MAX_ROUND_NANOS = Duration.ofMillis(100).toNanos();

    /**
     * Problems from before the change.
     *
     * @param complaints of the node; empty while it starts, because its missing parts change then
     */
    record Before(Set<String> lameComponents, Optional<Set<Complaint>> complaints) {
        static final Before STARTING = new Before(Set.of(), Optional.empty());
    }

    /** @param bundle that is to be replaced */
    Before before(Optional<Bundle> bundle) {
        Set<Complaint> complaints = new HashSet<>(health.complaints());
        if (bundle.filter(SelfCheck::decidesWhoLeads).isEmpty()) {
            // The cluster may lose its leader at the same moment for another reason.
            complaints.add(Complaint.NO_LEADER);
        }
        return new Before(bundle.map(components::lame).orElse(Set.of()), Optional.of(complaints));
    }

    private static boolean decidesWhoLeads(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getRegisteredServices();
        return services != null && Stream.of(services).flatMap(service -> Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS)))
                .anyMatch(DECIDE_WHO_LEADS::contains);
    }

    /** True if components of the started bundle wait for the member. The check leaves them out, and so has to be repeated. */
    boolean awaitsMember(Bundle bundle) {
        return !components.comingWithMember(bundle).isEmpty();
    }

    /** Waits until the bundle's version has passed. Returns the reason if it failed or took too long. */
    Optional<Complaint> complaint(Bundle bundle, Before before) {
        long waitedNanos = 0;
        while (true) {
            Optional<Complaint> failure = failure(bundle).map(Complaint::new);
            if (failure.isPresent()) {
                return failure;
            }
            long askedNanos = System.nanoTime();
            List<Complaint> missing = components.complaints(bundle, before.lameComponents);
            long roundNanos = System.nanoTime();
            DeployClock rate = missing.stream().anyMatch(one -> one.cause() == Cause.Kind.NOT_CREATED) ? new DeployClock(() -> false) : clock;
            // A broken component can block each request for its service for seconds.
            waitedNanos += rate.counted(roundNanos - askedNanos);
            List<Complaint> complaints = newComplaints(before);
            // Again, for failures that the node has recorded meanwhile.
            failure = failure(bundle).map(Complaint::new);
            if (failure.isPresent() || missing.isEmpty() && complaints.isEmpty()) {
                return failure;
            }
            boolean awaitsElection = missing.isEmpty() && complaints.stream().allMatch(one -> one.cause() == Cause.Kind.NO_LEADER);
            Duration allowed = awaitsElection ? limit.plus(health.electionPatience()) : limit;
            if (waitedNanos >= allowed.toNanos() || Thread.currentThread().isInterrupted()) {
                Complaint first = missing.isEmpty() ? complaints.getFirst() : missing.getFirst();
                return Optional.of(new Complaint(first.cause(), first.text() + " after " + allowed.toMillis() + " ms"));
            }
            waitedNanos += rate.counted(endRound(roundNanos));
        }
    }

    /** Waits until no part is missing that was there before. False if the bundle fails, or at the deadline. */
    boolean recovers(Bundle bundle, Before before) {
        long waitedNanos = 0;
        for (long roundNanos = System.nanoTime(); !newComplaints(before).isEmpty(); roundNanos = System.nanoTime()) {
            if (!trialVersions.failures(bundle.getBundleId()).isEmpty() || waitedNanos >= limit.plus(health.electionPatience()).toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            waitedNanos += clock.counted(endRound(roundNanos));
        }
        return true;
    }

    /** Pauses, and returns the nanoseconds that count for the round that began at this time. */
    private long endRound(long begunNanos) {
        DeployClock.pause();
        return Math.min(System.nanoTime() - begunNanos, MAX_ROUND_NANOS);
    }

    /** A failure that waiting does not fix. */
    Optional<String> failure(Bundle bundle) {
        if (bundle.getState() != Bundle.ACTIVE && bundle.getState() != Bundle.STARTING) {
            return Optional.of("it does not stay started");
        }
        return health.refusalOf(bundle).or(() -> trialVersions.failures(bundle.getBundleId()).stream().findFirst()).or(() -> components.failure(bundle));
    }

    private List<Complaint> newComplaints(Before before) {
        Set<Complaint> now = health.complaints();
        return before.complaints.map(known -> now.stream().filter(one -> !known.contains(one)).sorted(Comparator.comparing(Complaint::text)).toList())
                .orElse(List.of());
    }
}
