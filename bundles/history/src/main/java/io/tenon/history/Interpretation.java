package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.KeyInterpreter.Action;
import io.tenon.spi.history.KeyInterpreter.KeyReader;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The interpreter of an application's objects, while its bundle runs, and the keyspace as that reads it. Thread-safe; blocks on the disk.
 *
 * @param current returns the interpreter that runs now
 * @param prefixes of the installations that were seen since this bundle started, also if their keys have been deleted since
 */
record Interpretation(Supplier<Optional<KeyInterpreter>> current, KeyHistory history, Ranges ranges, Set<ByteString> prefixes) {
    private static final Logger LOG = LoggerFactory.getLogger(Interpretation.class);
    private static final int MAX_INSTALLATIONS = 1_000;
    /** A search for installations reads so many keys that belong to none: in all, and below one folder of the first level. */
    private static final int MAX_MISSES = 256;
    private static final int MAX_MISSES_IN_FOLDER = 8;
    private static final ByteString ROOT = ByteString.copyFromUtf8("/");

    Interpretation(Supplier<Optional<KeyInterpreter>> current, KeyHistory history, Ranges ranges) {
        this(current, history, ranges, ConcurrentHashMap.newKeySet());
    }

    /** Reads ranges of any length. */
    interface Ranges {
        void read(RangeRequest range, Consumer<KeyValue> visitor) throws InterruptedException;
    }

    /** Empty unless the key is one of the application's. */
    Optional<KeyInterpreter> of(ByteString key) {
        Optional<KeyInterpreter> interpreter = current.get();
        try {
            interpreter.ifPresent(known -> findPrefix(known, key));
        } catch (RuntimeException | LinkageError failure) {
            // The saving of deleted values asks too, and has to go on.
            LOG.warn("a key is taken to be of no new installation reason=\"{}\"", failure.toString());
        }
        return new Installations(interpreter, prefixes).of(key);
    }

    /** Finds and remembers the installation of a key. For a plain key this searches only the index. */
    private Optional<ByteString> findPrefix(KeyInterpreter interpreter, ByteString key) {
        return interpreter.installationKey().flatMap(name -> {
            for (ByteString prefix : Installations.possiblePrefixes(key)) {
                if (!prefixes.contains(prefix) && prefixes.size() < MAX_INSTALLATIONS && prefix.isValidUtf8()
                        && now().get(prefix.concat(name)).flatMap(new RelocatedInterpreter(interpreter, prefix)::kind).isPresent()) {
                    prefixes.add(ByteString.copyFrom(prefix.toByteArray()));
                }
                if (prefixes.contains(prefix)) {
                    return Optional.of(prefix);
                }
            }
            return Optional.empty();
        });
    }

    /** Searches for new installations. The result stays the same, even if the interpreter's bundle is updated. */
    Installations installations() {
        Optional<KeyInterpreter> interpreter = current.get();
        interpreter.filter(known -> known.installationKey().isPresent()).ifPresent(this::search);
        return new Installations(interpreter, Set.copyOf(prefixes));
    }

    /** A skip scan: it reads one key of each installation, and the first key of other folders of the second level. */
    private void search(KeyInterpreter interpreter) {
        findPrefix(interpreter, interpreter.prefix());
        Map<ByteString, Integer> missesByFolder = new HashMap<>();
        int misses = 0;
        for (Optional<ByteString> key = firstKey(ROOT); key.isPresent() && misses < MAX_MISSES;) {
            Optional<ByteString> skipped = findPrefix(interpreter, key.get());
            if (skipped.isEmpty()) {
                misses++;
                List<ByteString> folders = Installations.possiblePrefixes(key.get());
                boolean isGivenUp = !folders.isEmpty() && missesByFolder.merge(folders.getFirst(), 1, Integer::sum) >= MAX_MISSES_IN_FOLDER;
                skipped = folders.stream().skip(isGivenUp ? 0 : 1).findFirst();
            }
            key = firstKey(skipped.map(KeyPrefix::end).orElse(key.get().concat(KeyPrefix.UNBOUNDED)));
        }
    }

    private Optional<ByteString> firstKey(ByteString from) {
        List<ByteString> found = new ArrayList<>();
        read(RangeRequest.newBuilder().setKey(from).setRangeEnd(KeyPrefix.end(ROOT)).setLimit(1).setKeysOnly(true), stored -> found.add(stored.getKey()));
        return found.stream().findFirst();
    }

    /** The keys of all installations whose changes are kept. */
    List<KeyInterpreter.KeyRange> followed() {
        return installations().all().stream().flatMap(known -> known.followed(now()).stream()).toList();
    }

    /** The action that has deleted a single key. If that cannot be found out, the deletion is still recorded, by its folder and minute. */
    Optional<Action> action(long revision, ByteString key) {
        try {
            KeyReader before = before(revision);
            return of(key).flatMap(interpreter -> before.get(key).flatMap(deleted -> interpreter.action(deleted, before)));
        } catch (RuntimeException | LinkageError failure) {
            LOG.warn("the action behind a deletion is not known revision={} reason=\"{}\"", revision, failure.toString());
            return Optional.empty();
        }
    }

    /** Whether the deletion of a single key, which has no action, is known to be routine cleanup. */
    boolean isRoutine(long revision, ByteString key) {
        try {
            KeyReader before = before(revision);
            return of(key).flatMap(interpreter -> before.get(key).filter(deleted -> interpreter.isRoutine(deleted, before))).isPresent();
        } catch (RuntimeException | LinkageError failure) {
            LOG.warn("a deletion is listed although it may be routine revision={} reason=\"{}\"", revision, failure.toString());
            return false;
        }
    }

    /** Whether the application makes a deleted object again. If that cannot be found out, its value is kept like any other. */
    boolean isExpendable(KeyValue deleted) {
        try {
            return of(deleted.getKey()).filter(interpreter -> interpreter.retention(deleted) == KeyInterpreter.Retention.EXPENDABLE).isPresent();
        } catch (RuntimeException | LinkageError failure) {
            LOG.warn("the worth of a deleted value is not known revision={} reason=\"{}\"", deleted.getModRevision(), failure.toString());
            return false;
        }
    }

    /**
     * Whether the bins must not keep the value of a replaced version. That includes a change of its metadata alone, because a rotation may follow. The writes
     * of a deletion are excepted, because a deleted secret can be restored. True also if the interpreter has just stopped.
     */
    boolean isWithheld(KeyValue version, long replacedRevision) {
        return of(version.getKey()).map(interpreter -> interpreter.isPlainSecret(version) && before(replacedRevision + 1).get(version.getKey())
                .filter(next -> interpreter.phase(next) == KeyInterpreter.Phase.BEING_DELETED).isEmpty()).orElse(true);
    }

    /** Visits the keys, without values, that existed at one revision and were overwritten since another. Only the index is searched for them. */
    void updated(KeyInterpreter.KeyRange range, long fromRevision, long atRevision, Consumer<KeyValue> visitor) {
        read(RangeRequest.newBuilder().setKey(range.from()).setRangeEnd(range.to()).setRevision(atRevision).setMinModRevision(Math.max(1, fromRevision))
                .setKeysOnly(true), changed -> Optional.of(changed).filter(kv -> kv.getVersion() > 1).ifPresent(visitor));
    }

    KeyReader now() {
        return before(Long.MAX_VALUE);
    }

    KeyReader before(long revision) {
        return new KeyReader() {
            @Override
            public Optional<KeyValue> get(ByteString key) {
                return history.retainedBefore(key, revision).map(NodeRequests::parse);
            }

            @Override
            public void scan(ByteString prefix, Consumer<KeyValue> visitor) {
                read(RangeRequest.newBuilder().setKey(KeyPrefix.first(prefix)).setRangeEnd(KeyPrefix.end(prefix)), visitor);
            }
        };
    }

    /** @throws CancellationException the thread was interrupted, and still is */
    void read(RangeRequest.Builder range, Consumer<KeyValue> visitor) {
        try {
            ranges.read(range.setSerializable(true).build(), visitor);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }
}
