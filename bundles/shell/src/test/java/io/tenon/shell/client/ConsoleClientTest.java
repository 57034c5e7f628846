package io.tenon.shell.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.shell.client.ConsoleClient.Options;
import io.tenon.shell.client.ShellArguments.NodeSelector;
import io.tenon.shell.client.ShellArguments.UsageException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleClientTest {

    @Test
    void optionsComeInAnyOrder() throws UsageException {
        assertEquals(new Options(new NodeSelector.ThisFolder(), "READ_WRITE", 0), Options.of(List.of(), Map.of()));
        assertEquals(new Options(NodeSelector.Socket.in("d"), "READ_ONLY", 2389), Options.of(List.of("--port", "2389", "--data-dir=d", "--read-only"), Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--port", "--port=65536", "--port x", "--readonly", "-c status", "status"})
    void wrongOptionsAreRefusedInOneLine(String line) {
        UsageException refusal = assertThrows(UsageException.class, () -> Options.of(List.of(line.split(" ")), Map.of()));
        assertTrue(refusal.exitCode() == 2 && refusal.getMessage().matches("tenon console: .*"), refusal.getMessage());
    }
}
