package io.tenon.runtime.member.folder;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.FakeEngineSession;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineFormatTest {
    private static final Manifest STORE = new Manifest("table", 1, 1);

    /** MANIFEST at each moment at which an engine got the files. */
    private final List<Manifest> seen = new ArrayList<>();
    private LocalEngineDirectory directory;
    private EngineOpener opener;

    private enum Behaviour { MIGRATES, KEEPS_FORMAT, FAILS_AT_ONCE, FAILS_IN_MIGRATION }

    private final class TableEngine implements StorageEngine {
        private final int format;
        private final Behaviour behaviour;

        TableEngine(int format, Behaviour behaviour) {
            this.format = format;
            this.behaviour = behaviour;
        }

        @Override
        public String id() {
            return "table";
        }

        @Override
        public int formatVersion() {
            return format;
        }

        @Override
        public boolean keepsFormat(int storedFormat) {
            return behaviour == Behaviour.KEEPS_FORMAT;
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            try {
                seen.add(directory.manifest().orElseThrow());
                if (behaviour == Behaviour.MIGRATES || behaviour == Behaviour.FAILS_IN_MIGRATION) {
                    Files.writeString(folder.resolve("rows"), "format " + format);
                }
            } catch (IOException unexpected) {
                throw new AssertionError(unexpected);
            }
            if (behaviour == Behaviour.FAILS_AT_ONCE || behaviour == Behaviour.FAILS_IN_MIGRATION) {
                throw new EngineException("a mistake of the new version");
            }
            return new FakeEngineSession();
        }
    }

    @BeforeEach
    void createStore(@TempDir Path folder) throws IOException {
        NodeConfig config = Flags.parse(Map.of("data-dir", folder.toString()));
        DataDirectory data = DataDirectory.of(config);
        data.create();
        directory = new LocalEngineDirectory(data);
        directory.create(directory.folder(STORE));
        Files.writeString(directory.folder(STORE).resolve("rows"), "old");
        directory.replaceManifest(STORE);
        opener = new EngineOpener(config, directory, EtcdDatabaseFiles.in(data.snap()));
    }

    private void assertFirstVersionIsRefused() {
        seen.clear();
        String refusal = assertThrows(StartRefusedException.class, () -> opener.open(new TableEngine(1, Behaviour.MIGRATES))).getMessage();
        assertTrue(refusal.contains("has format 2"), refusal);
        assertEquals(List.of(), seen);
    }

    @Test
    void formatIsRaisedBeforeNewerVersionGetsFiles() throws Exception {
        opener.open(new TableEngine(2, Behaviour.MIGRATES));
        assertEquals(List.of(new Manifest("table", 2, 1)), seen);
        assertFirstVersionIsRefused();
    }

    @Test
    void failedMigrationKeepsOlderVersionOut() {
        assertThrows(EngineException.class, () -> opener.open(new TableEngine(2, Behaviour.FAILS_IN_MIGRATION)));
        assertFirstVersionIsRefused();
    }

    @Test
    void failureWithoutChangedFileCanBeRolledBack() throws Exception {
        assertThrows(EngineException.class, () -> opener.open(new TableEngine(2, Behaviour.FAILS_AT_ONCE)));
        opener.open(new TableEngine(1, Behaviour.MIGRATES));
        assertEquals(Optional.of(STORE), directory.manifest());
    }

    @Test
    void engineThatKeepsFormatLeavesManifest() throws Exception {
        opener.open(new TableEngine(2, Behaviour.KEEPS_FORMAT));
        assertEquals(List.of(STORE), seen);
    }

    @Test
    void revertGuardsFormatOfPreviousStore() throws Exception {
        Manifest tried = new Manifest("other", 1, 2);
        directory.replaceManifest(tried.withPrevious(Optional.of(new Manifest.Previous(STORE, 1))));
        assertThrows(EngineException.class, () -> opener.generations().revert(new TableEngine(2, Behaviour.FAILS_IN_MIGRATION), 0));
        assertEquals(Optional.of(tried.withPrevious(Optional.of(new Manifest.Previous(new Manifest("table", 2, 1), 1)))), directory.manifest());
        assertThrows(IOException.class, () -> opener.generations().revert(new TableEngine(1, Behaviour.MIGRATES), 0));
        assertEquals(1, seen.size());
    }
}
