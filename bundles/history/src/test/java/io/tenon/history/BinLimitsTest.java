package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BinLimitsTest {
    @TempDir
    private Path data;
    private Instant now = Instant.EPOCH;

    private NodeConfig config(String bytes, String age) {
        return Flags.parse(Map.of("data-dir", data.toString(), "quota-backend-bytes", "20000", "tenon-recycle-bin-bytes", bytes, "tenon-recycle-bin-age", age));
    }

    @ParameterizedTest
    @CsvSource({"5, PT24H, 5", "0, PT1S, 1000", "0, PT0S, 0"})
    void lowerLimitAppliesAfterADay(String bytes, Duration age, long laterBytes) throws IOException {
        Files.createDirectories(data.resolve(RetentionWait.FILE).getParent());
        NodeConfig lower = config(bytes, age.toString());
        RetentionWait.record(config("0", "24h"), lower, now);
        BinLimits limits = new BinLimits(lower, () -> now);
        assertEquals(new RecycleBin.Limits(1000, Duration.ofDays(1)), limits.part(1));
        now = now.plus(RetentionWait.LENGTH);
        assertEquals(new RecycleBin.Limits(laterBytes, age), limits.part(1));
    }
}
