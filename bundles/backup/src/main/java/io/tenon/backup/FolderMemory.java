package io.tenon.backup;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The folder {@code member/tenon/backup}. It is created only while the node runs, because a start examines the data directory. Thread-safe.
 *
 * @param flags those that differ between a member and a copy of it which runs at the same time, in ASCII
 */
record FolderMemory(Path folder, String flags) implements Surroundings.Memory {
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");

    static FolderMemory of(NodeConfig config) {
        return new FolderMemory(config.dataDirectory().resolve("member/tenon/backup"),
                config.urls().initialAdvertisePeer().stream().map(url -> stableName(url, config)).sorted().collect(Collectors.joining(","))
                        + " " + encode(config.bootstrap().token()));
    }

    /**
     * A pod may get another IP address at each start, which a list of peers in DNS or in a file follows. The source of that list then stands for the address.
     * The managed membership keeps a copy with the same source isolated while its original answers (ADR 69).
     */
    private static String stableName(URI url, NodeConfig config) {
        String peers = config.flags().getOrDefault("tenon-peers", "").strip().toLowerCase(Locale.ROOT);
        boolean isAddress = url.getHost() != null && IP_ADDRESS.matcher(url.getHost()).matches();
        if (isAddress && peers.startsWith("dns:")) {
            return encode(peers);
        }
        // Many clusters have the same path.
        return isAddress && peers.startsWith("file:") ? encode(config.name() + "@" + peers) : url.toASCIIString();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public Optional<String> read(String name) throws IOException {
        Path file = folder.resolve(name);
        return Files.exists(file) ? Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1)) : Optional.empty();
    }

    @Override
    public void write(String name, String text) throws IOException {
        DurableFiles.replace(Files.createDirectories(folder).resolve(name), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** A copy of the files has another inode, also with the default flags on another host. The number of the device is left out: a reboot may change it. */
    @Override
    public String place() throws IOException {
        return flags + " " + Files.getAttribute(Files.createDirectories(folder), "unix:ino");
    }
}
