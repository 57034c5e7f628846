package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.history.ChangeAuthors;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions;
import io.tenon.api.history.RestoreOptions.Handling;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreRequest.Revisions;
import io.tenon.api.history.RestoreResult;
import io.tenon.api.kv.KeyHistory.Place;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.history.HistoryKeeper.News;
import io.tenon.spi.history.HistoryKeeper.Timing;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A member in which a test writes, deletes, compacts and restores keys. */
abstract class RestoringMember {
    @TempDir
    Path folder;
    final PastDeletions history = new PastDeletions();
    final LoggedKeyspace keyspace = new LoggedKeyspace();
    final Map<String, KeyValue> live = new TreeMap<>();
    final List<String> told = new ArrayList<>();
    Optional<KeyInterpreter> interpreter = Optional.of(new WithoutUndo());
    Runnable onRange = () -> { };
    RestoreRequest.Created created = RestoreRequest.Created.KEEP;
    RestoreRequest.Filter filter = RestoreRequest.Filter.ALL;
    Mode mode = Mode.WRITE;
    Optional<HistoryArchive> archive = Optional.empty();
    long revision = 1;
    long toldRevision;
    RecorderThread.Opened open;

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    @BeforeEach
    void start() throws IOException {
        RecycleBin.Limits limits = new RecycleBin.Limits(64 << 10, Duration.ofHours(1));
        RecycleBin bin = RecycleBin.open(folder.resolve("bin"), limits);
        RevisionTimes times = new RevisionTimes(folder, 1 << 20);
        var earlier = new EarlierVersions(new Interpretation(() -> interpreter, history, this::readRange), RecycleBin.open(folder.resolve("earlier"), limits),
                RecycleBin.open(folder.resolve("changes"), limits));
        var files = new DeletionRecorder.Files(times, GroupFile.open(folder, new Keyring()), bin, new MissedRevisions(folder));
        open = new RecorderThread.Opened(new DeletionRecorder(history, () -> _ -> true, files, earlier), times, bin);
    }

    @AfterEach
    void stop() throws IOException {
        open.recorder().close();
    }

    /** Each range of these tests has all keys. */
    private void readRange(RangeRequest range, Consumer<KeyValue> visitor) {
        onRange.run();
        live.values().stream().filter(kv -> kv.getModRevision() >= range.getMinModRevision()).forEach(visitor);
    }

    long put(String key, String value) {
        KeyValue before = live.getOrDefault(key, KeyValue.newBuilder().setKey(bytes(key)).setCreateRevision(revision + 1).build());
        live.put(key, before.toBuilder().setValue(bytes(value)).setModRevision(++revision).setVersion(before.getVersion() + 1).build());
        history.versions.add(live.get(key));
        return revision;
    }

    /** The key was written in the revision before. */
    long delete(String key) throws IOException {
        history.add(Place.of(++revision), live.remove(key).toBuilder());
        tell(List.of(new Deletion(revision, 1, bytes(key), bytes(key), HistoryKeeper.Request.KEY, "")));
        return revision;
    }

    /** The key goes with its lease, for which the member records no line. */
    long expire(String key) {
        history.add(Place.of(++revision), live.remove(key).toBuilder().setLease(7));
        return revision;
    }

    /** Deletes keys by one request, which is a line of its own. */
    long deleteRange(String... keys) throws IOException {
        revision++;
        for (int sub = 0; sub < keys.length; sub++) {
            history.add(new Place(revision, sub), live.remove(keys[sub]).toBuilder());
        }
        tell(List.of(new Deletion(revision, keys.length, bytes(keys[0]), bytes(keys[keys.length - 1]), HistoryKeeper.Request.RANGE, "")));
        return revision;
    }

    /** @param methods answer by their arguments */
    static <T> T fake(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
                (_, method, arguments) -> methods.get(method.getName()).apply(arguments)));
    }

    static List<String> differences(RestoreResult result) {
        return result.differences().stream().map(item -> item.key().toStringUtf8() + " " + item.detail()).toList();
    }

    RestoreResult undoLines(Long... numbers) throws InterruptedException, IOException {
        return undo(new RestoreRequest.Lines(List.of(numbers)), Handling.INTERPRETED);
    }

    void tell(List<Deletion> deletions) throws IOException {
        open.recorder().record(new News(toldRevision, revision, deletions, Timing.LIVE), revision);
        toldRevision = revision;
    }

    void compact() throws IOException {
        tell(List.of());
        open.recorder().save(revision);
        history.readable = revision + 1;
        history.versions.retainAll(live.values());
    }

    RestoreResult undo(long only, Handling handling) throws InterruptedException, IOException {
        return undo(new Revisions(only, only), handling);
    }

    RestoreResult undo(RestoreRequest.Target target, Handling handling) throws InterruptedException, IOException {
        var member = new Restoration.Member(keyspace.node(), open, folder, new ReentrantLock(), archive,
                () -> new ScheduledSnapshots.Listing(List.of(), List.of()), BackupKeys.Access.of(List.of()), fake(ChangeAuthors.class, Map.of()));
        var request = new RestoreRequest(target, filter, mode, Leaseless.LEAVE_OUT, created);
        var options = new RestoreOptions(Optional.empty(), Optional.empty(), handling, Duration.ZERO, Optional.empty(), OptionalLong.empty(),
                RestoreOptions.Leased.LEAVE);
        return new Restoration(member, request, options, new RestoreListener() {
            @Override
            public void onProgress(RestoreCounts soFar) {
                // Only the outcomes and notes are checked.
            }

            @Override
            public void onItem(RestoreItem item) {
                told.add(item.outcome() + " " + item.key().toStringUtf8());
            }

            @Override
            public void onNote(String sentence) {
                told.add(sentence);
            }
        }).run(Optional.empty());
    }
}
