package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.DeployedFile.State;
import io.tenon.api.deploy.FailedJarsFile;
import io.tenon.api.status.Lack;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Profiles;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.SynchronousBundleListener;

/** The supervisor and its folder in a real framework, stepped by hand. */
class SupervisorTest extends BundleUpdaterFixture {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private Path folder;
    private Path elsewhere;
    private Supervisor watch;

    @BeforeEach
    void openFolder() throws IOException, BundleException {
        folder = Files.createDirectory(temp.resolve("deploy"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        elsewhere = Files.createDirectory(temp.resolve("elsewhere"));
        Files.createDirectories(temp.resolve("data/member/tenon"));
        bundles.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTING) {
                events.add("deploy " + event.getBundle().getSymbolicName() + " " + event.getBundle().getVersion());
            } else if (event.getType() == BundleEvent.UNINSTALLED) {
                events.add("withdraw " + event.getBundle().getSymbolicName());
            }
        });
        restart("");
    }

    /** @param settings the content of deploy.conf */
    private void restart(String settings) throws IOException, BundleException {
        for (Bundle bundle : framework.replaceable()) {
            bundle.uninstall();
        }
        events.clear();
        Map<String, Path> paths = Map.of(Inventory.FOLDER_PROPERTY, folder, "tenon.flag.data-dir", temp.resolve("data"),
                Inventory.SETTINGS_PROPERTY, Files.writeString(temp.resolve("deploy.conf"), "self-check = 30s\n" + settings));
        JarStore jars = JarStore.of(bundles);
        watch = new Supervisor(bundles, node, trialVersions, new PlanState(
                new Inventory(name -> Optional.of(paths.get(name)), temp.resolve("data"), jars.self(), jars::take),
                new Installation(List.of(), Map.of(), Profiles.OF_HOST),
                new NodeFlags(name -> Optional.ofNullable(paths.get(name)).map(Path::toString), _ -> Map.of())));
        watch.step();
    }

    /** The starts and removals of bundles since the last call. */
    private List<String> news() {
        List<String> news = List.copyOf(events);
        events.clear();
        return news;
    }

    private void dropBroken(String file, String version) {
        TestJars.write(folder.resolve(file), TestJars.bytes(TestJars.headers(NAME, version, TestActivators.Broken.class), TestActivators.Broken.class));
    }

    private void dropWith(String bundle, String header, String value) {
        Map<String, String> headers = TestJars.headers(bundle, "1.0.0");
        headers.put(header, value);
        TestJars.write(folder.resolve(bundle + ".jar"), TestJars.bytes(headers));
    }

    private void drop(String file, String bundle, String version) {
        TestJars.write(folder.resolve(file), TestJars.bytes(TestJars.headers(bundle, version)));
    }

    private void twoLooks() {
        watch.step();
        watch.step();
    }

    private DeployedFile only() {
        assertEquals(1, watch.report().files().size(), watch.report().files().toString());
        return watch.report().files().getFirst();
    }

    @Test
    void unchangedJarIsDeployedAtSecondScan() {
        drop("a.jar", "org.a", "1.0.0");
        watch.step();
        assertEquals(List.of(), news());
        watch.step();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        assertEquals(new DeployedFile("a.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
        twoLooks();
        assertEquals(List.of(), news());
    }

    @Test
    void copyThatReplacesAFailedJarIsAWarning() {
        drop("a.jar", NAME, "1.0.0");
        twoLooks();
        dropBroken("a.jar", "2.0.0");
        twoLooks();
        assertTrue(watch.report().warnings().toString().contains("removing it also ends the copy"), watch.report().warnings()::toString);
    }

    private List<String> newsAfter(int steps) {
        for (int step = 0; step < steps; step++) {
            watch.step();
        }
        return news();
    }

    @Test
    void firstScanDeploysAtOnce() throws Exception {
        drop("a.jar", "org.a", "1.0.0");
        restart("");
        assertEquals(List.of("deploy org.a 1.0.0"), news());
    }

    @Test
    void bundleThatHasWorkedStartsBeforeNewOne() throws Exception {
        drop("b.jar", "org.b", "1.0.0");
        twoLooks();
        drop("a.jar", "org.a", "1.0.0");
        restart("");
        assertEquals(List.of("deploy org.b 1.0.0", "deploy org.a 1.0.0"), news());
    }

    @Test
    void bundleWithRefusedProviderIsRolledBack() {
        dropWith("org.a", "Refusal", "the seat is taken");
        twoLooks();
        assertEquals(new DeployedFile("org.a.jar", State.FAILED, "org.a 1.0.0 failed: the seat is taken; this jar is not used"), only());
    }

    @Test
    void incompleteJarWaits() {
        byte[] whole = TestJars.bytes(TestJars.headers("org.a", "1.0.0"), SupervisorTest.class);
        Path file = TestJars.write(folder.resolve("a.jar"), Arrays.copyOf(whole, whole.length / 2));
        twoLooks();
        assertEquals(State.WAITING, only().state());
        assertTrue(only().text().startsWith("waits: the jar is incomplete ("), only().text());
        TestJars.write(file, Arrays.copyOf(whole, whole.length - 1));
        twoLooks();
        assertEquals(List.of(), news());
        TestJars.write(file, whole);
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
    }

    @Test
    void jarWithDamagedEntryWaits() {
        byte[] bytes = TestJars.bytes(TestJars.headers("org.a", "1.0.0"), SupervisorTest.class);
        bytes[bytes.length / 2] ^= 1;
        TestJars.write(folder.resolve("a.jar"), bytes);
        twoLooks();
        assertEquals(State.WAITING, only().state());
        assertEquals(List.of(), news());
    }

    @Test
    void onlyChangedContentIsDeployedAgain() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.setLastModifiedTime(folder.resolve("a.jar"), java.nio.file.attribute.FileTime.fromMillis(5_000));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        drop("a.jar", "org.a", "2.0.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 2.0.0"), news());
    }

    @Test
    void removedJarIsWithdrawnAtSecondScan() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        news();
        Files.delete(folder.resolve("a.jar"));
        watch.step();
        assertEquals(List.of(), news());
        watch.step();
        assertEquals(List.of("withdraw org.a"), news());
        assertEquals(List.of(), watch.report().files());
    }

    @Test
    void renamedJarKeepsRunning() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        news();
        Files.move(folder.resolve("a.jar"), folder.resolve("b.jar"));
        for (int look = 0; look < 4; look++) {
            watch.step();
        }
        assertEquals(List.of(), news());
        assertEquals(new DeployedFile("b.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
    }

    @Test
    void newestOfTwoJarsWithOneBundleRuns() throws IOException {
        drop("a.jar", "org.a", "1.10.0");
        drop("b.jar", "org.a", "1.9.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 1.10.0"), news());
        assertEquals(new DeployedFile("b.jar", State.REFUSED, "is not deployed: a.jar has org.a 1.10.0"), watch.report().files().get(1));
        Files.delete(folder.resolve("a.jar"));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.9.0"), news());
    }

    @Test
    void firstFileNameWinsForEqualVersions() {
        Map<String, String> other = TestJars.headers("org.a", "1.0.0");
        other.put("Bundle-Name", "another build");
        TestJars.write(folder.resolve("b.jar"), TestJars.bytes(other));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        assertEquals("is not deployed: a.jar has org.a 1.0.0", watch.report().files().get(1).text());
    }

    @Test
    void jarWithoutBundleManifestIsRefused() {
        TestJars.write(folder.resolve("a.jar"), TestJars.bytes(Map.of()));
        twoLooks();
        assertEquals(new DeployedFile("a.jar", State.REFUSED, "is not a bundle: its manifest has no Bundle-SymbolicName"), only());
    }

    @Test
    void fragmentIsRefused() {
        Map<String, String> headers = TestJars.headers("org.a", "1.0.0");
        headers.put("Fragment-Host", "org.b");
        TestJars.write(folder.resolve("a.jar"), TestJars.bytes(headers));
        twoLooks();
        assertEquals(State.REFUSED, only().state());
    }

    @Test
    void fileOfOtherOwnerIsRefused() throws Exception {
        drop("a.jar", "org.a", "1.0.0");
        String me = Files.getOwner(folder).getName();
        if (me.equals("root")) {
            // Only root can give files away.
            Files.setOwner(folder.resolve("a.jar"), folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            twoLooks();
            assertEquals(new DeployedFile("a.jar", State.REFUSED,
                    "is not trusted: it belongs to nobody, and conf/deploy.conf trusts files of root"), only());
        }
        restart("owners = somebody-else");
        twoLooks();
        assertEquals(List.of(), news());
    }

    @Test
    void worldWritableFileIsRefused() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        for (String open : List.of("rw-rw-r--", "rw-r--rw-")) {
            Files.setPosixFilePermissions(folder.resolve("a.jar"), PosixFilePermissions.fromString(open));
            twoLooks();
            assertEquals("is not trusted: others may write to it; chmod go-w helps", only().text());
        }
        Files.setPosixFilePermissions(folder.resolve("a.jar"), PosixFilePermissions.fromString("rw-r--r--"));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
    }

    @Test
    void refusalOfNewContentIsReported() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        drop("a.jar", "org.a", "2.0.0");
        Files.setPosixFilePermissions(folder.resolve("a.jar"), PosixFilePermissions.fromString("rw-rw-r--"));
        twoLooks();
        watch.step();
        assertEquals(new DeployedFile("a.jar", State.REFUSED, "is not trusted: others may write to it; chmod go-w helps"), only());
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        drop("a.jar", "org.a", "1.0.0");
        Files.setPosixFilePermissions(folder.resolve("a.jar"), PosixFilePermissions.fromString("rw-r--r--"));
        twoLooks();
        assertEquals(new DeployedFile("a.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
        assertEquals(List.of(), news());
    }

    @Test
    void symbolicLinkIsRefused() throws IOException {
        Path target = TestJars.write(elsewhere.resolve("a.jar"), TestJars.bytes(TestJars.headers("org.a", "1.0.0")));
        Files.createSymbolicLink(folder.resolve("a.jar"), target);
        Files.createDirectory(folder.resolve("b.jar"));
        twoLooks();
        assertEquals(List.of("is a symbolic link; copy the jar itself", "is not a file"), watch.report().files().stream().map(DeployedFile::text).toList());
        assertEquals(List.of(), news());
    }

    @Test
    void worldWritableFolderIsIgnored() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxr-x"));
        drop("b.jar", "org.b", "1.0.0");
        twoLooks();
        Files.delete(folder.resolve("a.jar"));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        twoLooks();
        assertEquals(List.of("withdraw org.a", "deploy org.b 1.0.0"), news().stream().sorted(java.util.Comparator.reverseOrder()).toList());
    }

    @Test
    void missingFolderRemovesNoBundle() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.move(folder, temp.resolve("away"));
        twoLooks();
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        Files.move(temp.resolve("away"), folder);
        twoLooks();
        assertEquals(List.of(), news());
    }

    private int handoversAfter(int steps) {
        assertEquals(List.of(), newsAfter(steps));
        return node.handovers;
    }

    @Test
    void postponedJarIsRetriedAtGrowingIntervals() {
        drop("a.jar", NAME, "1.0.0");
        newsAfter(2);
        node.handsOver = false;
        drop("a.jar", NAME, "2.0.0");
        assertEquals(List.of(1, 1, 2, 2), List.of(handoversAfter(2), handoversAfter(9), handoversAfter(1), handoversAfter(19)));
        assertEquals(State.WAITING, only().state());
        node.handsOver = true;
        assertEquals(List.of("deploy org.a 2.0.0"), newsAfter(1));
        assertEquals(State.DEPLOYED, only().state());
    }

    @Test
    void postponedRemovalIsRetriedLater() throws IOException {
        drop("a.jar", NAME, "1.0.0");
        newsAfter(2);
        node.handsOver = false;
        Files.delete(folder.resolve("a.jar"));
        assertEquals(1, handoversAfter(11));
        node.handsOver = true;
        assertEquals(List.of("withdraw org.a"), newsAfter(1));
    }

    @Test
    void idleSupervisorMakesNoPlan() {
        drop("a.jar", NAME, "1.0.0");
        twoLooks();
        PlanReport report = watch.report();
        newsAfter(5);
        assertSame(report, watch.report());
    }

    @Test
    void failedVersionIsRetriedOnlyAfterFileChange() throws Exception {
        drop("a.jar", NAME, "1.0.0");
        newsAfter(2);
        dropBroken("b.jar", "2.0.0");
        assertEquals(List.of("deploy org.a 2.0.0", "deploy org.a 1.0.0"), newsAfter(4));
        restart("");
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(4));
        assertEquals(List.of(State.DEPLOYED, State.FAILED), watch.report().files().stream().map(DeployedFile::state).toList());
        Files.setLastModifiedTime(folder.resolve("b.jar"), FileTime.fromMillis(5_000));
        assertEquals(List.of("deploy org.a 2.0.0", "deploy org.a 1.0.0"), newsAfter(2));
    }

    @Test
    void overwrittenVersionAlsoRunsAfterARestart() throws Exception {
        drop("a.jar", NAME, "1.0.0");
        twoLooks();
        dropBroken("a.jar", "2.0.0");
        newsAfter(2);
        TestJars.write(folder.resolve("a.jar"), new byte[] {1, 2, 3});
        assertEquals(List.of(), newsAfter(2));
        restart("");
        assertEquals(List.of("deploy org.a 1.0.0"), news());
    }

    @Test
    void libraryComesBeforeItsUserAndLeavesAfterIt() throws Exception {
        dropWith(NAME, "Import-Package", "org.lib");
        assertEquals(List.of(), newsAfter(4));
        dropWith("org.lib", "Export-Package", "org.lib");
        assertEquals(Set.of("deploy org.lib 1.0.0", "deploy org.a 1.0.0"), Set.copyOf(newsAfter(2)));
        Files.delete(folder.resolve("org.lib.jar"));
        assertEquals(List.of(), newsAfter(4));
        Files.delete(folder.resolve("org.a.jar"));
        assertEquals(List.of("withdraw org.a", "withdraw org.lib"), newsAfter(2));
    }

    @Test
    void removalOfTheEngineWaitsForASwap() throws Exception {
        dropWith(NAME, "Engine", "own");
        newsAfter(2);
        node.engines = Set.of("own");
        Files.delete(folder.resolve("org.a.jar"));
        assertEquals(List.of(), newsAfter(4));
        restart("");
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        node.engines = Set.of("mvstore");
        assertEquals(List.of("withdraw org.a"), newsAfter(1));
    }

    @Test
    void startThatDoesNotBootBansNoJar() throws Exception {
        node.engines = Set.of();
        dropBroken("a.jar", "1.0.0");
        restart("");
        assertEquals(State.FAILED, only().state());
        assertFalse(Files.exists(FailedJarsFile.in(temp.resolve("data"))));
    }

    /** Its name in a jar makes that jar a protection. */
    private interface Check extends DeleteCheck {
    }

    private interface Validator extends WriteCheck {
    }

    @ParameterizedTest
    @ValueSource(strings = {"ownrs = self", "owners = somebody-else"})
    void protectionThatIsNoLongerTrustedHoldsClients(String settings) throws Exception {
        TestJars.write(folder.resolve("a.jar"), TestJars.bytes(TestJars.headers(NAME, "1.0.0"), Check.class));
        twoLooks();
        restart(settings);
        assertEquals(List.of(), news());
        assertEquals(List.of("the protection org.a"), watch.lacks().stream().map(Lack::missing).toList());
        restart("");
        assertEquals(List.of("deploy org.a 1.0.0"), news());
        assertEquals(List.of(), watch.lacks());
    }

    @ParameterizedTest
    @ValueSource(classes = {Check.class, Validator.class})
    void bannedProtectionHoldsClientsUntilItIsTouched(Class<?> check) throws Exception {
        Path jar = TestJars.write(folder.resolve("a.jar"), TestJars.bytes(TestJars.headers(NAME, "1.0.0"), check));
        Files.writeString(FailedJarsFile.in(temp.resolve("data")), BundleJar.digestOf(jar) + " its start does not end\n");
        restart("");
        assertEquals(1, watch.lacks().size());
        Files.setLastModifiedTime(jar, FileTime.fromMillis(5_000));
        twoLooks();
        assertEquals(List.of(), watch.lacks());
    }

    @Test
    void startContinuesWhenItsCopiesAreTrustedAgain() throws Exception {
        Path jar = TestJars.write(folder.resolve("a.jar"), TestJars.bytes(TestJars.headers(NAME, "1.0.0"), Check.class));
        twoLooks();
        TestJars.write(jar, new byte[1]);
        Path store = Files.setPosixFilePermissions(ChoiceStore.in(temp.resolve("data")).folder(), PosixFilePermissions.fromString("rwxrwx---"));
        restart("");
        assertEquals(List.of(), news());
        Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rwx------"));
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(1));
    }

    @Test
    void failedSaveIsReportedAndRepeated() throws IOException {
        ChoiceStore store = ChoiceStore.in(temp.resolve("data"));
        Files.createFile(store.folder());
        drop("a.jar", NAME, "1.0.0");
        newsAfter(4);
        assertTrue(watch.report().warnings().stream().anyMatch(line -> line.contains("cannot be saved")));
        Files.delete(store.folder());
        watch.step();
        assertEquals(1, store.read().of(Choices.Kind.DEPLOYED).size());
    }

    @Test
    void requestStartsABundleWhileClientsAreHeld() throws Exception {
        Path jar = TestJars.write(folder.resolve("a.jar"), TestJars.bytes(TestJars.headers(NAME, "1.0.0"), Check.class));
        Files.writeString(FailedJarsFile.in(temp.resolve("data")), BundleJar.digestOf(jar) + " broken\n");
        drop("b.jar", "org.b", "1.0.0");
        restart("");
        find("org.b").orElseThrow().stop();
        Files.writeString(temp.resolve("data").resolve(BundleChoices.START_REQUEST), "org.b");
        watch.step();
        assertRuns("1.0.0", find("org.b").orElseThrow());
    }

    @Test
    void bundleThatItsHostUninstallsStaysAway() throws BundleException {
        Bundle bundle = imageOne();
        watch.executor.carryOut("");
        bundle.uninstall();
        watch.executor.carryOut("");
        assertEquals(Optional.empty(), find(NAME));
    }

    /** The next process would otherwise run the same jar and fail again, without end. */
    @ParameterizedTest
    @ValueSource(strings = {"writable", "unwritable"})
    void nodeRestartsItselfOnlyIfTheFailedJarIsRecorded(String list) throws Exception {
        drop("a.jar", NAME, "1.0.0");
        twoLooks();
        if (list.equals("unwritable")) {
            Files.createDirectories(FailedJarsFile.in(temp.resolve("data")).resolve("obstacle"));
        }
        bundles.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STARTED) {
                trialVersions.recordFailure(event.getBundle().getBundleId(), new IllegalStateException("the store is in use"));
            }
        });
        node.unusableUntil = () -> true;
        drop("b.jar", NAME, "2.0.0");
        twoLooks();
        assertEquals(list.equals("writable"), System.clearProperty(Supervisor.AGAIN_PROPERTY) != null);
        assertTrue(watch.updater.needsRestart());
    }
}
