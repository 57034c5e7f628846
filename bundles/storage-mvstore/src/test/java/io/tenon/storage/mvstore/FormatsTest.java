package io.tenon.storage.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.testkit.storage.CommitScript;
import io.tenon.testkit.storage.PowerFailureContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No new store has format 1, but an existing one is served in that format. */
@Tag("full")
class FormatsTest {
    private static final EngineOptions OPTIONS = new EngineOptions(1 << 20, false);

    /** Opens a copy of the golden file, which is an empty store. */
    static EngineSession openInFormat1(Path store, EngineOptions options) throws EngineException {
        try {
            Files.copy(Path.of("src/test/resources/format-1/data.mv"), Files.createDirectories(store).resolve("data.mv"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return new MvStoreEngine().open(store, options);
    }

    @Test
    void storeOfFormat1IsNotCompressedByLaterWrites(@TempDir Path folder) throws Exception {
        CommitScript script = new CommitScript(1, 80);
        try (EngineSession session = openInFormat1(folder.resolve("1"), OPTIONS)) {
            script.commit(session, 1, 10);
        }
        try (EngineSession old = new MvStoreEngine().open(folder.resolve("1"), OPTIONS);
                EngineSession fresh = new MvStoreEngine().open(folder.resolve("2"), OPTIONS)) {
            script.commit(old, 11, 20);
            old.defragment();
            script.commit(old, 21, 30);
            script.commit(fresh, 1, 30);
            assertEquals(0, old.size().savedBytes());
            assertTrue(fresh.size().savedBytes() > 0, fresh.size().toString());
            try (EngineView view = old.view()) {
                assertEquals(List.of(), script.model(30).differences(view));
            }
        }
    }

    /** The search of the whole file is the only recovery of format 1. */
    @Nested
    class PowerFailureInFormat1 extends PowerFailureContract {
        @Override
        protected MvStoreEngine engine(StoreDisk.Opener disks) {
            return new MvStoreEngine(disks);
        }

        @Override
        protected EngineSession create(Path store) throws EngineException {
            return openInFormat1(store, OPTIONS);
        }
    }
}
