package io.tenon.corruption;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the findings of {@link DifferenceGuard} across restarts and updates, each as an empty file ({@code docs/formats/data-directory.md}). Thread-safe. */
final class FindingFiles {
    private static final Logger LOG = LoggerFactory.getLogger(FindingFiles.class);

    private final Path folder;
    private final Executor writer;
    private final AtomicReference<Set<Finding>> wanted = new AtomicReference<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /** The names are those of the files. */
    enum Finding { UNCONFIRMED, DIFFERS }

    /** @param writer may block */
    FindingFiles(Path dataDirectory, Executor writer) {
        folder = dataDirectory.resolve("member").resolve("tenon");
        this.writer = writer;
        wanted.set(Stream.of(Finding.values()).filter(finding -> Files.exists(file(finding))).collect(Collectors.toSet()));
    }

    private Path file(Finding finding) {
        return folder.resolve(finding.name());
    }

    boolean has(Finding finding) {
        return wanted.get().contains(finding);
    }

    /** Returns at once, so a crash before the files are written loses the finding. A write that has failed is tried again. */
    void set(Set<Finding> findings) {
        if (!wanted.getAndSet(findings).equals(findings) || hasFailed.getAndSet(false)) {
            try {
                writer.execute(this::write);
            } catch (RejectedExecutionException stopped) {
                // No loop runs any more that this thread could delay.
                write();
            }
        }
    }

    /** Blocks until the files show the findings. */
    synchronized void write() {
        for (Finding finding : Finding.values()) {
            try {
                if (!has(finding)) {
                    Files.deleteIfExists(file(finding));
                } else if (!Files.exists(file(finding))) {
                    DurableFiles.replace(file(finding), new byte[0]);
                }
            } catch (IOException failure) {
                hasFailed.set(true);
                LOG.warn("a restart may forget whether this member's data differ file={} reason=\"{}\"", file(finding), failure.toString());
            }
        }
    }
}
