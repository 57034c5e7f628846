package io.tenon.offline.rescue;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.bolt.DamagedBoltFile;
import io.tenon.bolt.Meta;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.RowChanges;
import io.tenon.runtime.member.encryption.EncryptedRows;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A store as far as it can be read. */
sealed interface DamagedStore {

    /** For the operator. */
    String name();

    /** Passes on every row that can be read, and names the others. Finds the same each time. */
    void read(StoreFindings findings) throws IOException;

    /** Adds rows to those that could be read. */
    @FunctionalInterface
    interface Filling {
        void addTo(EngineSession session) throws IOException;
    }

    /** Writes the rows into a new database of etcd, and returns how many cannot be kept, because later versions of their keys are missing. */
    default long writeTo(Path database, Filling filling) throws IOException {
        long leftOut;
        try (EngineSession session = new BoltEngine().open(database.resolveSibling("rescued"), Engines.OPTIONS)) {
            BatchWriter batches = new BatchWriter(session);
            StoreFindings findings = new StoreFindings(batches::put);
            read(findings);
            batches.commit();
            SplitCommit.rollBack(session, findings.applied().orElse(SplitCommit.UNKNOWN_INDEX));
            filling.addTo(session);
            leftOut = KeyHistories.removeBeforeGaps(session);
            session.flush();
            session.inUse(database);
        }
        DurableFiles.deleteTree(database.resolveSibling("rescued"));
        return leftOut;
    }

    /** The message of an engine without its advice to run a rescue. */
    static String reasonOf(Exception damage) {
        return String.valueOf(damage.getMessage()).replaceFirst("; the store .* is damaged: .*", "");
    }

    /** Commits rows in batches. */
    final class BatchWriter {
        private static final int MOST_ROWS = 10_000;
        private static final long MOST_BYTES = 4L << 20;

        private final EngineSession session;
        private RowChanges batch = new RowChanges();

        BatchWriter(EngineSession session) {
            this.session = session;
        }

        void put(Bucket bucket, byte[] key, byte[] value) throws IOException {
            batch.put(bucket, key, value);
            if (batch.operations() >= MOST_ROWS || batch.sizeBytes() >= MOST_BYTES) {
                commit();
            }
        }

        void commit() throws IOException {
            session.commit(batch, LogMark.ZERO);
            batch = new RowChanges();
        }
    }

    /** No rows: all data are in a log that goes back to its first entry. */
    record Empty() implements DamagedStore {
        @Override
        public String name() {
            return "the log";
        }

        @Override
        public void read(StoreFindings findings) {
            findings.applied(0);
        }
    }

    /**
     * One state of a database of etcd, read page by page.
     *
     * @param test  checksums that Tenon keeps beside the file; etcd has none
     * @param known what is missing, whatever is read
     */
    record Database(String name, DamagedBoltFile file, Meta state, DamagedBoltFile.PageTest test, List<String> known) implements DamagedStore {

        @Override
        public void read(StoreFindings findings) throws IOException {
            List<DamagedBoltFile.Loss> gaps = new ArrayList<>();
            DamagedBoltFile.Pages pages = file.read(state, test, new DamagedBoltFile.Receiver() {
                @Override
                public void row(byte[] bucket, byte[] key, byte[] value) throws IOException {
                    Optional<Bucket> known = bucket(bucket);
                    if (known.isPresent()) {
                        findings.row(known.get(), key, value);
                    } else {
                        findings.lost("a row of the bucket " + text(bucket) + ", which etcd does not have");
                    }
                }

                @Override
                public void lost(DamagedBoltFile.Loss loss) {
                    findings.lost(loss.bucket().map(Database::text), loss.from(), loss.to(), loss.reason());
                    if (loss.bucket().isEmpty() || bucket(loss.bucket().get()).equals(Optional.of(Bucket.KEY))) {
                        gaps.add(loss);
                    }
                }
            });
            long intact = pages.intact().cardinality();
            findings.extent(String.format(Locale.ROOT, "%,d pages read, %,d damaged", intact, pages.damaged()));
            if (!gaps.isEmpty()) {
                fill(gaps, pages, findings);
            }
            known.forEach(findings::lost);
            if (findings.applied().isEmpty()) {
                findings.lost("its place in the log, so no entry of the log can be added");
            }
        }

        /** Rows of the keyspace never change, so one that is found anywhere is right. Only whether it was removed since is unknown. */
        private void fill(List<DamagedBoltFile.Loss> gaps, DamagedBoltFile.Pages pages, StoreFindings findings) throws IOException {
            long before = findings.rows();
            file.readStrays(state, test, pages.intact(), (key, value) -> {
                if (StoreFindings.isRevision(key, value) && gaps.stream().anyMatch(gap -> isIn(gap, key))) {
                    findings.row(Bucket.KEY, key, value);
                }
            });
            if (findings.rows() > before) {
                findings.lost(String.format(Locale.ROOT, "all of these revisions but %,d rows, which were found in pages that are not in the tree: "
                        + "keys that were deleted may be back", findings.rows() - before));
            }
        }

        private static boolean isIn(DamagedBoltFile.Loss gap, byte[] key) {
            return gap.bucket().isEmpty() || Arrays.compareUnsigned(key, gap.from()) >= 0
                    && (gap.to().isEmpty() || Arrays.compareUnsigned(key, gap.to().get()) < 0);
        }

        private static Optional<Bucket> bucket(byte[] name) {
            return Bucket.of(text(name));
        }

        private static String text(byte[] name) {
            return new String(name, java.nio.charset.StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * A store of another engine, read through the engine, which checks every page. Behind a damaged place it goes on at the next row that can be read.
     *
     * @param session    the engine's own
     * @param encryption opens each row by itself, so that a damaged one costs no other
     */
    record Engine(String name, EngineSession session, Optional<EncryptedRows> encryption) implements DamagedStore {
        /** Limits the time for a long damaged place. In one with fewer revisions, each is tried. */
        private static final int MOST_PROBES = 10_000;

        @Override
        public void read(StoreFindings findings) throws IOException {
            try (EngineView view = session.view()) {
                for (Bucket bucket : Bucket.values()) {
                    if (bucket != Bucket.TENON) {
                        read(view, bucket, findings, encryption);
                    }
                }
            }
            findings.applied(session.applied().index());
        }

        static void read(EngineView view, Bucket bucket, StoreFindings findings, Optional<EncryptedRows> encryption) throws IOException {
            byte[][] next = {new byte[0]};
            boolean whole = false;
            while (!whole) {
                Rows rows = new Rows(bucket, findings, encryption, next);
                try {
                    if (next[0].length == 0) {
                        view.scanVerified(bucket, rows::row);
                    } else {
                        view.scan(bucket, next[0], new byte[0], rows::row);
                    }
                    whole = true;
                } catch (EngineCorruptException damage) {
                    byte[] from = next[0];
                    Optional<byte[]> readable = firstReadable(view, bucket, from);
                    rows.lost(from, readable, damage);
                    next[0] = readable.orElse(from);
                    whole = readable.isEmpty();
                } catch (UncheckedIOException failed) {
                    throw failed.getCause();
                }
            }
        }

        /** Passes rows on, and remembers the key behind the last one. */
        private record Rows(Bucket bucket, StoreFindings findings, Optional<EncryptedRows> encryption, byte[][] next) {
            boolean row(byte[] key, byte[] value) {
                byte[] behind = Arrays.copyOf(key, key.length + 1);
                try {
                    Optional<EncryptedRows.Row> plain = open(key, value, behind);
                    if (plain.isPresent()) {
                        findings.row(bucket, plain.get().key(), plain.get().value());
                    }
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
                next[0] = behind;
                return true;
            }

            private Optional<EncryptedRows.Row> open(byte[] key, byte[] value, byte[] behind) {
                try {
                    return encryption.isEmpty() ? Optional.of(new EncryptedRows.Row(key, value))
                            : encryption.filter(_ -> !EncryptedRows.isHeader(bucket, key)).map(rows -> rows.open(bucket, key, value));
                } catch (EngineCorruptException changed) {
                    lost(key, Optional.of(behind), changed);
                    return Optional.empty();
                }
            }

            void lost(byte[] from, Optional<byte[]> to, EngineCorruptException damage) {
                if (encryption.isPresent() && EncryptedRows.hasNames(bucket)) {
                    // The bounds are hashes.
                    findings.lostUnnamed(bucket, reasonOf(damage));
                } else {
                    findings.lost(Optional.of(bucket.bucketName()), from, to, reasonOf(damage));
                }
            }
        }

        /**
         * Looks ahead in steps that double, which may pass over readable revisions between two damaged places: so then in small ones, and back by halves. Keys
         * are told apart by their first eight bytes, which are the revision in {@code key}.
         */
        private static Optional<byte[]> firstReadable(EngineView view, Bucket bucket, byte[] from) {
            long damaged = ByteBuffer.wrap(Arrays.copyOf(from, Math.max(from.length, Long.BYTES))).getLong();
            long step = 1;
            while (!isReadable(view, bucket, damaged + step)) {
                step *= 2;
                if (step <= 0 || Long.compareUnsigned(damaged + step, damaged) < 0) {
                    return Optional.empty();
                }
            }
            long stride = bucket == Bucket.KEY ? Math.max(1, step / MOST_PROBES) : step;
            long ahead = stride;
            while (ahead < step && !isReadable(view, bucket, damaged + ahead)) {
                ahead += stride;
            }
            long readable = damaged + Math.min(ahead, step);
            damaged += ahead - stride;
            while (readable - damaged > 1) {
                long middle = damaged + (readable - damaged) / 2;
                if (isReadable(view, bucket, middle)) {
                    readable = middle;
                } else {
                    damaged = middle;
                }
            }
            return Optional.of(bytes(readable));
        }

        private static boolean isReadable(EngineView view, Bucket bucket, long from) {
            try {
                view.scan(bucket, bytes(from), new byte[0], (key, value) -> false);
                return true;
            } catch (EngineCorruptException damage) {
                return false;
            }
        }

        private static byte[] bytes(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }
    }
}
