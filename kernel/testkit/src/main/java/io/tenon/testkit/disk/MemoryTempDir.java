package io.tenon.testkit.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * A factory for {@code @TempDir} that uses tmpfs, where a sync costs nothing. It suits tests that open thousands of stores and simulate crashes or damage
 * themselves. Without a large tmpfs, as in most containers, the directory is an ordinary temporary one.
 */
public final class MemoryTempDir implements TempDirFactory {
    private static final Path TMPFS = Path.of("/dev/shm");
    private static final long MIN_FREE_BYTES = 2L << 30;
    private static final String PREFIX = "junit-";

    /** JUnit calls this. */
    public MemoryTempDir() {
    }

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
        boolean hasTmpfs = Files.isWritable(TMPFS) && TMPFS.toFile().getUsableSpace() >= MIN_FREE_BYTES;
        return hasTmpfs ? Files.createTempDirectory(TMPFS, PREFIX) : Files.createTempDirectory(PREFIX);
    }
}
