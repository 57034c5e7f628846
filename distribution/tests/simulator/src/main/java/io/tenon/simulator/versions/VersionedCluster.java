package io.tenon.simulator.versions;

import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulationContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The servers of a run, and the conditions that their operator waits for.
 *
 * @param runUntil lets the simulation run up to a time
 */
public record VersionedCluster(SimulationContext context, SimulatedMembers members, List<Server> servers, LongConsumer runUntil) {
    private static final long LOOK_NANOS = 100_000_000;
    /** Enough for four members that follow one after the other. */
    private static final long TIMEOUT_NANOS = 90_000_000_000L;

    void run(long nanos) {
        runUntil.accept(context.schedule().nowNanos() + nanos);
    }

    void await(String what, BooleanSupplier condition) {
        long deadlineNanos = context.schedule().nowNanos() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            if (context.schedule().nowNanos() >= deadlineNanos) {
                throw new Violation("VersionsConverge", "waited in vain until " + what + ": " + servers);
            }
            run(LOOK_NANOS);
        }
    }

    /** Waits until every member is up, has published its attributes, and has applied all that is committed then. */
    void awaitHealth() {
        await("all members serve", () -> servers.stream().allMatch(VersionedCluster::serves));
        long committed = context.cluster().lastCommitted();
        await("all members have caught up", () -> servers.stream().allMatch(server -> serves(server)
                && server.member().process().orElseThrow().parts().applyLoop().applied().index() >= committed));
    }

    private static boolean serves(Server server) {
        return server.member().isUp() && !server.isFollowing() && server.machine().isAtRest() && server.machine().clusterVersion().isPresent();
    }

    /** True if every member is up, and knows this cluster version. */
    boolean hasVersion(int minor) {
        return servers.stream().allMatch(server -> serves(server) && server.machine().clusterVersion().orElseThrow().equals("3." + minor + ".0"));
    }

    List<Server> of(Server.Kind kind) {
        return servers.stream().filter(server -> server.kind() == kind).toList();
    }
}
