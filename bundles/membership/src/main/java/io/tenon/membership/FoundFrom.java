package io.tenon.membership;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.membership.rules.PeersChoice;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code --tenon-found-from} and {@code --tenon-found-options}.
 *
 * @param options of {@code tenon util recover}, one word each
 */
record FoundFrom(String source, List<String> options) {
    private static final String FLAG = "tenon-found-from";
    private static final String OPTIONS_FLAG = "tenon-found-options";
    private static final String ENGINE_FLAG = "tenon-storage-engine";
    private static final String KEY_FILE = "--key-file=";
    /** The options that concern the source. The member decides what is written. */
    private static final List<String> WITH_VALUE = List.of("--at=", "--revision=", "--timeline=", "--from=", KEY_FILE, "--bump-revision=", "--temp-dir=",
            "--discard-timeline=", "--without-choice=");
    private static final List<String> SWITCHES = List.of("--skip-unreadable", "--plain", "--copy");

    /**
     * Empty without a source. The source is not looked at: it may be gone long before the flag is removed.
     *
     * @throws BadFlagException the flags cannot be used
     */
    static Optional<FoundFrom> of(NodeConfig config) {
        String source = config.flags().getOrDefault(FLAG, "");
        List<String> options = Stream.of(config.flags().getOrDefault(OPTIONS_FLAG, "").split(",")).map(String::strip).filter(word -> !word.isEmpty())
                .collect(Collectors.toCollection(ArrayList::new));
        if (source.isEmpty()) {
            if (!options.isEmpty()) {
                throw BadFlagException.refused("--" + OPTIONS_FLAG + " needs --" + FLAG);
            }
            return Optional.empty();
        }
        if (PeersChoice.of(config.flags()).isEmpty() || config.walDirectory().isPresent()) {
            throw BadFlagException.refused("--" + FLAG + " needs --" + PeersChoice.FLAG + ", and does not work with --wal-dir; run \"tenon util recover\" "
                    + "before the start instead (docs/recovery.md)");
        }
        for (String option : options) {
            if (!SWITCHES.contains(option) && WITH_VALUE.stream().noneMatch(name -> option.startsWith(name) && !option.equals(name))) {
                throw BadFlagException.refused("--" + OPTIONS_FLAG + " has \"" + option + "\", but takes only " + String.join("VALUE, ", WITH_VALUE)
                        + "VALUE, " + String.join(", ", SWITCHES));
            }
        }
        String backupKey = config.flags().getOrDefault("tenon-backup-key-file", "");
        if (!backupKey.isEmpty() && options.stream().noneMatch(option -> option.startsWith(KEY_FILE))) {
            options.add(KEY_FILE + backupKey);
        }
        String memberKey = KeyFlags.source(config);
        if (!memberKey.isEmpty()) {
            options.add("--encryption-key-file=" + memberKey);
        }
        // An encrypted directory has its engine from the beginning, and a restored choice may bring a key too.
        if (!memberKey.isEmpty() || !config.text(ENGINE_FLAG).equals(FlagTable.find(ENGINE_FLAG).orElseThrow().defaultValue())) {
            options.add("--engine=" + config.storage().engine());
        }
        String backup = config.flags().getOrDefault("tenon-backup-url", "");
        if (!backup.isEmpty()) {
            // The command refuses a state from which an earlier founding has gone on.
            options.add("--own-backup=" + backup);
        }
        return Optional.of(new FoundFrom(source, List.copyOf(options)));
    }

    /**
     * The arguments of {@code tenon} that make this member a cluster of its own in the folder. The token is random, because the ids are derived from it:
     * a second recovery of the same state must not get the ids under which the first one has voted.
     */
    List<String> arguments(NodeConfig config, Path folder) {
        String peerUrls = config.urls().initialAdvertisePeer().stream().map(URI::toString).collect(Collectors.joining(","));
        return Stream.of(List.of("util", "recover", "--alone", "--data-dir=" + folder, "--name=" + config.name(), "--initial-advertise-peer-urls=" + peerUrls,
                "--end-with-input", "--initial-cluster-token=" + UUID.randomUUID()), options, List.of("--", source))
                .flatMap(List::stream).toList();
    }
}
