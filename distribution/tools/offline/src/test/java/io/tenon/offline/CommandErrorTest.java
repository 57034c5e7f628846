package io.tenon.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exit codes, and texts that scripts may parse, are those of etcdutl 3.5. */
class CommandErrorTest {
    private static final String HINT = " (see tenon util snapshot status --help)";

    @TempDir
    private Path folder;

    private static UtilResult failed(int exit, String text) {
        return new UtilResult(exit, "", "Error: " + text);
    }

    @Test
    void wrongArgumentsAreReported() {
        assertEquals(failed(128, "snapshot status requires exactly one argument" + HINT), UtilResult.of("snapshot", "status"));
        assertEquals(failed(128, "snapshot status requires exactly one argument" + HINT), UtilResult.of("snapshot", "status", "a", "b"));
        assertEquals(failed(1, "Unknown option: '--no'" + HINT), UtilResult.of("snapshot", "status", "a", "--no"));
        assertEquals(failed(1, "unknown command \"no\" for \"tenon util snapshot\" (see tenon util snapshot --help)"), UtilResult.of("snapshot", "no"));
        assertEquals(failed(4, "unsupported output format"), UtilResult.of("snapshot", "status", "a", "-w", "xml"));
    }

    @Test
    void unreadableFilesAreNamed() {
        assertEquals(failed(1, folder + "/a: no such file or directory"), UtilResult.of("snapshot", "status", folder + "/a"));
        assertEquals(failed(1, "open " + folder + ": is a directory"), UtilResult.of("snapshot", "status", folder));
        assertEquals(failed(1, folder + " is not a data directory: it has neither member/snap/db nor member/tenon/MANIFEST"),
                UtilResult.of("hashkv", folder));
    }
}
