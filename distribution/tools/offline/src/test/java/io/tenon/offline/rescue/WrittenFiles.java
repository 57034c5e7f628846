package io.tenon.offline.rescue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Keeps a hard link to each file that appears in a folder, so that temporary files can be searched after their removal. */
final class WrittenFiles extends SimpleFileVisitor<Path> {
    private final Path links;
    /** The first name of each file, by its link. */
    private final Map<Path, Path> names = new HashMap<>();
    private final CompletableFuture<Boolean> stop = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    WrittenFiles(Path watched, Path links) throws IOException {
        this.links = Files.createTempDirectory(links, "links");
        Thread.ofPlatform().daemon().start(() -> {
            try {
                for (boolean isLast = false; !isLast;) {
                    isLast = stop.copy().completeOnTimeout(false, 2, TimeUnit.MILLISECONDS).join();
                    Files.walkFileTree(watched, this);
                }
                stopped.complete(null);
            } catch (IOException | RuntimeException failed) {
                stopped.completeExceptionally(failed);
            }
        });
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        Path link = links.resolve(attributes.fileKey().toString());
        try {
            if (attributes.isRegularFile() && !names.containsKey(link)) {
                names.put(Files.createLink(link, file), file);
            }
        } catch (NoSuchFileException removed) {
            // The next round finds a renamed file.
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException removed) {
        return FileVisitResult.CONTINUE;
    }

    /** Ends the watch, and names the files that contain a text. */
    List<String> containing(String text) throws IOException {
        stop.complete(true);
        stopped.join();
        List<String> found = new ArrayList<>();
        for (Map.Entry<Path, Path> file : names.entrySet()) {
            if (Files.readString(file.getKey(), StandardCharsets.ISO_8859_1).contains(text)) {
                found.add(file.getValue().toString());
            }
        }
        return found;
    }
}
