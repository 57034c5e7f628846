package io.tenon.tidy;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The source tree this module stands in. Maven runs its tests in {@code distribution/tests/tidy}. */
record SourceTree(Path root) {

    static SourceTree here() throws IOException {
        return new SourceTree(Path.of("../../..").toRealPath());
    }

    /** Folders of {@code kernel} and {@code bundles} that have a pom, as paths from the root, in order. */
    List<String> modules() throws IOException {
        var modules = new ArrayList<String>();
        for (String parent : List.of("kernel", "bundles")) {
            try (Stream<Path> folders = Files.list(root.resolve(parent))) {
                folders.filter(folder -> Files.isRegularFile(folder.resolve("pom.xml")))
                        .map(folder -> parent + "/" + folder.getFileName()).sorted().forEach(modules::add);
            }
        }
        return modules;
    }

    /** The jar a module has built, if it has. */
    Optional<Path> jar(String module) throws IOException {
        Path target = root.resolve(module).resolve("target");
        if (!Files.isDirectory(target)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(target)) {
            return files.filter(file -> file.getFileName().toString().matches("tenon-.*-[0-9.]+\\.jar")).findFirst();
        }
    }

    /** All Java files except generated ones, which are in a {@code target} folder. */
    List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                String name = folder.getFileName().toString();
                return name.equals("target") || name.startsWith(".") ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        sources.sort(null);
        return sources;
    }

    /** The pages for people: those in the root and all below {@code docs}. */
    List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
            return Stream.concat(Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md").map(root::resolve),
                    files.filter(file -> file.toString().endsWith(".md"))).sorted().toList();
        }
    }
}
