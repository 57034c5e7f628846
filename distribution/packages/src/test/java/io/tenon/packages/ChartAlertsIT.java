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

/** The alert rules of the chart and of the manual, as Prometheus evaluates them. The cases are in the folder {@code chart}. */
class ChartAlertsIT {
    private final Object rules = Manifests.at(Manifests.render(List.of("monitoring.alertRules=true", "monitoring.alertLabels.team=storage"))
            .one("PrometheusRule"), "spec");

    @Test
    void alertsFireAsTheCasesExpect(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("rules.yaml"), new Gson().toJson(rules));
        assertCasesPass(folder, "alert-tests.yaml");
    }

    @Test
    void alertsOfTheManualFireAsTheCasesExpect(@TempDir Path folder) throws IOException {
        for (String page : List.of("production", "backup")) {
            String manual = Files.readString(Path.of("../../docs/" + page + ".md"));
            int start = manual.indexOf("groups:\n");
            Files.writeString(folder.resolve(page + ".yaml"), manual.substring(start, manual.indexOf("```", start)));
        }
        assertCasesPass(folder, "manual-alert-tests.yaml");
    }

    @Test
    void metricOfABundleThatIsLeftOutIsNotExpected() {
        String without = Manifests.render(List.of("monitoring.alertRules=true", "extraBundles.names={-corruption}")).one("PrometheusRule").toString();
        assertTrue(without.contains("pod) tenon_rollout_differences") && !without.contains("pod) tenon_member_differs"), without);
    }

    private static void assertCasesPass(Path folder, String file) throws IOException {
        Packages.requirePrograms("promtool");
        Path cases = Files.copy(Path.of("src/test/resources/chart", file), folder.resolve("cases.yaml"));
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
