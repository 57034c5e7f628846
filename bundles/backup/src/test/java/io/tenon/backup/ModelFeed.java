package io.tenon.backup;

import io.tenon.api.Reply;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.backup.archive.ModelCluster;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The feed of an idle member that has started after an entry of a {@link ModelCluster}, and knows earlier entries only by their rows. Thread-safe. */
record ModelFeed(ModelCluster cluster, long index) implements ChangeFeed {
    static final NodeIdentity NODE = new NodeIdentity(ModelCluster.MEMBER_ID, 1);

    private Position applied() {
        return new Position(index, ModelCluster.TERM, cluster.revision(index), 0);
    }

    @Override
    public Optional<Backlog> backlog() {
        return Optional.of(new Backlog(NODE, applied(), applied(), 0, 0, false));
    }

    @Override
    public Optional<Position> position(long at) {
        return Optional.of(applied()).filter(_ -> at == index);
    }

    @Override
    public Optional<List<Entry>> read(long afterIndex, long maxBytes) {
        return afterIndex < index ? Optional.empty() : Optional.of(List.of());
    }

    @Override
    public void release(long upToIndex) {
        // It holds no entries.
    }

    @Override
    public Optional<StoreView> takeOrigin() {
        return Optional.empty();
    }

    @Override
    public void view(Reply<StoreView> reply) {
        reply.accept(new StoreView(applied(), System.currentTimeMillis(), cluster.view(index)));
    }

    @Override
    public OptionalInt checksum(long index) {
        return OptionalInt.empty();
    }
}
