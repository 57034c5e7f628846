package io.tenon.chaos.history;

import java.util.Optional;

/** How an action ended for the client. */
public sealed interface Outcome {

    /**
     * It succeeded, with its effect if it has one.
     *
     * @param revision of the answer's header
     * @param seen     the row that a read found or a deletion deleted
     */
    record Done(long revision, Optional<KeyState> seen) implements Outcome {
    }

    /** A swap was refused: the key had this other content. */
    record Refused(long revision, Optional<KeyState> seen) implements Outcome {
    }

    /** It has no effect and never will. */
    record Failed(String reason) implements Outcome {
    }

    /** There was no answer, or one that leaves the effect open. */
    record Unknown(String reason) implements Outcome {
    }
}
