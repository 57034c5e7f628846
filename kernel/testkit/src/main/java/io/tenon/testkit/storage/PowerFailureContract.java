package io.tenon.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The power fails at every write in turn; the store then opens at the last flush or at a later commit. For engines that write through a replaceable disk. */
public abstract class PowerFailureContract {
    protected static final EngineOptions OPTIONS = new EngineOptions(1 << 20, true);
    protected static final int COMMITS = 60;
    private static final long RECLAIM_NANOS = 3_000_000;
    /** Random outcomes that are tested per power failure. */
    private static final int OUTCOMES = 4;

    @TempDir(factory = MemoryTempDir.class)
    Path temp;
    protected final CommitScript script = new CommitScript(5, 60);
    /** Each of the many runs makes the same commits. */
    private final Map<Integer, TestBatch> batches = new HashMap<>();
    private Path folder;
    private PowerSupply power;

    /** The engine on these disks. */
    protected abstract StorageEngine engine(StoreDisk.Opener disks);

    protected final StorageEngine engine() {
        return engine(FileDisk::open);
    }

    /** Creates the store that each test begins with. */
    protected EngineSession create(Path store) throws EngineException {
        return engine().open(store, OPTIONS);
    }

    /** Checks the files of a store by other means than the engine. */
    protected void checkFiles(Path store) throws IOException {
        // Most formats have no other reader.
    }

    @BeforeEach
    void createFolder() {
        folder = temp.resolve("engine");
    }

    /** Folder with the store that each test begins with, empty at first. */
    protected final Path begin() throws EngineException {
        Path begin = temp.resolve("begin");
        if (!Files.exists(begin)) {
            create(begin).close();
        }
        return begin;
    }

    /** Opens the store, commits, flushes, reclaims space and closes, until the end or the failure; returns the position of the last flush that succeeded. */
    private LogMark run(int failsAtWrite, int flushEvery, LogMark flushedBefore) throws EngineException {
        power = new PowerSupply(failsAtWrite);
        LogMark flushed = flushedBefore;
        EngineSession session;
        try {
            session = engine(power).open(folder, OPTIONS);
        } catch (EngineException powerFailed) {
            assertTrue(power.isOff(), powerFailed.toString());
            return flushed;
        }
        try {
            assertTrue(session.applied().index() >= flushed.index(), session.applied() + " is before " + flushed);
            flushed = session.applied();
            for (int i = (int) flushed.index() + 1; i <= COMMITS; i++) {
                session.commit(batches.computeIfAbsent(i, script::batch), script.mark(i));
                if (i % flushEvery == 0) {
                    flushed = session.flush();
                }
                if (i % 3 == 0) {
                    session.reclaim(RECLAIM_NANOS);
                }
            }
        } catch (EngineException powerFailed) {
            assertTrue(power.isOff(), powerFailed.toString());
        }
        try {
            session.close();
        } catch (EngineException powerIsOff) {
            assertTrue(power.isOff(), powerIsOff.toString());
        }
        return flushed;
    }

    @Test
    void powerFailureAtAnyWriteKeepsTheLastFlush() throws Exception {
        failAtEveryWrite(1, LogMark.ZERO);
    }

    /** @param atBegin position of the store in {@link #begin} */
    protected final void failAtEveryWrite(long firstSeed, LogMark atBegin) throws IOException {
        SplittableRandom random = new SplittableRandom(firstSeed);
        int later = 0;
        for (int round = 0; round < TestEffort.of(1, 12); round++) {
            boolean failed = true;
            for (int write = 1; failed; write++) {
                StoreFiles.copy(begin(), folder);
                int flushEvery = 2 + random.nextInt(9);
                LogMark flushed = run(write, flushEvery, atBegin);
                failed = power.isOff();
                for (int outcome = 0; outcome < OUTCOMES; outcome++) {
                    long seed = random.nextLong();
                    power.leave(seed);
                    LogMark applied = check(flushed, "failure at write " + write + ", flush every " + flushEvery + ", seed " + seed);
                    later += applied.index() > flushed.index() ? 1 : 0;
                }
            }
        }
        assertTrue(later > 0, "some commits after a flush survive");
    }

    @Test
    void repeatedPowerFailuresKeepTheLastFlush() throws Exception {
        SplittableRandom random = new SplittableRandom(2);
        for (int round = 0; round < TestEffort.of(15, 150); round++) {
            StoreFiles.copy(begin(), folder);
            LogMark flushed = LogMark.ZERO;
            for (int failure = 0; failure < 8; failure++) {
                flushed = run(1 + random.nextInt(40), 1 + random.nextInt(6), flushed);
                power.leave(random.nextLong());
                check(flushed, "round " + round + " failure " + failure);
            }
        }
    }

    /** Opens a copy without faults, so that the original is not repaired. */
    private LogMark check(LogMark flushed, String when) throws IOException {
        Path copy = StoreFiles.copy(folder, temp.resolve("copy"));
        try {
            checkFiles(copy);
        } catch (IOException damage) {
            throw new AssertionError(when + ": " + damage.getMessage(), damage);
        }
        EngineOptions fast = new EngineOptions(1 << 20, false);
        try (EngineSession session = engine().open(copy, fast); EngineView view = session.view()) {
            LogMark applied = session.applied();
            assertTrue(applied.index() >= flushed.index(), when + ": " + applied + " is before the flush at " + flushed);
            assertEquals(List.of(), script.model((int) applied.index()).differences(view), when);
            return applied;
        } catch (RuntimeException damage) {
            throw new AssertionError(when + ": " + damage.getMessage(), damage);
        }
    }
}
