package io.tenon.storage.mvstore.file;

import io.tenon.storage.mvstore.file.BlockFileStore.Blocks;
import io.tenon.storage.mvstore.file.BlockFileStore.Effort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.h2.mvstore.SFChunk;

/**
 * Chooses the chunks to empty, by writing their live pages again. A file is larger than its live data for two reasons: dead pages in chunks, and gaps between
 * chunks that are too small to use. Against dead pages, it empties chunks with few live pages that have not changed for long, since others will still lose
 * pages (as in log-structured file systems). Against gaps, it moves the last chunks of the file, if there is a gap for them further in front. In a
 * store at rest it also empties fuller chunks, and chunks between gaps.
 *
 * <p>MVStore's own choice prefers age over gain: after many small commits it moves old chunks that are full, and leaves those with few live pages.
 */
final class ChunkCleaner {
    /** Emptying fuller chunks hardly shrinks the file, and a store with few rows would write twice as much. */
    private static final int MOST_LIVE_PERCENT = 65;
    private static final int MOST_GAPS_PERCENT = 20;
    private static final int MOST_WASTED_PERCENT = 25;
    /** A store at rest has time for moves that gain less. */
    private static final int MAX_LIVE_PERCENT_AT_REST = 80;
    private static final int MAX_GAPS_PERCENT_AT_REST = 10;
    private static final int MAX_WASTED_PERCENT_AT_REST = 10;
    /** Less waste does not matter, and emptying chunks all the time would cost more than all other writes. */
    private static final long LEAST_WASTED_BYTES = 4L << 20;
    /** A chunk is moved as a whole or not at all, which blocks the engine. */
    private static final long MOST_LIVE_BYTES = 32L << 20;
    /** Each commit leaves a small chunk with few live pages, including the commit that empties such a chunk. */
    private static final long LEAST_GAIN_BYTES = 256 << 10;

    private final List<SFChunk> byPlace;
    private final Set<SFChunk> tried;
    private final long newestVersion;
    private final Effort effort;

    /** @param tried chunks that were chosen before */
    ChunkCleaner(Collection<SFChunk> chunks, Set<SFChunk> tried, long newestVersion, Effort effort) {
        byPlace = chunks.stream().filter(chunk -> chunk.len > 0).sorted(Comparator.comparingLong(chunk -> chunk.block)).toList();
        this.tried = tried;
        this.newestVersion = newestVersion;
        this.effort = effort;
    }

    private static long sizeBytes(SFChunk chunk) {
        return (long) chunk.len * Blocks.DATA_BYTES;
    }

    /**
     * An estimate. MVStore counts each page with the upper limit of its class of sizes: up to half too much, and 2 MiB for every page above 1 MiB. So its sums
     * tell only the share of the chunk that is live.
     */
    private static long liveBytes(SFChunk chunk) {
        return chunk.maxLenLive == 0 ? 0 : (long) Math.ceil(sizeBytes(chunk) * (chunk.maxLenLive / (double) chunk.maxLen));
    }

    /** True if so much of the file is dead that it should shrink. Empty chunks do not count: their space will be free soon. */
    boolean isDue() {
        long file = endBlock() * Blocks.DATA_BYTES;
        long wasted = file - byPlace.stream().mapToLong(chunk -> chunk.maxLenLive == 0 ? sizeBytes(chunk) : liveBytes(chunk)).sum();
        return wasted > Math.max(LEAST_WASTED_BYTES, file / 100 * (effort == Effort.AT_REST ? MAX_WASTED_PERCENT_AT_REST : MOST_WASTED_PERCENT));
    }

    private long endBlock() {
        return byPlace.isEmpty() ? Blocks.HEADER_BLOCKS : byPlace.getLast().block + byPlace.getLast().len;
    }

    /** Chooses chunks with about this many live bytes; at least one, if any is worth it. */
    List<SFChunk> next(long wantedBytes) {
        long gapBytes = IntStream.range(0, byPlace.size()).mapToLong(this::gapBytesBefore).sum();
        if (gapBytes * 100 <= endBlock() * Blocks.DATA_BYTES * (effort == Effort.AT_REST ? MAX_GAPS_PERCENT_AT_REST : MOST_GAPS_PERCENT)) {
            return poorest(wantedBytes);
        }
        List<SFChunk> chosen = lastThatFitFurtherInFront(wantedBytes);
        chosen = chosen.isEmpty() ? poorest(wantedBytes) : chosen;
        return chosen.isEmpty() && effort == Effort.AT_REST ? betweenGaps(wantedBytes) : chosen;
    }

    /** @param place in {@link #byPlace} */
    private long gapBytesBefore(int place) {
        long startBlock = place == 0 ? Blocks.HEADER_BLOCKS : byPlace.get(place - 1).block + byPlace.get(place - 1).len;
        return (byPlace.get(place).block - startBlock) * Blocks.DATA_BYTES;
    }

    private List<SFChunk> lastThatFitFurtherInFront(long wantedBytes) {
        List<SFChunk> last = byPlace.reversed().stream().filter(this::isMovable).toList();
        int lastPlace = last.isEmpty() ? -1 : byPlace.lastIndexOf(last.getFirst());
        long largestGapBytes = IntStream.rangeClosed(0, lastPlace).mapToLong(this::gapBytesBefore).max().orElse(0);
        // The new chunk is somewhat larger, and at the end of the file it would be the next one to move.
        return upTo(Math.min(atLeastTheFirst(wantedBytes, last), largestGapBytes / 4 * 3), last);
    }

    /** Emptying the chunks between two gaps joins gaps that are too small for the last chunks. Chooses the gaps that gain most for each moved byte. */
    private List<SFChunk> betweenGaps(long wantedBytes) {
        int[] behindGaps = IntStream.range(0, byPlace.size()).filter(place -> gapBytesBefore(place) > 0).toArray();
        List<SFChunk> best = List.of();
        double bestGain = 0;
        for (int i = 1; i < behindGaps.length; i++) {
            List<SFChunk> between = byPlace.subList(behindGaps[i - 1], behindGaps[i]).stream().filter(this::isMovable).toList();
            long smallerGapBytes = Math.min(gapBytesBefore(behindGaps[i - 1]), gapBytesBefore(behindGaps[i]));
            double gain = between.isEmpty() ? 0 : smallerGapBytes / (double) between.stream().mapToLong(ChunkCleaner::liveBytes).sum();
            if (gain > bestGain) {
                best = between;
                bestGain = gain;
            }
        }
        return upTo(atLeastTheFirst(wantedBytes, best), best);
    }

    private static long atLeastTheFirst(long wantedBytes, List<SFChunk> chunks) {
        return chunks.isEmpty() ? 0 : Math.max(wantedBytes, Math.min(liveBytes(chunks.getFirst()), MOST_LIVE_BYTES));
    }

    /** Takes more than {@code wantedBytes} if less gains too little. Otherwise a small chunk in the first place would keep a large one from being emptied. */
    private List<SFChunk> poorest(long wantedBytes) {
        int maxLivePercent = effort == Effort.AT_REST ? MAX_LIVE_PERCENT_AT_REST : MOST_LIVE_PERCENT;
        List<SFChunk> poor = byPlace.stream().filter(this::isMovable)
                .filter(chunk -> chunk.maxLenLive * 100 < chunk.maxLen * maxLivePercent && liveBytes(chunk) <= MOST_LIVE_BYTES)
                .sorted(Comparator.comparingDouble(this::gain).reversed()).toList();
        List<SFChunk> taken = new ArrayList<>();
        long movedBytes = 0;
        long gainedBytes = 0;
        for (SFChunk chunk : poor) {
            movedBytes += liveBytes(chunk);
            if (movedBytes > wantedBytes && gainedBytes >= LEAST_GAIN_BYTES) {
                break;
            }
            taken.add(chunk);
            gainedBytes += sizeBytes(chunk) - liveBytes(chunk);
        }
        return gainedBytes < LEAST_GAIN_BYTES ? List.of() : taken;
    }

    /** MVStore moves no page of the two newest chunks, so the choice of one would end the cleaning. */
    private boolean isMovable(SFChunk chunk) {
        return chunk.maxLenLive > 0 && chunk.version < newestVersion - 1 && !tried.contains(chunk);
    }

    /** The space gained per byte read and written, times the age of the last change. */
    private double gain(SFChunk chunk) {
        double live = chunk.maxLenLive / (double) chunk.maxLen;
        return (1 - live) / (1 + live) * (newestVersion - chunk.version);
    }

    private static List<SFChunk> upTo(long liveBytes, List<SFChunk> chunks) {
        List<SFChunk> taken = new ArrayList<>();
        long bytes = 0;
        for (SFChunk chunk : chunks) {
            bytes += liveBytes(chunk);
            if (bytes > liveBytes) {
                break;
            }
            taken.add(chunk);
        }
        return taken;
    }
}
