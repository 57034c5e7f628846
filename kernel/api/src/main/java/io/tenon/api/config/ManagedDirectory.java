package io.tenon.api.config;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The entries that managed membership adds to a data directory (ADR 52, {@code docs/formats/membership.md}). The launcher changes them while the member is
 * stopped, and the runtime reads them. All methods block on the disk.
 */
public record ManagedDirectory(Path path) {
    /** The file by which an operator asks for {@code --force-new-cluster} at the next start. */
    public static final String FORCE_FILE = "force-new-cluster";
    /** The file that tells of a cluster after the folder {@code member} is gone. */
    public static final String SIGHTING_FILE = "cluster-seen";
    /** The file in which an operator names the peers whose data are given up. */
    public static final String EXCLUDE_FILE = "exclude-peers";
    /** The file by which an operator allows the bootstrap of an empty cluster. It is lost with the disk, so it cannot allow another one after that loss. */
    public static final String BOOTSTRAP_FILE = "first-bootstrap";
    /** The id of the cluster follows, in hexadecimal digits. */
    private static final String REMOVED = "member.removed-";
    private static final Pattern REMOVED_WITH_ID = Pattern.compile(Pattern.quote(REMOVED) + "[0-9a-f]{1,16}");

    /** The configuration for this start. The operator's request for a new cluster is removed first, so that it never acts twice. */
    public NodeConfig withRequests(NodeConfig config) throws IOException {
        if (!Files.deleteIfExists(path.resolve(FORCE_FILE))) {
            return config;
        }
        DurableFiles.sync(path);
        Map<String, String> flags = new HashMap<>(config.flags());
        flags.put("force-new-cluster", "true");
        return Flags.parse(flags);
    }

    /** Moves the data of a removed member aside in one step, in the place of any earlier such data, and returns its new folder. */
    public Path setAside(String clusterId) throws IOException {
        Path folder = path.resolve(REMOVED + clusterId);
        try (Stream<Path> entries = Files.list(path)) {
            for (Path earlier : entries.filter(entry -> entry.getFileName().toString().startsWith(REMOVED)).toList()) {
                DurableFiles.deleteTree(earlier);
            }
            DurableFiles.rename(path.resolve("member"), folder);
        } catch (IOException failure) {
            throw new IOException("cannot move the data of the removed member to " + folder + ": " + failure, failure);
        }
        return folder;
    }

    /** The folder that {@link #setAside} has made. */
    public Optional<Path> removedData() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> REMOVED_WITH_ID.matcher(entry.getFileName().toString()).matches()).sorted().findFirst();
        }
    }

    /** The cluster of the removed member whose data is kept here; 0 if there is none. */
    public long formerClusterId() throws IOException {
        return removedData().map(folder -> Long.parseUnsignedLong(folder.getFileName().toString().substring(REMOVED.length()), 16)).orElse(0L);
    }
}
