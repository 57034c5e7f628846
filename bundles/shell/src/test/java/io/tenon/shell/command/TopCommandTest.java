package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.call.LoadReports;
import io.tenon.api.call.LoadReports.Load;
import io.tenon.api.call.LoadReports.LoadReport;
import io.tenon.api.call.LoadReports.LoadRow;
import io.tenon.api.call.LoadReports.Measure;
import io.tenon.api.call.LoadReports.Query;
import io.tenon.api.call.LoadReports.Source;
import io.tenon.api.call.LoadReports.View;
import io.tenon.api.contract.Contracts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopCommandTest {
    private static final Load HEAVY = new Load(1_200, 3, 2_048, 5 << 20, 64_000_000, 1_500, 0, 0, 9_000);
    private static final Load REST = new Load(7, 0, 70, 700, 7_000, 0, 2, 90, 1_000);

    private final List<Query> queries = new ArrayList<>();
    private final ByteArrayOutputStream console = new ByteArrayOutputStream();
    private boolean deployed = true;
    private final LoadReports reports = query -> {
        queries.add(query);
        LoadRow row = new LoadRow(Optional.empty(), Optional.of("api\n"), Optional.empty(), Optional.of("/registry/minions/"), Optional.of("nodes"),
                Optional.of("list Range"), HEAVY);
        return new LoadReport(query.view(), query.measure(), query.source().orElse(Source.MEMBER), query.from(), query.to(), List.of(row), REST, HEAVY,
                List.of("A note."));
    };
    private final TopCommand command = new TopCommand(new Contracts() {
        @Override
        public <T> T slot(Class<T> contract) {
            return contract.cast(reports);
        }

        @Override
        public boolean isProvided(Class<?> contract) {
            return deployed;
        }

        @Override
        public boolean awaitProvider(Class<?> contract) {
            return deployed;
        }
    });

    private String run(String line) throws InterruptedException {
        List<String> words = line.isEmpty() ? List.of() : List.of(line.split(" "));
        return command.run(new CommandArguments(command.syntax(), words, new PrintStream(console, false, StandardCharsets.UTF_8)));
    }

    @Test
    void tableEndsWithTheRestAndTheNotes() throws InterruptedException {
        String text = run("");
        assertEquals("""
                calls       1,200 (120.0 a second)
                ordered by  work

                CLIENT      RESOURCE OR PREFIX  KIND        CALLS  REFUSED       IN      OUT     WORK     TIME   QUEUED  WATCH
                api\\x0a     nodes               list Range  1,200        3  2.0 KiB  5.0 MiB  9.00 ms     64 s  1.50 ms    0 B
                (the rest)  -                   -               7        0     70 B    700 B  1.00 ms  7.00 ms        0   90 B

                A note.""", text.substring(text.indexOf("\ncalls") + 1));
    }

    @Test
    void programsGetChangesOfTheLogAsNumbers() throws InterruptedException {
        String json = run("kinds --from log --json");
        assertEquals("""
                "rows":[{"kind":"list Range","changes":1200,"bytes":2048,"rest":false},{"kind":null,"changes":7,"bytes":70,"rest":true}],"notes":["A note."]}\
                """, json.substring(json.indexOf("\"rows\"")));
    }

    @Test
    void optionsBecomeTheQuery() throws InterruptedException {
        run("--since 10 minutes ago --until 4m clients --by watch --limit 2");
        Query query = queries.getFirst();
        assertEquals(new Query(View.CLIENTS, Measure.WATCH, Optional.empty(), query.from(), query.from().plus(Duration.ofMinutes(6)), 2), query);
        for (String bad : List.of("users", "--by size", "--since soon", "--limit 0", "--from etcd", "clients prefixes")) {
            assertThrows(CommandArguments.UsageException.class, () -> run(bad), bad);
        }
    }

    @Test
    void liveViewRedrawsUntilItIsInterrupted() {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> run("--live"));
        assertTrue(console.toString(StandardCharsets.UTF_8).startsWith("\033[H\033[2Jsource"));
    }

    @Test
    void nodeWithoutTheBundleTellsHowToGetIt() throws InterruptedException {
        deployed = false;
        assertTrue(run("").contains("--tenon-top"));
        assertEquals("{\"source\":null}", run("--json"));
    }
}
