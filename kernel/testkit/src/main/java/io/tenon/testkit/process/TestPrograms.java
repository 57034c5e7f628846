package io.tenon.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Programs that integration tests need and a machine may lack: {@code etcd}, {@code etcdctl}, {@code etcdutl} and {@code script}. {@code -Pfull} fetches them by
 * {@code distribution/tests/programs/fetch}; the path is never searched. The system property {@code tenon.test.programs} is for programs that run elsewhere
 * than in a module of {@code distribution}.
 */
public final class TestPrograms {
    private static final Path FOLDER = Optional.ofNullable(System.getProperty("tenon.test.programs")).map(Path::of)
            .orElseGet(() -> sourceRoot().resolve("target/etcd/usr/bin")).toAbsolutePath().normalize();

    private TestPrograms() {
    }

    /** Tests run in the folder of their module, at any depth below the root. Outside of the source tree, this is the working directory. */
    private static Path sourceRoot() {
        Path here = Path.of("").toAbsolutePath();
        return Stream.iterate(here, Objects::nonNull, Path::getParent).filter(folder -> Files.isDirectory(folder.resolve("distribution/tests/programs")))
                .findFirst().orElse(here);
    }

    /** The program, or empty if this machine cannot have it. */
    public static Optional<Path> find(String name) {
        return Optional.of(FOLDER.resolve(name)).filter(Files::isExecutable);
    }

    /** Why a program is missing; tests are skipped with this text, and {@code distribution/tests/programs/skipped} looks for its beginning. */
    public static String missing() {
        Path reason = FOLDER.resolve("../../missing").normalize();
        try {
            return "etcd and its tools are missing: " + (Files.exists(reason) ? Files.readString(reason).strip() : "run distribution/tests/programs/fetch");
        } catch (IOException unreadable) {
            return "etcd and its tools are missing, and the reason cannot be read: " + unreadable;
        }
    }
}
