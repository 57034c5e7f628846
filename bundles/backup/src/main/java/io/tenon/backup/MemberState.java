package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.backup.ChangeFeed.Backlog;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.api.backup.ChangeFeed.StoreView;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.proposal.Proposals;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.KeyRows;
import io.tenon.backup.archive.StateHash;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** What the backup reads of its member. Thread-safe; methods block, and fail with a {@link RefusedException} or a {@link NodeTimeoutException}. */
final class MemberState {
    private final ChangeFeed feed;
    private final Proposals proposals;
    private final KeyValues keys;
    private final DataDisk disk;

    /** A state of the member, and its hash. */
    record Hashed(BackupFile.State state, StateHash hash) {
    }

    /** The disk of the data directory. */
    interface DataDisk {
        long usableBytes() throws IOException;
    }

    MemberState(ChangeFeed feed, Proposals proposals, KeyValues keys, DataDisk disk) {
        this.feed = feed;
        this.proposals = proposals;
        this.keys = keys;
        this.disk = disk;
    }

    ChangeFeed feed() {
        return feed;
    }

    /** Only after the feed has begun. */
    Backlog backlog() {
        return feed.backlog().orElseThrow();
    }

    /** Returns when this member has applied all that was committed before the call. */
    void catchUp() throws InterruptedException {
        ReplyFuture.of(proposals::awaitLinearizable);
    }

    /** Runs an action on the apply loop at that time, or never if no leader answers. Does not block. */
    void whenCurrent(Runnable action) {
        proposals.awaitLinearizable(Reply.of(_ -> action.run(), _ -> { }));
    }

    StoreView view() throws InterruptedException {
        return await(ReplyFuture.begin(feed::view), StoreView::close);
    }

    private static <T> T await(ReplyFuture<T> asked, Consumer<T> close) throws InterruptedException {
        try {
            return asked.await();
        } catch (NodeTimeoutException | InterruptedException late) {
            // An answer that comes after all would hold the engine's old state for ever.
            asked.answer().thenAccept(close);
            throw late;
        }
    }

    /**
     * The state of a view.
     *
     * @param seenIndex was applied before the view was opened. If it is later than the last change, the state is the same there
     */
    static BackupFile.State stateOf(StoreView view, long seenIndex) {
        Position last = view.position();
        return new BackupFile.State(new Position(Math.max(last.index(), seenIndex), last.term(), last.revision(), KeyRows.anchor(view.rows(), last.revision())),
                view.epochMillis());
    }

    /** Reads the keys as a client does, so that the hash does not depend on the code that writes and reads the backup. */
    Hashed hash(long seenIndex, BooleanSupplier isCancelled) throws InterruptedException, InterruptedIOException {
        BackupFile.State state;
        StateHash hash;
        try (StoreView view = view()) {
            state = stateOf(view, seenIndex);
            hash = StateHash.ofTables(view.rows());
        }
        RangeRequest all = RangeRequest.newBuilder().setKey(KeyPrefix.first(ByteString.EMPTY)).setRangeEnd(KeyPrefix.end(ByteString.EMPTY))
                .setRevision(state.position().revision()).setSerializable(true).build();
        try (RangePages pages = await(ReplyFuture.<RangePages>begin(reply -> keys.rangePages(all, NodeOwner.READER, reply)), RangePages::close)) {
            RangePages.Page page;
            do {
                if (isCancelled.getAsBoolean()) {
                    throw new InterruptedIOException("the bundle backup has stopped");
                }
                page = ReplyFuture.of(pages::next);
                for (ByteString kv : page.kvs()) {
                    hash = hash.withKey(kv.toByteArray());
                }
            } while (page instanceof RangePages.Page.Part);
        }
        return new Hashed(state, hash);
    }

    /**
     * For an upload from a view, during which the engine cannot reuse space. It ends the upload when half of the disk's free space is gone.
     *
     * @param progress gets the bytes so far
     */
    FileUpload.Watcher diskGuard(LongConsumer progress) throws IOException {
        long freeBytes = disk.usableBytes();
        return sentBytes -> {
            progress.accept(sentBytes);
            if (disk.usableBytes() < freeBytes / 2) {
                throw new IOException("the target is too slow: half of the free space in the data directory was used during the upload");
            }
        };
    }
}
