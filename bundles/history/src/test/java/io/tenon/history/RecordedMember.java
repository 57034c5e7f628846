package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A recorder with its files, and a keyspace in which a test deletes keys and compacts. */
final class RecordedMember implements Closeable {
    final PastDeletions history = new PastDeletions();
    private final Path folder;
    private final Keyring keyring;
    RecorderThread.Opened open;
    long seconds = 100;
    private long revision = 1;

    RecordedMember(Path folder) throws IOException {
        this(folder, new Keyring());
    }

    RecordedMember(Path folder, Keyring keyring) throws IOException {
        this.folder = folder;
        this.keyring = keyring;
        open = start();
    }

    private RecorderThread.Opened start() throws IOException {
        RecycleBin bin = RecycleBin.open(folder.resolve("bin"), () -> new RecycleBin.Limits(64 << 20, Duration.ofHours(1)), keyring);
        RevisionTimes times = new RevisionTimes(folder, 1 << 20);
        var files = new DeletionRecorder.Files(times, GroupFile.open(folder, keyring), bin, new MissedRevisions(folder));
        return new RecorderThread.Opened(new DeletionRecorder(history, () -> _ -> true, files, withoutInterpreter(history, folder, keyring)), times, bin);
    }

    static EarlierVersions withoutInterpreter(KeyHistory history, Path folder) throws IOException {
        return withoutInterpreter(history, folder, new Keyring());
    }

    private static EarlierVersions withoutInterpreter(KeyHistory history, Path folder, Keyring keyring) throws IOException {
        Interpretation none = new Interpretation(Optional::empty, history, (_, _) -> { }); // no key exists
        RecycleBin.Limits limits = new RecycleBin.Limits(1 << 20, Duration.ofHours(1));
        return new EarlierVersions(none, RecycleBin.open(folder.resolve("earlier"), () -> limits, keyring),
                RecycleBin.open(folder.resolve("changes"), () -> limits, keyring));
    }

    void restart() throws IOException {
        close();
        open = start();
    }

    /** Writes these keys in one revision, and deletes them in the next one, which it returns. */
    long delete(String value, String... keys) throws IOException {
        revision += 2;
        for (int sub = 0; sub < keys.length; sub++) {
            history.add(new Place(revision, sub), KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(keys[sub])).setValue(ByteString.copyFromUtf8(value)));
        }
        Deletion deletion = new Deletion(revision, keys.length, ByteString.copyFromUtf8(keys[0]), ByteString.copyFromUtf8(keys[keys.length - 1]),
                HistoryKeeper.Request.RANGE, "");
        open.recorder().record(new News(revision - 2, revision, List.of(deletion), Timing.LIVE), seconds);
        return revision;
    }

    void compact() throws IOException {
        open.recorder().save(revision);
        history.readable = revision + 1;
    }

    @Override
    public void close() throws IOException {
        open.recorder().close();
    }
}
