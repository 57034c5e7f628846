package io.tenon.chaos.comparison;

/** The subjects of requests. */
public enum Subject {
    KEYS(6),
    COMPACTION(1),
    LEASES(3),
    USERS(4),
    /** Switching authentication on and off. */
    SWITCH(1),
    ALARMS(2),
    MEMBERS(2),
    DOWNGRADE(1),
    LOCKS(1),
    WATCHES(1),
    /** Requests that concern only the member that gets them, such as its status. */
    UPKEEP(1),
    /** Requests that members of etcd 3.5 must not get. */
    HARM(2),
    /** Large values, until there is no space for more. */
    SPACE(6),
    /** Leases that expire between requests. */
    EXPIRY(0),
    /** Members that are killed and come back, and new ones. */
    PROCESSES(0);

    private final int weight;

    Subject(int weight) {
        this.weight = weight;
    }

    /** Its relative frequency in scripts that have it; 0 if it is more than a kind of request. */
    int weight() {
        return weight;
    }
}
