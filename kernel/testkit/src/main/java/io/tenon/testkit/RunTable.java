package io.tenon.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** The newest run of each command of a test tool, as a table in a Markdown page. A run replaces the row of the same command. */
public final class RunTable {
    private static final String HEAD = """
            # Newest runs of the test tools

            Written by `simulate --record PAGE` and `chaos --record PAGE`; see `docs/internals/track-record.md`.

            | command | date | extent | errors |
            |---|---|---|---:|
            """;

    private RunTable() {
    }

    /**
     * @param page is created if it does not exist
     * @param command as somebody would type it to repeat the run
     * @param extent what was covered
     */
    public static void record(Path page, String command, String extent, long errors) throws IOException {
        String key = "| `" + command + "` |";
        String row = "%s %s | %s | %s |".formatted(key, LocalDate.now(ZoneOffset.UTC), extent, errors == 0 ? "none" : Long.toString(errors));
        List<String> lines = new ArrayList<>(Files.exists(page) ? Files.readAllLines(page) : HEAD.lines().toList());
        int old = -1;
        for (int at = 0; at < lines.size(); at++) {
            if (lines.get(at).startsWith(key)) {
                old = at;
            }
        }
        if (old >= 0) {
            lines.set(old, row);
        } else {
            lines.add(row);
        }
        Files.write(page, lines);
    }
}
