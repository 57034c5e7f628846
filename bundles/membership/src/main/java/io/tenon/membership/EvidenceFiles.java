package io.tenon.membership;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import io.tenon.membership.rules.ClusterEvidence;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that tell of a cluster ({@code docs/formats/membership.md}). Used by one thread; methods block on the disk. */
final class EvidenceFiles implements ClusterEvidence {
    private static final Logger LOG = LoggerFactory.getLogger(EvidenceFiles.class);
    private static final Pattern SIGHTING = Pattern.compile("(cluster|peer) ([0-9a-f]{1,16})\n");
    /** A backup in a directory may be lost with the disks, and looks empty while its share is not mounted. */
    private static final Pattern REMOTE_BACKUP = Pattern.compile("(?i)(?!file:)[a-z][a-z0-9+.-]*://.*");
    private static final int MAX_FILE_BYTES = 64;

    private final Path sightingFile;
    private final Path bootstrapFile;
    private final Optional<Path> foundedFile;
    private final boolean hasRemoteBackup;
    private final Supplier<Finding> backup;
    private boolean hasRecordedSighting;
    private boolean hasLoggedSighting;
    private boolean hasLoggedFoundedFile;

    EvidenceFiles(Path dataDirectory, Map<String, String> flags, Supplier<Finding> backup) {
        sightingFile = dataDirectory.resolve(SIGHTING_FILE);
        bootstrapFile = dataDirectory.resolve(ManagedDirectory.BOOTSTRAP_FILE);
        foundedFile = Optional.ofNullable(flags.get("tenon-founded-file")).filter(path -> !path.isEmpty()).map(path -> Path.of(path).toAbsolutePath());
        hasRemoteBackup = REMOTE_BACKUP.matcher(flags.getOrDefault("tenon-backup-url", "")).matches();
        this.backup = backup;
    }

    static EvidenceFiles of(NodeConfig config, Supplier<Finding> backup) {
        return new EvidenceFiles(config.dataDirectory(), config.flags(), backup);
    }

    /** A damaged file counts as a cluster that was seen. */
    @Override
    public Optional<Sighting> sighting() throws IOException {
        try (InputStream file = Files.newInputStream(sightingFile)) {
            Matcher line = SIGHTING.matcher(new String(file.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1));
            if (!line.matches()) {
                return Optional.of(new Sighting.Seen(0));
            }
            long id = MemberIds.parseHex(line.group(2));
            return Optional.of(line.group(1).equals("peer") ? new Sighting.Heard(id) : new Sighting.Seen(id));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    @Override
    public void remember(Sighting sighting) throws IOException {
        DurableFiles.replace(sightingFile, line(sighting));
    }

    private static byte[] line(Sighting sighting) {
        String text = switch (sighting) {
            case Sighting.Seen(long clusterId) -> "cluster " + MemberIds.hex(clusterId);
            case Sighting.Heard(long witnessId) -> "peer " + MemberIds.hex(witnessId);
        };
        return (text + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void forget() throws IOException {
        Files.deleteIfExists(sightingFile);
    }

    /** A missing folder may be a share that is not mounted. */
    @Override
    public Finding foundedFile() {
        return foundedFile.map(file -> {
            if (Files.exists(file)) {
                return new Finding.Cluster(file.toString());
            }
            return Files.notExists(file) && Files.isDirectory(file.getParent()) ? Finding.NONE
                    : new Finding.Unknown("the folder of --tenon-founded-file " + file + " is missing or unreadable");
        }).orElse(Finding.NONE);
    }

    @Override
    public Finding backup() {
        return backup.get();
    }

    @Override
    public boolean isConclusive() {
        return foundedFile.isPresent() || hasRemoteBackup || Files.exists(bootstrapFile);
    }

    /** Writes the files that are missing, for a member whose cluster has a leader. The next call repeats a write that has failed; only the first is logged. */
    void recordCluster(long clusterId) {
        Sighting seen = new Sighting.Seen(clusterId);
        try {
            if (!hasRecordedSighting && !sighting().equals(Optional.of(seen))) {
                remember(seen);
            }
            hasRecordedSighting = true;
        } catch (IOException failure) {
            if (!hasLoggedSighting) {
                LOG.warn("cannot record the cluster in the data directory file={} reason=\"{}\"", sightingFile, failure.toString());
            }
            hasLoggedSighting = true;
        }
        foundedFile.filter(file -> !Files.exists(file)).ifPresent(file -> writeFoundedFile(file, seen));
    }

    /** Several members may write at once. They write the same, and only the existence of the file counts, so it needs no rename. */
    private void writeFoundedFile(Path file, Sighting seen) {
        try {
            DurableFiles.sync(Files.write(file, line(seen)));
            DurableFiles.sync(file.getParent());
            LOG.info("wrote the file that forbids another founding file={}", file);
        } catch (IOException failure) {
            if (!hasLoggedFoundedFile) {
                LOG.info("this member cannot write --tenon-founded-file, so the platform has to create it file={} reason=\"{}\"", file, failure.toString());
            }
            hasLoggedFoundedFile = true;
        }
    }
}
