package io.tenon.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ReportTest {

    @Test
    void orderOfServersAlternates() {
        assertEquals(List.of("a", "b"), Rounds.order(List.of("a", "b"), 2));
        assertEquals(List.of("b", "a"), Rounds.order(List.of("a", "b"), 3));
    }

    @Test
    void eachOfThreeServersTakesEachPlace() {
        assertEquals(List.of("abc", "bca", "cab"), Stream.of(0, 1, 2).map(round -> String.join("", Rounds.order(List.of("a", "b", "c"), round))).toList());
    }

    @Test
    void commandsAcceptTheOptionsOfAllSections() {
        CommandLine bench = new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true);
        for (String line : ReportCommand.lines(5)) {
            assertEquals(line.split(" ", 2)[0], bench.parseArgs((line + (line.startsWith("benchmark") ? " --program p" : "") + " --server a=b").split(" ", -1)).subcommand().commandSpec().name());
        }
    }

    @Test
    void spreadFollowsTheMedianOfSeveralRounds() {
        assertEquals("2.0 (1.0 to 9.0)", Rounds.withSpread("%.1f", new double[] {9, 1, 2}));
        assertEquals("3.0", Rounds.withSpread("%.1f", new double[] {3}));
    }

    @Test
    void tenonIsNamedByItsOwnVersionAndCommit() {
        assertEquals("Tenon Version: 0.2.0, Git SHA: 1a2b",
                ReportCommand.versionIn(List.of("etcd Version: 3.5.33", "Tenon Version: 0.2.0", "Git SHA: 1a2b", "Java Version: 25")));
        assertEquals("etcd Version: 3.5.30", ReportCommand.versionIn(List.of("etcd Version: 3.5.30", "Git SHA: 3c4d")));
    }

    @Test
    void newSectionReplacesOnlyItsNamesake() {
        FiguresPage page = FiguresPage.parse("# Head\n\n## One\n\nold\n\n## Two\n\nkept\n");
        page.put("One", "new\n");
        page.put("Three", "added");
        assertEquals("# Head\n\n## One\n\nnew\n\n## Two\n\nkept\n\n## Three\n\nadded\n", page.text());
    }
}
