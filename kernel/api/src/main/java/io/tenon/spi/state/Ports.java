package io.tenon.spi.state;

/** The parts of other state machines that a state machine may use. Look up a port at each use: its owner may have been replaced. */
public interface Ports {

    /** False while a machine is being replaced: its ports are missing then. Nothing is applied meanwhile, so code that applies entries need not ask. */
    default boolean complete() {
        return true;
    }

    /** The sum of {@link StateMachine#heapBytes} of the machines that are in place. */
    default long heapBytes() {
        return 0;
    }

    KeyspacePort keyspace();

    LeasePort leases();

    AlarmPort alarms();

    MembershipPort membership();

    EventPort events();

    V2Port v2();

    /** Thread-safe. */
    PermissionPort permissions();
}
