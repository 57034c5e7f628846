package io.tenon.shell.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.shell.client.ShellArguments.NodeSelector;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShellArgumentsTest {

    private static ShellArguments of(String... words) throws ShellArguments.UsageException {
        return ShellArguments.of(List.of(words), Map.of());
    }

    private static NodeSelector in(String directory) {
        return new NodeSelector.Socket(Path.of(directory).toAbsolutePath().normalize().resolve("member/tenon/shell/socket"));
    }

    @Test
    void nodeIsSelectedByItsFlags() throws Exception {
        assertEquals(in("/d"), of("--data-dir", "/d").nodeSelector());
        assertEquals(in("/d"), of("--data-dir=/d", "--name=m1").nodeSelector());
        assertEquals(in("m1.etcd"), of("--name", "m1").nodeSelector());
        assertEquals(new NodeSelector.Socket(Path.of("/run/x")), of("--data-dir", "/d", "--socket", "/run/x").nodeSelector());
        assertEquals(new NodeSelector.ConfigFile(Path.of("etcd.yml")), of("--config-file", "etcd.yml").nodeSelector());
        assertEquals(new NodeSelector.ThisFolder(), of().nodeSelector());
    }

    @Test
    void environmentSelectsNodeByDefault() throws Exception {
        assertEquals(in("/e"), ShellArguments.of(List.of(), Map.of("ETCD_DATA_DIR", "/e", "ETCD_NAME", "m2")).nodeSelector());
        assertEquals(in("m2.etcd"), ShellArguments.of(List.of(), Map.of("ETCD_DATA_DIR", "", "ETCD_NAME", "m2")).nodeSelector());
        assertEquals(in("m1.etcd"), ShellArguments.of(List.of("--name", "m1"), Map.of("ETCD_DATA_DIR", "/e")).nodeSelector());
        Map<String, String> both = Map.of("ETCD_DATA_DIR", "/e", "ETCD_CONFIG_FILE", "/f");
        assertEquals(new NodeSelector.ConfigFile(Path.of("/f")), ShellArguments.of(List.of(), both).nodeSelector());
    }

    @Test
    void commandsFollowTheirOption() throws Exception {
        assertEquals(List.of("status --json", "lb"), of("-c", "status --json", "-c", "lb").commands());
        assertEquals(List.of(), of().commands());
        assertEquals(List.of("@pom.xml", "echo ${a}"), of("-c", "@pom.xml", "-c", "echo ${a}").commands());
    }

    @Test
    void invalidArgumentsPrintOneLine() {
        for (String[] wrong : List.of(new String[] {"status"}, new String[] {"--dat", "x"}, new String[] {"-c"})) {
            ShellArguments.UsageException usageException = assertThrows(ShellArguments.UsageException.class, () -> of(wrong));
            assertEquals(2, usageException.exitCode());
            assertEquals(1, usageException.getMessage().lines().count(), usageException.getMessage());
        }
        ShellArguments.UsageException help = assertThrows(ShellArguments.UsageException.class, () -> of("--help"));
        assertEquals(0, help.exitCode());
        assertTrue(help.getMessage().contains("tenon shell -c status"));
    }
}
