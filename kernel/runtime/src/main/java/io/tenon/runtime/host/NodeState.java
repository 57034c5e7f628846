package io.tenon.runtime.host;

import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.seat.MemberSeats;
import io.tenon.runtime.member.seat.Seats;

/** State of the member. Owned by the lifecycle thread. */
sealed interface NodeState {

    /** Where providers arrive and leave. */
    Seats seats();

    /** Something is missing that a start needs. */
    record Waiting(Seats seats) implements NodeState {
    }

    record Running(NodeParts parts, MemberSeats member, Seats seats) implements NodeState {
    }

    record Stopped(Seats seats) implements NodeState {
    }
}
