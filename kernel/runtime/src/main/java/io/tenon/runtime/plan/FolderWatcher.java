package io.tenon.runtime.plan;

import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.DeployedFile.State;
import io.tenon.api.deploy.FileMetadata;
import io.tenon.api.deploy.FolderFingerprint;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.TrustPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the jars of the folder {@code deploy}. A file is read once two scans find it unchanged, and counts as removed once two scans do not find it. Until
 * then its earlier content counts. Used by one thread.
 */
public final class FolderWatcher {
    private final Path folder;
    private final TrustPolicy policy;
    private final JarReader reader;
    private final FolderFingerprint fingerprint = new FolderFingerprint();
    private final Map<String, FolderFile> files = new TreeMap<>();
    private Map<String, FileMetadata> lastScan = Map.of();
    private Optional<String> problem = Optional.empty();
    private boolean scanned;

    /** Reads a jar, or a private copy of it. */
    public interface JarReader {
        BundleJar read(Path file) throws IOException, InvalidJarException;
    }

    /** A file that was read. It has either a jar or a refusal. */
    public record FolderFile(FileMetadata metadata, Optional<BundleJar> jar, Optional<DeployedFile> refusal) {
    }

    /** Reads the present files without waiting for a later scan, since they are older than the process. */
    FolderWatcher(Path folder, TrustPolicy policy, JarReader reader) {
        this.folder = folder;
        this.policy = policy;
        this.reader = reader;
        scan(_ -> { });
        scan(_ -> { });
    }

    /**
     * Scans the folder. False if it is unchanged.
     *
     * @param onRead gets each jar that is new, or was touched
     */
    boolean step(Consumer<BundleJar> onRead) {
        if (fingerprint.isUnchanged(folder, lastScan.keySet()) && lastScan.keySet().equals(files.keySet())) {
            return false;
        }
        List<?> before = List.of(problem, scanned, Map.copyOf(files));
        scan(onRead);
        return !before.equals(List.of(problem, scanned, files));
    }

    /** By name. Empty if the folder has never been usable; if it becomes unusable later, its last content counts. */
    Optional<Map<String, FolderFile>> files() {
        return scanned ? Optional.of(files) : Optional.empty();
    }

    /** Why the folder cannot be used now. */
    Optional<String> problem() {
        return problem.map(text -> folder + " " + text);
    }

    private void scan(Consumer<BundleJar> onRead) {
        boolean wasUsable = problem.isEmpty();
        Map<String, FileMetadata> seen = new TreeMap<>();
        try {
            problem = policy.complaintAboutFolder(FileMetadata.of(folder.toRealPath()));
            for (Path file : problem.isPresent() ? List.<Path>of() : Installation.children(folder)) {
                if (file.toString().endsWith(".jar")) {
                    metadataOf(file).ifPresent(metadata -> seen.put(file.getFileName().toString(), metadata));
                }
            }
        } catch (IOException unreadable) {
            problem = Optional.of(unreadable instanceof NoSuchFileException ? "is not there" : "cannot be read: " + unreadable.getMessage());
        }
        if (problem.isEmpty()) {
            // A file that is still being written may be the successor of one that was removed, or the same file under a new name.
            if (seen.equals(lastScan) && wasUsable) {
                files.keySet().retainAll(seen.keySet());
                scanned = true;
            }
            seen.forEach((name, metadata) -> {
                if (metadata.equals(lastScan.get(name)) && !(files.containsKey(name) && files.get(name).metadata.equals(metadata))) {
                    files.put(name, read(name, metadata));
                    files.get(name).jar.ifPresent(onRead);
                }
            });
            lastScan = seen;
        }
    }

    private static Optional<FileMetadata> metadataOf(Path file) throws IOException {
        try {
            return Optional.of(FileMetadata.of(file));
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    private FolderFile read(String name, FileMetadata metadata) {
        DeployedFile refusal;
        try {
            return new FolderFile(metadata, Optional.of(readTrusted(folder.resolve(name), metadata, policy, reader)), Optional.empty());
        } catch (InvalidJarException invalid) {
            refusal = new DeployedFile(name, invalid.mayChange() ? State.WAITING : State.REFUSED, invalid.getMessage());
        } catch (IOException unreadable) {
            refusal = new DeployedFile(name, State.REFUSED, "cannot be read: " + unreadable.getMessage());
        }
        return new FolderFile(metadata, Optional.empty(), Optional.of(refusal));
    }

    /** The result is valid only if the metadata that were checked have not changed while the file was read. */
    static BundleJar readTrusted(Path file, FileMetadata seen, TrustPolicy policy, JarReader reader) throws IOException, InvalidJarException {
        Optional<String> complaint = policy.complaintAboutFile(seen);
        if (complaint.isPresent()) {
            throw InvalidJarException.of(complaint.get());
        }
        BundleJar jar = reader.read(file);
        if (!FileMetadata.of(file).equals(seen) || Files.size(jar.copy()) != seen.sizeBytes()) {
            throw InvalidJarException.yet("waits: it changes while it is read");
        }
        return jar.from(JarSource.FOLDER, file);
    }
}
