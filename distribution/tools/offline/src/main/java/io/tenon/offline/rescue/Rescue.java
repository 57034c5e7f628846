package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.offline.command.ProgressLine;
import io.tenon.offline.rescue.DamagedStores.Choice;
import io.tenon.offline.snapshot.LogReplay;
import io.tenon.offline.snapshot.Restoration;
import io.tenon.offline.store.LogTail;
import io.tenon.offline.store.MemberFolder;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.wal.DamagedLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the most recent state that a damaged data directory still holds, and finds out what is missing from it. The base is the store or snapshot that
 * reaches furthest with the log's entries. Its gaps are filled from an older state, and the entries are applied. See ADR 65. Used once.
 */
final class Rescue {
    private static final String V2_KEYS = "keys of the v2 API, which are not copied";

    private final MemberFolder damaged;
    private final List<Path> snapshots;
    private final Optional<Path> snapshotKey;
    private final ProgressLine progress;
    private final List<String> sources = new ArrayList<>();
    private final List<DamagedStore> used = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();
    private final Set<ByteString> unconfirmedKeys = new HashSet<>();
    private Optional<LostKeys> lostKeys = Optional.empty();
    private boolean hasV2Writes;

    /**
     * @param snapshots   files, and folders of files, that may help
     * @param snapshotKey the file with the key of the encrypted ones
     */
    Rescue(MemberFolder damaged, List<Path> snapshots, Optional<Path> snapshotKey, ProgressLine progress) {
        this.damaged = damaged;
        this.snapshots = snapshots;
        this.snapshotKey = snapshotKey;
        this.progress = progress;
    }

    /**
     * Writes the state as a database of etcd.
     *
     * @param database other states are written beside it, and are encrypted if it is
     * @param scratch  an empty folder for copies of the stores
     */
    void writeTo(Path database, Path scratch) throws IOException {
        progress.begin("reading the log");
        DamagedLog found = DamagedLog.read(damaged.wal(), damaged.keys().keyring());
        try (Closeable _ = found.lock().orElse(() -> { }); DamagedStores stores = new DamagedStores(damaged, scratch, found)) {
            progress.begin("reading the stores");
            stores.readAll(snapshots, snapshotKey, progress);
            DamagedLog log = stores.log();
            Choice base = stores.best();
            write(base, stores, database);
            Optional<Choice> newer = stores.snapshotBeyond(base, database);
            if (newer.isPresent()) {
                base = newer.get();
                Files.delete(database);
                sources.clear();
                missing.clear();
                unconfirmedKeys.clear();
                write(base, stores, database);
            }
            stores.notUsed(used).forEach(other -> sources.add("not used " + other));
            if (!missing.isEmpty()) {
                lostKeys = Optional.of(findLostKeys(base, log, database));
            }
            (base.findings().hasV2Keys() || hasV2Writes ? Optional.of(V2_KEYS) : v2KeysInSnapshot()).ifPresent(missing::add);
        }
    }

    /**
     * As {@link #writeTo}, but a snapshot is only a base for the log's entries, or fills gaps. Writes nothing if the member's own files give no state.
     */
    RescuedMember writeOwnStateTo(Path database, Path scratch) throws IOException {
        progress.begin("reading the log");
        DamagedLog found = DamagedLog.read(damaged.wal(), damaged.keys().keyring());
        try (Closeable _ = found.lock().orElse(() -> { }); DamagedStores stores = new DamagedStores(damaged, scratch, found)) {
            progress.begin("reading the stores");
            stores.readAll(snapshots, snapshotKey, progress);
            Optional<Choice> base = stores.bestOfMember();
            if (base.isEmpty()) {
                return new RescuedMember(Optional.empty(), stores.lastKnownIndex(), Stream.concat(stores.notUsed(List.of()).stream(),
                        found.damage().stream()).toList());
            }
            if (base.get().findings().hasGaps()) {
                stores.forgetUnconfirmedSnapshots(base.get());
            }
            write(base.get(), stores, database);
            if (base.get().findings().hasV2Keys() || hasV2Writes || v2KeysInSnapshot().isPresent()) {
                missing.add(V2_KEYS);
            }
            return RescuedMember.of(base.get(), used, stores, missing);
        }
    }

    private void write(Choice base, DamagedStores stores, Path database) throws IOException {
        sources.add("store    " + base.describe());
        sources.add("log      " + base.rest().summary() + stores.log().copies().stream().map(name -> "; with " + name).collect(Collectors.joining()));
        if (!Files.isDirectory(damaged.wal())) {
            sources.add("note     there is no log in " + damaged.wal() + ". If the member has its log elsewhere, rescue again with that --wal-dir");
        }
        missing.addAll(base.findings().losses());
        Optional<Choice> older = base.findings().hasGaps() ? stores.olderState(base) : Optional.empty();
        used.clear();
        used.add(base.store());
        older.ifPresent(choice -> used.add(choice.store()));
        Path olderDatabase = database.resolveSibling("older.db");
        if (older.isPresent()) {
            withEntries(older.get(), stores.log(), rows -> older.get().store().writeTo(rows, _ -> { }), olderDatabase);
        }
        withEntries(base, stores.log(), rows -> {
            long leftOut = base.store().writeTo(rows, session -> {
                if (older.isPresent()) {
                    fillGaps(base, session, older.get(), olderDatabase);
                }
            });
            if (leftOut > 0) {
                missing.add("store: " + leftOut + " earlier versions of keys, which cannot be kept without the later ones that are missing");
            }
        }, database);
        Files.deleteIfExists(olderDatabase);
        missing.addAll(base.rest().missing());
    }

    private void fillGaps(Choice base, EngineSession session, Choice older, Path olderDatabase) throws IOException {
        DamagedStore.BatchWriter batches = new DamagedStore.BatchWriter(session);
        try (EngineView kept = session.view()) {
            OlderRows rows = new OlderRows(base.findings(), kept, batches::put);
            rows.addFrom(olderDatabase);
            batches.commit();
            unconfirmedKeys.addAll(rows.unconfirmed());
            sources.add(String.format(Locale.ROOT, "filled   %,d rows in the gaps, from %s", rows.added(), older.store().name()));
        }
    }

    /** Writes the rows of a choice, and applies its entries to them. */
    private void withEntries(Choice choice, DamagedLog log, Restoration.DatabaseWriter rows, Path database) throws IOException {
        DamagedStores.Rest rest = choice.rest();
        if (rest.last() < rest.first()) {
            progress.begin("copying the store");
            rows.writeTo(database);
            return;
        }
        LogReplay.run(new Restoration.Content(choice.store().name(), rows, tail -> log.forEach(rest.first(), rest.last(), entry -> add(entry, tail))),
                database, progress);
    }

    private void add(Entry entry, LogTail tail) throws IOException {
        hasV2Writes |= CheckCommand.V2Store.writesKey(entry);
        LogReplay.add(entry, tail);
    }

    private LostKeys findLostKeys(Choice base, DamagedLog log, Path database) throws IOException {
        progress.begin("comparing keys with the log");
        LostKeys keys = new LostKeys(database);
        unconfirmedKeys.forEach(keys::addUnconfirmed);
        // The entries up to the end of an undamaged base are in the result.
        long first = base.findings().losses().isEmpty() ? base.rest().last() + 1 : 1;
        log.forEach(first, Long.MAX_VALUE, keys::add);
        return keys;
    }

    /** The line about keys of the v2 API in etcd's newest snapshot file. */
    private Optional<String> v2KeysInSnapshot() {
        try {
            return DamagedLog.newestSnapshot(damaged.snap(), damaged.keys().keyring()).filter(CheckCommand.V2Store::isIn).map(_ -> V2_KEYS);
        } catch (IOException unreadable) {
            return Optional.of("keys of the v2 API, if there were any: a snapshot file cannot be read (" + unreadable.getMessage() + ")");
        }
    }

    /** One line for each source that was used or read. */
    List<String> sources() {
        return sources;
    }

    /** One line for each gap; empty if the state is complete. */
    List<String> missing() {
        return missing;
    }

    /** Empty if no key of the v3 API is affected. */
    Optional<LostKeys> lostKeys() {
        return lostKeys;
    }
}
