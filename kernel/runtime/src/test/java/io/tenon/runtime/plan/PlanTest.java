package io.tenon.runtime.plan;

import static io.tenon.api.deploy.ChoiceStatus.Scope.CLUSTER;
import static io.tenon.api.deploy.ChoiceStatus.Scope.KEPT;
import static io.tenon.api.deploy.ChoiceStatus.Scope.UNTIL_RESTART;
import static io.tenon.api.deploy.PlannedBundle.RunState.ABSENT;
import static io.tenon.api.deploy.PlannedBundle.RunState.RUNNING;
import static io.tenon.api.deploy.PlannedBundle.RunState.STOPPED;
import static io.tenon.runtime.plan.PlannedNode.jar;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of precedence, one example each. */
class PlanTest {
    private final PlannedNode node = new PlannedNode();

    private void keep(String name, RunState state) {
        node.choose(Choices.state(node.plan().bundles().get(name), state), KEPT);
    }

    private void assertPlanned(String name, RunState state, String warning) {
        Plan plan = node.settle();
        assertEquals(state, plan.state(name));
        assertEquals(warning, plan.warnings().getOrDefault(name, plan.choices().stream().filter(ranked -> ranked.counts() && ranked.choice().subject().equals(name))
                .map(RankedChoice::note).findFirst().orElse("")));
    }

    @Test
    void fixOfAStoppedBundleDoesNotStartIt() {
        node.write("fix.jar", jar("good", "api-v2", 4));
        node.update(jar("good", "limit", 4), KEPT);
        assertPlanned("api-v2", STOPPED, "");
        assertPlanned("limit", STOPPED, "");
    }

    @Test
    void keptChoiceOverridesAnEarlierFlag() {
        node.started.put("api-v2", "enable-v2");
        keep("api-v2", STOPPED);
        assertPlanned("api-v2", STOPPED, "the kept stop of api-v2 overrides --enable-v2");
    }

    @Test
    void laterFlagOverridesAKeptChoice() {
        keep("api-v2", RUNNING);
        node.words = List.of("-api-v2");
        assertPlanned("api-v2", STOPPED, "the kept start of api-v2 has no effect: --tenon-bundles=-api-v2 was set later");
    }

    @Test
    void protectionOfAFlagCannotBeTurnedOff() {
        node.started.put("limit", "protect");
        keep("limit", STOPPED);
        assertPlanned("limit", RUNNING, "the kept stop of limit has no effect: --protect asks for this protection");
        node.words = List.of("-limit");
        assertEquals(List.of("--tenon-bundles=-limit leaves out a bundle that --protect needs"), node.plan().errors());
    }

    @Test
    void groupBringsItsNeedsAndOpensNoApi() {
        node.profile = "minimal";
        node.words = List.of("@tools", "-option");
        assertEquals("needed by tool", node.plan().bundles().get("gogo").reason().text());
        assertPlanned("api-v2", ABSENT, "");
        assertPlanned("option", STOPPED, "");
    }

    @Test
    void engineOfTheDataCannotBeLeftOut() {
        node.words = List.of("-storage-*");
        assertPlanned("storage-mvstore", RUNNING, "storage-mvstore cannot be left out (--tenon-bundles=-storage-*): it is the engine of the data");
    }

    @Test
    void temporaryEngineStaysUntilASwap() {
        node.update(jar("good", "engine", 1), UNTIL_RESTART);
        node.settle();
        node.engine = "own";
        node.kill();
        assertPlanned("engine", RUNNING, "engine 1.0.0 has no lasting jar, and runs from a copy until a swap has moved the data to another engine");
        node.engine = "mvstore";
        assertPlanned("engine", ABSENT, "");
        assertEquals(Choices.NONE, node.stored);
    }

    @Test
    void upgradeEndsAKeptUpdate() {
        node.update(jar("good", "lease", 4), KEPT);
        node.release = "4";
        assertPlanned("lease", RUNNING, "the kept update to lease 4.0.0 is not used: the installation has 4.0.0 now; remove the choice with "
                + "'choices reset lease'");
        assertEquals("", node.plan().digest("lease"));
    }

    @Test
    void protectionOfAnotherReleaseRunsAsShipped() {
        node.profile = "minimal";
        node.write("old.jar", jar("old", "limit", 9));
        assertPlanned("limit", RUNNING,
                "limit 9.0.0 from old.jar does not fit: it was built for Tenon 0.4, and this is Tenon 0.5, which has its own limit");
        assertEquals("", node.plan().digest("limit"));
        assertEquals(List.of(), node.plan().obstacles());
    }

    @Test
    void keptJarOfAnotherReleaseIsNotUsed() {
        node.update(jar("old", "lease", 9), KEPT);
        assertEquals("", node.settle().digest("lease"));
    }

    @Test
    void jarOfAnotherReleaseHidesNoJarThatFits() {
        node.write("old.jar", jar("old", "lease", 9));
        node.write("fix.jar", jar("good", "lease", 4));
        assertEquals("good lease 4", node.settle().digest("lease"));
    }

    @Test
    void addedBundleOfAnEarlierReleaseRuns() {
        node.write("filter.jar", jar("old", "filter", 1));
        assertPlanned("filter", RUNNING, "");
    }

    @Test
    void protectionThatFailsAtAStartHoldsTheMember() {
        node.write("filter.jar", jar("broken", "filter", 1));
        assertEquals(List.of(new Lack("the protection filter", "clients", "it is broken; replace or remove filter.jar")), node.settle().obstacles());
        node.folder.clear();
        assertEquals(List.of(), node.settle().obstacles());
    }

    @Test
    void brokenFixOfAProtectionFallsBackToTheInstallation() {
        node.write("limit.jar", jar("good", "limit", 4));
        node.settle();
        node.kill();
        node.failed.put("good limit 4", "it does not fit");
        assertPlanned("limit", RUNNING, "");
        assertPlanned("limit", RUNNING, "");
    }

    @Test
    void additionalBundleWaitsUntilAFlagAsksForIt() {
        node.write("mail.jar", jar("good", "mail", 1));
        assertEquals("runs if --mail-server is set", node.plan().bundles().get("mail").reason().text());
        assertPlanned("mail", STOPPED, "");
        node.words = List.of("mail");
        assertPlanned("mail", RUNNING, "");
        node.words = List.of();
        node.started.put("mail", "mail-server");
        assertPlanned("mail", RUNNING, "");
    }

    @Test
    void removedFlagIsNoChange() {
        node.started.put("api-v2", "enable-v2");
        keep("api-v2", RUNNING);
        node.started.clear();
        assertPlanned("api-v2", RUNNING, "");
    }

    @Test
    void apiThatTheLastReleaseHasClosedStaysClosed() {
        node.started.put("api-v2", "enable-v2");
        node.stored = node.stored.with(Choices.state(node.plan().bundles().get("api-v2"), RUNNING));
        node.started.clear();
        assertPlanned("api-v2", STOPPED, "the kept start of api-v2 has no effect: --enable-v2 was removed later");
    }

    @Test
    void keptStateCountsOverTheClusters() {
        keep("option", STOPPED);
        node.choose(Choices.state(node.plan().bundles().get("option"), RUNNING), CLUSTER);
        assertPlanned("option", STOPPED, "");
    }

    @Test
    void keptStopCannotEndTheClustersProtection() {
        node.update(jar("good", "filter", 1), CLUSTER);
        keep("filter", STOPPED);
        node.choose(Choices.state(node.plan().bundles().get("filter"), RUNNING), CLUSTER);
        assertPlanned("filter", RUNNING, "the kept stop of filter has no effect: the cluster has chosen this protection");
        node.choose(Choices.state(node.plan().bundles().get("filter"), STOPPED), UNTIL_RESTART);
        assertEquals(Plan.Ground.SUSPENDED_PROTECTION, node.plan().bundles().get("filter").reason().ground());
    }

    @Test
    void onlyANewerJarHidesTheClustersFix() {
        node.write("tried.jar", jar("good", "lease", 4));
        node.update(jar("own", "lease", 5), KEPT);
        node.update(jar("fix", "lease", 5), CLUSTER);
        assertEquals("fix lease 5", node.settle().digest("lease"));
        node.write("next.jar", jar("good", "lease", 6));
        assertEquals("good lease 6", node.settle().digest("lease"));
        node.update(jar("good", "lease", 2), UNTIL_RESTART);
        assertEquals("good lease 2", node.settle().digest("lease"));
    }

    @Test
    void fixOfTheClusterThatFailsHoldsTheStart() {
        node.update(jar("broken", "lease", 4), CLUSTER);
        assertEquals(List.of("the cluster's fix of lease"), node.settle().obstacles().stream().map(Lack::missing).toList());
        node.release = "4";
        assertEquals(List.of(), node.settle().obstacles());
    }

    @Test
    void rejectedProtectionCountsOnlyIfAFlagAsksForIt() {
        node.settle();
        node.write("filter.jar", jar("broken", "filter", 1));
        node.settle();
        node.kill();
        assertEquals(List.of(), node.plan().obstacles());
        node.started.put("filter", "filter-rules");
        assertEquals(1, node.plan().obstacles().size());
    }

    @Test
    void copyOfALibraryOutlastsOneFailureOfItsUser() {
        node.write("user.jar", jar("good", "user", 1));
        node.write("library.jar", jar("good", "library", 1));
        node.settle();
        node.folder.remove("library.jar");
        node.failed.put("good user 1", "its port is in use");
        node.settle();
        node.kill();
        assertEquals(RUNNING, node.settle().state("library"));
    }

    @Test
    void removedFlagThatWasOffLeavesAKeptApiOpen() {
        node.given = List.of("enable-v2");
        keep("api-v2", RUNNING);
        assertPlanned("api-v2", RUNNING, "the kept start of api-v2 overrides --enable-v2=false");
        node.given = List.of();
        assertPlanned("api-v2", RUNNING, "");
    }
}
