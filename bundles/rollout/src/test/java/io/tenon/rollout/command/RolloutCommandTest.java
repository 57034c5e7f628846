package io.tenon.rollout.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Problem;
import io.tenon.rollout.code.PatchRelease;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChangeImpact;
import io.tenon.rollout.record.ChoiceOrigin;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.MemberCheck;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.report.FakeRollouts;
import io.tenon.rollout.report.RolloutMetrics;
import io.tenon.rollout.report.RolloutRow;
import io.tenon.servers.JarSigning;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RolloutCommandTest {
    private static final String QUOTA = "quota-backend-bytes";

    @TempDir
    private Path folder;
    private final FakeRollouts cluster = new FakeRollouts();
    private final List<String> progress = new ArrayList<>();
    private BundleChoices kernel;
    private SignedJars jars;
    private RolloutCommand command;

    @BeforeEach
    void create() {
        kernel = (BundleChoices) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BundleChoices.class},
                (_, method, arguments) -> method.getName().equals("bundles")
                        ? List.of(shipped("api-v2", "io.tenon.edge.v2"), shipped("metrics", "io.tenon.metrics"))
                        : checkSettings((Map<?, ?>) arguments[0]));
        jars = new SignedJars(folder.resolve("jars"), Optional.of(folder.resolve("signers.pem")), Optional.empty());
        command = new RolloutCommand(cluster, kernel, jars);
    }

    private static PlannedBundle shipped(String name, String symbolicName) {
        var decision = new PlannedBundle.Decision("0.3.0", JarSource.INSTALLATION, Path.of(name + ".jar"), RunState.RUNNING, "profile full");
        return new PlannedBundle(new BundleName(name, symbolicName, name), Map.of(), PlannedBundle.Importance.OPTIONAL, decision, decision);
    }

    private static ChoiceEffect checkSettings(Map<?, ?> given) {
        Map<String, String> values = new TreeMap<>();
        given.forEach((flag, value) -> values.put((String) flag, value.equals("8GiB") ? "8589934592" : (String) value));
        if ("much".equals(values.get(QUOTA))) {
            throw BadFlagException.refused("--" + QUOTA + " is no size");
        }
        return new ChoiceEffect(values, List.of(), List.of(), List.of(), Map.of());
    }

    private String run(String line) throws InterruptedException {
        return command.run(List.of(line.split(" ", -1)), "unix:alice", progress::add, progress::add);
    }

    private String failure(String line) {
        return assertThrows(RuntimeException.class, () -> run(line)).getMessage().replace(folder + "/", "");
    }

    private List<String> choices() {
        return cluster.record.accepted().entries().stream().map(entry -> (entry.member() + " " + entry.subject().key()).strip() + "="
                + entry.value().replaceFirst(" sha256.*", "")).toList();
    }

    @Test
    void changeWithoutYesOnlyShowsItsPlan() throws InterruptedException {
        cluster.leader = 1;
        cluster.setPresence("m3", Presence.FOREIGN, "runs etcd");
        assertEquals("""
                Plan of rollout 1: rollout set quota-backend-bytes=8589934592

                CHOICE\tFOR\tNOW\tTHEN
                --quota-backend-bytes\tall members\tno choice\t8589934592

                MEMBER\tROLE\tSTEPS
                m2\tfollower\trestarts backup
                m1\tleader\trestarts backup

                The members change in this order. Each is observed for 90 s, and a failure takes the change back on all.
                m3 is left alone: it runs etcd.
                Nothing was changed. To begin, repeat the command with --yes.""", run("set " + QUOTA + "=8GiB --observe 1m30s"));
        assertEquals(ClusterRecord.NONE, cluster.record);
    }

    @Test
    void planWarnsIfTheQuorumNeedsEveryVoter() throws InterruptedException {
        cluster.members.remove("m2");
        assertTrue(run("start api-v2").contains("Warning: the quorum needs every voter"));
    }

    @Test
    void planHasNoRowForAnUnchangedChoice() throws InterruptedException {
        run("set log-level=warn --yes");
        String plan = run("set log-level=warn max-txn-ops=5");
        assertTrue(plan.contains("CHOICE\tFOR\tNOW\tTHEN\n--max-txn-ops\tall members\tno choice\t5\n\n") && !plan.contains("--log-level"), plan);
    }

    @Test
    void planSaysThatNothingChanges() throws InterruptedException {
        cluster.check = new MemberCheck(ChangeImpact.NONE, List.of(), List.of());
        assertTrue(run("set log-level=warn").contains("\nThis records the choices, and changes nothing on the members"));
        run("set log-level=warn --yes");
        assertTrue(run("set log-level=warn").startsWith("Plan of rollout 2: rollout set log-level=warn\n\nThis changes no choice, and nothing on"));
    }

    @Test
    void planWarnsOfTheEngineMemory() throws InterruptedException {
        assertTrue(run("storage memory").contains("Warning: the engine memory is meant for tests"));
        assertFalse(run("storage bolt").contains("Warning"));
    }

    @Test
    void planAndResultNameTheWayAroundAProtection() throws InterruptedException {
        cluster.setPresence("m2", Presence.FOREIGN, "runs etcd");
        String warning = "Warning: a protection that this rollout sets is not enforced for calls through m2.";
        assertTrue(run("start api-v2").contains(warning));
        assertEquals("Rollout 1 is done.\nLeft alone: m2\n" + warning, run("start api-v2 --yes"));
    }

    @Test
    void resultListsTheProblemsThatRemain() throws InterruptedException {
        cluster.problems.add(new Problem(Problem.Kind.ALARM, "NOSPACE", "run etcdctl alarm disarm"));
        assertEquals("Rollout 1 is done.\nWarning: m1 has a problem: run etcdctl alarm disarm", run("set " + QUOTA + "=8GiB --yes"));
    }

    @Test
    void refusedPlanFailsAlsoAsJson() {
        cluster.check = new MemberCheck(ChangeImpact.NONE, List.of(), List.of("it is locked"));
        assertFalse(failure("start api-v2").contains("nothing to do"));
        JsonObject plan = JsonParser.parseString(failure("start api-v2 --yes --json")).getAsJsonObject();
        assertEquals("m1 refuses: it is locked", plan.getAsJsonArray("refusals").get(0).getAsString());
        assertEquals(ClusterRecord.NONE, cluster.record);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "continue", "wait", "undo", "start api-v3", "set quota-backend-bytes=much", "deploy /no/such.jar", "status --force"})
    void failureWithoutAPlanIsAnObjectWithTheError(String line) {
        String answer = assertThrows(IllegalStateException.class, () -> run(line + " --json")).getMessage();
        assertEquals(failure(line), JsonParser.parseString(answer).getAsJsonObject().get("error").getAsString());
    }

    @Test
    void undoBringsBackTheFlagsThatTheFormerChoiceHadReplaced() throws InterruptedException {
        ChoiceSubject level = ChoiceSubject.setting("log-level");
        var former = new ChoiceOrigin("bob", Map.of("m1", "(not set)"));
        cluster.record = new ClusterRecord(cluster.record.version(), new ClusterChoices(List.of(new ClusterChoices.Entry(level, "", "warn", former))),
                Optional.empty(), List.of());
        run("set log-level=debug --yes");
        run("undo --yes");
        assertEquals(former.replaced(), cluster.record.accepted().entry(level, "").orElseThrow().origin().replaced());
    }

    @Test
    void rolloutForAllConcernsAMemberWithAnException() {
        ChoiceSubject level = ChoiceSubject.setting("log-level");
        var chosen = new ClusterChoices(List.of(new ClusterChoices.Entry(level, "m2", "debug")));
        assertEquals(Map.of(level, Optional.of("debug")), chosen.changeOf("m2", List.of(chosen.edit(level, "", Optional.of("warn")))));
    }

    @Test
    void switchAndItsBundleAreOneChoice() throws InterruptedException {
        List<BundleFlags> declared = List.copyOf(DeclaredFlags.bundles());
        DeclaredFlags.replace(List.of(BundleFlags.parse("api-v2", "switch = enable-v2")));
        try {
            cluster.choose(ChoiceSubject.setting("enable-v2"), "", "true");
            run("stop api-v2 --yes");
            assertEquals(List.of("state/api-v2=stopped"), choices());
            run("set enable-v2=1 --yes");
            assertEquals(List.of("state/api-v2=running"), choices());
            run("reset enable-v2 --yes");
            assertEquals(List.of(), choices());
        } finally {
            DeclaredFlags.replace(declared);
        }
    }

    @Test
    void formsBecomeChoicesWithTheirAuthor() throws InterruptedException {
        assertEquals("Rollout 1 is done.", run("set --" + QUOTA + "=8GiB log-level=warn --yes"));
        run("set log-level debug --member m2 --yes");
        run("--yes start edge.v2");
        assertEquals("{\"number\":4,\"outcome\":\"done\",\"failure\":null,\"problems\":[],\"leftAlone\":[],\"trials\":[],\"warnings\":[]}",
                run("storage rocksdb --yes --json"));
        assertEquals(List.of("setting/log-level=warn", "m2 setting/log-level=debug", "setting/" + QUOTA + "=8589934592", "state/api-v2=running",
                "engine=rocksdb"), choices());
        assertTrue(run("history").contains("unix:alice at m1\taccepted\trollout set log-level=debug --member m2\n"));
        run("reset log-level io.tenon.edge.v2 storage --" + QUOTA + " --yes");
        assertEquals(List.of("m2 setting/log-level=debug"), choices());
        assertTrue(failure("reset log-level").endsWith("add --member m2"));
    }

    @Test
    void resetOfAFlagAndBundleOfOneNameAsksWhich() throws InterruptedException {
        cluster.choose(ChoiceSubject.setting("metrics"), "", "basic");
        cluster.choose(ChoiceSubject.state("metrics"), "", "running");
        assertEquals("metrics may be setting/metrics or state/metrics", failure("reset metrics"));
        run("reset state/metrics --yes");
        assertEquals(List.of("setting/metrics=basic"), choices());
    }

    @Test
    void nextPatchReleaseEndsTheJarsThatItLacks() {
        cluster.choose(ChoiceSubject.RELEASE, "", "0.3.1");
        cluster.choose(ChoiceSubject.jar("metrics"), "", "0.3.1 sha256:" + "0".repeat(64));
        var builder = new ChangeBuilder(new RolloutArguments(RolloutArguments.Form.DEPLOY, List.of(), Map.of()), cluster.view(), kernel, jars);
        builder.deployRelease(new PatchRelease("0.3.2", List.of(), 2, List.of()), "");
        assertEquals(Map.of(ChoiceSubject.RELEASE, "0.3.2"), cluster.record.accepted().with(builder.edits()).of("m1"));
    }

    @Test
    void releaseDoesNotOutlastItsJars() throws IOException, InterruptedException {
        assertTrue(failure(apply("release: 0.3.1")).contains("the file has no jar of release 0.3.1"));
        cluster.choose(ChoiceSubject.RELEASE, "", "0.3.1");
        cluster.choose(ChoiceSubject.jar("metrics"), "", "0.3.1 sha256:" + "0".repeat(64));
        run("reset metrics --yes");
        assertEquals(List.of(), choices());
    }

    @Test
    void retentionIsChosenAndResetWithItsMode() throws InterruptedException {
        cluster.setValues(ChoiceSubject.setting("auto-compaction-mode"), "periodic", "periodic", "revision");
        run("set auto-compaction-retention=24 --yes");
        assertEquals(List.of("setting/auto-compaction-mode=periodic", "setting/auto-compaction-retention=24"), choices());
        run("reset auto-compaction-retention --yes");
        assertEquals(List.of(), choices());
    }

    @Test
    void retentionOfAllDoesNotTakeTheModeOfOneMember() throws InterruptedException {
        ChoiceSubject mode = ChoiceSubject.setting("auto-compaction-mode");
        cluster.setValues(mode, "revision", "periodic", "periodic");
        cluster.choose(mode, "m1", "revision");
        run("set auto-compaction-retention=24 --yes");
        assertEquals(Optional.of("periodic"), cluster.record.accepted().find(mode, ""));
        // The member m2 now differs from the choice.
        cluster.setValues(mode, "revision", "revision", "periodic");
        run("set auto-compaction-retention=48 --yes");
        assertEquals(Optional.of("periodic"), cluster.record.accepted().find(mode, ""));
    }

    @Test
    void retentionOfAnExceptionHasTheModeOfItsFile() throws IOException, InterruptedException {
        ChoiceSubject mode = ChoiceSubject.setting("auto-compaction-mode");
        cluster.setValues(mode, "revision", "revision", "revision");
        run(apply("settings: {auto-compaction-mode: periodic, auto-compaction-retention: 24}\nmembers: {m2: {settings: {auto-compaction-retention: 48}}}"));
        assertEquals("periodic", cluster.record.accepted().of("m2").get(mode));
    }

    @Test
    void exportNeedsTheLeadersAnswer() {
        cluster.setPresence("m3", Presence.ABSENT, "does not answer");
        assertTrue(failure("export").startsWith("this member cannot confirm"));
    }

    @Test
    void resetOfTheReleaseRemovesItsJars() throws InterruptedException {
        cluster.choose(ChoiceSubject.RELEASE, "", "0.3.1");
        cluster.choose(ChoiceSubject.jar("mvcc"), "", "0.3.1 sha256:" + "0".repeat(64));
        cluster.choose(ChoiceSubject.jar("notes"), "", "1.0.0 sha256:" + "1".repeat(64));
        run("reset release --yes");
        assertEquals(List.of("jar/notes=1.0.0"), choices());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            start api-v3                    | there is no bundle api-v3; the nearest: api-v2
            start api-v2 --member m9        | there is no member m9; the members are m1, m2, m3
            start api-v2 --without m1,m9    | there is no member m9
            start api-v2 --observe 0        | --observe takes a duration from 1s to 1h
            start api-v2 --member --yes     | --member needs a value
            storage                         | storage what?
            start api-v2 --member m1 --member m2 | --member is given twice
            start api-v2 --member=          | --member needs a value
            start api-v2 --yes=false        | option '--yes' should be specified without
            start @pom.xml                  | there is no bundle @pom.xml
            storage bolt rocksdb            | does not know rocksdb
            start api-v2 --force            | does not know --force
            start                           | start what?
            undo --member m1                | does not know --member
            undo 3                          | the history has no rollout 3
            undo last                       | undo takes the number of a rollout
            undo 3 4                        | does not know 4
            reset --all                     | does not know --all
            undo                            | the history has no rollout to undo
            set log-level                   | set takes words of the form FLAG=VALUE
            set log-level=a log-level=b     | log-level is given twice
            set quota-backend-bytes=much    | --quota-backend-bytes is no size
            deploy /no/such.jar             | the server cannot read /no/such.jar
            cancel                          | no rollout is running
            """)
    void badCommandReachesNoMember(String line, String reason) {
        assertTrue(failure(line).startsWith(reason), () -> failure(line));
        assertEquals(List.of(), cluster.planned);
    }

    @ParameterizedTest
    @ValueSource(strings = {"set discovery-password=hunter2", "set --discovery-password hunter2 --yes", "set discovery-pasword=hunter2",
        "set log-level=info discovery-password hunter2", "discovery-password=hunter2", "sett discovery-password hunter2",
        "set tenon-backup-url=s3://key:hunter2@bucket", "reset discovery-password=hunter2", "set 'discovery-password=hunter2'",
        "set log-level=info --member --discovery-password=hunter2", "start api-v2 --discovery-password=hunter2", "--discovery-password hunter2 set"})
    void secretIsNeitherSentNorQuotedNorAudited(String line) {
        assertFalse(failure(line).contains("hunter2"), () -> failure(line));
        assertEquals(List.of(), cluster.planned);
        assertFalse(command.withoutSecrets(List.of(line.split(" ", -1))).toString().contains("hunter2"));
    }

    @Test
    void switchMayBeRepeated() throws InterruptedException {
        run("--yes set log-level=warn --yes");
        assertEquals(List.of("setting/log-level=warn"), choices());
    }

    @Test
    void auditShowsAnOrdinaryValue() {
        assertEquals(List.of("set", "log-level=debug", "--member m2", "--yes"),
                command.withoutSecrets(List.of("set", "log-level=debug", "--yes", "--member", "m2")));
    }

    @Test
    void repeatedUndoWalksBackThroughAcceptedRollouts() throws InterruptedException {
        run("set log-level=warn --yes");
        run("set log-level=debug --yes");
        run("undo --yes");
        assertEquals(List.of("setting/log-level=warn"), choices());
        run("undo --yes");
        assertEquals(List.of(), choices());
        assertEquals(List.of("undone", "undone", "accepted", "accepted"), RolloutRow.history(cluster.view()).stream().map(RolloutRow::state).toList());
    }

    @Test
    void numberedUndoLeavesLaterRolloutsAlone() throws IOException, InterruptedException {
        run("set log-level=warn --yes");
        run(apply("settings: {log-level: warn, max-txn-ops: 5}"));
        run("set log-level=debug --yes");
        assertTrue(failure("undo 1").startsWith("rollout 3 has changed --log-level after rollout 1"));
        run("undo 2 --yes");
        assertEquals(List.of("setting/log-level=debug"), choices());
        assertEquals("rollout 2 is already undone", failure("undo 2"));
        assertTrue(failure("undo 4").startsWith("rollout 4 is the undo of rollout 2"));
        run("undo 3 --yes");
        run("undo 1 --yes");
        assertEquals(List.of(), choices());
    }

    @Test
    void undoTellsAFailedRolloutFromTheOneBefore() throws InterruptedException {
        run("set log-level=warn --yes");
        beginWithoutEnd("start api-v2");
        run("cancel");
        assertTrue(failure("undo 2").startsWith("rollout 2 has failed, and has left nothing to undo: cancelled by"));
        assertTrue(run("undo").contains("This reverses rollout 1 of unix:alice at m1: rollout set log-level=warn\nIt does not reverse rollout 2,"));
    }

    @Test
    void runningRolloutIsCancelledAndNotUndone() throws InterruptedException {
        beginWithoutEnd("start api-v2");
        assertTrue(failure("undo --yes").endsWith("'rollout cancel' takes it back."));
        assertTrue(run("status").contains("Rollout 1 of unix:alice at m1 is running: rollout start api-v2"));
        assertEquals("Rollout 1 was taken back: cancelled by unix:alice at m1", run("cancel"));
        assertEquals("Rollout 1 was taken back: cancelled by unix:alice at m1", failure("wait"));
        assertTrue(failure("undo").startsWith("the history has no rollout to undo"));
    }

    @Test
    void pauseIsShownUntilAnOperatorContinues() throws InterruptedException {
        String paused = "Rollout 1 is paused. 'rollout continue' goes on with it, and 'rollout cancel' takes it back.";
        cluster.steps.add(() -> cluster.editRunning(rollout -> rollout.with(rollout.steps().trying(2).passing()).with(new Rollout.Pause(2, Optional.empty()))));
        assertEquals(paused, run("start api-v2 --pause --yes"));
        assertTrue(cluster.planned.getLast().pauses());
        assertEquals(paused, run("wait"));
        assertTrue(run("status").contains(" is paused: rollout start api-v2\n'rollout continue'"));
        assertTrue(run("history").contains("\tpaused\t"));
        assertTrue(failure("stop metrics").contains("'rollout continue'"));
        cluster.setPresence("m2", Presence.ABSENT, "does not answer");
        assertEquals(paused + "\n  m2 has restarted, left or stopped answering since its trial", failure("wait"));
        cluster.setPresence("m2", Presence.FOREIGN, "runs etcd");
        assertTrue(run("continue").startsWith("Rollout 1 is done."));
        assertTrue(run("history --json").contains("\"pause\":{\"after\":\"m2\",\"continuedBy\":\"unix:alice at m1\"}"));
    }

    private void beginWithoutEnd(String line) throws InterruptedException {
        run(line);
        cluster.steps.add(() -> { });
        cluster.begin(cluster.planned.getLast());
    }

    @Test
    void continueBeforeThePauseIsRefused() throws InterruptedException {
        beginWithoutEnd("start api-v2 --pause");
        assertEquals("rollout 1 is not paused; 'rollout wait' follows it", failure("continue"));
    }

    @Test
    void cancelSucceedsAlthoughAMemberIsSilent() throws InterruptedException {
        beginWithoutEnd("start api-v2");
        cluster.setPresence("m2", Presence.ABSENT, "does not answer");
        assertTrue(run("cancel").contains("m2 does not answer; a member goes back by itself"));
    }

    @Test
    void statusAndDiagShowDifferencesFirst() throws InterruptedException {
        cluster.setValues(ChoiceSubject.ENGINE, "bolt", "mv\tstore\nm9", "bolt");
        assertTrue(run("status").startsWith("Differences:\n  storage engine: bolt on m1, m3; mv store m9 on m2\n"));
        assertTrue(run("status --all").endsWith("SUBJECT\tm1\tm2\tm3\nengine\tbolt\tmv store m9\tbolt"));
        assertEquals(List.of(new Problem(Problem.Kind.CONFIGURATION, "difference/engine",
                "members differ in storage engine: bolt on m1, m3; mv store m9 on m2")), new RolloutMetrics(cluster).problems());
        cluster.setValues(ChoiceSubject.ENGINE, "x".repeat(100), "a", "b");
        assertTrue(run("status --all").endsWith("\nengine\t" + "x".repeat(32) + "...\ta\tb"));
    }

    private Path signedJar(JarSigning key, String symbolicName, String flags) throws IOException {
        key.writeSignersFile(folder.resolve("signers.pem"));
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put("META-INF/MANIFEST.MF", ("Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: " + symbolicName
                + "\nBundle-Version: 1.0.0\n\n").getBytes(StandardCharsets.UTF_8));
        entries.put(BundleFlags.RESOURCE, flags.getBytes(StandardCharsets.UTF_8));
        return key.sign(JarSigning.write(folder.resolve(symbolicName + ".jar"), entries));
    }

    @Test
    void deployTurnsOnOnlyANewBundle() throws IOException, InterruptedException {
        JarSigning key = JarSigning.newKey("ops");
        run("deploy " + signedJar(key, "notes", "") + " file:" + signedJar(key, "io.tenon.metrics", "") + " --yes");
        assertEquals(List.of("jar/metrics=1.0.0", "jar/notes=1.0.0", "state/notes=running"), choices());
        assertEquals("rollout deploy notes.jar io.tenon.metrics.jar", cluster.planned.getLast().command());
    }

    private String apply(String yaml) throws IOException {
        return "apply " + Files.writeString(folder.resolve("c.yaml"), yaml) + " --yes";
    }

    @Test
    void applyMakesTheChoicesEqualToTheFile() throws IOException, InterruptedException {
        run("set log-level=warn max-txn-ops=5 --yes");
        run(apply("settings: {log-level: warn, " + QUOTA + ": 8GiB}\nmembers: {m2: {bundles: {edge.v2: running}}}"));
        assertEquals(List.of("setting/log-level=warn", "setting/" + QUOTA + "=8589934592", "m2 state/api-v2=running"), choices());
        List<String> before = choices();
        run(apply(run("export")));
        assertEquals(before, choices());
        assertEquals(3, cluster.planned.getLast().edits().size());
    }

    @Test
    void applyTakesFlagsOfItsJarsButNoSecret() throws IOException, InterruptedException {
        signedJar(JarSigning.newKey("ops"), "notes", "[notes-size]\ntype = size\nhelp = a size\n\n[notes-pin]\ntype = text\nsecret = true\nhelp = a pin\n");
        assertEquals("c.yaml:1: --notes-pin is a secret, and no rollout carries one", failure(apply("settings: {notes-pin: 4711}\njars: {notes: notes.jar}")));
        run(apply("settings: {notes-size: 8GiB}\nbundles: {notes: running}\njars: {notes: notes.jar}"));
        assertEquals(List.of("jar/notes=1.0.0", "setting/notes-size=8GiB", "state/notes=running"), choices());
        assertEquals("c.yaml:1: this is a jar of notes, not of other", failure(apply("jars: {other: notes.jar}")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            settings:;  log-level: info;  quota-backend-bytes: much | c.yaml:3: --quota-backend-bytes is no size
            settings:;  log-levle: info                             | c.yaml:2: there is no flag log-levle
            bundles:;  api-v2: on                                   | c.yaml:2: bundle api-v2 can be running or stopped
            bundles:;  api-v2: running;  edge.v2: stopped           | c.yaml:3: bundle api-v2 is given twice
            jars:;  notes: 1.0.0 sha256:12                          | c.yaml:2: a jar is named by its version and its digest
            jars:;  notes: missing.jar                              | c.yaml:2: the server cannot read missing.jar
            """)
    void badValueOfAFileIsNamedWithItsLine(String lines, String message) throws IOException {
        String failure = failure(apply(lines.replace(';', '\n')));
        assertTrue(failure.startsWith(message), failure);
        assertEquals(List.of(), cluster.planned);
    }

    @Test
    void completionFollowsTheForm() {
        assertTrue(command.candidates(List.of()).containsAll(List.of("status", "set", "undo")));
        assertTrue(command.candidates(List.of("stop")).containsAll(List.of("api-v2", "--yes")));
        assertEquals(List.of("m1", "m2", "m3"), command.candidates(List.of("stop", "api-v2", "--member")));
    }
}
