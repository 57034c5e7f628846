package io.tenon.storage.mvstore;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.session.DiskSpace;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.spi.storage.session.StoreErrors;
import io.tenon.spi.storage.session.StoreFolder;
import io.tenon.storage.mvstore.file.BlockFileStore.Recovery;
import io.tenon.storage.mvstore.file.BlockFileStore;
import io.tenon.storage.mvstore.file.FileFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a session: {@code data.mv}, and {@code data.mv.new} while it is being written. */
final class MvStoreFolder implements AutoCloseable {
    private static final byte[] NO_BOUND = {};
    /** Small chunks are cheaper to empty later. */
    private static final long BYTES_PER_COMMIT = 1L << 20;
    /** Each commit leaves a dead copy of the last leaf, which in format 1 may hold a large row. A commit is this many times as large, up to a limit. */
    private static final long LAST_LEAVES_PER_COMMIT = 10;
    private static final long MAX_BYTES_PER_COMMIT = 16L << 20;

    private final StoreFolder folder;
    private final EngineOptions options;
    private final StoreDisk.Opener disks;
    private final DiskSpace space;
    private final Path data;
    private final Path made;

    MvStoreFolder(StoreFolder folder, EngineOptions options, StoreDisk.Opener disks) throws IOException {
        this.folder = folder;
        this.options = options;
        this.disks = disks;
        space = DiskSpace.of(folder.path());
        data = folder.path().resolve("data.mv");
        made = folder.path().resolve("data.mv.new");
    }

    Path path() {
        return folder.path();
    }

    EngineOptions options() {
        return options;
    }

    DiskSpace space() {
        return space;
    }

    /** Gives an empty folder an empty store. */
    void createIfEmpty() throws IOException {
        Files.deleteIfExists(made);
        if (!Files.exists(data)) {
            folder.requireEmpty(data);
            BucketStore empty = makeStore(FileFormat.V2);
            empty.commit();
            empty.close();
            replaceStore();
        }
    }

    BucketStore openStore() throws IOException {
        if (Files.size(data) == 0) {
            throw ByteArrayType.corrupt(data + " is empty");
        }
        try {
            return open(data, FileFormat.V2, Recovery.BY_HEADER);
        } catch (BlockFileStore.IncompleteCommitException incomplete) {
            return open(data, FileFormat.V2, Recovery.BY_SEARCH);
        }
    }

    private BucketStore makeStore(FileFormat format) throws IOException {
        Files.deleteIfExists(made);
        return open(made, format, Recovery.BY_SEARCH);
    }

    private BucketStore open(Path file, FileFormat formatOfNewFile, Recovery recovery) throws IOException {
        return BucketStore.open(disks.open(file), options, new BlockFileStore.Mode(formatOfNewFile, recovery, options.sync()));
    }

    /** Replaces the present file with the new one, which must be closed; durable on return. */
    void replaceStore() throws IOException {
        folder.sync(made);
        folder.rename(made, data);
    }

    /** Copies all rows of a view, checked, into a new file without unused space. It has the store's format, because MANIFEST records that. */
    void makeCopy(EngineView view, FileFormat format) throws IOException {
        BucketStore copy = makeStore(format);
        try {
            for (Bucket bucket : Bucket.values()) {
                if (bucket != Bucket.TENON) {
                    copy(bucket, view, copy);
                }
            }
            copy.saveTallies();
            copy.commit();
            if (!copy.applied(made).equals(view.applied())) {
                throw ByteArrayType.corrupt("the rows say " + copy.applied(made) + ", the store has applied " + view.applied());
            }
            copy.close();
        } catch (RuntimeException | Error failure) {
            copy.abandon();
            throw failure;
        }
    }

    private static void copy(Bucket bucket, EngineView view, BucketStore copy) {
        long[] uncommittedBytes = new long[1];
        view.scan(bucket, NO_BOUND, NO_BOUND, (key, value) -> {
            copy.put(bucket, key, value);
            uncommittedBytes[0] += key.length + value.length;
            if (uncommittedBytes[0] > BYTES_PER_COMMIT
                    && uncommittedBytes[0] > Math.min(LAST_LEAVES_PER_COMMIT * copy.lastLeafBytes(bucket), MAX_BYTES_PER_COMMIT)) {
                copy.commit();
                uncommittedBytes[0] = 0;
            }
            return true;
        });
        BucketTally recorded = view.get(Bucket.TENON, BucketTally.key(bucket)).map(BucketTally::of).orElse(BucketTally.EMPTY);
        if (!copy.tally(bucket).equals(recorded)) {
            throw ByteArrayType.corrupt("bucket " + bucket.bucketName() + " has " + copy.tally(bucket) + ", recorded is " + recorded);
        }
    }

    EngineCorruptException corrupt(Throwable failure) {
        return StoreErrors.corrupt(failure.getMessage(), data, failure);
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
