package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineTableTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final EngineTable table = new EngineTable(new PrintStream(bytes, true, StandardCharsets.UTF_8), 1_000_000);

    private List<String> lines() {
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static long columns(String line) {
        return line.chars().filter(letter -> letter == '|').count() - 1;
    }

    @Test
    void failedServerHasRowAndNextServerIsMeasured() throws Exception {
        try (ServerUnderTest broken = ServerUnderTest.of(NamedCommand.parse("broken=false --with arguments"));
                ServerUnderTest sound = ServerUnderTest.of(NamedCommand.parse("sound=true"))) {
            table.row(broken, figures -> {
                figures.add("%,.0f", 31_234);
                broken.startMillis();
            });
            table.row(sound, figures -> EngineTable.COLUMNS.forEach(column -> figures.add("%.1f", 1)));
            table.end();
        }
        assertEquals("| 1,000,000 keys | ", lines().get(0).substring(0, 19));
        assertTrue(lines().get(2).startsWith("| broken | 31,234 | failed | - |"), lines().get(2));
        assertTrue(lines().get(3).startsWith("| sound | 1.0 | 1.0 |"), lines().get(3));
        assertEquals(List.of(15L, 15L, 15L, 15L), lines().subList(0, 4).stream().map(EngineTableTest::columns).toList());
        assertTrue(lines().get(5).startsWith("broken failed before \"CPU us\" was known: the server ended with 1"), lines().get(5));
        assertTrue(String.join("\n", lines()).contains("exit code 1"), String.join("\n", lines()));
    }

    @Test
    void interruptEndsRun() throws IOException {
        try (ServerUnderTest server = ServerUnderTest.of(NamedCommand.parse("any=true"))) {
            assertThrows(InterruptedException.class, () -> table.row(server, figures -> {
                throw new InterruptedException();
            }));
        }
    }
}
