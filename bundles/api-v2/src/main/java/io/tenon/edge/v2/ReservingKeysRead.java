package io.tenon.edge.v2;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.v2.V2Error;
import io.tenon.api.v2.V2Event;
import io.tenon.api.v2.V2LargeAnswer;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree;
import java.util.function.BiConsumer;

/**
 * Passes on the result of a request. If that is a {@link V2LargeAnswer}, it reserves the memory and reads again. While it waits, it holds no part of the tree.
 * Thread-safe.
 *
 * @param memory  takes a share of the given size
 * @param reply   gets every outcome but an event that has a share
 * @param onLarge gets such an event, and has to release the share
 */
record ReservingKeysRead(V2Tree tree, KeysRequest asked, BiConsumer<Long, Reply<AnswerMemory.Share>> memory, Reply<V2Result> reply,
                         BiConsumer<V2Event, AnswerMemory.Share> onLarge) implements Reply<V2Result> {
    /** The directory may grow by this fraction while the request waits, before the request has to wait again. */
    private static final int MARGIN_PARTS = 8;

    @Override
    public void accept(V2Result result) {
        if (result instanceof V2LargeAnswer large) {
            long bytes = large.sizeBytes() + large.sizeBytes() / MARGIN_PARTS;
            memory.accept(bytes, step(share -> read(bytes, share)));
        } else {
            reply.accept(result);
        }
    }

    private void read(long bytes, AnswerMemory.Share share) {
        tree.read(asked.logged().getPath(), asked.depth(), bytes, step(result -> {
            switch (result) {
                case V2Event event -> onLarge.accept(event, share);
                case V2Error _, V2LargeAnswer _ -> {
                    share.release();
                    accept(result);
                }
            }
        }, refusal -> {
            share.release();
            refuse(refusal);
        }));
    }

    @Override
    public void refuse(Refusal refusal) {
        reply.refuse(refusal);
    }
}
