package io.tenon.blackbox.update;

import io.tenon.harness.ServerKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Builds versions of the bundle {@code planted}, each with one ordinary mistake. */
final class PlantedJars {
    /** The name of the bundle, and of its engine. */
    static final String NAME = "planted";

    /** "Later" means from the 31st commit of a session on. A large value has more than 65,535 bytes. */
    enum EngineMistake {
        NONE, SAVES_NOTHING, IGNORES_DELETES, SIGNED_ORDER, SCAN_INCLUDES_END, VIEWS_NOT_ISOLATED, FLUSH_DOES_NOTHING, TRUNCATES_LARGE_VALUES, THROWS_LATER,
        HANGS_LATER, HANGS_AT_OPEN
    }

    private PlantedJars() {
    }

    /** Returns a new jar in this folder. */
    static Path engine(Path folder, EngineMistake mistake) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(ServerKind.image().resolve("lib/sdk"), "tenon-map-engine-*.jar")) {
            Path adapter = found.iterator().next();
            Path jar = write(folder, OutsideBundle.build(folder, List.of(adapter), "planted-engine"), Map.of("Planted-Mistake", mistake.name()));
            try (FileSystem content = FileSystems.newFileSystem(jar)) {
                Files.copy(adapter, content.getPath("map-engine.jar"));
            }
            return jar;
        }
    }

    /** Writes a jar into this folder, with added or replaced headers. */
    static Path write(Path folder, byte[] original, Map<String, String> headers) throws IOException {
        Path jar = Files.write(Files.createTempFile(folder, NAME, ".jar"), original);
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Manifest manifest = new Manifest();
            try (InputStream in = Files.newInputStream(content.getPath(JarFile.MANIFEST_NAME))) {
                manifest.read(in);
            }
            headers.forEach(manifest.getMainAttributes()::putValue);
            try (OutputStream out = Files.newOutputStream(content.getPath(JarFile.MANIFEST_NAME))) {
                manifest.write(out);
            }
        }
        return jar;
    }
}
