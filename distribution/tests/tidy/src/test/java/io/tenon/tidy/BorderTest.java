package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The kernel has two halves: a member of a cluster, and its host in a framework. The member does not depend on the other half. */
class BorderTest {
    private static final String MEMBER = "kernel/runtime/src/main/java/io/tenon/runtime/member/";
    private static final List<String> FOREIGN = List.of("import org.osgi.", "import io.tenon.runtime.host.");

    @Test
    void memberImportsNeitherOsgiNorHost() throws IOException {
        SourceTree sourceTree = SourceTree.here();
        List<Path> sources = sourceTree.sources().stream().filter(file -> sourceTree.root().relativize(file).toString().startsWith(MEMBER)).toList();
        assertTrue(sources.size() > 100, "only " + sources.size() + " sources found");
        StringBuilder breaches = new StringBuilder();
        for (Path source : sources) {
            Files.readAllLines(source).stream().filter(line -> FOREIGN.stream().anyMatch(line::startsWith))
                    .forEach(line -> breaches.append(sourceTree.root().relativize(source)).append(": ").append(line).append('\n'));
        }
        assertEquals("", breaches.toString());
    }
}
