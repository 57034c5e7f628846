package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFlagCheckTest {

    private static NodeConfig checked(String flag, String value) {
        NodeConfig config = Flags.parse(Map.of(flag, value));
        DeclaredFlags.bundles().forEach(declared -> declared.check(config, Class::forName));
        return config;
    }

    /** The bundle that declares the flag of encryption is not on the class path. */
    private static NodeConfig encrypting(Map<String, String> flags) {
        NodeConfig own = Flags.parse(flags);
        Map<String, String> all = new HashMap<>(own.flags());
        all.put(KeyFile.ENCRYPTION_FLAG, "/etc/tenon/key");
        return new NodeConfig(own.name(), own.dataDirectory(), own.walDirectory(), own.urls(), own.bootstrap(), own.timing(), own.limits(), own.storage(),
                own.compaction(), own.leases(), own.watches(), own.compat(), all);
    }

    @ParameterizedTest
    @CsvSource({"tenon-backup-url, ./backup", "tenon-snapshot-every, 1h"})
    void encryptionNeedsTheKeyOfTheBackup(String flag, String value) {
        String refusal = assertThrows(BadFlagException.class, () -> new BackupFlagCheck().check(encrypting(Map.of(flag, value)))).getMessage();
        assertTrue(refusal.startsWith("--" + flag) && refusal.contains("Also set --" + KeyFile.FLAG), refusal);
        new BackupFlagCheck().check(encrypting(Map.of(flag, value, KeyFile.FLAG, "/etc/tenon/backup.key")));
        new BackupFlagCheck().check(encrypting(Map.of("tenon-backup-keep", "1d")));
    }

    @Test
    void missingKeyFileRefusesAChangeButNoStart(@TempDir Path folder) {
        NodeConfig config = checked(KeyFile.FLAG, folder.resolve("key").toString());
        assertTrue(assertThrows(BadFlagException.class, () -> DeclaredFlags.bundles().forEach(declared -> declared.checkChange(config, Class::forName)))
                .getMessage().contains("does not exist"));
    }

    @ParameterizedTest
    @CsvSource({"7d, PT168H", "2W, PT336H", "1d12h, PT36H", "7 days, PT168H", "90m, PT1H30M", "0, PT0S"})
    void intervalMayHaveDays(String text, Duration expected) {
        assertEquals(expected, checked("tenon-backup-keep", text).duration("tenon-backup-keep"));
    }

    @ParameterizedTest
    @CsvSource({"tenon-backup-keep, 7", "tenon-backup-keep, -1h", "tenon-backup-base-every, 5ms", "tenon-backup-verify-every, daily",
        "tenon-backup-buffer-bytes, 64", "tenon-backup-url, s3:/bucket", "tenon-backup-url, s3//bucket", "tenon-snapshot-every, 3600ns",
        "tenon-backup-delay, 0s", "tenon-backup-delay, 2h", "tenon-backup-keep-timelines, 1h", "tenon-backup-keep-monthly, 12"})
    void unusableValueIsRefusedWithItsFlag(String flag, String value) {
        assertTrue(assertThrows(BadFlagException.class, () -> checked(flag, value)).getMessage().contains("-" + flag));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tenon-backup-keep", "tenon-snapshot-every"})
    void capitalMIsRefusedWithBothOfItsMeanings(String flag) {
        assertTrue(assertThrows(BadFlagException.class, () -> checked(flag, "1M")).getMessage().endsWith("write 1m for a minute, or 30d for a month"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3://id:hunter2@bucket/x", "s3://id:hunter2/x@bucket", "s3://b?secret_access_key=hunter2", "s3://b?endpoint=http://me:hunter2@h"})
    void credentialsInTheUrlAreRefusedAndNotShown(String url) {
        assertFalse(assertThrows(BadFlagException.class, () -> checked("tenon-backup-url", url)).getMessage().contains("hunter2"));
        assertFalse(Secrets.shown("tenon-backup-url", url).contains("hunter2"));
    }

    @ParameterizedTest
    @CsvSource({"tenon-backup-keep, 6m, 6 minutes", "tenon-backup-keep, 7s, 7 seconds",
        "tenon-backup-keep-daily, 7h, 7 hours", "tenon-backup-keep-weekly, 4d, 4 days", "tenon-backup-keep-monthly, 12m, 12 minutes",
        "tenon-snapshot-every, 1m, 1 minute"})
    void unlikelyRetentionIsWarnedOf(String flag, String value, String reading) {
        assertEquals(List.of("--" + flag + "=" + value + " is read as " + reading),
                RetentionWarnings.of(checked(flag, value)).stream().map(warning -> warning.substring(0, warning.indexOf(','))).toList());
    }

    @ParameterizedTest
    @CsvSource({"tenon-backup-keep, 0", "tenon-backup-keep, 90m", "tenon-backup-keep, PT1H30M", "tenon-backup-keep-monthly, 4w", "tenon-snapshot-every, 5m",
        "tenon-snapshot-keep, 0"})
    void usualRetentionHasNoWarning(String flag, String value) {
        assertEquals(List.of(), RetentionWarnings.of(checked(flag, value)));
    }
}
