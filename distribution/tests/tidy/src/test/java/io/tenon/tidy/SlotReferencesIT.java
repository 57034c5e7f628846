package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The shell and the console reach other bundles only through slots. Reads the descriptions of their components in the jars that this build has made. */
class SlotReferencesIT {
    private static final Pattern REFERENCE = Pattern.compile("<reference [^>]*interface=\"(io\\.tenon\\.(?:api|spi)\\.[^\"]*)\"[^>]*>");
    /** The kernel registers the configuration, and never replaces it. */
    private static final String CONFIG = "io.tenon.api.config.NodeConfig";
    /** Any number of bundles register these, and the caller uses all of them. */
    private static final Set<String> COLLECTED = Set.of("io.tenon.api.metrics.MetricSource", "io.tenon.spi.console.PageSource",
            "io.tenon.api.status.Lack");

    @Test
    void shellAndConsoleReferToContractsOnlyThroughSlots() throws IOException {
        List<String> direct = new ArrayList<>();
        for (String module : List.of("bundles/shell", "bundles/console")) {
            int checked = 0;
            try (JarFile jar = new JarFile(SourceTree.here().jar(module).orElseThrow().toFile())) {
                for (JarEntry component : jar.stream().filter(entry -> entry.getName().matches("OSGI-INF/.*\\.xml")).toList()) {
                    String description = new String(jar.getInputStream(component).readAllBytes(), StandardCharsets.UTF_8);
                    List<MatchResult> references = REFERENCE.matcher(description).results().toList();
                    checked += references.size();
                    references.stream().filter(reference -> !isAllowed(reference.group(1), reference.group()))
                            .forEach(reference -> direct.add(component.getName() + " binds " + reference.group(1)));
                }
            }
            assertTrue(checked > 10, "only " + checked + " references found in " + module);
        }
        assertEquals(List.of(), direct, "use @Reference(target = Slot.TARGET), or Contracts.slot");
    }

    private static boolean isAllowed(String contract, String element) {
        return element.contains("target=\"(tenon.slot=true)\"") || contract.equals(CONFIG)
                || COLLECTED.contains(contract) && element.contains("cardinality=\"0..n\"");
    }
}
