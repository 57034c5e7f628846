package io.tenon.cli.compat;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.bolt.BoltFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** A directory on which etcd has run keeps its store in {@code member/snap/db}, because jobs around that etcd may copy the file as their backup (ADR 83). */
public final class TakeoverEngine {
    /** A restore leaves this term in the database, and the first election raises it. */
    private static final byte[] RESTORED_TERM = ByteBuffer.allocate(Long.BYTES).putLong(1).array();

    private TakeoverEngine() {
    }

    /** Adds the engine {@code bolt} for such a directory, unless the flags name an engine. */
    public static void complete(Map<String, String> flags, Path dataDirectory) {
        Path database = dataDirectory.resolve("member/snap/db");
        if (Files.notExists(dataDirectory.resolve("member/tenon/MANIFEST")) && Files.isRegularFile(database) && !DatabasePlaceholder.isAt(database)
                && !isRestored(database)) {
            flags.putIfAbsent("tenon-storage-engine", "bolt");
        }
    }

    private static boolean isRestored(Path file) {
        try (BoltFile database = BoltFile.open(file)) {
            return database.value("meta".getBytes(StandardCharsets.US_ASCII), "term".getBytes(StandardCharsets.US_ASCII))
                    .filter(term -> Arrays.equals(term, RESTORED_TERM)).isPresent();
        } catch (IOException reportedByTheImport) {
            return false;
        }
    }
}
