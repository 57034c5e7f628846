package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class KeySpaceTest {
    private final LoadOptions options = CommandLine.populateCommand(new LoadOptions(), "--key-space", "5");

    @Test
    void keysOfOneRequestDiffer() {
        KeySpace keys = new KeySpace(options);
        for (int request = 0; request < 100; request++) {
            assertEquals(5, Set.copyOf(keys.nextDistinct(5)).size());
        }
    }

    @Test
    void requestForMoreKeysThanKeySpaceIsRefused() {
        options.checkDistinct("--operations", 5);
        assertThrows(IllegalArgumentException.class, () -> options.checkDistinct("--operations", 6));
        assertThrows(IllegalArgumentException.class, () -> options.checkDistinct("--operations", 0));
    }
}
