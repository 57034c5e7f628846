package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart as a dependency, once or several times in a release. */
class ChartAliasesIT {
    /** The immutable selector of a StatefulSet. */
    private static final Map<String, String> SET_SELECTOR = Map.of("app.kubernetes.io/name", "tenon", "app.kubernetes.io/instance", "app");
    private static final Map<String, String> SELECTORS = Map.of("Service", "spec.selector", "PodDisruptionBudget", "spec.selector.matchLabels",
            "PodMonitor", "spec.selector.matchLabels", "NetworkPolicy", "spec.podSelector.matchLabels");

    @TempDir
    private Path folder;

    private static CommandResult template(Path chart, String values) {
        return Helm.run("template", "app", chart.toString(), "--set=" + values);
    }

    @Test
    void twoClustersSelectOnlyTheirOwnPods() throws IOException {
        Manifests release = Manifests.parse(template(ParentChart.write(folder.resolve("app"), "a", "b"),
                "b.fullnameOverride=b,a.networkPolicy.enabled=true,a.monitoring.podMonitor=true").ok());
        SELECTORS.forEach((kind, path) -> release.all(kind).forEach(object -> {
            Object set = release.named("StatefulSet", Manifests.at(object, "metadata.name").toString().replace("-members", ""));
            assertEquals(Manifests.at(set, "spec.template.metadata.labels"), Manifests.at(object, path), kind);
            assertEquals(Manifests.at(set, "metadata.name"), ((Map<?, ?>) Manifests.at(object, path)).get("tenon.io/cluster"), kind);
            assertEquals(SET_SELECTOR, Manifests.at(set, "spec.selector.matchLabels"));
        }));
        assertEquals(4, release.all("Service").size());
    }

    @Test
    void valuesOfThePreviousChartChangeNothing() {
        Path chart = Path.of(Manifests.CHART);
        assertEquals(template(chart, "replicaCount=3").ok(), template(chart, "replicaCount=3,selectByName=false,removePlaceholder=true").ok());
    }

    @Test
    void twoClustersWithOneNameAreRefused() throws IOException {
        CommandResult refused = template(ParentChart.write(folder.resolve("app"), "a", "b"), "a.replicaCount=1");
        assertTrue(refused.err().contains("both make a cluster named app-tenon"), refused.output());
    }

    @Test
    void clusterAtADeeperLevelSelectsByName() throws IOException {
        Path app = ParentChart.write(folder.resolve("app"), "a");
        ParentChart.write(app.resolve("charts/gateway"), "b");
        Manifests release = Manifests.parse(template(app, "gateway.b.fullnameOverride=b").ok());
        release.all("Service").forEach(service -> assertTrue(((Map<?, ?>) Manifests.at(service, "spec.selector")).containsKey("tenon.io/cluster")));
    }
}
