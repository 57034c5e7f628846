package io.tenon.storage.mvstore.file;

import io.tenon.spi.storage.session.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;

/** Changes a closed store as years, or a wrong clock, would have done. The rows stay the same. */
public final class AgedFile {
    static final BlockFileStore.Mode MODE = new BlockFileStore.Mode(FileFormat.V2, BlockFileStore.Recovery.BY_SEARCH, true);
    private AgedFile() {
    }

    /**
     * Makes the next commits use the last numbers of chunks.
     *
     * @param left commits before the numbers start again
     */
    public static void nearTheLastNumber(Path data, int left) throws IOException {
        change(data, file -> {
            int number = Chunk.MAX_ID - left;
            // MVStore looks once for the last chunk under the last number. A real chunk with that number must stay in the table.
            file.chunks().putIfAbsent(number, file.newestChunk().orElseThrow());
            file.continueAfter(number);
        });
    }

    /** Makes the last commit look as if the clock had been ahead. */
    public static void writtenAhead(Path data, Duration ahead) throws IOException {
        change(data, file -> file.newestChunk().orElseThrow().time += ahead.toMillis());
    }

    /** Makes a commit that changes no row. */
    private static void change(Path data, Consumer<BlockFileStore> change) throws IOException {
        BlockFileStore file = new BlockFileStore(FileDisk.open(data), Map.of(), MODE);
        MVStore store = file.openStore(new MVStore.Builder());
        SFChunk last = file.newestChunk().orElseThrow();
        change.accept(file);
        store.setStoreVersion(store.getStoreVersion() + 1);
        store.commit();
        file.chunks().entrySet().removeIf(chunk -> chunk.getValue() == last && chunk.getKey() != last.id);
        store.close();
        file.close();
    }
}
