package io.tenon.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** A table of {@code engines}. Rows are printed as they are known; a server that fails has a row with the figures so far, and a line with the reason. */
final class EngineTable {
    static final List<String> COLUMNS = List.of("fill /s", "CPU us", "MiB filled", "disk MiB", "of it log", "restart ms", "CPU ms", "MiB restarted",
            "range /s", "p99 ms", "CPU us", "put /s", "p99 ms", "CPU us");

    private final PrintStream out;
    private final List<String> failures = new ArrayList<>();

    EngineTable(PrintStream out, int keys) {
        this.out = out;
        out.printf("| %,d keys | %s |%n", keys, String.join(" | ", COLUMNS));
        out.println("|---|" + "---:|".repeat(COLUMNS.size()));
    }

    /** Takes the figures of a server, column by column. */
    static final class Figures {
        private final List<String> cells = new ArrayList<>();

        void add(String format, double figure) {
            cells.add(String.format(format, figure));
        }
    }

    /** Finds the figures of a server. */
    interface Measurement {
        void into(Figures figures) throws Exception;
    }

    /** Measures a server and prints its row, whatever happens to the server. */
    void row(ServerUnderTest server, Measurement measurement) throws IOException, InterruptedException {
        Figures figures = new Figures();
        try {
            measurement.into(figures);
        } catch (InterruptedException end) {
            throw end;
        } catch (Exception failure) {
            String reason = server.end().orElse("it still runs");
            String said = String.format("%s failed before \"%s\" was known: %s (%s)", server.name(), COLUMNS.get(figures.cells.size()),
                    String.valueOf(failure.getMessage()).lines().findFirst().orElse(""), reason);
            System.err.println(said);
            failures.add(said);
            figures.cells.add("failed");
        }
        while (figures.cells.size() < COLUMNS.size()) {
            figures.cells.add("-");
        }
        out.printf("| %s | %s |%n", server.name(), String.join(" | ", figures.cells));
    }

    /** Called after the last row. */
    void end() {
        out.println();
        failures.forEach(failure -> out.println(failure + "\n"));
    }
}
