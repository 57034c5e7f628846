package io.tenon.members;

import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.storage.session.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A member's engine folders on the real disk, with a place to crash at before and after each change. */
final class CrashingDirectory implements EngineDirectory {
    private final Path data;
    private final Path engines;
    private final CrashPoints crashPoints;
    private final Keyring keys = new Keyring();
    Replacing replacing = Manifest::write;
    /** Replaces the real free space of the disk. */
    volatile OptionalLong free = OptionalLong.empty();

    CrashingDirectory(Path data, CrashPoints crashPoints) {
        this.data = data;
        this.crashPoints = crashPoints;
        engines = data.resolve("member").resolve("tenon");
    }

    /** Runs instead of a replacement of MANIFEST. */
    interface Replacing {
        void manifest(Manifest next, Path engines) throws IOException;
    }

    /** A change of the disk. */
    private interface Change {
        void make() throws IOException;
    }

    private void between(String what, Change change) throws IOException {
        crashPoints.pass("before " + what);
        change.make();
        crashPoints.pass("after " + what);
    }

    @Override
    public Keyring keys() {
        return keys;
    }

    @Override
    public void prepare() throws IOException {
        Files.createDirectories(engines);
        Files.createDirectories(data.resolve("member").resolve("snap"));
    }

    @Override
    public Optional<Manifest> manifest() throws IOException {
        return Manifest.read(engines);
    }

    @Override
    public void replaceManifest(Manifest next) throws IOException {
        between("MANIFEST", () -> replacing.manifest(next, engines));
    }

    @Override
    public Optional<LogFingerprint> fingerprint() throws IOException {
        return LogFingerprint.read(engines);
    }

    @Override
    public void replaceFingerprint(LogFingerprint next) throws IOException {
        next.write(engines);
    }

    @Override
    public Path displace(List<Path> others) throws IOException {
        Path member = engines.getParent();
        return new LocalEngineDirectory(new DataDirectory(data, member.resolve("wal"), member.resolve("snap"), engines)).displace(others);
    }

    @Override
    public Path folder(Manifest manifest) {
        return manifest.folder(engines);
    }

    @Override
    public Optional<Path> etcdDatabase() {
        return Optional.of(data.resolve("member").resolve("snap").resolve("db"));
    }

    @Override
    public Optional<Path> checkFolder() {
        return Optional.of(engines);
    }

    @Override
    public boolean exists(Path folder) {
        return Files.isDirectory(folder);
    }

    @Override
    public void create(Path folder) throws IOException {
        between("making a folder", () -> Files.createDirectory(folder));
    }

    @Override
    public List<Path> folders() throws IOException {
        try (Stream<Path> there = Files.list(engines)) {
            return there.filter(Files::isDirectory).sorted().toList();
        }
    }

    @Override
    public void remove(Path folder) throws IOException {
        between("removing a folder", () -> removeAll(folder, () -> crashPoints.pass("while a folder is removed")));
    }

    @Override
    public long freeBytes() throws IOException {
        return free.isPresent() ? free.getAsLong() : DiskSpace.of(engines).usableBytes();
    }

    static void removeAll(Path folder, Runnable afterEach) throws IOException {
        try (Stream<Path> inside = Files.walk(folder)) {
            for (Path path : inside.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
                afterEach.run();
            }
        }
    }

    /** Copies the files that a process killed now would leave. Files may vanish meanwhile: the log removes old segments in the background. */
    static void copy(Path from, Path to) {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.sorted().toList()) {
                copyOne(path, to.resolve(from.relativize(path).toString()));
            }
        } catch (IOException failure) {
            throw new java.io.UncheckedIOException(failure);
        }
    }

    private static void copyOne(Path path, Path target) throws IOException {
        try {
            if (Files.isDirectory(path)) {
                Files.createDirectories(target);
            } else {
                Files.copy(path, target);
            }
        } catch (NoSuchFileException gone) {
            Files.deleteIfExists(target);
        }
    }
}
