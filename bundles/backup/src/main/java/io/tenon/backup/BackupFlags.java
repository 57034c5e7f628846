package io.tenon.backup;

import io.tenon.api.backup.BackupUrl;
import io.tenon.api.config.NodeConfig;
import io.tenon.backup.rules.BackupSettings;
import java.util.Optional;

/**
 * The flags of the continuous backup.
 *
 * @param memory in the data directory, for what the member remembers and for temporary files
 */
record BackupFlags(BackupSettings settings, KeyFile keyFile, FolderMemory memory) {

    /** Empty without {@code --tenon-backup-url}. */
    static Optional<BackupFlags> of(NodeConfig config, KeyFile keyFile) {
        String url = config.text("tenon-backup-url");
        if (url.isEmpty()) {
            return Optional.empty();
        }
        BackupSettings settings = new BackupSettings(BackupUrl.parse(url), config.isOn("tenon-backup-allow-plain"), config.duration("tenon-backup-delay"),
                keep(config), config.duration("tenon-backup-base-every"), config.duration("tenon-backup-verify-every"), BackupSettings.Tuning.DEFAULT);
        return Optional.of(new BackupFlags(settings, keyFile, FolderMemory.of(config)));
    }

    static BackupSettings.Keep keep(NodeConfig config) {
        return new BackupSettings.Keep(config.duration("tenon-backup-keep"), config.duration("tenon-backup-keep-daily"),
                config.duration("tenon-backup-keep-weekly"), config.duration("tenon-backup-keep-monthly"), config.duration("tenon-backup-keep-timelines"));
    }
}
