package io.tenon.chaos;

import io.tenon.harness.ServerKind;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** The programs that tests need. */
public final class RequiredPrograms {

    private RequiredPrograms() {
    }

    /** Skips the test where a program is missing. */
    public static void require(List<ServerKind> kinds) {
        for (ServerKind kind : kinds) {
            if (kind.program().isEmpty()) {
                Assumptions.abort(kind.remedy());
            }
        }
    }
}
