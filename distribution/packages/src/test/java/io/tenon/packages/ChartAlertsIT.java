package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's alert rules, as Prometheus evaluates them. The cases are in {@code chart/alert-tests.yaml}. */
class ChartAlertsIT {
    private final Object rules = Manifests.at(Manifests.render(List.of("monitoring.alertRules=true", "monitoring.alertLabels.team=storage"))
            .one("PrometheusRule"), "spec");

    @Test
    void alertsFireAsTheCasesExpect(@TempDir Path folder) throws IOException {
        Packages.requirePrograms("promtool");
        Files.writeString(folder.resolve("rules.yaml"), new Gson().toJson(rules));
        Path cases = Files.copy(Path.of("src/test/resources/chart/alert-tests.yaml"), folder.resolve("cases.yaml"));
        CommandResult tested = CommandResult.of("promtool", "test", "rules", cases.toString());
        assertEquals(0, tested.exitCode(), tested.output());
    }

    @Test
    void eachAlertHasASummaryAndAdviceInTheManual() throws IOException {
        String manual = Files.readString(Path.of("../../docs/production.md"));
        for (Object rule : Manifests.list(Manifests.list(rules, "groups").getFirst(), "rules")) {
            assertTrue(Manifests.at(rule, "annotations.summary").toString().endsWith("."), rule::toString);
            assertTrue(manual.contains("`" + Manifests.at(rule, "alert") + "`"), rule::toString);
        }
    }
}
