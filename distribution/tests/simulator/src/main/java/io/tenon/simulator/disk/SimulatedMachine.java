package io.tenon.simulator.disk;

import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.encryption.DataKey;
import io.tenon.testkit.TestKey;
import io.tenon.wal.CrashDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;

/** The parts that outlive a member's process: the disk with the log, the engine's stores, MANIFEST. */
public final class SimulatedMachine {
    private final RandomStream random;
    private final CrashableEngine engine;
    private final Engines engines = new Engines();
    private final List<DataKey> keys;
    private final Keyring keyring = new Keyring();
    private CrashDisk disk = new CrashDisk();

    public SimulatedMachine(EngineKind kind, RandomStream random) {
        this(switch (kind) {
            case STRICT, ENCRYPTED -> new SimulatedEngine();
            case MVSTORE -> new CrashableMvStore();
        }, kind == EngineKind.ENCRYPTED ? List.of(new TestKey(1), new TestKey(2)) : List.of(), random);
    }

    private SimulatedMachine(CrashableEngine engine, List<DataKey> keys, RandomStream random) {
        this.keys = keys;
        this.engine = engine;
        this.random = random;
        changeKey();
    }

    /** The keys and plain data take turns. No file is rewritten, so the former keys stay. */
    private void changeKey() {
        Optional<DataKey> next = keys.stream().skip(keyring.current().map(keys::indexOf).orElse(-1) + 1).findFirst();
        keyring.set(next, keys.stream().filter(key -> !next.equals(Optional.of(key))).toList());
    }

    /** A machine with a snapshot of this one's volume. No process may run here. */
    public SimulatedMachine copy() {
        try {
            SimulatedMachine copy = new SimulatedMachine(engine.copy(), keys, random.split());
            copy.disk = disk.copy(new Random(random.bits()));
            copy.engines.manifest = engines.manifest;
            copy.engines.fingerprint = engines.fingerprint;
            engines.folders.forEach(folder -> copy.engines.folders.add(copy.engine.root().resolve(engine.root().relativize(folder))));
            return copy;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Work on a real disk, which may fail in the simulator itself. */
    private interface Work {
        void run() throws IOException;
    }

    private static void sure(Work work) {
        try {
            work.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Called after the last use. */
    public void dispose() {
        sure(engine::dispose);
    }

    /** The disk as it is in this life of the process. */
    public CrashDisk disk() {
        return disk;
    }

    public CrashableEngine engine() {
        return engine;
    }

    public EngineDirectory engines() {
        return engines;
    }

    /** The disk takes this many more operations, and then the power fails. */
    public void failPowerAfter(int operations) {
        disk.plan(CrashDisk.Fault.CRASH, disk.operations() + operations);
    }

    /** Cancels a planned power failure. */
    public void keepPower() {
        disk.plan(CrashDisk.Fault.NONE, 0);
    }

    public boolean isOff() {
        return disk.isCrashed();
    }

    /** The power failed: data that was not synced is lost, at least in part. */
    public void loseWhatWasNotSynced() {
        disk = disk.afterCrash(new Random(random.bits()));
        sure(() -> engine.crash(random));
        changeKey();
    }

    /** The process died: all that it wrote stays. */
    public void processDied() {
        disk.processDied();
        sure(engine::processDied);
        changeKey();
    }

    /** Replaces MANIFEST in one step, like a rename; the tests of the real directory cover crashes around a rename. */
    private final class Engines implements EngineDirectory {
        private final TreeSet<Path> folders = new TreeSet<>();
        private Optional<Manifest> manifest = Optional.empty();
        private Optional<LogFingerprint> fingerprint = Optional.empty();

        @Override
        public Keyring keys() {
            return keyring;
        }

        @Override
        public void prepare() {
            // Nothing can be missing.
        }

        @Override
        public Optional<Manifest> manifest() {
            return manifest;
        }

        @Override
        public void replaceManifest(Manifest next) throws IOException {
            checkPower();
            manifest = Optional.of(next);
        }

        @Override
        public Optional<LogFingerprint> fingerprint() {
            return fingerprint;
        }

        @Override
        public void replaceFingerprint(LogFingerprint next) throws IOException {
            checkPower();
            fingerprint = Optional.of(next);
        }

        @Override
        public Path displace(List<Path> others) {
            throw new IllegalStateException("the store was taken for that of another log, although no file of this machine is ever replaced");
        }

        /** Without power the disk refuses writes of a process that still runs. */
        private void checkPower() throws IOException {
            if (disk.isCrashed()) {
                throw new IOException("the machine is off");
            }
        }

        @Override
        public Path folder(Manifest of) {
            return of.folder(engine.root());
        }

        @Override
        public boolean exists(Path folder) {
            return folders.contains(folder);
        }

        @Override
        public void create(Path folder) throws IOException {
            checkPower();
            folders.add(folder);
            engine.create(folder);
        }

        @Override
        public List<Path> folders() {
            return List.copyOf(folders);
        }

        @Override
        public void remove(Path folder) throws IOException {
            checkPower();
            folders.remove(folder);
            engine.remove(folder);
        }

        @Override
        public long freeBytes() {
            return Long.MAX_VALUE;
        }
    }
}
