package io.tenon.storage.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.testkit.storage.TestBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A power failure keeps chunks and loses the headers that name them. The next session writes other chunks with the same versions at the same positions, and a
 * second failure loses one of these. The chunks of the first session must not take its place.
 */
class AbandonedChunksTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, true);
    private static final int HEADER_BYTES = 2 * (4096 + 16);
    private static final int FLUSHED = 3;
    private static final int LAST = 7;

    @TempDir
    Path folder;

    /** Each commit has a row of its own, and so a chunk that stays live. */
    private static void commit(EngineSession session, int number, char timeline) throws IOException {
        byte[] value = String.valueOf(timeline).repeat(20_000).getBytes(StandardCharsets.US_ASCII);
        session.commit(TestBatch.batch().put(Bucket.LEASE, ByteBuffer.allocate(Integer.BYTES).putInt(number).array(), value), new LogMark(1, number));
    }

    /** Chunks at the end of the file would be cut off by the next session. So the file gets a gap in front of a live chunk. */
    private void makeGap() throws IOException {
        try (EngineSession session = new MvStoreEngine().open(folder, OPTIONS)) {
            session.commit(TestBatch.batch().put(Bucket.AUTH, new byte[1], new byte[1 << 20]), LogMark.ZERO);
            session.commit(TestBatch.batch().put(Bucket.ALARM, new byte[1], new byte[50_000]), LogMark.ZERO);
            for (int commit = 0; commit < 5; commit++) {
                session.commit(TestBatch.batch().delete(Bucket.AUTH, new byte[1]), LogMark.ZERO);
                session.flush();
            }
        }
    }

    /** Returns the file as it is after each commit. */
    private List<byte[]> run(int from, char timeline) throws IOException {
        List<byte[]> files = new ArrayList<>();
        try (EngineSession session = new MvStoreEngine().open(folder, OPTIONS)) {
            assertEquals(from - 1, session.applied().index());
            for (int number = from; number <= LAST; number++) {
                commit(session, number, number <= FLUSHED ? '-' : timeline);
                if (number == FLUSHED) {
                    session.flush();
                }
                files.add(Files.readAllBytes(folder.resolve("data.mv")));
            }
        }
        return files;
    }

    /** @param header what the second failure leaves of the header */
    @ParameterizedTest
    @ValueSource(strings = {"intact", "torn"})
    void lostChunkIsNotReplacedByAnAbandonedOne(String header) throws Exception {
        makeGap();
        List<byte[]> first = run(1, 'a');
        byte[] abandoned = first.getLast().clone();
        System.arraycopy(first.get(FLUSHED - 1), 0, abandoned, 0, HEADER_BYTES);
        Files.write(folder.resolve("data.mv"), abandoned);

        List<byte[]> second = run(FLUSHED + 1, 'b');
        byte[] left = second.getLast().clone();
        // The second commit of that session is lost: its first one was synced.
        int restored = 0;
        for (int at = HEADER_BYTES; at < second.getFirst().length; at++) {
            if (second.get(0)[at] != second.get(1)[at]) {
                left[at] = second.get(0)[at];
                restored++;
            }
        }
        assertTrue(restored > 0, "the second session has overwritten an abandoned chunk");
        if (header.equals("torn")) {
            Arrays.fill(left, 0, HEADER_BYTES, (byte) 0);
        }
        Files.write(folder.resolve("data.mv"), left);

        try (EngineSession session = new MvStoreEngine().open(folder, OPTIONS); EngineView view = session.view()) {
            StringBuilder timelines = new StringBuilder();
            view.scanVerified(Bucket.LEASE, (_, value) -> !timelines.append((char) value[0]).isEmpty());
            assertEquals("---b", timelines.toString());
            assertEquals(FLUSHED + 1, session.applied().index());
        }
    }
}
