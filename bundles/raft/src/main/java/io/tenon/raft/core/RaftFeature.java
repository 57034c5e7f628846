package io.tenon.raft.core;

/** Options of a core; fixed for its life. */
public enum RaftFeature {
    /**
     * A probe is repeated without its entries. Each answer to a heartbeat repeats it, and each linearizable read may cause a heartbeat, so a member that
     * has just restarted would get the same megabyte dozens of times before any newer entry. A lost probe costs one more round trip.
     */
    REPEAT_PROBES_EMPTY,
    /** Committed entries are handed out only when they are durable here; without this, the outbox that stores them may hand them out too. */
    HAND_OUT_DURABLE_ONLY,
    /** A leader that removed or demoted itself steps down when the change is applied. */
    STEP_DOWN_ON_REMOVAL,
    /** Configuration changes enter the log even if they do not fit the configuration of the moment. */
    NO_CONF_CHANGE_VALIDATION,
    /** Followers refuse proposals instead of sending them to the leader. */
    NO_PROPOSAL_FORWARDING,
    /**
     * A leader may answer reads without a round of heartbeats, but only while every election rule holds here and it has asked no member to take over;
     * else reads take a round. It is safe only if the rules hold on every voter, which no member can see, and if clocks drift less than the lease.
     */
    LEASE_READS,
    /**
     * A follower does not answer an append that only tells it a new commit index, when it has acknowledged all entries up to there before. If that
     * acknowledgement was lost, the leader learns of it after the next heartbeat. etcd's library answers each append.
     */
    QUIET_COMMITS,
    /**
     * A leader sends TimeoutNow again whenever the target of its transfer answers a heartbeat: the first may be lost, or ignored by a member that was
     * leaving. etcd's library sends it once.
     */
    REPEAT_TIMEOUT_NOW
}
