package io.tenon.storage.mvstore;

import io.tenon.storage.mvstore.ByteArrayType.KeyBlock;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.DataType;

/**
 * A map all of whose pages can be moved. MVStore moves a page by writing the row of the page's first key again. A branch keeps a key after its row was
 * removed; MVStore then moves nothing, and that one page keeps a whole chunk in the file.
 */
final class MovableMap extends MVMap<byte[], byte[]> {

    private final Consumer<byte[]> onMove;

    private MovableMap(Map<String, Object> config, DataType<byte[]> valueType, Consumer<byte[]> onMove) {
        super(config, KeyBlock.INSTANCE, valueType);
        this.onMove = onMove;
    }

    static MVMap<byte[], byte[]> open(MVStore store, String name, DataType<byte[]> valueType) {
        return open(store, name, valueType, _ -> { });
    }

    /** @param onMove gets a key of each leaf that is moved */
    @SuppressWarnings("UndefinedEquals") // The map compares keys with their type, not with equals.
    static MVMap<byte[], byte[]> open(MVStore store, String name, DataType<byte[]> valueType, Consumer<byte[]> onMove) {
        return store.openMap(name, new MVMap.Builder<byte[], byte[]>() {
            @Override
            protected MVMap<byte[], byte[]> create(Map<String, Object> config) {
                return new MovableMap(config, valueType, onMove);
            }
        }.keyType(KeyBlock.INSTANCE).valueType(valueType));
    }

    /** The engine only puts and removes, so any other operation is a move. The next row is below the same branch, since MVStore keeps no empty leaf. */
    @Override
    public byte[] operate(byte[] key, byte[] value, DecisionMaker<byte[]> decisionMaker) {
        if (decisionMaker.equals(DecisionMaker.putDecision()) || decisionMaker.equals(DecisionMaker.removeDecision())) {
            return super.operate(key, value, decisionMaker);
        }
        byte[] existingKey = Objects.requireNonNullElse(ceilingKey(key), key);
        onMove.accept(existingKey);
        return super.operate(existingKey, value, decisionMaker);
    }
}
