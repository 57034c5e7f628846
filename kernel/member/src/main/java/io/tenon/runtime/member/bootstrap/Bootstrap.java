package io.tenon.runtime.member.bootstrap;

import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogIdentity;
import java.io.IOException;

/** Decides the first entries of a new member's log. */
public interface Bootstrap {

    /**
     * Called once, when there is no log; may block for as long as other members take to answer.
     *
     * @throws StartRefusedException the member must not start as it is configured
     */
    LogBeginning decide() throws StartRefusedException;

    /**
     * Called when there is a log, but nothing of it was applied yet: a member that joined and stopped before it received entries asks for the other
     * members again. May block as {@link #decide}, and never refuses, since the cluster already knows this member.
     */
    void resume(LogIdentity identity) throws IOException;
}
