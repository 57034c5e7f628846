package io.tenon.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessRestartFilesTest {

    @Test
    void filesOfJvmIncludeTheProgramOfARestart() throws IOException {
        assertTrue(ProcessRestart.filesOfJvm().contains(Path.of("/proc/self/exe").toRealPath()));
    }

    @Test
    void optionFilesAndAgentsAreFound() {
        String line = String.join("\0", "java", "-Xmx1g", "@/conf/jvm.options", "-javaagent:/a.jar=port=1", "-agentpath:/b.so", "Main", "");
        assertEquals(List.of(Path.of("/conf/jvm.options"), Path.of("/a.jar"), Path.of("/b.so")),
                ProcessRestart.filesOfOptions(line.getBytes(StandardCharsets.UTF_8)));
    }
}
