package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.storage.CheckRecord;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** A member, in a cluster with one other, whose file a test damages. The member goes on after it has reported a failure. */
final class DamagedMember implements AutoCloseable {
    static final String KEY = "cold";
    /** See docs/formats/engine-mvstore.md. */
    private static final int MVSTORE_BLOCK_BYTES = 4096 + 16;
    private static final int MVSTORE_FOOTER_OFFSET = 4096 - 128;
    private static final String NAME = "a";

    final ManualCluster cluster;
    private final Path data;
    private final Path file;
    /** Parts of the row of {@link #KEY}, as the engines got it. It cannot be compressed, so they are in the file. */
    private final Set<String> marks = new HashSet<>();
    private final List<Integer> places = new ArrayList<>();

    /** @param mebibytes of other values, which are before the value of {@link #KEY} in the store */
    DamagedMember(Path folder, StorageEngine engine, int mebibytes) throws Exception {
        cluster = new ManualCluster(folder, new InterceptedEngine(engine, marking(RowKeys.put(mebibytes + 2, 0))), List.of(NAME, "b"));
        data = folder.resolve(NAME);
        file = data.resolve(engine.keepsEtcdDatabase() ? "member/snap/db" : "member/tenon/1-mvstore/data.mv");
        byte[] random = new byte[9_000];
        new SplittableRandom(1).nextBytes(random);
        String value = Base64.getEncoder().encodeToString(random);
        for (int row = 0; row < mebibytes; row++) {
            put("large" + row, "x".repeat(1 << 20));
        }
        put(KEY, value);
        put("last", "x".repeat(value.length()));
    }

    private InterceptedEngine.Interceptor marking(byte[] rowKey) {
        return new InterceptedEngine.Interceptor() {
            @Override
            public SealedBatch commit(SealedBatch batch, LogMark applied) {
                batch.replay(new SealedBatch.Visitor() {
                    @Override
                    public void put(Bucket bucket, byte[] key, byte[] row) {
                        if (bucket == Bucket.KEY && Arrays.equals(key, rowKey)) {
                            // Two marks, because the end of a block may divide one.
                            Stream.of(6_000, 6_020).forEach(from -> marks.add(new String(row, from, 20, StandardCharsets.ISO_8859_1)));
                        }
                    }

                    @Override
                    public void delete(Bucket bucket, byte[] key) {
                        // A removed row may stay in the file.
                    }
                });
                return batch;
            }
        };
    }

    InProcessMember member() {
        return cluster.member(NAME);
    }

    /** Returns when the member has the value in its file. */
    void put(String key, String text) {
        cluster.until("a leader", cluster::hasLeader);
        var reply = cluster.leader().put(key, text);
        cluster.until(key + " is applied", () -> reply.done() && member().applied() == cluster.leader().applied());
        flush();
    }

    void flush() {
        AtomicBoolean durable = new AtomicBoolean();
        InProcessMember member = member();
        member.parts.applyLoop().mustRun(() -> member.parts.storage().flush(member.parts.applyLoop().applied(), member.host.nowNanos(),
                _ -> durable.set(true)));
        cluster.until("the rows are durable", durable::get);
        cluster.round();
    }

    /** Changes a bit in the middle of the value of {@link #KEY}, in each copy that the file has. The second call changes them back. */
    void flip() throws IOException {
        if (places.isEmpty()) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (String mark : marks) {
                for (int place = content.indexOf(mark); place >= 0; place = content.indexOf(mark, place + 1)) {
                    if (!isInLastBlockOfAChunk(content, place)) {
                        places.add(place);
                    }
                }
            }
        }
        assertFalse(places.isEmpty(), "the value is not in " + file);
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            for (int place : places) {
                bytes.seek(place);
                int before = bytes.read();
                bytes.seek(place);
                bytes.write(before ^ 1);
            }
        }
    }

    /** MVStore pads a chunk with old bytes of its buffer, and reads that block when it opens the file. The middle of the value itself is never there. */
    private static boolean isInLastBlockOfAChunk(String content, int place) {
        return content.startsWith("chunk:", place - place % MVSTORE_BLOCK_BYTES + MVSTORE_FOOTER_OFFSET);
    }

    Path damageFile() {
        return data.resolve("member/tenon").resolve(CheckRecord.DAMAGE_FILE);
    }

    Path progressFile() {
        return data.resolve("member/tenon").resolve(CheckRecord.PROGRESS_FILE);
    }

    void restart() throws Exception {
        if (member() != null) {
            member().stop();
            cluster.kill(NAME);
        }
        cluster.start(NAME, data);
    }

    @Override
    public void close() {
        cluster.stop();
    }
}
