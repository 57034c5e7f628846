package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies {@link BundleRule} to the jars that this build has just made. */
@Tag("smoke")
class BuiltBundlesIT {

    /** The kernel's modules that are no bundles: they start the framework, are part of the runtime bundle, or serve tests. */
    private static final Set<String> PLAIN_JARS = Set.of("kernel/launcher", "kernel/member", "kernel/servers", "kernel/testkit");
    /** The load generator has classes such as {@code ServerUnderTest}, which are no tests. */
    private static final Pattern TEST_CLASS = Pattern.compile(
            "(io/tenon/(testkit|harness|simulator|chaos)|org/junit|org/opentest4j)/.*\\.class|io/tenon/(.*/)?(Test[A-Z]\\w*|\\w*((?<!Under)Test|IT))\\.class");

    @Test
    void everyBundleImportsOnlyAllowedPackages() throws IOException {
        var sourceTree = SourceTree.here();
        var complaints = new ArrayList<String>();
        int checked = 0;
        for (String module : sourceTree.modules()) {
            if (PLAIN_JARS.contains(module)) {
                continue;
            }
            var jar = sourceTree.jar(module);
            if (jar.isEmpty()) {
                complaints.add(module + " has no jar: build it, and name it as a module");
                continue;
            }
            try (var content = new JarFile(jar.get().toFile())) {
                complaints.addAll(BundleRule.complaints(module, content.getManifest().getMainAttributes(), packages(content)));
                checked++;
            }
        }
        assertEquals("", String.join("\n", complaints));
        assertTrue(checked >= 10, "only " + checked + " bundles found");
    }

    @Test
    void readmeListsEveryBundleAsItsManifestDoes() throws IOException {
        var sourceTree = SourceTree.here();
        List<ReadmeItem> unmatched = ReadmeItem.readAll(sourceTree.root().resolve("bundles/README.md"));
        var corrections = new ArrayList<String>();
        for (String module : sourceTree.modules().stream().filter(name -> !PLAIN_JARS.contains(name)).toList()) {
            try (var content = new JarFile(sourceTree.jar(module).orElseThrow().toFile())) {
                var item = ReadmeItem.of(module, content.getManifest().getMainAttributes());
                if (!unmatched.remove(item)) {
                    corrections.add("add below \"" + item.heading() + "\":\n" + item.line());
                }
            }
        }
        unmatched.forEach(item -> corrections.add("remove below \"" + item.heading() + "\":\n" + item.line()));
        assertTrue(corrections.isEmpty(), "bundles/README.md differs from the manifests:\n" + String.join("\n", corrections) + "\n");
    }

    /** A bundle's line in {@code bundles/README.md}, with the heading of its role. */
    private record ReadmeItem(String heading, String line) {

        static ReadmeItem of(String module, Attributes headers) {
            Path folder = Path.of("bundles").relativize(Path.of(module));
            return new ReadmeItem("## " + headers.getValue("Bundle-Category"),
                    "* [" + headers.getValue("Bundle-Name") + "](" + folder + "): " + headers.getValue("Bundle-Description"));
        }

        static List<ReadmeItem> readAll(Path page) throws IOException {
            var items = new ArrayList<ReadmeItem>();
            String heading = "";
            for (String line : Files.readAllLines(page)) {
                if (line.startsWith("#")) {
                    heading = line;
                } else if (line.startsWith("* ")) {
                    items.add(new ReadmeItem(heading, line));
                }
            }
            return items;
        }
    }

    /** Without this requirement, a node of another release would run the bundle until its first use of a changed contract (ADR 89). */
    @Test
    void replaceableBundlesRequireTheirMinorRelease() throws IOException {
        var sourceTree = SourceTree.here();
        for (String module : sourceTree.modules().stream().filter(name -> name.matches("bundles/(?!lib-).*")).toList()) {
            try (var content = new JarFile(sourceTree.jar(module).orElseThrow().toFile())) {
                var headers = content.getManifest().getMainAttributes();
                String release = headers.getValue("Bundle-Version").replaceFirst("(\\d+\\.\\d+).*", "$1.0");
                assertTrue(headers.getValue("Require-Capability").contains("tenon.release;filter:=\"(version>=" + release + ")\""), module);
            }
        }
    }

    /** Maven cannot find out by itself what the image consists of. */
    @Test
    void imageContainsEveryBundle() throws IOException {
        var sourceTree = SourceTree.here();
        var image = new TreeSet<String>();
        try (Stream<Path> files = Files.walk(sourceTree.root().resolve("distribution/target/tenon/bundles"), 2)) {
            files.forEach(file -> image.add(file.getFileName().toString()));
        }
        var missing = new ArrayList<String>();
        for (String module : sourceTree.modules()) {
            if (!PLAIN_JARS.contains(module) && !sourceTree.jar(module).map(jar -> image.contains(jar.getFileName().toString())).orElse(false)) {
                missing.add(module);
            }
        }
        assertEquals(List.of(), missing, "distribution/pom.xml lacks dependencies on these");
    }

    @Test
    void shippedJarsContainNoTestClasses() throws IOException {
        Path server = SourceTree.here().root().resolve("distribution/target/tenon");
        List<Path> jars;
        try (Stream<Path> files = Files.walk(server)) {
            // The testkit and JUnit are there for "tenon bundle", and are on no class path of a node.
            jars = files.filter(file -> file.toString().endsWith(".jar")
                    && !server.relativize(file).toString().matches("lib/sdk/(maven/.*/)?(tenon-testkit|junit|opentest4j)-.*")).toList();
        }
        assertTrue(jars.stream().anyMatch(jar -> jar.getFileName().toString().startsWith("tenon-bench-")), "tenon-bench is not among " + jars);
        var found = new ArrayList<String>();
        for (Path jar : jars) {
            try (var content = new JarFile(jar.toFile())) {
                content.stream().map(entry -> entry.getName()).filter(TEST_CLASS.asMatchPredicate())
                        .forEach(name -> found.add(server.relativize(jar) + ": " + name));
            }
        }
        assertEquals("", String.join("\n", found), "if these classes are left from an earlier build, run mvn clean");
    }

    /** They share one class loader, in which the first jar with a package wins. */
    @Test
    void classPathJarsShareNoPackage() throws IOException {
        Path image = SourceTree.here().root().resolve("distribution/target/tenon");
        String shared = Files.readString(image.resolve("lib/shared-jars")) + ":";
        var owners = new TreeMap<String, String>();
        var complaints = new ArrayList<String>();
        try (Stream<Path> files = Files.walk(image)) {
            // The load generator has a class path of its own.
            for (Path jar : files.filter(file -> !file.startsWith(image.resolve("lib/bench")) && shared.contains("./" + file.getFileName() + ":")).toList()) {
                try (var content = new JarFile(jar.toFile())) {
                    for (String name : packages(content)) {
                        String before = owners.put(name, jar.getFileName().toString());
                        if (before != null && !name.startsWith("META-INF")) {
                            complaints.add(name + " is in " + before + " and " + jar.getFileName());
                        }
                    }
                }
            }
        }
        assertEquals("", String.join("\n", complaints));
        assertTrue(owners.size() > 100, "only " + owners.size() + " packages found");
    }

    private static Set<String> packages(JarFile jar) {
        var packages = new TreeSet<String>();
        jar.stream().map(entry -> entry.getName()).filter(name -> name.endsWith(".class") && name.indexOf('/') > 0)
                .forEach(name -> packages.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.')));
        return packages;
    }
}
