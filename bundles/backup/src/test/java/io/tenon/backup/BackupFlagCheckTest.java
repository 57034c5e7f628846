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
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFlagCheckTest {

    private static NodeConfig checked(String flag, String value) {
        NodeConfig config = Flags.parse(Map.of(flag, value));
        DeclaredFlags.bundles().forEach(declared -> declared.check(config, Class::forName));
        return config;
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
    @ValueSource(strings = {"s3://id:hunter2@bucket/x", "s3://id:hunter2/x@bucket", "s3://b?secret_access_key=hunter2", "s3://b?endpoint=http://me:hunter2@h"})
    void credentialsInTheUrlAreRefusedAndNotShown(String url) {
        assertFalse(assertThrows(BadFlagException.class, () -> checked("tenon-backup-url", url)).getMessage().contains("hunter2"));
        assertFalse(Secrets.shown("tenon-backup-url", url).contains("hunter2"));
    }
}
