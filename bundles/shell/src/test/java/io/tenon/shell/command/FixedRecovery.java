package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.DeletionAuthors;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreResult;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Has these deletions and versions, and restores one key at each call. It is its own slot. */
record FixedRecovery(List<DeletedGroup> deleted, List<KeyVersion> stored, Optional<String> awaitDeletions, List<KeyRecovery.Gap> gaps)
        implements KeyRecovery, Contracts {

    FixedRecovery(List<DeletedGroup> deleted, List<KeyVersion> stored, Optional<String> awaitDeletions) {
        this(deleted, stored, awaitDeletions, List.of());
    }

    FixedRecovery(List<DeletedGroup> deleted, List<KeyVersion> stored) {
        this(deleted, stored, Optional.empty());
    }

    FixedRecovery(List<DeletedGroup> deleted) {
        this(deleted, List.of());
    }

    @Override
    public <T> T slot(Class<T> contract) {
        return contract.cast(this);
    }

    @Override
    public boolean isProvided(Class<?> contract) {
        return true;
    }

    @Override
    public boolean awaitProvider(Class<?> contract) {
        return true;
    }

    @Override
    public Optional<BinSize> bin() {
        return Optional.empty();
    }

    @Override
    public List<KeyVersion> versions(ByteString key, int most, Set<VersionOption> options) {
        return stored;
    }

    @Override
    public RestoreResult restore(RestoreRequest request, RestoreOptions options, RestoreListener listener) {
        return new RestoreResult(List.of(), List.of(), new RestoreCounts(1, 1, 10, 0, 0, 0, 0, 0, 0, 0, List.of()), Optional.empty());
    }

    @Override
    public boolean hasBackup() {
        return false;
    }

    @Override
    public List<KeyVersion> versionsWithBackup(ByteString key, int maxVersions, Set<VersionOption> options, Consumer<String> progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public PurgeResult purge(PurgeRequest request, Consumer<String> progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<ChangeAuthors.Found> authors(List<Long> revisions) {
        return Optional.empty();
    }

    @Override
    public DeletionAuthors deletedBy(List<Long> numbers) throws InterruptedException {
        return DeletionAuthors.NONE;
    }

    @Override
    public Optional<DecodedValue> decode(ByteString value) {
        return Optional.empty();
    }

    @Override
    public Optional<String> summarize(ByteString value) {
        return Optional.empty();
    }

    @Override
    public Optional<TimedRevisions> revisionsBetween(Instant from, Instant to) {
        throw new UnsupportedOperationException();
    }
}
