package io.tenon.chaos.versus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberActivityTest {

    @Test
    void warningsAreCountedByTheirMessage() {
        String log = """
                {"level":"info","msg":"elected"}
                java.lang.OutOfMemoryError: Cannot reserve 2097152 bytes
                {"level":"warn","ts":"1","msg":"slow sync","took":"2s"}
                {"level":"warn","ts":"2","msg":"slow sync","took":"3s"}
                """;
        assertEquals(List.of("  2 x slow sync\",\"took\":\"2s\"}", "  1 x java.lang.OutOfMemoryError: Cannot reserve 2097152 bytes"),
                MemberActivity.warnings(log));
    }
}
