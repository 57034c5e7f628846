package io.tenon.api.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The list of the jars that a start leaves out. The kernel writes it, and the launcher reads it too. A line is the SHA-256 of a jar and the reason. */
public final class FailedJarsFile {

    private FailedJarsFile() {
    }

    public static Path in(Path dataDirectory) {
        return dataDirectory.resolve("member/tenon/deploy-failed");
    }

    /** The reason by digest, in a map that the caller may change; empty if there is no file. */
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> failed = new TreeMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            String[] halves = line.split(" ", 2);
            failed.put(halves[0], halves.length > 1 ? halves[1] : "");
        }
        return failed;
    }
}
