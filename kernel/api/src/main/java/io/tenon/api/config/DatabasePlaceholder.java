package io.tenon.api.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file that is at {@code member/snap/db} while the store has another format (docs/formats/data-directory.md). */
public final class DatabasePlaceholder {
    /** The content, in ASCII. Its length is part of the format. */
    public static final String TEXT = "tenon placeholder 1\nThis file has no data, and is no backup. The store of this member is in member/tenon.\n";

    private DatabasePlaceholder() {
    }

    /** Compares only the length: no database is that short, and closing one would release this process's lock on it. */
    public static boolean isAt(Path file) {
        try {
            return Files.isRegularFile(file) && Files.size(file) == TEXT.length();
        } catch (IOException removedMeanwhile) {
            return false;
        }
    }
}
