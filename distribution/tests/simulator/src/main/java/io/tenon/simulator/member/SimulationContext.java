package io.tenon.simulator.member;

import io.tenon.simulator.check.ObservedCluster;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.simulator.world.SimulatedNetwork;

/** The parts that all members share. */
public record SimulationContext(EventSchedule schedule, SimulatedNetwork network, EventTrace trace, ObservedCluster cluster) {
}
