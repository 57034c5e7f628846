package io.tenon.mvcc.read;

import io.tenon.api.answer.AnswerMemory;

/**
 * Begins the responses of writes. One step of the apply loop applies thousands of entries before it sends any answer, so their responses share the limit for
 * the rows that are read at once. Owned by the apply loop.
 */
public final class WriteResponses {
    private final AnswerMemory memory;
    private ResponseLists.InlineRows ofStep = new ResponseLists.InlineRows();

    public WriteResponses(AnswerMemory memory) {
        this.memory = memory;
    }

    /** Collects the rows of the next entry. */
    public ResponseLists next() {
        return new ResponseLists(ListMemory.ofWrite(memory), ofStep);
    }

    /** The step is over, and its answers are sent next. */
    public void onPublished() {
        ofStep = new ResponseLists.InlineRows();
    }
}
