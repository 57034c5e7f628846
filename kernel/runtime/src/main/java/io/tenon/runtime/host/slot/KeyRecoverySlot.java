package io.tenon.runtime.host.slot;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.DeletedGroup;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.KeyVersion;
import io.tenon.api.history.PurgeRequest;
import io.tenon.api.history.PurgeResult;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreResult;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The slot of the recovery of keys. Its callers do not wait for a provider, because a node may run without. */
final class KeyRecoverySlot implements KeyRecovery {
    private static final Refusal ABSENT = Refusal.of(StatusCode.UNAVAILABLE, "the bundle history, which restores keys, does not run: "
            + "'start history' starts it if it is stopped; otherwise copy bundles/5-tools/tenon-history-*.jar of the installation into its folder deploy/");
    final SlotQueue<KeyRecovery> slotQueue = new SlotQueue<>("the recovery of keys");

    private KeyRecovery present() {
        return slotQueue.provider().orElseThrow(ABSENT::asException);
    }

    @Override
    public List<DeletedGroup> deleted() {
        return present().deleted();
    }

    @Override
    public Optional<BinSize> bin() {
        return slotQueue.provider().flatMap(KeyRecovery::bin);
    }

    @Override
    public List<KeyVersion> versions(ByteString key, int most) {
        return present().versions(key, most);
    }

    @Override
    public List<KeyVersion> versions(ByteString key, int most, Set<VersionOption> options) {
        return present().versions(key, most, options);
    }

    @Override
    public boolean hasBackup() {
        return slotQueue.provider().filter(KeyRecovery::hasBackup).isPresent();
    }

    @Override
    public List<KeyVersion> versionsWithBackup(ByteString key, int maxVersions, Set<VersionOption> options, Consumer<String> progress)
            throws InterruptedException {
        return present().versionsWithBackup(key, maxVersions, options, progress);
    }

    @Override
    public PurgeResult purge(PurgeRequest request) throws InterruptedException {
        return present().purge(request);
    }

    @Override
    public RestoreResult restore(RestoreRequest request, Consumer<RestoreResult> progress) throws InterruptedException {
        return present().restore(request, progress);
    }

    @Override
    public RestoreResult restore(RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException {
        return present().restore(request, options, listener);
    }

    @Override
    public Optional<DecodedValue> decode(ByteString value) {
        return slotQueue.provider().flatMap(recovery -> recovery.decode(value));
    }

    @Override
    public Optional<String> summarize(ByteString value) {
        return slotQueue.provider().flatMap(recovery -> recovery.summarize(value));
    }
}
