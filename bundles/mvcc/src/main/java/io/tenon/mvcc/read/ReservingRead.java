package io.tenon.mvcc.read;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.answer.AnswerMemory.Share;
import java.util.function.Consumer;

/**
 * A read that may need memory for its lists of rows. If that is not free, the read drops its work, waits for a share, and begins again with the newest view.
 * So a waiting read holds no memory and no view. A newer view satisfies a linearizable read too.
 *
 * <p>One thread at a time.
 *
 * @param <T> the answer
 */
public final class ReservingRead<T> implements Reply<Consumer<Reply<T>>> {
    private final LongRead.Tools tools;
    private final Read<T> read;
    private final Reply<T> reply;
    private final Runnable elsewhere;
    private final ListMemory memory;
    /** The size of the last share that this read has waited for. */
    private long awaitedBytes;

    /** @param <T> the answer */
    @FunctionalInterface
    public interface Read<T> {

        /** Returns how to answer: at once, or after reading more rows. The answer releases the memory. */
        Consumer<Reply<T>> run(MvccView view, ListMemory memory);
    }

    /** @param elsewhere as in {@link Reads.Request} */
    public ReservingRead(LongRead.Tools tools, Read<T> read, Reply<T> reply, Runnable elsewhere) {
        this.tools = tools;
        this.read = read;
        this.reply = reply;
        this.elsewhere = elsewhere;
        memory = ListMemory.ofRead(tools.memory());
    }

    public Reads.Request<Consumer<Reply<T>>> request() {
        return new Reads.Request<>(this::run, this, () -> {
            memory.release();
            elsewhere.run();
        });
    }

    private Consumer<Reply<T>> run(MvccView view) {
        memory.rewindTo(0);
        try {
            return read.run(view, memory);
        } catch (ListMemory.ShortageException _) {
            return _ -> awaitMemory();
        }
    }

    /**
     * The range may grow meanwhile, and a transaction may have more ranges. So the share has a margin of an eighth, and doubles with each attempt. It doubles
     * only within the limit of reads, because the memory beyond that is for writes.
     */
    private void awaitMemory() {
        AnswerMemory budget = tools.memory().lists();
        long neededBytes = memory.usedBytes();
        long wantedBytes = Math.max(neededBytes + neededBytes / 8, Math.min(2 * awaitedBytes, budget.limitBytes()));
        awaitedBytes = Math.max(neededBytes, Math.min(wantedBytes, budget.maxShareBytes()));
        memory.release();
        budget.take(awaitedBytes, memory::reclaim, reply.<Share>step(share -> {
            memory.add(share, awaitedBytes);
            tools.reads().runOnWorker(request());
        }));
    }

    @Override
    public void accept(Consumer<Reply<T>> answer) {
        answer.accept(reply);
    }

    @Override
    public boolean isWanted() {
        return reply.isWanted();
    }

    @Override
    public void onWork(long nanos) {
        reply.onWork(nanos);
    }

    @Override
    public void refuse(Refusal refusal) {
        memory.release();
        reply.refuse(refusal);
    }
}
