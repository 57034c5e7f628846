package io.tenon.chaos.shape;

import io.tenon.chaos.shape.ClientGroup.Call;
import java.util.List;

/** Makes the requests of one run in one API. Thread-safe. */
interface LoadCalls {

    /** The requests that come before the writes. */
    List<Call> grants();

    /** @param request counted from 0 */
    Call write(int request);

    /** The calls that create all watchers. */
    List<Call> watches();

    Call read();

    /** The requests of the load's {@link LoadShape.Ending}. */
    List<Call> ending();
}
