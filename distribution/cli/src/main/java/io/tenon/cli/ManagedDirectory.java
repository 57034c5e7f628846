package io.tenon.cli;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.PeersChoice;
import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The steps on the data directory of a member with {@code --tenon-peers} that need the member to be stopped (ADR 52). */
record ManagedDirectory(Path path) {
    /** The kernel reads the cluster's id from the rest of this name. */
    private static final String REMOVED = "member.removed-";

    /** The configuration for this start. The operator's request for a new cluster is removed first, so that it never acts twice. */
    NodeConfig withRequests(NodeConfig config) throws IOException {
        if (!Files.deleteIfExists(path.resolve(PeersChoice.FORCE_FILE))) {
            return config;
        }
        DurableFiles.sync(path);
        Map<String, String> flags = new HashMap<>(config.flags());
        flags.put("force-new-cluster", "true");
        return Flags.parse(flags);
    }

    /** Moves the data of a removed member aside in one step, in the place of any earlier such data, and returns its new folder. */
    Path setAside(String clusterId) throws IOException {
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
}
