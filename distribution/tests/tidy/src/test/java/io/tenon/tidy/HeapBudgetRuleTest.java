package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only {@code HeapBudget} divides the heap of a server (ADR 100). */
@Tag("full")
class HeapBudgetRuleTest {

    @Test
    void onlyTheBudgetAsksForTheSizeOfTheHeap() throws IOException {
        SourceTree tree = SourceTree.here();
        List<String> asking = new ArrayList<>();
        for (Path source : tree.sources()) {
            boolean isServer = tree.root().relativize(source).toString().matches("(kernel|bundles|distribution/server)/.*/src/main/.*");
            if (isServer && Files.readString(source).contains("maxMemory")) {
                asking.add(source.getFileName().toString());
            }
        }
        assertEquals(List.of("HeapBudget.java"), asking, "take the limit from io.tenon.api.memory.HeapBudget");
    }
}
