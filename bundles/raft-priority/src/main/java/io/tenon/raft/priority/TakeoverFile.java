package io.tenon.raft.priority;

import io.tenon.api.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the number of {@link TakeoverBackoff} across restarts ({@code docs/formats/data-directory.md}). A failure only loses the backoff. Blocks. */
record TakeoverFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverFile.class);
    private static final int MAX_BYTES = 16;

    int read() {
        try (InputStream content = Files.newInputStream(path)) {
            return Integer.parseInt(new String(content.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip());
        } catch (NoSuchFileException none) {
            return 0;
        } catch (IOException | NumberFormatException failure) {
            LOG.warn("the number of recent takeovers of leadership cannot be read, and counts as 0 file={} error={}", path, failure.getClass().getName());
            return 0;
        }
    }

    void write(int takeovers) {
        try {
            if (takeovers == 0) {
                Files.deleteIfExists(path);
            } else {
                DurableFiles.replace(path, (takeovers + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException failure) {
            LOG.warn("the number of recent takeovers of leadership cannot be saved file={} error=\"{}\"", path, failure.toString());
        }
    }
}
