package io.tenon.runtime.member.service;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.runtime.member.storage.StorageCoordinator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/** The changes of this node. They stay readable after the node has stopped, so that the backup can upload the last ones. Thread-safe. */
public final class ChangeFeedService implements ChangeFeed {
    private static final Refusal NO_ENGINE = Refusal.of(StatusCode.UNAVAILABLE, "the storage engine is being replaced, or is busy");

    private final Supplier<Optional<NodeParts>> node;
    private volatile ChangeBuffer last = ChangeBuffer.off();

    /** @param node empty before it starts and after it has stopped */
    public ChangeFeedService(Supplier<Optional<NodeParts>> node) {
        this.node = node;
    }

    private ChangeBuffer changes() {
        node.get().ifPresent(parts -> last = parts.storage().changes());
        return last;
    }

    @Override
    public Optional<Backlog> backlog() {
        return changes().backlog();
    }

    @Override
    public Optional<Position> position(long index) {
        return changes().position(index);
    }

    @Override
    public OptionalInt checksum(long index) {
        return changes().checksum(index);
    }

    @Override
    public Optional<List<Entry>> read(long afterIndex, long maxBytes) {
        return changes().read(afterIndex, maxBytes);
    }

    @Override
    public boolean needsRevisions(long from, long to) {
        return changes().needsRevisions(from, to);
    }

    @Override
    public void release(long index) {
        changes().release(index);
    }

    @Override
    public Optional<StoreView> takeOrigin() {
        return changes().takeOrigin();
    }

    @Override
    public void view(Reply<StoreView> reply) {
        Optional<NodeParts> now = node.get();
        if (now.isEmpty()) {
            reply.refuse(Refusals.SERVER_STOPPED);
        } else if (!now.get().applyLoop().run(() -> now.get().storage().whenEntryComplete(() -> open(now.get(), reply)))) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** Called on the apply loop. */
    private static void open(NodeParts parts, Reply<StoreView> reply) {
        StorageCoordinator storage = parts.storage();
        if (!storage.takesCalls() || parts.applyLoop().isReplacing() || storage.changes().backlog().isEmpty()) {
            reply.refuse(NO_ENGINE);
            return;
        }
        Position position = storage.changes().lastChange();
        long nowMillis = storage.changes().nowMillis();
        storage.viewAt(parts.applyLoop().applied(), parts.host().nowNanos(),
                new StorageCoordinator.Outcome<>(view -> reply.accept(new StoreView(position, nowMillis, view)), () -> reply.refuse(NO_ENGINE)));
    }
}
