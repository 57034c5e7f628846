package io.tenon.offline.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.bolt.BoltFile;
import io.tenon.mvcc.StoredHash;
import io.tenon.offline.command.OutputFormat;
import io.tenon.offline.command.OutputFormat.Figure;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.store.KeyOptions;
import io.tenon.offline.store.MemberFolder;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "hashkv",
        description = "Prints the hash of all versions of all keys up to a revision, as \"etcdctl endpoint hashkv\" does for a running member.")
public final class HashKvCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters(paramLabel = "FILE|DIR", description = "A snapshot, or the data directory of a stopped member. Its folder member may have been renamed.")
    private Path place;

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "The last revision to include (default: the newest).")
    private long revision;

    @Option(names = "--key-file", paramLabel = "FILE", description = "The backup's key, for an encrypted snapshot.")
    private Optional<Path> keyFile = Optional.empty();

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The write-ahead log, if it is not in DIR.")
    private Optional<Path> walDirectory;

    @Mixin
    private KeyOptions keyOptions;

    @Override
    public Integer call() throws IOException {
        OutputFormat format = OutputFormat.chosen(command);
        StoredHash hash = hash();
        command.commandLine().getOut().println(format.text(List.of(Figure.ofHash("Hash", hash.hash()),
                Figure.of("hashRevision", "HashRevision", "HASH REVISION", hash.revision()),
                Figure.of("compactRevision", "CompactRevision", "COMPACT REVISION", hash.compactRevision()))));
        return 0;
    }

    private StoredHash hash() throws IOException {
        ProgressLine progress = ProgressLine.onTerminal();
        try {
            return Files.isDirectory(place) ? ofMember(keyOptions.read().forReading(MemberFolder.find(place, walDirectory)), progress) : ofSnapshot(progress);
        } finally {
            progress.end();
        }
    }

    private StoredHash ofMember(MemberFolder folder, ProgressLine progress) throws IOException {
        return AppliedStore.read(folder, progress, rows -> {
            progress.begin("hashing");
            return StoredHash.of(rows, revision);
        });
    }

    private StoredHash ofSnapshot(ProgressLine progress) throws IOException {
        // This checks all pages; the code below reads some of them again.
        SnapshotFile snapshot = SnapshotFile.of(place, keyFile);
        snapshot.checkedStatus(progress);
        progress.begin("hashing");
        try (SnapshotView view = SnapshotView.open(snapshot.content())) {
            return StoredHash.of(view, revision);
        }
    }

    /** A snapshot's rows, read from the file itself. It need not be writable, and no other file is written. */
    private static final class SnapshotView implements EngineView {
        private static final byte[] UNBOUNDED = {};
        private final BoltFile database;

        private SnapshotView(BoltFile database) {
            this.database = database;
        }

        static SnapshotView open(EncryptableFile file) throws IOException {
            return new SnapshotView(BoltFile.open(file.open()));
        }

        private static byte[] ascii(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public LogMark applied() {
            return new LogMark(number("term"), number("consistent_index"));
        }

        private long number(String name) {
            return get(Bucket.META, ascii(name)).map(value -> ByteBuffer.wrap(value).getLong()).orElse(0L);
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            try {
                return database.value(ascii(bucket.bucketName()), key);
            } catch (IOException damage) {
                throw new UncheckedIOException(damage);
            }
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            try {
                database.scan(ascii(bucket.bucketName()), from, toExclusive, visitor::row);
            } catch (IOException damage) {
                throw new UncheckedIOException(damage);
            }
        }

        /** Cannot verify anything: etcd records neither counts nor digests. */
        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            scan(bucket, UNBOUNDED, UNBOUNDED, visitor);
        }

        @Override
        public long count(Bucket bucket) {
            long[] rows = {0};
            scan(bucket, UNBOUNDED, UNBOUNDED, (key, value) -> {
                rows[0]++;
                return true;
            });
            return rows[0];
        }

        @Override
        public void close() {
            try {
                database.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
