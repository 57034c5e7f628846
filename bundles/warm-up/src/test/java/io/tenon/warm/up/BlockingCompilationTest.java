package io.tenon.warm.up;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the directives of the test's own JVM. */
class BlockingCompilationTest {
    private static final String BLOCKING = "BackgroundCompilation:false";

    @TempDir
    private Path folder;

    private static String directives() throws JMException {
        return BlockingCompilation.run("compilerDirectivesPrint");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "with a space", "a=b", "it's"})
    void onlyTheFirstCompilerBlocksUntilClosed(String name) throws IOException, JMException {
        String before = directives();
        assertFalse(before.contains(BLOCKING), before);
        try (var _ = new BlockingCompilation(Files.createDirectory(folder.resolve(name)).resolve("directive.json"))) {
            String during = directives();
            assertTrue(during.contains(BLOCKING) && during.lastIndexOf(BLOCKING) < during.indexOf("c2 directives"), during);
        }
        assertEquals(before, directives());
    }

    @Test
    void refusedDirectiveRemovesNoOtherOne() throws JMException {
        try (var _ = new BlockingCompilation(folder.resolve("directive.json"))) {
            String before = directives();
            new BlockingCompilation(folder.resolve("missing/directive.json")).close();
            assertEquals(before, directives());
        }
    }
}
