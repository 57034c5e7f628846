package io.tenon.runtime.member.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.spi.node.StartCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which checks the node waits for before it serves, and for how long. */
class StartChecksTest {
    private static final String COMPARE = "experimental-initial-corrupt-check";
    private static final String GUARD = "guard";

    private final List<HandCheck> present = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private boolean hasGate = true;
    private boolean startsBundles;
    private boolean replacesBundle;

    @BeforeEach
    void declareGuard() {
        DeclaredFlags.replace(List.of(BundleFlags.parse(GUARD, "holds-start = true\n[guard-file]\nstarts = true\nhelp = a file")));
    }

    @AfterEach
    void forgetGuard() {
        DeclaredFlags.replace(List.of());
    }

    private StartChecks checks(Map<String, String> flags) {
        return new StartChecks(Flags.parse(flags), () -> present.stream().collect(Collectors.toMap(check -> check, check -> check.bundle)),
                new StartChecks.Progress(() -> hasGate, () -> startsBundles, () -> replacesBundle), failures::add);
    }

    private HandCheck passedCheckOf(String bundle) {
        HandCheck check = new HandCheck();
        check.bundle = bundle;
        check.passed = true;
        present.add(check);
        return check;
    }

    @Test
    void flagThatIsUnsetDuringTheStartNoLongerHoldsIt() {
        NodeConfig start = Flags.parse(Map.of("guard-file", "a"));
        Map<String, String> flags = new HashMap<>(start.flags());
        NodeConfig live = new NodeConfig(start.name(), start.dataDirectory(), start.walDirectory(), start.urls(), start.bootstrap(), start.timing(),
                start.limits(), start.storage(), start.compaction(), start.leases(), start.watches(), start.compat(), flags);
        StartChecks checks = new StartChecks(live, Map::of, new StartChecks.Progress(() -> true, () -> false, () -> false), failures::add);
        assertFalse(checks.passed(0));
        flags.put("guard-file", "");
        assertTrue(checks.passed(1));
    }

    @Test
    void restoredChoicesNeedTheBundleRollout(@TempDir Path data) throws IOException {
        Path restored = ChoiceFiles.restored(data.resolve("member"));
        Files.createFile(Files.createDirectories(restored.getParent()).resolve(restored.getFileName()));
        StartChecks checks = checks(Map.of("data-dir", data.toString()));
        assertFalse(checks.passed(0) || checks.passed(StartChecks.PROVIDER_AWAITED_NANOS));
        assertTrue(failures.getFirst().endsWith("delete " + restored), failures::toString);
        passedCheckOf("rollout");
        assertTrue(checks.passed(StartChecks.PROVIDER_AWAITED_NANOS));
    }

    @Test
    void checkIsAwaitedOnlyWhileItsBundleIsReplaced() {
        StartChecks checks = checks(Map.of());
        passedCheckOf("other").passed = false;
        assertFalse(checks.passed(0));
        replacesBundle = true;
        present.clear();
        assertFalse(checks.passed(1));
        assertFalse(checks.passed(2));
        replacesBundle = false;
        startsBundles = true;
        assertTrue(checks.passed(3), "the start of another bundle does not bring the check back");
    }

    @Test
    void firstLookWaitsForTheEndOfAReplacement() {
        StartChecks checks = checks(Map.of());
        replacesBundle = true;
        assertFalse(checks.passed(0), "the check comes back");
        replacesBundle = false;
        assertTrue(checks.passed(1));
    }

    @Test
    void missingCheckIsNotAwaitedWithoutFlag() {
        StartChecks checks = checks(Map.of());
        assertTrue(checks.passed(0));
    }

    @Test
    void laterDeclarationCannotDropTheHoldForAPassword() {
        BundleFlags shipped = BundleFlags.parse(GUARD, "holds-start = true\n[guard-file]\nstarts = true\nenables-auth = true\nhelp = a file");
        for (String deployed : List.of("", "[guard-file]\nhelp = a file")) {
            DeclaredFlags.replace(List.of(shipped, BundleFlags.parse(GUARD, deployed)));
            assertFalse(checks(Map.of("guard-file", "/a")).passed(0), deployed);
        }
    }

    @Test
    void allChecksStartAndMustPass() {
        StartChecks checks = checks(Map.of());
        HandCheck first = new HandCheck();
        HandCheck second = new HandCheck();
        present.addAll(List.of(first, second));
        assertFalse(checks.passed(0));
        assertEquals(1, second.asked, "begun beside the first");
        first.passed = true;
        assertFalse(checks.passed(1));
        second.passed = true;
        assertTrue(checks.passed(2));
    }

    @Test
    void withdrawnCheckIsNotAwaited() {
        StartChecks checks = checks(Map.of());
        present.add(new HandCheck());
        assertFalse(checks.passed(0));
        present.clear();
        assertTrue(checks.passed(1));
    }

    @Test
    void nodeStopsIfRequiredCheckStaysMissing() {
        StartChecks checks = checks(Map.of(COMPARE, "true"));
        assertFalse(checks.passed(7));
        HandCheck check = new HandCheck();
        check.passed = true;
        present.add(check);
        assertTrue(checks.passed(8), "it came late");
        present.clear();
        assertFalse(checks.passed(9));
        assertFalse(checks.passed(8 + StartChecks.PROVIDER_AWAITED_NANOS));
        assertEquals(List.of(), failures);
        assertFalse(checks.passed(9 + StartChecks.PROVIDER_AWAITED_NANOS));
        assertEquals(1, failures.size());
    }

    @Test
    void checkOfAnotherBundleDoesNotReleaseHeldStart() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        passedCheckOf("other");
        assertFalse(checks.passed(0));
        assertFalse(checks.passed(StartChecks.PROVIDER_AWAITED_NANOS));
        assertEquals(List.of("--guard-file requires the start check of the bundle guard, which does not run"), failures);
    }

    @Test
    void timeDoesNotCountWhileBundlesStart() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        startsBundles = true;
        assertFalse(checks.passed(0));
        assertFalse(checks.passed(2 * StartChecks.PROVIDER_AWAITED_NANOS));
        startsBundles = false;
        assertFalse(checks.passed(3 * StartChecks.PROVIDER_AWAITED_NANOS - 1));
        assertEquals(List.of(), failures);
        assertFalse(checks.passed(3 * StartChecks.PROVIDER_AWAITED_NANOS));
        assertEquals(1, failures.size());
    }

    @Test
    void noCheckIsAskedWhileAuthIsReplaced() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        HandCheck guard = passedCheckOf(GUARD);
        hasGate = false;
        assertFalse(checks.passed(0));
        assertFalse(checks(Map.of()).passed(0), "--tenon-require-auth is judged next");
        assertEquals(0, guard.asked);
        hasGate = true;
        assertTrue(checks.passed(1));
    }

    @Test
    void startStaysHeldIfItsBundleIsUninstalled() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        passedCheckOf(GUARD).passed = false;
        assertFalse(checks.passed(0));
        present.clear();
        forgetGuard();
        assertFalse(checks.passed(1));
        passedCheckOf(GUARD);
        assertTrue(checks.passed(2), "its replacement has passed");
    }

    @Test
    void holdingCheckIsAskedAfterTheOthersHavePassed() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        HandCheck guard = passedCheckOf(GUARD);
        HandCheck other = passedCheckOf("other");
        other.passed = false;
        assertFalse(checks.passed(0));
        assertEquals(0, guard.asked);
        other.passed = true;
        assertTrue(checks.passed(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a"})
    void holdingCheckDoesNotCountAsCorruptionCheck(String file) {
        passedCheckOf(GUARD);
        assertFalse(checks(Map.of("guard-file", file, COMPARE, "true")).passed(0));
    }

    @Test
    void restartIsRefusedByACheckOrByItsAbsence() {
        StartChecks checks = checks(Map.of("guard-file", "a"));
        assertTrue(checks.restartRefusal().orElseThrow().contains("does not run"));
        HandCheck guard = passedCheckOf(GUARD);
        assertEquals(Optional.empty(), checks.restartRefusal());
        guard.refusal = Optional.of("the file is gone");
        assertEquals(guard.refusal, checks.restartRefusal());
    }

    private static final class HandCheck implements StartCheck {
        private String bundle = "other";
        private Optional<String> refusal = Optional.empty();
        private boolean passed;
        private int asked;

        @Override
        public boolean passed() {
            asked++;
            return passed;
        }

        @Override
        public Optional<String> restartRefusal() {
            return refusal;
        }
    }
}
