package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Decision;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import io.tenon.api.status.Problem;
import io.tenon.shell.text.Report;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiagCommandTest {
    private static final PlannedBundle TOP = planned("top", RunState.RUNNING, "profile full");
    private static final PlannedBundle AUDIT = planned("audit", RunState.ABSENT, "no flag asks for it");
    private static final List<PlannedBundle> PLAN = List.of(TOP, AUDIT);
    private static final Problem ALARM = new Problem(Problem.Kind.ALARM, "NOSPACE", "the store is full");

    private static PlannedBundle planned(String name, RunState state, String reason) {
        var decision = new Decision("1.0.0", PlannedBundle.JarSource.INSTALLATION, Path.of(name + ".jar"), state, reason);
        return new PlannedBundle(new BundleName(name, "io.tenon." + name, name), Map.of(), PlannedBundle.Importance.OPTIONAL, decision, decision);
    }

    @Test
    void nothingIsMissingOnlyWithoutAProblem() {
        assertEquals("nothing is missing", DiagCommand.report(List.of(), PLAN, Optional.empty()).text());
        Report alarmed = DiagCommand.report(List.of(ALARM), PLAN, Optional.empty());
        assertEquals("Warning: the store is full", alarmed.text());
        assertEquals("{\"missing\":[],\"warnings\":[\"the store is full\"],"
                + "\"problems\":[{\"kind\":\"alarm\",\"subject\":\"NOSPACE\",\"bundle\":null,\"text\":\"the store is full\"}]}", alarmed.json());
    }

    @Test
    void peopleReadShortNamesAndProgramsFullOnes() {
        Problem waiting = Problem.of(Problem.Kind.MISSING, new Lack("service Clock", "io.tenon.top.Recorder", null)).ofBundle("top");
        Report report = DiagCommand.report(List.of(waiting), PLAN, Optional.empty());
        assertTrue(report.text().endsWith("service Clock  top (Recorder)  -"), report.text());
        assertTrue(report.json().contains("\"whoWaits\":\"io.tenon.top.Recorder\",\"reason\":null,\"name\":\"top\""), report.json());
    }

    @Test
    void namedBundleShowsOnlyItsProblems() {
        List<Problem> problems = List.of(ALARM, new Problem(Problem.Kind.FAULT, "top/exception", "top has thrown").ofBundle("top"));
        assertEquals("Warning: top has thrown", DiagCommand.report(problems, PLAN, Optional.of(TOP.name())).text());
        assertEquals("top runs, and has no problem", DiagCommand.report(List.of(ALARM), PLAN, Optional.of(TOP.name())).text());
    }

    @Test
    void namedBundleSaysWhyItDoesNotRun() {
        String text = DiagCommand.report(List.of(ALARM), PLAN, Optional.of(AUDIT.name())).text();
        assertEquals("audit does not run: no flag asks for it", text);
    }
}
