package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.runtime.plan.Choices;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeFlagsTest {
    private static final String FIRST = "[mail-server]\nhelp = x\nstarts = true\n";
    private static final String SECOND = FIRST + "[mail-port]\ntype = count\ndefault = 25\nhelp = x\n";

    private final Map<String, String> late = new HashMap<>();
    private final NodeFlags flags = new NodeFlags(name -> Optional.ofNullable(Map.of("tenon.flags.shipped", "", "tenon.flag.mail-server", "a",
            "tenon.flags.deployed", DeclaredFlags.format(List.of(BundleFlags.parse("mail", FIRST)))).get(name)), _ -> late);
    private final NodeConfig config = flags.config();

    NodeFlagsTest() throws IOException {
    }

    @AfterEach
    void forget() {
        DeclaredFlags.replace(List.of());
    }

    private NodeFlags.State declare(String text) {
        return flags.declare(Optional.of(BundleFlags.parse("mail", text)));
    }

    @Test
    void updateAddsAFlagAndKeepsTheOthers() {
        late.put("mail-server", "edited");
        declare(SECOND);
        assertEquals(25, config.number("mail-port"));
        assertEquals("a", config.text("mail-server"));
        assertEquals(config.flags(), Flags.parse(config.flags()).flags());
    }

    @Test
    void addedFlagTakesAGivenValue() {
        late.put("mail-port", "587");
        declare(SECOND);
        assertEquals(587, config.number("mail-port"));
    }

    @Test
    void rollbackRemovesTheAddedFlag() {
        flags.restore(declare(SECOND));
        assertFalse(config.flags().containsKey("mail-port") || Flags.names().contains("mail-port"));
    }

    @Test
    void typeThatRejectsTheValueRefusesTheUpdate() {
        assertThrows(IllegalArgumentException.class, () -> declare("[mail-server]\ntype = count\nhelp = x"));
        assertEquals("a", Flags.parse(config.flags()).text("mail-server"));
    }

    @Test
    void bundleThatComesBackHasItsValueAgain() {
        flags.withdraw("mail");
        assertFalse(Flags.parse(config.flags()).flags().containsKey("mail-server"));
        declare(FIRST);
        assertEquals("a", config.text("mail-server"));
    }

    private String keep(String flag, String value, String base) {
        flags.use(Choices.NONE.with(new Choices.Choice(Choices.Kind.SETTING, flag, value, Map.of(Choices.Fact.BASE, base))), Choices.NONE);
        return flags.choices().getFirst().note();
    }

    @Test
    void keptValueOverridesAnUnchangedFlagUntilItsReset() {
        assertEquals("the kept value of --mail-server overrides --mail-server=a", keep("mail-server", "b", "a"));
        assertEquals("b", config.text("mail-server"));
        flags.use(Choices.NONE, Choices.NONE);
        assertEquals("a", config.text("mail-server"));
    }

    @Test
    void changedFlagOverridesAKeptValue() {
        assertEquals("the kept value of --mail-server has no effect: the flags were changed later, to 'a'", keep("mail-server", "b", ""));
        assertEquals("a", config.text("mail-server"));
    }

    private static Choices.Choice chosen(Scope scope, String value, String base) {
        return new Choices.Choice(Choices.Kind.SETTING, "mail-server", value, Map.of(Choices.Fact.BASE, base)).by(scope, "alice");
    }

    @Test
    void flagThatAgreesWithAKeptValueUncoversNoOtherChoice() {
        flags.use(Choices.NONE.with(chosen(Scope.CLUSTER, "b", "a")).with(chosen(Scope.KEPT, "a", "(not set)")), Choices.NONE);
        assertEquals("a", config.text("mail-server"));
    }

    @Test
    void overriddenExceptionLeavesTheClustersProtection() {
        declare(FIRST + "protects = true\n");
        flags.use(Choices.NONE.with(chosen(Scope.CLUSTER, "b", "a")).with(chosen(Scope.EXCEPTION, "c", "(not set)")).with(chosen(Scope.KEPT, "d", "a")),
                Choices.NONE);
        assertEquals("b", config.text("mail-server"));
    }

    @Test
    void invalidKeptValueIsReportedAndNotUsed() {
        declare(SECOND);
        assertTrue(keep("mail-port", "many", "25").contains("has no effect"));
        assertEquals(25, config.number("mail-port"));
    }

    @Test
    void keptRetentionEndsWhenItsUnitChanges() throws IOException {
        String flag = "auto-compaction-retention";
        NodeFlags later = new NodeFlags(name -> Optional.ofNullable(Map.of("tenon.flag.auto-compaction-mode", "revision").get(name)), _ -> late);
        Choices kept = Choices.NONE.with(new Choices.Choice(Choices.Kind.SETTING, flag, "1", Map.of(Choices.Fact.BASE, flags.chosen().base(flag))));
        assertEquals(Map.of(), later.chosen().with(kept).used());
    }

    @Test
    void flagThatIsLaterSetToItsDefaultOverridesAKeptValue() throws IOException {
        Choices kept = Choices.NONE.with(new Choices.Choice(Choices.Kind.SETTING, "log-level", "warn",
                Map.of(Choices.Fact.BASE, flags.chosen().base("log-level"))));
        assertEquals(Map.of("log-level", "warn"), flags.chosen().with(kept).used());
        NodeFlags later = new NodeFlags(name -> Optional.of("log-level").filter(_ -> name.equals("tenon.flags.given")), _ -> late);
        later.use(kept, Choices.NONE);
        assertEquals(Standing.FLAG_CHANGED, later.choices().getFirst().standing());
        assertEquals("info", later.config().text("log-level"));
    }

    @Test
    void addedFlagThatIsSetToItsDefaultCountsAsSet() {
        late.put("mail-port", "25");
        declare(SECOND);
        assertEquals("25", flags.chosen().base("mail-port"));
    }
}
