package io.tenon.simulator.backup;

import com.google.protobuf.ByteString;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.FileUpload;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.RecoveredState;
import io.tenon.backup.archive.Recovery;
import io.tenon.backup.archive.RecoveryPoint;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Recovers from the target with the code of {@code tenon util backup restore}, and with every key of the operator. It takes no virtual time. */
final class BackupReader implements AutoCloseable {
    private static final int KEYS = 2;
    private static final int KEY_BYTES = 32;

    private final BackupWorld world;
    private final SimulatedTarget target;
    private final Path scratch;
    private final List<MasterKey> keys = new ArrayList<>();
    private final Map<String, BackupStore> storesByKeyId = new TreeMap<>();

    /** The result of a recovery. */
    sealed interface Result {
    }

    /** @param hasExactTables false if the recovery has warned that leases and users are those of another revision */
    record Snapshot(long revision, StoreRows rows, boolean hasExactTables) implements Result {

        /** Empty if this is the state that a history had at the revision. */
        Optional<String> differenceFrom(TrueHistory history) {
            List<TrueHistory.State> states = history.at(revision).stream().map(TrueHistory.Committed::state).toList();
            if (states.isEmpty() || rows.revision() != revision) {
                return Optional.of("%s never had revision %d, or the snapshot has %d instead".formatted(history.name(), revision, rows.revision()));
            }
            SortedMap<String, KeyValue> keys = rows.keys();
            if (!keys.equals(states.getFirst().keys())) {
                return Optional.of("its keys are %s, but those of %s were %s".formatted(text(keys), history.name(), text(states.getFirst().keys())));
            }
            String tables = rows.tables();
            if (hasExactTables && states.stream().noneMatch(state -> state.tables().equals(tables))) {
                return Optional.of("its leases and users are %s, but those of %s were %s".formatted(tables, history.name(), states.getLast().tables()));
            }
            return keys.values().stream().filter(kv -> kv.getLease() != 0 && !rows.hasLease(kv.getLease())).findFirst()
                    .map(kv -> "the lease of " + kv.getKey().toStringUtf8() + " is missing");
        }

        private static List<String> text(SortedMap<String, KeyValue> keys) {
            return keys.values().stream().map(kv -> "%s@%d=%.12s".formatted(kv.getKey().toStringUtf8(), kv.getModRevision(), kv.getValue().toStringUtf8()))
                    .toList();
        }
    }

    record Refused(String message) implements Result {
    }

    BackupReader(BackupWorld world, SimulatedTarget target) throws IOException {
        this.world = world;
        this.target = target;
        scratch = Files.createTempDirectory("simulated-backup-");
        storesByKeyId.put("", store(Optional.empty()));
        for (int number = 0; number < KEYS; number++) {
            byte[] secret = new byte[KEY_BYTES];
            Arrays.fill(secret, (byte) number);
            Path file = Files.write(scratch.resolve("key"), secret);
            keys.add(MasterKey.read(file));
            Files.delete(file);
            storesByKeyId.put(keys.getLast().id(), store(Optional.of(keys.getLast())));
        }
    }

    private BackupStore store(Optional<MasterKey> key) {
        return new BackupStore(() -> target, key, Runnable::run, FileUpload.PART_BYTES);
    }

    MasterKey key(int number) {
        return keys.get(number);
    }

    /** A real folder. The temporary files of a recovery have no names, and those of a small one stay empty. */
    Path scratch() {
        return scratch;
    }

    /** The names of all timelines that the target lists. */
    List<String> timelines() {
        return target.objects().subMap("timelines/", "timelines0").keySet().stream().map(name -> name.substring(name.indexOf('/') + 1)).toList();
    }

    Result recover(String timeline, RecoveryPoint point) {
        world.count("recoveries by the checks");
        Timeline.Name name = Timeline.Name.parse(timeline).orElseThrow();
        Recovery recovery = new Recovery(storesByKeyId.get(name.keyId()).open(name), scratch, new Progress(_ -> { }));
        try (RecoveredState state = recovery.stateAt(point, ByteString.EMPTY)) {
            ByteArrayOutputStream database = new ByteArrayOutputStream(32 << 10);
            state.writeDatabase(database);
            return new Snapshot(state.point().revision(), StoreRows.ofDatabase(database.toByteArray()), state.tablesWarning().isEmpty());
        } catch (IOException refused) {
            return new Refused(refused.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        Files.delete(scratch);
    }
}
