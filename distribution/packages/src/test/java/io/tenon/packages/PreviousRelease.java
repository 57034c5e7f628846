package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/**
 * The packages of the release before this one. They are built once from the project's history, which a shallow clone lacks. The system property
 * {@code tenon.previous.checkout} names a checkout of that release to use instead, in which {@code mvn -Dcontainer -Detcdctl=FILE package} has run.
 */
final class PreviousRelease {
    static final String VERSION = "0.4.0";

    private static final String COMMIT = "863b0cd7";

    private PreviousRelease() {
    }

    static Path archive() throws IOException {
        return packages().resolve("target", Packages.ofArchive(".tar.gz").getFileName().toString().replace(Packages.VERSION, VERSION));
    }

    static Path image() throws IOException {
        return packages().resolve("target/tenon-" + VERSION + "-oci.tar");
    }

    static Path chart() throws IOException {
        return packages().resolve("helm");
    }

    private static Path packages() throws IOException {
        assertNotEquals(VERSION, Packages.VERSION, "the tests tell the releases apart by their versions: run distribution/release/release set-version");
        String given = System.getProperty("tenon.previous.checkout", "");
        return (given.isEmpty() ? build() : Path.of(given).toAbsolutePath()).resolve("distribution/packages");
    }

    /** The first test that needs the release builds it; tests in other processes wait for that. */
    private static synchronized Path build() throws IOException {
        Packages.requirePrograms("git", "mvn", "umoci", "busybox");
        Path checkout = Packages.TARGET.resolve("release-" + VERSION);
        Path stamp = checkout.resolve("built");
        try (FileChannel lock = FileChannel.open(Packages.TARGET.resolve("previous-release.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(stamp)) {
                CommandResult.of(List.of("sh", "-ec", """
                        rm -rf "$0"
                        git clone --quiet --no-checkout ../.. "$0"
                        cd "$0"
                        git checkout --quiet "$1"
                        mvn --batch-mode --quiet -Dserver -Dcontainer -Daot=none "-Detcdctl=$2" "-Dmaven.repo.local=$3" package
                        """, checkout.toString(), COMMIT, Packages.etcdProgram("etcdctl").toString(), System.getProperty("tenon.repository")),
                        Map.of("JAVA_HOME", System.getProperty("java.home")), "").ok();
                Files.createFile(stamp);
            }
        }
        return checkout;
    }
}
