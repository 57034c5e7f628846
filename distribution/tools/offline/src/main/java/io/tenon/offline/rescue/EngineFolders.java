package io.tenon.offline.rescue;

import io.tenon.offline.store.Engines;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.StoreCopy;
import io.tenon.runtime.member.encryption.EncryptedRows;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.command.CommandException;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folders of the engines in a damaged data directory. It tells a damaged store from one whose engine or key is missing, or whose engine fails. One thread. */
final class EngineFolders {
    private static final Pattern GENERATION = Pattern.compile("[0-9]{1,18}-[\\w-]+");
    /** Of each bucket, when the key of a store is searched. */
    private static final int MAX_TRIED_ROWS = 100;

    private final MemberFolder member;
    private final Consumer<String> damage;
    /** The reason for each store that may be intact, but could not be read. */
    private final Map<Path, String> unread = new LinkedHashMap<>();
    private Optional<Manifest> manifest = Optional.empty();

    /** @param damage gets a line for each damaged part */
    EngineFolders(MemberFolder member, Consumer<String> damage) {
        this.member = member;
        this.damage = damage;
    }

    /** First the folder of MANIFEST, then the newer ones. */
    List<Path> list() throws IOException {
        if (!Files.isDirectory(member.engines())) {
            return List.of();
        }
        try {
            manifest = Manifest.read(member.engines());
        } catch (IOException damaged) {
            damage.accept(damaged.getMessage());
        }
        // The caller reads the file of bolt without opening its folder.
        if (manifest.isPresent() && manifest.get().engine().equals("bolt")) {
            requireKnownFormat(manifest.get(), new BoltEngine());
        }
        try (Stream<Path> children = Files.list(member.engines())) {
            return children.filter(child -> Files.isDirectory(child) && (isInUse(child) || GENERATION.matcher(child.getFileName().toString()).matches()))
                    .sorted(Comparator.comparingLong((Path child) -> isInUse(child) ? Long.MAX_VALUE : numberOf(child)).reversed()).toList();
        }
    }

    private boolean isInUse(Path generation) {
        return manifest.filter(named -> named.folder(member.engines()).equals(generation)).isPresent();
    }

    /** An intact store of a later release would look destroyed, and older data would be rescued in its place. */
    private static void requireKnownFormat(Manifest manifest, StorageEngine engine) throws CommandException {
        if (manifest.formatVersion() > engine.formatVersion()) {
            throw new CommandException("the store has format " + manifest.formatVersion() + " of engine " + manifest.engine() + ", and this version reads "
                    + "up to " + engine.formatVersion() + "; use the version of " + (Engines.isShipped(engine) ? "Tenon" : "the engine") + " that wrote it");
        }
    }

    private static long numberOf(Path generation) {
        return Long.parseLong(generation.getFileName().toString().split("-", 2)[0]);
    }

    static String engineOf(Path generation) {
        return generation.getFileName().toString().split("-", 2)[1];
    }

    /** Opens a copy of a listed store. The caller closes it. */
    Optional<EngineSession> open(Path generation, Path copy) throws IOException {
        Path name = member.root().relativize(generation);
        StorageEngine engine;
        try {
            engine = StoreCopy.engine(engineOf(generation), member);
        } catch (CommandException missing) {
            unread.put(generation, name + " is not read, because " + missing.getMessage());
            return Optional.empty();
        }
        if (isInUse(generation)) {
            requireKnownFormat(manifest.orElseThrow(), engine);
        }
        StoreCopy.generation(generation, copy, engine);
        try {
            if (!Engines.isShipped(engine)) {
                requireWorkingScans(engine, copy);
            }
            return Optional.of(engine.open(copy, Engines.OPTIONS));
        } catch (EngineException | RuntimeException | LinkageError failed) {
            if (failed instanceof EngineCorruptException || failed instanceof EngineException && Engines.isShipped(engine)) {
                damage.accept(name + " cannot be opened: " + DamagedStore.reasonOf((Exception) failed).replace(copy.toString(), generation.toString()));
            } else {
                unread.put(generation, name + " is not read, because the storage engine " + engine.id() + " fails: " + failed);
            }
            return Optional.empty();
        }
    }

    /** The store of an open session; empty if it needs a key that was not given. */
    Optional<DamagedStore> withKey(Path generation, EngineSession session) {
        String name = member.root().relativize(generation).toString();
        try (EngineView view = session.view()) {
            // The rows decide first, because the one that names the key may be the damaged one.
            Optional<DataKey> key = member.keys().all().stream().filter(candidate -> opensRow(view, new EncryptedRows(candidate))).findFirst();
            return Optional.of(new DamagedStore.Engine(name, session, (key.isPresent() ? key : namedKey(view)).map(EncryptedRows::new)));
        } catch (EngineException missing) {
            unread.put(generation, name + " is not read, because " + missing.getMessage());
            return Optional.empty();
        }
    }

    private Optional<DataKey> namedKey(EngineView view) throws EngineException {
        try {
            return EncryptedStore.keyOf(view, member.keys().keyring());
        } catch (EngineCorruptException damaged) {
            // The caller finds this again. No key opens a row, so the store is plain or has no readable row.
            return Optional.empty();
        }
    }

    private static boolean opensRow(EngineView view, EncryptedRows rows) {
        return Stream.of(Bucket.values()).filter(bucket -> bucket != Bucket.TENON && bucket != Bucket.META).anyMatch(bucket -> {
            List<EncryptedRows.Row> first = new ArrayList<>();
            isUndamaged(() -> view.scan(bucket, new byte[0], new byte[0], (key, value) -> first.add(new EncryptedRows.Row(key, value)) && first.size() < MAX_TRIED_ROWS));
            return first.stream().anyMatch(row -> isUndamaged(() -> rows.open(bucket, row.key(), row.value())));
        });
    }

    private static boolean isUndamaged(Runnable reading) {
        try {
            reading.run();
            return true;
        } catch (EngineCorruptException damaged) {
            return false;
        }
    }

    /** The caller would take any failure of a scan for damage, and rescue older data. */
    private static void requireWorkingScans(StorageEngine engine, Path copy) throws EngineException {
        try (EngineSession session = engine.open(copy, Engines.OPTIONS); EngineView view = session.view()) {
            RowCursor.checkAll(view);
        } catch (EngineCorruptException damaged) {
            // The caller finds this again, and reads around it.
        }
    }

    /** A line for each store whose engine or key is missing, or whose engine has failed. */
    List<String> unread() {
        return List.copyOf(unread.values());
    }

    /** Called if the other files give no complete state: older data must not be rescued in the place of a store that may be intact. */
    void requireCurrentStoreRead() throws CommandException {
        for (Map.Entry<Path, String> store : unread.entrySet()) {
            if (manifest.isEmpty() || isInUse(store.getKey())) {
                throw new CommandException(store.getValue());
            }
        }
    }
}
