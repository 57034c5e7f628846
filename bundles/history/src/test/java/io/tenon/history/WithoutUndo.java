package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.RestoreItem;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;

/** Knows the keys below its prefix, follows no changes, and plans nothing. */
class WithoutUndo implements KeyInterpreter {
    @Override
    public ByteString prefix() {
        return ByteString.copyFromUtf8("/app/");
    }

    @Override
    public Optional<String> kind(KeyValue stored) {
        return Optional.of("Thing");
    }

    @Override
    public Phase phase(KeyValue stored) {
        return Phase.LIVE;
    }

    @Override
    public List<KeyRange> slowlyDeleted(KeyReader keys) {
        return List.of();
    }

    @Override
    public boolean mayBeInDeletion(KeyValue stored, KeyReader keys) {
        return false;
    }

    @Override
    public Optional<Action> action(KeyValue deleted, KeyReader before) {
        return Optional.of(new Action("shop", "namespace shop", "shop"));
    }

    @Override
    public boolean isInNamespace(KeyValue stored, String namespace) {
        return true;
    }

    @Override
    public RestorePlan plan(RestorePlan.Task task, KeyReader now) {
        throw new AssertionError("only spans are undone");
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
    public RestorePlan planUndo(UndoTask task, KeyReader now) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<RestoreItem> differences(UndoTask task, KeyReader now) {
        return List.of();
    }
}
