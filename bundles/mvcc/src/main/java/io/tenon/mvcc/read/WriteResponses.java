package io.tenon.mvcc.read;

import io.tenon.api.answer.AnswerMemory;
import java.util.Optional;

/**
 * Begins the responses of writes. One step of the apply loop applies thousands of entries before it sends any answer, so their responses share the limit for
 * the rows that are read at once. Owned by the apply loop.
 */
public final class WriteResponses {
    /** The rows of a step may take this fraction of the limit of lists. Only the answers beyond that depend on the read workers. */
    private static final int STEP_PARTS = 4;
    private final AnswerMemory memory;
    /** Empty until the step has a write. */
    private Optional<ResponseLists.InlineRows> ofStep = Optional.empty();

    public WriteResponses(AnswerMemory memory) {
        this.memory = memory;
    }

    /** Collects the rows of the next entry. */
    public ResponseLists next() {
        if (ofStep.isEmpty()) {
            ofStep = Optional.of(new ResponseLists.InlineRows(Math.max(LongRead.WHOLE_BYTES, memory.lists().limitBytes() / STEP_PARTS)));
        }
        return new ResponseLists(ListMemory.ofWrite(memory), ofStep.orElseThrow());
    }

    /** The step is over, and its answers are sent next. */
    public void onPublished() {
        ofStep = Optional.empty();
    }
}
