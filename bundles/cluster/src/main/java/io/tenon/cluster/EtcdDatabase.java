package io.tenon.cluster;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltVisitor;
import io.tenon.bolt.BoltWriter;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Component;

/** etcd's database is a bolt file whose buckets are the store's. The rows are the same in both, the place in the log included. */
@Component(service = DatabaseForm.class)
public final class EtcdDatabase implements DatabaseForm {

    @Override
    public DatabaseFile file(ExportSource source) throws IOException {
        BoltWriter writer = BoltWriter.of(new BucketSource(source));
        return new DatabaseFile() {
            @Override
            public long sizeBytes() {
                return writer.sizeBytes();
            }

            @Override
            public void writeTo(OutputStream stream) throws IOException {
                writer.writeTo(stream);
            }
        };
    }

    @Override
    public void read(EncryptableFile file, ExportedRows rows) throws IOException {
        try (BoltFile bolt = BoltFile.open(file.open())) {
            bolt.read(new BucketReader(rows));
        }
    }

    @Override
    public Snapshot snapshotOf(EncryptableFile file, Message message) throws IOException {
        try (BoltFile bolt = BoltFile.open(file.open())) {
            return new ReceivedDatabase(bolt).laterSnapshot(message).orElse(message.snapshot());
        }
    }

    @Override
    public Snapshot snapshotOfRestore(List<ClusterMember> members) {
        // The log of a new cluster has an entry for each member, in the first term.
        return new Snapshot(members.size(), 1, ConfState.ofVoters(members.stream().map(ClusterMember::id).toList()), SnapshotMessage.of(members));
    }

    /**
     * Takes the rows of a bolt file that has etcd's buckets and no other but the tree of the v2 API, which Tenon's engine {@code bolt} keeps in the
     * same file. That tree is skipped: a Go etcd that used the file has changed its own tree, and leaves this one as it was.
     */
    private static final class BucketReader implements BoltVisitor {
        private final ExportedRows rows;
        private Optional<Bucket> current = Optional.empty();

        BucketReader(ExportedRows rows) {
            this.rows = rows;
        }

        @Override
        public void bucket(int depth, byte[] name) throws IOException {
            String text = new String(name, StandardCharsets.UTF_8);
            if (depth > 0) {
                throw new IOException("it has bucket \"" + text + "\" within another one, which etcd's database never has");
            }
            current = Bucket.of(text).filter(Bucket::isEtcds);
            if (current.isEmpty() && !text.equals(Bucket.TENON_V2.bucketName())) {
                throw new IOException("it has bucket \"" + text + "\", which etcd's database does not have");
            }
        }

        @Override
        public void row(int depth, byte[] key, byte[] value) throws IOException {
            if (current.isPresent()) {
                rows.row(current.get(), key, value);
            }
        }
    }

    /** A store's rows for a bolt file: all buckets that etcd has, the empty ones too. */
    private static final class BucketSource implements BoltSource {
        private final ExportSource source;

        BucketSource(ExportSource source) {
            this.source = source;
        }

        @Override
        public List<byte[]> buckets() {
            return Arrays.stream(Bucket.values()).filter(Bucket::isEtcds)
                    .map(bucket -> bucket.bucketName().getBytes(StandardCharsets.UTF_8)).toList();
        }

        @Override
        public void rows(byte[] bucket, Rows rows) throws IOException {
            scan(bucket, named -> source.scan(named, (key, value) -> {
                give(rows, key, value);
                return true;
            }));
        }

        /** A large store would otherwise be read for minutes before its first byte is sent. */
        @Override
        public void rowsForLayout(byte[] bucket, Rows rows) throws IOException {
            scan(bucket, named -> source.scanLengths(named, (key, length) -> give(rows, key, new byte[length])));
        }

        private static void scan(byte[] bucket, Consumer<Bucket> scan) throws IOException {
            try {
                scan.accept(Bucket.of(new String(bucket, StandardCharsets.UTF_8)).orElseThrow());
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
        }

        private static void give(Rows rows, byte[] key, byte[] value) {
            try {
                rows.row(key, value);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
