package io.tenon.spi.call;

import io.tenon.api.call.CallOutcome;
import org.osgi.annotation.versioning.ConsumerType;

/** The state that a {@link CallFilter} keeps for a call that it has admitted. Any thread may call it, one at a time; nothing blocks. */
@ConsumerType
public interface CallPermit {
    /** For a filter that keeps no state. */
    CallPermit NONE = _ -> { };

    /** As {@link io.tenon.api.call.AdmittedCall#pause}. */
    default void pause(long pieceBytes) {
    }

    /** As {@link io.tenon.api.call.AdmittedCall#resume}. */
    default void resume(Runnable next) {
        next.run();
    }

    /** The call has ended, perhaps while it was paused or waited to resume, or because a later filter has refused it. Called once. */
    void release(CallOutcome outcome);
}
