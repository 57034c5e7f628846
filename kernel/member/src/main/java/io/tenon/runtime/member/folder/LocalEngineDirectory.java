package io.tenon.runtime.member.folder;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.runtime.member.storage.CheckRecord;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.GradualDeletion;
import io.tenon.runtime.member.storage.LogFingerprint;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.history.HistoryKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code member/tenon} on a real disk. */
public final class LocalEngineDirectory implements EngineDirectory {
    private final DataDirectory data;
    private final Keyring keys;

    public LocalEngineDirectory(DataDirectory data) {
        this(data, new Keyring());
    }

    public LocalEngineDirectory(DataDirectory data, Keyring keys) {
        this.data = data;
        this.keys = keys;
    }

    @Override
    public Keyring keys() {
        return keys;
    }

    @Override
    public void prepare() throws IOException {
        data.create();
    }

    @Override
    public Optional<Manifest> manifest() throws IOException {
        return Manifest.read(data.engines());
    }

    @Override
    public void replaceManifest(Manifest next) throws IOException {
        next.write(data.engines());
    }

    @Override
    public Optional<LogFingerprint> fingerprint() throws IOException {
        return LogFingerprint.read(data.engines());
    }

    @Override
    public void replaceFingerprint(LogFingerprint next) throws IOException {
        next.write(data.engines());
    }

    @Override
    public Path displace(List<Path> others) throws IOException {
        Path kept = IntStream.iterate(1, number -> number + 1).mapToObj(number -> data.engines().resolve(HistoryKeeper.DISPLACED_PREFIX + number))
                .filter(Files::notExists).findFirst().orElseThrow();
        create(kept);
        List<Path> moved = new ArrayList<>(others);
        moved.add(data.root().resolve(HistoryKeeper.FOLDER));
        moved.addAll(folders());
        moved.add(data.engines().resolve(CheckRecord.DAMAGE_FILE));
        moved.add(data.engines().resolve(CheckRecord.PROGRESS_FILE));
        moved.add(data.engines().resolve(Manifest.FILE));
        moved.add(data.engines().resolve(LogFingerprint.FILE));
        for (Path path : moved.stream().filter(Files::exists).toList()) {
            Files.move(path, kept.resolve(path.getFileName()));
            DurableFiles.sync(kept);
            DurableFiles.sync(path.toAbsolutePath().getParent());
        }
        return kept;
    }

    @Override
    public Path folder(Manifest manifest) {
        return manifest.folder(data.engines());
    }

    @Override
    public Optional<Path> etcdDatabase() {
        return Optional.of(data.database());
    }

    @Override
    public Optional<Path> checkFolder() {
        return Optional.of(data.engines());
    }

    @Override
    public boolean exists(Path folder) {
        return Files.isDirectory(folder);
    }

    @Override
    public void create(Path folder) throws IOException {
        Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DurableFiles.sync(data.engines());
    }

    @Override
    public List<Path> folders() throws IOException {
        try (Stream<Path> there = Files.list(data.engines())) {
            return there.filter(Files::isDirectory).filter(path -> path.getFileName().toString().matches("[0-9]+-.+")).sorted().toList();
        }
    }

    @Override
    public void remove(Path folder) throws IOException {
        DurableFiles.deleteTree(folder, GradualDeletion::delete);
        DurableFiles.sync(data.engines());
    }

    @Override
    public long freeBytes() throws IOException {
        return DurableFiles.usableBytes(data.engines());
    }
}
