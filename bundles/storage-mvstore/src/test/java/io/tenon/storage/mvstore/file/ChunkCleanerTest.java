package io.tenon.storage.mvstore.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.storage.mvstore.file.BlockFileStore.Effort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.h2.mvstore.SFChunk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkCleanerTest {
    private static final int PIECE_BYTES = 512 << 10;

    @TempDir
    Path folder;
    private final List<SFChunk> chunks = new ArrayList<>();
    private final Set<SFChunk> tried = new HashSet<>();
    private int nextBlock = 2;

    private void chunk(BlockFileStore file, int blocks, int livePercent) {
        int number = chunks.size() + 1;
        SFChunk chunk = file.createChunk("chunk:" + Integer.toHexString(number) + ",block:" + Integer.toHexString(nextBlock) + ",len:"
                + Integer.toHexString(blocks) + ",version:" + Integer.toHexString(number));
        chunk.maxLen = (long) blocks * BlockFileStore.Blocks.DATA_BYTES;
        chunk.maxLenLive = chunk.maxLen * livePercent / 100;
        chunks.add(chunk);
        nextBlock += blocks;
    }

    private List<Integer> next() {
        return next(Effort.UNDER_LOAD, chunks.size() + 2);
    }

    private List<Integer> next(Effort effort, long newestVersion) {
        return new ChunkCleaner(chunks, tried, newestVersion, effort).next(PIECE_BYTES).stream().map(chunk -> chunk.id).toList();
    }

    @Test
    void smallChunkDoesNotKeepALargeOneFromBeingCleaned() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            chunk(file, 1, 30);
            chunk(file, 500, 50);
            chunk(file, 500, 50);
            assertEquals(List.of(1, 2), next());
        }
    }

    @Test
    void chunkThatIsTooLargeToMoveIsPassedOver() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            chunk(file, 20_000, 50);
            chunk(file, 500, 50);
            assertEquals(List.of(2), next());
        }
    }

    @Test
    void chunkThatCouldNotBeEmptiedIsPassedOver() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            chunk(file, 500, 1);
            chunk(file, 500, 50);
            assertEquals(List.of(1), next());
            tried.add(chunks.getFirst());
            assertEquals(List.of(2), next());
        }
    }

    @Test
    void twoNewestChunksAreNotChosen() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            chunk(file, 500, 60);
            chunk(file, 500, 10);
            chunk(file, 500, 10);
            assertEquals(List.of(1), next(Effort.UNDER_LOAD, 3));
        }
    }

    @Test
    void gapsThatFitNoChunkAreJoinedAtRest() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            for (int gapBlocks : new int[] {240, 0, 240, 240, 0}) {
                nextBlock += gapBlocks;
                chunk(file, 250, 99);
            }
            assertEquals(List.of(), next());
            assertEquals(List.of(3), next(Effort.AT_REST, 10));
        }
    }

    /** Each commit leaves a small chunk with few live pages, including the one that would empty it: a store at rest would go on for ever. */
    @Test
    void fewSmallChunksAreNotCleaned() throws Exception {
        try (StoreDisk disk = FileDisk.open(folder.resolve("data"))) {
            BlockFileStore file = new BlockFileStore(disk, Map.of(), AgedFile.MODE);
            chunk(file, 2_000, 90);
            for (int i = 0; i < 3; i++) {
                chunk(file, 4, 40);
            }
            assertEquals(List.of(), next());
            for (int i = 0; i < 40; i++) {
                chunk(file, 4, 40);
            }
            assertTrue(next().size() > 20 && !next().contains(1), () -> next().toString());
        }
    }
}
