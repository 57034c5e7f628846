package io.tenon.blackbox.numeric;

/** A way in which a server differs from one with the default flags. */
enum Effect {
    REFUSED_START,
    REFUSED_WRITES,
    /** A transaction with one operation is refused. */
    REFUSED_TRANSACTIONS,
    /** A token is invalid directly after the login. */
    REFUSED_TOKENS,
    /** An idle watcher gets a progress notification within moments. */
    FREQUENT_PROGRESS,
    /** A few writes cause a snapshot of the log. */
    FREQUENT_SNAPSHOTS,
    /** A crash, a stack trace, a hang, a busy loop, or a call that fails in another way. */
    FAULT
}
