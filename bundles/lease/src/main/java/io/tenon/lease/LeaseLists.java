package io.tenon.lease;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.loop.WorkerPool;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseStatus;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes the answers that list all leases, or the keys of one. A long list waits for its memory first (ADR 20). The apply loop then only copies it, and a
 * worker sorts it. Called on the apply loop.
 */
record LeaseLists(WorkerPool workers, AnswerMemory memory) {
    /** References in the copy, in the space for sorting, and in the answer. */
    static final int KEY_BYTES = 16;
    /** An {@link Ending} and a {@link LeaseStatus}, with the references to them. */
    static final int LEASE_BYTES = 72;
    /** A list of this size takes the apply loop a few microseconds, and the queue of open calls covers its memory. */
    private static final int MAX_SHORT_BYTES = 2 << 10;

    /** @param inNanos until the lease ends */
    record Ending(long id, long inNanos) {
    }

    /**
     * True if the list may be made now. Otherwise the call begins again with another reply, which holds the memory until it is answered.
     *
     * @param again called on any thread
     */
    <A> boolean reserve(long bytes, Reply<A> reply, Consumer<Reply<A>> again) {
        if (bytes <= MAX_SHORT_BYTES || reply instanceof Reserved) {
            return true;
        }
        // No client can keep the share, so it is never asked back.
        memory.take(bytes, () -> { }, Reply.of(share -> again.accept(new Reserved<>(reply, share)), reply::refuse));
        return false;
    }

    /** The caller's reply, without the memory. Another version of this bundle would not recognize the reservation, and would wait for a second one. */
    <A> Reply<A> unreserved(Reply<A> reply) {
        if (reply instanceof Reserved<A> reserved) {
            reserved.share.release();
            return reserved.reply;
        }
        return reply;
    }

    /** @param keys in any order; owned by this call */
    void answer(LeaseTimeToLiveResponse.Builder response, ByteString[] keys, Reply<LeaseTimeToLiveResponse> reply) {
        sortAndAnswer(reply, () -> {
            Arrays.sort(keys, ByteString.unsignedLexicographicalComparator());
            return response.addAllKeys(Arrays.asList(keys)).build();
        });
    }

    /** @param endings in any order; owned by this call */
    void answer(ResponseHeader header, List<Ending> endings, Reply<LeaseLeasesResponse> reply) {
        sortAndAnswer(reply, () -> {
            endings.sort(Comparator.comparingLong(Ending::inNanos).thenComparingLong(Ending::id));
            LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(header);
            endings.forEach(ending -> response.addLeases(LeaseStatus.newBuilder().setID(ending.id)));
            return response.build();
        });
    }

    private <A> void sortAndAnswer(Reply<A> reply, Supplier<A> sorted) {
        if (!(reply instanceof Reserved)) {
            reply.accept(sorted.get());
        } else if (!workers.execute(() -> reply.accept(sorted.get()))) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** The edge counts an answer from the moment that it gets it. */
    private record Reserved<A>(Reply<A> reply, AnswerMemory.Share share) implements Reply<A> {
        @Override
        public void accept(A answer) {
            try {
                reply.accept(answer);
            } finally {
                share.release();
            }
        }

        @Override
        public void refuse(Refusal refusal) {
            share.release();
            reply.refuse(refusal);
        }
    }
}
