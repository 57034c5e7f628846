package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.harness.ServerKind;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a bundle as a third party would: outside of the checkout, with the JDK's tools, and against the jars of the server alone. */
final class OutsideBundle {
    private static final Path SOURCES = Path.of("src/test/resources/outside");
    private static final String MANIFEST = "META-INF/MANIFEST.MF";

    private OutsideBundle() {
    }

    /**
     * Returns the jar.
     *
     * @param layers folders of {@link #SOURCES} with sources and resources; a file of a later one replaces that of an earlier one
     */
    static byte[] build(Path temporary, String... layers) throws IOException {
        return build(temporary, List.of(), layers);
    }

    /** As {@link #build(Path, String...)}, for a bundle that also imports packages of these jars. */
    static byte[] build(Path temporary, List<Path> libraries, String... layers) throws IOException {
        Path project = Files.createTempDirectory(temporary, "bundle");
        Path content = project.resolve("content");
        for (String layer : layers) {
            for (Path file : files(SOURCES.resolve(layer), "")) {
                Path copy = content.resolve(SOURCES.resolve(layer).relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        List<String> javac = new ArrayList<>(List.of("-proc:none", "-d", content.toString(), "-cp", classPath(libraries)));
        files(content, ".java").forEach(source -> javac.add(source.toString()));
        run("javac", javac);
        Path manifest = Files.move(content.resolve(MANIFEST), project.resolve("manifest"));
        Path jar = project.resolve("bundle.jar");
        run("jar", List.of("--create", "--file", jar.toString(), "--manifest", manifest.toString(), "-C", content.toString(), "."));
        return Files.readAllBytes(jar);
    }

    private static String classPath(List<Path> more) throws IOException {
        try (Stream<Path> libraries = Files.list(ServerKind.image().resolve("bundles/1-libraries"));
             Stream<Path> framework = Files.list(ServerKind.image().resolve("lib"))) {
            return Stream.concat(Stream.concat(libraries, framework), more.stream()).map(Path::toString).filter(name -> name.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(ending)).toList();
        }
    }

    private static void run(String tool, List<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter printer = new PrintWriter(output, true);
        assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(printer, printer, arguments.toArray(String[]::new)), output::toString);
    }
}
