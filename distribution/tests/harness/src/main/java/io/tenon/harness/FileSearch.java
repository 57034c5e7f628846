package io.tenon.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Searches the bytes of files, as a person with a copy of the disk would. It does not find a text that compression has changed. */
public final class FileSearch {

    private FileSearch() {
    }

    /** The files below a folder that contain each text, by their relative paths. A text that no file has is left out. A server may use the folder meanwhile. */
    public static Map<String, List<String>> find(Path folder, Collection<String> texts) throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try {
                    String content = attributes.isRegularFile() ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
                    texts.stream().filter(content::contains)
                            .forEach(text -> found.computeIfAbsent(text, _ -> new ArrayList<>()).add(folder.relativize(file).toString()));
                    return FileVisitResult.CONTINUE;
                } catch (IOException failure) {
                    return visitFileFailed(file, failure);
                }
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException && !file.equals(folder)) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return found;
    }
}
