package io.tenon.runtime.member.snapshot;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.ConfStateJson;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.export.CanonicalReader;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A complete state for an empty store. */
interface IncomingState {

    /**
     * Reads every row, including those of the log position. Everything was checked when this returns.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException it is damaged, or not the state that was announced
     */
    Summary read(ExportedRows rows) throws IOException;

    /**
     * What was read.
     *
     * @param mark    its log position
     * @param tallies count and digest of each bucket's rows, as the store must have them
     */
    record Summary(LogMark mark, Map<Bucket, BucketTally> tallies) {
    }

    /**
     * A state as the canonical export, read as it comes.
     *
     * @param expected the log position that it must have
     */
    record IncomingExport(InputStream stream, LogMark expected) implements IncomingState {
        /** Limit of a key or a value; far above every limit of requests. */
        private static final long MOST_BYTES_OF_A_FIELD = 512L << 20;

        @Override
        public Summary read(ExportedRows rows) throws IOException {
            LogPositionRows position = new LogPositionRows();
            Map<Bucket, BucketTally> tallies = new CanonicalReader(stream, MOST_BYTES_OF_A_FIELD)
                    .readIntoStore((bucket, key, value) -> {
                        position.see(bucket, key, value);
                        rows.row(bucket, key, value);
                    });
            LogPositionRows.require(position.mark(), expected);
            return new Summary(expected, tallies);
        }
    }

    /**
     * A state as etcd's database file. It has no checksums, so counts and digests are computed from the rows that were read.
     *
     * @param place         gives the store's log position for that of the file
     * @param configuration finds the configuration at the file's log position, or refuses the position. The configuration in the file is ignored:
     *                      etcd leaves an old one there when a cluster was restored from a backup
     * @param tree          the v2 store that belongs to it, as JSON; empty without one
     */
    record IncomingDatabase(DatabaseForm form, EncryptableFile file, UnaryOperator<LogMark> place, EtcdDatabaseImport.Configuration configuration,
                            String tree) implements IncomingState {
        private static final byte[] CONF_STATE = "confState".getBytes(StandardCharsets.US_ASCII);

        @Override
        public Summary read(ExportedRows rows) throws IOException {
            LogPositionRows position = new LogPositionRows();
            MemberRows members = new MemberRows(tree);
            Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
            ExportedRows counted = (bucket, key, value) -> {
                tallies.merge(bucket, BucketTally.EMPTY.plus(key, value), (before, one) -> before.plus(key, value));
                rows.row(bucket, key, value);
            };
            form.read(file, (bucket, key, value) -> {
                position.see(bucket, key, value);
                if (bucket == Bucket.MEMBERS) {
                    members.row(key, value);
                } else if (!LogPositionRows.isOne(bucket, key) && (bucket != Bucket.META || !Arrays.equals(key, CONF_STATE))) {
                    counted.row(bucket, key, value);
                }
            });
            LogMark mark = place.apply(position.mark());
            ConfState settled = configuration.at(mark, members.ids());
            counted.row(Bucket.META, LogPositionRows.INDEX, ByteBuffer.allocate(Long.BYTES).putLong(mark.index()).array());
            counted.row(Bucket.META, LogPositionRows.TERM, ByteBuffer.allocate(Long.BYTES).putLong(mark.term()).array());
            counted.row(Bucket.META, CONF_STATE, utf8(ConfStateJson.write(settled)));
            for (ClusterMember member : members.of(settled).values()) {
                counted.row(Bucket.MEMBERS, utf8(MemberIds.hex(member.id())), utf8(MemberJson.write(member)));
            }
            return new Summary(mark, tallies);
        }

        private static byte[] utf8(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }
}
