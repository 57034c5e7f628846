package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The compiler keeps the borders between modules as long as their POMs do. */
class KernelBorderTest {
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?<groupId>(.*?)</groupId>.*?<artifactId>(.*?)</artifactId>");
    private static final Pattern TESTKIT = Pattern.compile("(?s)<dependency>\\s*<groupId>io.tenon</groupId>\\s*<artifactId>tenon-testkit<.*?</dependency>");

    @Test
    void memberDependsOnNeitherOsgiNorTheRuntime() throws IOException {
        assertEquals(Set.of("io.tenon:tenon-api", "io.tenon:tenon-wire", "io.tenon:tenon-testkit", "com.google.protobuf:protobuf-java", "org.slf4j:slf4j-api"),
                dependencies("kernel/member"));
    }

    @Test
    void kernelDependsOnNoModuleOutsideOfIt() throws IOException {
        List<String> modules = SourceTree.here().modules().stream().filter(module -> module.startsWith("kernel/")).toList();
        Set<String> used = new TreeSet<>(dependencies("kernel"));
        for (String module : modules) {
            Set<String> own = new TreeSet<>(dependencies(module));
            if (module.equals("kernel/testkit")) {
                // No node loads the testkit. Its suites for engines replace the disk that this library defines.
                own.remove("io.tenon:tenon-lib-storage");
            }
            used.addAll(own);
        }
        assertTrue(used.contains("io.tenon:tenon-api"), used.toString());
        modules.forEach(module -> used.remove(module.replace("kernel/", "io.tenon:tenon-")));
        assertEquals(List.of(), used.stream().filter(artifact -> artifact.startsWith("io.tenon:")).toList());
    }

    /** Otherwise the testkit would bring its library bundle into the kernel. */
    @Test
    void kernelUsesTheTestkitOnlyInTests() throws IOException {
        SourceTree tree = SourceTree.here();
        List<String> uses = new ArrayList<>();
        for (String module : tree.modules().stream().filter(module -> module.startsWith("kernel")).toList()) {
            TESTKIT.matcher(Files.readString(tree.root().resolve(module).resolve("pom.xml"))).results().forEach(use -> uses.add(module + ": " + use.group()));
        }
        assertFalse(uses.isEmpty());
        assertEquals(List.of(), uses.stream().filter(use -> !use.contains("<scope>test</scope>")).toList());
    }

    private static Set<String> dependencies(String module) throws IOException {
        return DEPENDENCY.matcher(Files.readString(SourceTree.here().root().resolve(module).resolve("pom.xml"))).results()
                .map(match -> match.group(1) + ":" + match.group(2)).collect(Collectors.toSet());
    }
}
