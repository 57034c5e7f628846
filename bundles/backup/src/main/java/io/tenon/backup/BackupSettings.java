package io.tenon.backup;

import io.tenon.api.backup.BackupUrl;
import io.tenon.api.config.NodeConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The flags of the continuous backup.
 *
 * @param keep        zero if nothing is removed
 * @param baseEvery   zero if a base is saved only at the beginning and after a gap
 * @param verifyEvery zero if there is no schedule
 * @param folder      in the data directory, for the name of the timeline and for temporary files
 */
record BackupSettings(URI url, Optional<Path> keyFile, Duration keep, Duration baseEvery, Duration verifyEvery, Path folder) {

    /** Empty without {@code --tenon-backup-url}. */
    static Optional<BackupSettings> of(NodeConfig config) {
        return Optional.of(config.text("tenon-backup-url")).filter(url -> !url.isEmpty()).map(url -> new BackupSettings(BackupUrl.parse(url),
                Optional.of(config.text("tenon-backup-key-file")).filter(file -> !file.isEmpty()).map(Path::of),
                config.duration("tenon-backup-keep"), config.duration("tenon-backup-base-every"),
                config.duration("tenon-backup-verify-every"), config.dataDirectory().resolve("member/tenon/backup")));
    }

    /** Creates {@link #folder} if it is missing. Called only while the node runs, because a start examines the data directory. */
    Path createFolder() throws IOException {
        return Files.createDirectories(folder);
    }
}
