package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.LiveFlag;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.ChoiceStatus.Kind;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.spi.node.FlagCheck;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;

/** Changes of flags, with bundles of a third party in a real framework. */
class FlagChangerTest extends BundleUpdaterFixture {
    private static final String MAIL = "check = " + PickyCheck.class.getName() + "\n[mail-server]\nhelp = x\ndefault = a\n";
    private static final String GUARD = "holds-start = true\n[guard-prefix]\nhelp = x\nstarts = true\nprotects = true\n";
    /** The member's configuration turns it off. */
    private static final String SWITCH = "switch = set-off\n[set-off]\ntype = boolean\ndefault = true\nhelp = x\n";
    private static final Origin KEPT = new Origin(Scope.KEPT, "alice");
    private static final Origin UNTIL_RESTART = Origin.TEMPORARY;
    private static final String MODE = "auto-compaction-mode";
    private static final String RETENTION = "auto-compaction-retention";

    /** One line for each start of a bundle, with the value that it has read. */
    private final List<String> starts = new CopyOnWriteArrayList<>();
    private NodeConfig config;
    private DeploymentService choices;

    /** Reports its start to the test, which may let it fail. */
    public static final class Reporting implements BundleActivator {
        @Override
        @SuppressWarnings("unchecked") // The test registers it.
        public void start(BundleContext bundles) {
            bundles.getService(bundles.getServiceReference(Consumer.class)).accept(bundles.getBundle().getSymbolicName());
        }

        @Override
        public void stop(BundleContext bundles) {
            // It holds nothing.
        }
    }

    /** Refuses one value. */
    public static final class PickyCheck implements FlagCheck {
        @Override
        public void check(NodeConfig config) {
            if (config.text("mail-server").equals("refused")) {
                throw BadFlagException.refused("--mail-server is no host");
            } else if (config.text("mail-server").equals("secure") && config.text("mail-login").isEmpty()) {
                throw BadFlagException.refused("--mail-server needs --mail-login");
            }
        }

        @Override
        public void checkChange(NodeConfig config) {
            check(config);
            if (config.text("mail-server").equals("down")) {
                throw BadFlagException.refused("--mail-server does not answer");
            }
        }
    }

    private NodeFlags flagsOfAStart() throws IOException {
        Map<String, String> given = Map.of("tenon.flags.shipped", "", "tenon.flag.data-dir", temp.toString(), "tenon.flag." + RETENTION, "1",
                "tenon.flag.set-off", "false");
        return new NodeFlags(name -> Optional.ofNullable(given.get(name)), _ -> Map.of());
    }

    @BeforeEach
    void startService() throws IOException {
        Files.createDirectories(temp.resolve("member/tenon"));
        NodeFlags flags = flagsOfAStart();
        config = flags.config();
        Consumer<String> onStart = bundle -> {
            String value = config.flags().getOrDefault("mail-server", "");
            starts.add(bundle + " " + value);
            if (value.equals("fails-" + bundle)) {
                throw new IllegalStateException("no such host");
            }
        };
        bundles.registerService(Consumer.class, onStart, null);
        choices = new DeploymentService(bundles, node, trialVersions, flags);
    }

    @AfterEach
    void stopService() {
        choices.close();
    }

    private void add(String name, String version, String declaration) throws IOException {
        done(choices.update(name, jar(name, TestJars.headers(name, version, Reporting.class), declaration)));
        starts.clear();
    }

    /** The bundle runs only while this flag is true. */
    private void addStartingWith(String name, String flag, String declaration) throws IOException {
        Map<String, String> headers = TestJars.headers(name, "1.0.0", Reporting.class);
        headers.put(BundleManifest.STARTS_WITH, flag);
        done(choices.update(name, jar(name, headers, declaration + "[" + flag + "]\ntype = boolean\nhelp = x\n")));
    }

    private Path jar(String name, Map<String, String> headers, String declaration) throws IOException {
        headers.put(Constants.IMPORT_PACKAGE, "org.osgi.framework," + CHECK_PACKAGES);
        Path jar = temp.resolve(name + headers.get(Constants.BUNDLE_VERSION) + ".jar");
        TestJars.write(jar, TestJars.bytes(headers, Reporting.class, PickyCheck.class));
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Files.createDirectories(entries.getPath(BundleFlags.RESOURCE).getParent());
            Files.writeString(entries.getPath(BundleFlags.RESOURCE), declaration);
        }
        return jar;
    }

    private static void done(DeployOutcome outcome) {
        assertTrue(outcome.isDone(), outcome::text);
    }

    private String refusal(Map<String, String> values) {
        assertInstanceOf(DeployOutcome.Refused.class, choices.set(values, KEPT));
        return assertThrows(BadFlagException.class, () -> choices.checkSettings(values)).getMessage();
    }

    @Test
    void keptValueMustNotNeedATemporaryOne() throws IOException {
        add("org.a", "1.0.0", MAIL + "[mail-login]\nhelp = x\n");
        done(choices.set(Map.of("mail-login", "me"), UNTIL_RESTART));
        assertEquals("--mail-server needs --mail-login; no flag was changed", choices.set(Map.of("mail-server", "secure"), KEPT).text());
        done(choices.set(Map.of("mail-server", "secure", "mail-login", "me"), KEPT));
        assertEquals("--mail-server needs --mail-login; no flag was changed", choices.reset("mail-login").text());
    }

    @Test
    void shorterRetentionWaitsAlsoAfterAReset() throws IOException {
        add("org.a", "1.0.0", "retentions = mail-keep\n[mail-keep]\nhelp = x\ntype = count\ndefault = 7\n");
        done(choices.set(Map.of("mail-keep", "30"), KEPT));
        assertTrue(choices.checkSettings(Map.of("mail-keep", "1")).notes().getFirst().startsWith("for a day, --mail-keep removes nothing"));
        done(choices.reset("mail-keep"));
        done(choices.set(Map.of("mail-keep", "1"), UNTIL_RESTART));
        assertEquals(List.of("1", "7", "30"), new RetentionWait(config, InstantSource.system()).configs().map(each -> each.text("mail-keep")).toList());
    }

    @Test
    void trialOfALongerRetentionEndsOnAnUnwritableDisk() throws IOException {
        add("org.a", "1.0.0", "retentions = mail-keep\n[mail-keep]\nhelp = x\ntype = count\ndefault = 7\n");
        done(choices.tryOut(setting("mail-keep", "30", Scope.CLUSTER)));
        Files.createDirectories(temp.resolve(RetentionWait.FILE).resolve("in the way"));
        done(choices.endTrial(Set.of(new Subject(Kind.SETTING, "mail-keep"))));
        assertFalse(choices.set(Map.of("mail-keep", "1"), KEPT).isDone());
        assertEquals("7", config.text("mail-keep"));
    }

    @Test
    void bundleRestartsOnceForATrialThatIsThenAdopted() throws IOException {
        add("org.a", "1.0.0", MAIL);
        assertEquals(List.of("sets --mail-server from 'a' to 'b'", "restarts org.a"), steps(setting("mail-server", "b", Scope.CLUSTER)));
        assertEquals("a", config.text("mail-server"));
        done(choices.tryOut(setting("mail-server", "b", Scope.CLUSTER)));
        assertEquals(List.of(), lasting());
        done(choices.adopt(setting("mail-server", "b", Scope.CLUSTER)));
        done(choices.endTrial(Set.of(new Subject(Kind.SETTING, "mail-server"))));
        assertEquals(List.of("org.a b"), starts);
        done(choices.adopt(removal(Kind.SETTING, "mail-server")));
        assertEquals(List.of("org.a b", "org.a a"), starts);
    }

    @Test
    void failureOfTheSecondReaderTakesAllFlagsBack() throws IOException {
        add("org.a", "1.0.0", MAIL);
        add("org.b", "1.0.0", "restarts-with = mail-server");
        DeployOutcome outcome = choices.set(Map.of("mail-server", "fails-org.b", "quota-backend-bytes", "8GiB"), KEPT);
        assertEquals("org.b 1.0.0 failed: java.lang.IllegalStateException: no such host; 1.0.0 runs again; no flag was changed",
                assertInstanceOf(DeployOutcome.RolledBack.class, outcome).text());
        assertEquals(List.of("org.a fails-org.b", "org.b fails-org.b", "org.b a", "org.a a"), starts);
        assertEquals(2L << 30, config.storage().quotaBytes());
        assertEquals(List.of(), lasting());
    }

    @Test
    void protectionStopsOnlyIfTheWholeChangeSucceeds() throws IOException {
        addStartingWith("org.guard", "guard-on", "holds-start = true\n");
        addStartingWith("org.a", "a-on", "");
        addStartingWith("org.b", "b-on", MAIL);
        done(choices.set(Map.of("guard-on", "true"), UNTIL_RESTART));
        starts.clear();
        assertFalse(choices.set(Map.of("guard-on", "false", "a-on", "true", "b-on", "true", "mail-server", "fails-org.b"), UNTIL_RESTART).isDone());
        assertEquals(List.of("org.a fails-org.b", "org.b fails-org.b"), starts);
        assertEquals(Bundle.ACTIVE, find("org.guard").orElseThrow().getState());
        done(choices.set(Map.of("guard-on", "false", "a-on", "true"), UNTIL_RESTART));
        assertEquals(Bundle.RESOLVED, find("org.guard").orElseThrow().getState());
    }

    @Test
    void valueThatCannotBeKeptGoesBack() throws IOException {
        add("org.a", "1.0.0", MAIL);
        Files.createDirectories(ChoiceStore.in(temp).file().resolve("in the way"));
        assertFalse(choices.set(Map.of("mail-server", "b"), KEPT).isDone());
        assertEquals(List.of("org.a b", "org.a a"), starts);
    }

    @Test
    void invalidValuesChangeNothing() throws IOException {
        add("org.a", "1.0.0", "read-at-start = mail-port\n" + MAIL + "[mail-port]\nhelp = x");
        assertEquals("--mail-server is no host", refusal(Map.of("mail-server", "refused")));
        assertEquals("--mail-server does not answer", refusal(Map.of("mail-server", "down")));
        assertEquals("--mail-port is read only at start", refusal(Map.of("mail-port", "1")));
        assertEquals("--election-timeout is read only at start", refusal(Map.of("mail-server", "b", "election-timeout", "2000")));
        assertEquals("there is no flag nonsense", refusal(Map.of("nonsense", "1")));
        assertTrue(refusal(Map.of("quota-backend-bytes", "much")).contains("invalid value \"much\""));
        assertEquals(List.of(), starts);
    }

    @Test
    void valueThatWouldRefuseAllRequestsIsRefused() {
        for (String setting : List.of("max-txn-ops=0", "max-request-bytes=0", "max-request-bytes=10", "max-concurrent-streams=1", "quota-backend-bytes=8")) {
            String[] parts = setting.split("=", 2);
            assertTrue(refusal(Map.of(parts[0], parts[1])).startsWith("--" + setting + " would refuse the requests of clients"), setting);
        }
        done(choices.set(Map.of("max-txn-ops", "2", "max-request-bytes", "1KiB", "max-concurrent-streams", "0", "quota-backend-bytes", "-1"), UNTIL_RESTART));
    }

    @Test
    void checkOfAStoppedBundleRefusesItsValue() throws IOException {
        add("org.a", "1.0.0", MAIL);
        done(choices.stop("org.a", UNTIL_RESTART));
        assertEquals("--mail-server is no host", refusal(Map.of("mail-server", "refused")));
        assertEquals(List.of("--mail-server has no effect while the bundle org.a does not run (temporary choice)"),
                choices.checkSettings(Map.of("mail-server", "b")).notes());
    }

    @Test
    void checkReportsANewValueForAStoppedProtection() throws IOException {
        add("org.a", "1.0.0", GUARD);
        done(choices.set(Map.of("guard-prefix", "/a/"), UNTIL_RESTART));
        done(choices.stop("org.a", UNTIL_RESTART));
        assertEquals(List.of("--guard-prefix belongs to the bundle org.a, which is stopped; 'start org.a' starts it"),
                choices.checkSettings(Map.of("guard-prefix", "/b/")).refusals());
        for (String harmless : List.of("/a/", "")) {
            assertEquals(List.of(), choices.checkSettings(Map.of("guard-prefix", harmless)).refusals());
            assertEquals(1, choices.checkSettings(Map.of("guard-prefix", harmless)).notes().size());
        }
        // A member has to adopt the choices of its cluster nevertheless.
        done(choices.adopt(setting("guard-prefix", "/b/", Scope.CLUSTER)));
    }

    @Test
    void temporaryQuotaForbidsARestartByItself() throws InvalidSyntaxException {
        Supplier<?> refusal = bundles.getService(bundles.getServiceReferences(Supplier.class, "(tenon.restart.refusal=true)").iterator().next());
        done(choices.set(Map.of("max-txn-ops", "200"), UNTIL_RESTART));
        assertEquals(Optional.empty(), refusal.get());
        done(choices.set(Map.of("quota-backend-bytes", "8GiB"), UNTIL_RESTART));
        assertEquals(Optional.of("the value of --quota-backend-bytes is not kept"), refusal.get());
        done(choices.set(Map.of("quota-backend-bytes", "8GiB"), KEPT));
        assertEquals(Optional.empty(), refusal.get());
    }

    @Test
    void versionThatDoesNotFollowAFlagIsRestarted() throws IOException {
        add("org.a", "2.0.0", "follows = max-txn-ops");
        done(choices.set(Map.of("max-txn-ops", "5"), UNTIL_RESTART));
        assertEquals(List.of(), starts);
        add("org.a", "1.0.0", "");
        done(choices.set(Map.of("max-txn-ops", "6"), UNTIL_RESTART));
        assertEquals(List.of("org.a "), starts);
    }

    @Test
    void liveFlagGetsItsValueWithoutARestart() throws IOException {
        add("org.a", "1.0.0", MAIL);
        List<String> values = new CopyOnWriteArrayList<>(List.of("a"));
        find("org.a").orElseThrow().getBundleContext().registerService(LiveFlag.class, new LiveFlag() {
            @Override
            public String name() {
                return "mail-server";
            }

            @Override
            public String value() {
                return values.getLast();
            }

            @Override
            public void set(String value) {
                values.add(value);
            }
        }, null);
        done(choices.set(Map.of("mail-server", "b"), UNTIL_RESTART));
        // As the shell does for a flag that its bundle has not declared.
        choices.liveFlags().set("mail-server", "c");
        done(choices.keepSetting("mail-server", "c", "alice"));
        assertEquals("c", config.text("mail-server"));
        assertEquals(List.of("a", "b", "c"), values);
        assertEquals(List.of(), starts);
    }

    @Test
    void onlyAKeptValueReachesTheNextStart() throws IOException {
        done(choices.set(Map.of("quota-backend-bytes", "8GiB"), KEPT));
        done(choices.set(Map.of("quota-backend-bytes", "9GiB"), UNTIL_RESTART));
        assertEquals(9L << 30, config.storage().quotaBytes());
        assertEquals(8L << 30, flagsOfAStart().config().storage().quotaBytes());
        done(choices.reset("quota-backend-bytes"));
        assertEquals(2L << 30, config.storage().quotaBytes());
    }

    @Test
    void hourOfRetentionNeverBecomesOneRevision() throws IOException {
        assertTrue(refusal(Map.of(MODE, "revision")).endsWith("so set both together"));
        done(choices.set(Map.of(MODE, "revision", RETENTION, "5000"), UNTIL_RESTART));
        done(choices.set(Map.of(RETENTION, "6000"), KEPT));
        assertEquals(6000, flagsOfAStart().config().compaction().retentionRevisions());
        done(choices.reset(RETENTION));
        assertEquals(Duration.ofHours(1), config.compaction().retentionPeriod());
    }

    @Test
    void resetOfTheModeAlsoEndsATemporaryRetention() {
        done(choices.set(Map.of(MODE, "revision", RETENTION, "5000"), KEPT));
        done(choices.set(Map.of(RETENTION, "6000"), UNTIL_RESTART));
        done(choices.reset(MODE));
        assertEquals(Duration.ofHours(1), config.compaction().retentionPeriod());
    }

    @Test
    void followerIsToldThatOnlyTheLeaderUsesAFlag() throws IOException {
        add("org.a", "1.0.0", "leader-only = mail-server\n" + MAIL);
        assertEquals(List.of(), choices.checkSettings(Map.of("mail-server", "b")).notes());
        node.isFollower = true;
        assertTrue(choices.checkSettings(Map.of("mail-server", "b")).notes().getFirst().startsWith("only the leader uses --mail-server"));
    }

    private static List<RolledOutChoice> setting(String flag, String value, Scope scope) {
        return List.of(new RolledOutChoice(new Subject(Kind.SETTING, flag), scope, Optional.of(value), "bob in rollout " + value, List.of()));
    }

    private static List<RolledOutChoice> state(String bundle, RunState state) {
        return List.of(new RolledOutChoice(new Subject(Kind.STATE, bundle), Scope.CLUSTER, Optional.of(state.name()), "bob", List.of()));
    }

    private static List<RolledOutChoice> removal(Kind kind, String name) {
        return List.of(new RolledOutChoice(new Subject(kind, name), Scope.CLUSTER, Optional.empty(), "", List.of()));
    }

    private List<String> steps(List<RolledOutChoice> change) {
        return choices.check(change).steps().stream().map(ChoiceEffect.Step::text).toList();
    }

    private List<String> lasting() throws IOException {
        return ChoiceStore.in(temp).read().all().stream().map(choice -> choice.scope() + " " + choice.subject()).toList();
    }

    @Test
    void localResetLeavesTheClustersChoice() throws IOException {
        done(choices.adopt(setting("max-txn-ops", "200", Scope.CLUSTER)));
        done(choices.set(Map.of("max-txn-ops", "300"), KEPT));
        assertEquals(List.of("keeps its own choice for max-txn-ops: the kept value of --max-txn-ops counts"),
                choices.check(setting("max-txn-ops", "400", Scope.CLUSTER)).notes());
        done(choices.reset("max-txn-ops"));
        assertEquals("a rollout has chosen max-txn-ops, so only 'rollout reset max-txn-ops --yes' removes that choice", choices.reset("max-txn-ops").text());
        assertEquals("200", flagsOfAStart().config().text("max-txn-ops"));
    }

    @Test
    void failedTrialBringsTheTemporaryValueBack() {
        done(choices.set(Map.of("max-txn-ops", "300"), UNTIL_RESTART));
        done(choices.tryOut(setting("max-txn-ops", "400", Scope.CLUSTER)));
        assertEquals("400", config.text("max-txn-ops"));
        done(choices.endTrial(Set.of(new Subject(Kind.SETTING, "max-txn-ops"))));
        assertEquals("300", config.text("max-txn-ops"));
        done(choices.adopt(setting("max-txn-ops", "400", Scope.CLUSTER)));
        assertEquals("400", config.text("max-txn-ops"));
    }

    @Test
    void trialOfARemovalEndsAtTheNextStart() throws IOException {
        done(choices.adopt(setting("max-txn-ops", "200", Scope.CLUSTER)));
        done(choices.tryOut(removal(Kind.SETTING, "max-txn-ops")));
        assertEquals("128", config.text("max-txn-ops"));
        assertEquals("200", flagsOfAStart().config().text("max-txn-ops"));
    }

    @Test
    void laterOfExceptionAndKeptValueCounts() {
        done(choices.set(Map.of("max-txn-ops", "300"), KEPT));
        done(choices.adopt(setting("max-txn-ops", "400", Scope.EXCEPTION)));
        assertEquals("400", config.text("max-txn-ops"));
        done(choices.set(Map.of("max-txn-ops", "500"), KEPT));
        // As the next start does.
        done(choices.adopt(setting("max-txn-ops", "400", Scope.EXCEPTION)));
        assertEquals("500", config.text("max-txn-ops"));
    }

    @Test
    void rolloutForAllLeavesAKeptValueAboveTheException() {
        done(choices.adopt(setting("max-txn-ops", "400", Scope.EXCEPTION)));
        done(choices.set(Map.of("max-txn-ops", "500"), KEPT));
        List<RolledOutChoice> both = Stream.of(setting("max-txn-ops", "200", Scope.CLUSTER), setting("max-txn-ops", "400", Scope.EXCEPTION))
                .flatMap(List::stream).toList();
        assertEquals(List.of(), steps(both));
        done(choices.tryOut(both));
        done(choices.adopt(both));
        assertEquals("500", config.text("max-txn-ops"));
    }

    @Test
    void newMemberTellsAChangedFlagByTheReplacedValue() {
        var subject = new Subject(Kind.SETTING, RETENTION);
        String present = choices.check(setting(RETENTION, "5", Scope.CLUSTER)).replaced().get(subject);
        done(choices.adopt(List.of(new RolledOutChoice(subject, Scope.CLUSTER, Optional.of("5"), "bob", List.of("another flag")))));
        assertEquals("1", config.text(RETENTION));
        done(choices.adopt(List.of(new RolledOutChoice(subject, Scope.CLUSTER, Optional.of("5"), "bob", List.of("another flag", present)))));
        assertEquals("5", config.text(RETENTION));
    }

    @Test
    void keptRetentionKeepsItsUnitUnderTheClustersMode() {
        done(choices.set(Map.of(RETENTION, "2"), KEPT));
        done(choices.adopt(Stream.concat(setting(MODE, "revision", Scope.CLUSTER).stream(), setting(RETENTION, "5000", Scope.CLUSTER).stream()).toList()));
        assertEquals(Duration.ofHours(2), config.compaction().retentionPeriod());
    }

    @Test
    void keptValueCannotNarrowTheClustersProtection() throws IOException {
        add("org.a", "1.0.0", GUARD);
        done(choices.adopt(setting("guard-prefix", "/a/", Scope.CLUSTER)));
        assertEquals("nothing was changed, because the kept value of --guard-prefix has no effect: the cluster has chosen the protection '/a/', and only "
                + "a rollout changes that", choices.set(Map.of("guard-prefix", ""), KEPT).text());
        assertEquals(List.of("sets --guard-prefix from '/a/' to '', which ends the protection of the old value", "restarts org.a"),
                steps(removal(Kind.SETTING, "guard-prefix")));
        done(choices.set(Map.of("guard-prefix", "/a/,/b/"), KEPT));
        done(choices.set(Map.of("guard-prefix", ""), UNTIL_RESTART));
    }

    @Test
    void noRolloutStopsAProtectionThatAFlagAsksFor() throws IOException {
        add("org.a", "1.0.0", GUARD);
        done(choices.set(Map.of("guard-prefix", "/a/"), UNTIL_RESTART));
        done(choices.update("org.a", temp.resolve("org.a1.0.0.jar"), KEPT));
        assertEquals(List.of("the cluster's stop of org.a has no effect: --guard-prefix asks for this protection"),
                choices.check(state("org.a", RunState.STOPPED)).refusals());
        assertThrows(BadFlagException.class, () -> choices.check(state("org.unknown", RunState.STOPPED)));
    }

    @Test
    void switchAndItsBundleCannotContradictEachOther() throws IOException {
        add("org.a", "1.0.0", "switch = a-on\n[a-on]\ntype = boolean\ndefault = true\nhelp = x\n");
        done(choices.set(Map.of("a-on", "false"), UNTIL_RESTART));
        assertEquals(Bundle.RESOLVED, find("org.a").orElseThrow().getState());
        done(choices.start("org.a", UNTIL_RESTART));
        done(choices.stop("org.a", UNTIL_RESTART));
        done(choices.set(Map.of("a-on", "true"), UNTIL_RESTART));
        assertEquals(Bundle.ACTIVE, find("org.a").orElseThrow().getState());
        assertEquals(List.of(Kind.JAR, Kind.STATE), choices.choices().stream().map(choice -> choice.subject().kind()).sorted().toList());
    }

    @Test
    void switchHasTheNotationsOfItsFlag() throws IOException {
        add("org.a", "1.0.0", SWITCH);
        assertEquals(Map.of("set-off", "true"), choices.checkSettings(Map.of("set-off", "1")).values());
        done(choices.set(Map.of("set-off", "1"), UNTIL_RESTART));
        assertTrue(refusal(Map.of("set-off", "maybe")).contains("\"maybe\""));
        assertEquals(Bundle.ACTIVE, find("org.a").orElseThrow().getState());
    }

    @Test
    void keptSwitchCannotStopTheClustersProtection() throws IOException {
        add("org.a", "1.0.0", "holds-start = true\n" + SWITCH);
        done(choices.adopt(state("org.a", RunState.RUNNING)));
        assertEquals("nothing was changed, because the kept stop of org.a has no effect: the cluster has chosen this protection",
                choices.set(Map.of("set-off", "false"), KEPT).text());
    }

    @ParameterizedTest
    @CsvSource({"false, RUNNING", "(not set), STOPPED"})
    void switchOfTheFormerReleaseOverridesOnlyItsReplacedFlag(String replaced, RunState expected) throws IOException {
        choices.close();
        ChoiceStore.in(temp).write(Choices.NONE.with(new Choice(Choices.Kind.SETTING, "set-off", "true", Map.of(Fact.NAME, "set-off", Fact.BASE, replaced))));
        startService();
        add("org.a", "1.0.0", SWITCH);
        var start = List.of(new RolledOutChoice(new Subject(Kind.STATE, "org.a"), Scope.CLUSTER, Optional.of("RUNNING"), "", List.of()));
        done(choices.adopt(start));
        done(choices.reset(new Subject(Kind.SETTING, "set-off")));
        // As the next start does.
        done(choices.adopt(start));
        assertEquals(expected, FrameworkBundles.state(find("org.a").orElseThrow()));
    }

    @Test
    void jarOnTrialIsRemovedWhenTheTrialEnds() throws IOException {
        Path jar = jar("org.b", TestJars.headers("org.b", "1.0.0", Reporting.class), "");
        Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-------"));
        var subject = new Subject(Kind.JAR, "org.b");
        List<RolledOutChoice> change = List.of(new RolledOutChoice(subject, Scope.CLUSTER, Optional.of(jar.toString()), "bob", List.of()));
        assertEquals(List.of("installs org.b 1.0.0", "starts org.b"), steps(change));
        done(choices.tryOut(change));
        done(choices.endTrial(Set.of(subject)));
        assertEquals(Optional.empty(), find("org.b"));
        done(choices.tryOut(change));
        done(choices.adopt(change));
        assertEquals(List.of("CLUSTER org.b"), lasting());
        assertEquals(2, starts.size());
    }
}
