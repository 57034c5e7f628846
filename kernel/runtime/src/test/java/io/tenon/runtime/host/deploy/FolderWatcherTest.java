package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.DeployedFile.State;
import io.tenon.api.deploy.TrustPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The watch of the folder, stepped by hand. */
class FolderWatcherTest {
    @TempDir
    Path temp;
    private Path folder;
    private Path elsewhere;
    private FolderWatcher watch;
    private final Hand hand = new Hand();

    /** Records its calls, and answers as the test says. */
    private static final class Hand implements FolderWatcher.Deployer {
        private final List<String> told = new ArrayList<>();
        private final Map<String, DeployOutcome> answers = new HashMap<>();

        @Override
        public DeployOutcome deploy(BundleJar jar, Path file) {
            told.add("deploy " + jar.text());
            return answers.getOrDefault(jar.text(), new DeployOutcome.Done(jar.text() + " runs", Duration.ZERO));
        }

        @Override
        public DeployOutcome withdraw(String symbolicName) {
            told.add("withdraw " + symbolicName);
            return answers.getOrDefault(symbolicName, new DeployOutcome.Done(symbolicName + " is removed", Duration.ZERO));
        }

        /** Calls since the last time. */
        private List<String> news() {
            List<String> news = List.copyOf(told);
            told.clear();
            return news;
        }
    }

    @BeforeEach
    void openFolder() throws IOException {
        folder = Files.createDirectory(temp.resolve("deploy"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        elsewhere = Files.createDirectory(temp.resolve("elsewhere"));
        watch = watchTrusting(Set.of(Files.getOwner(folder).getName()));
    }

    private FolderWatcher watchTrusting(Set<String> owners) throws IOException {
        return new FolderWatcher(folder, new TrustPolicy(owners), new JarStore(temp.resolve("copies")), hand);
    }

    private void drop(String file, String bundle, String version) {
        TestJars.write(folder.resolve(file), TestJars.bytes(TestJars.headers(bundle, version)));
    }

    private void twoLooks() {
        watch.step();
        watch.step();
    }

    private DeployedFile only() {
        assertEquals(1, watch.files().size(), watch.files().toString());
        return watch.files().getFirst();
    }

    @Test
    void unchangedJarIsDeployedAtSecondScan() {
        drop("a.jar", "org.a", "1.0.0");
        watch.step();
        assertEquals(List.of(), hand.news());
        watch.step();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        assertEquals(new DeployedFile("a.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
        twoLooks();
        assertEquals(List.of(), hand.news());
    }

    private List<String> newsAfter(int steps) {
        for (int step = 0; step < steps; step++) {
            watch.step();
        }
        return hand.news();
    }

    @Test
    void postponedJarIsRetriedAtGrowingIntervals() {
        hand.answers.put("org.a 1.0.0", new DeployOutcome.Refused("org.a 1.0.0" + BundleUpdater.STILL_LEADS));
        drop("a.jar", "org.a", "1.0.0");
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(2));
        assertEquals(State.WAITING, only().state());
        assertEquals(List.of(), newsAfter(9));
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(1));
        hand.answers.clear();
        assertEquals(List.of(), newsAfter(19));
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(1));
        assertEquals(State.DEPLOYED, only().state());
    }

    @Test
    void postponedRemovalIsRetriedLater() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        assertEquals(List.of("deploy org.a 1.0.0"), newsAfter(2));
        hand.answers.put("org.a", new DeployOutcome.Refused("org.a 0.1.0" + BundleUpdater.STILL_LEADS));
        Files.delete(folder.resolve("a.jar"));
        assertEquals(List.of("withdraw org.a"), newsAfter(2));
        hand.answers.clear();
        assertEquals(List.of(), newsAfter(9));
        assertEquals(List.of("withdraw org.a"), newsAfter(30));
    }

    @Test
    void firstScanDeploysAtOnce() {
        drop("a.jar", "org.a", "1.0.0");
        watch.firstStep();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
    }

    @Test
    void incompleteJarWaits() {
        byte[] whole = TestJars.bytes(TestJars.headers("org.a", "1.0.0"), FolderWatcherTest.class);
        Path file = TestJars.write(folder.resolve("a.jar"), Arrays.copyOf(whole, whole.length / 2));
        twoLooks();
        assertEquals(State.WAITING, only().state());
        assertTrue(only().text().startsWith("waits: the jar is incomplete ("), only().text());
        TestJars.write(file, Arrays.copyOf(whole, whole.length - 1));
        twoLooks();
        assertEquals(List.of(), hand.news());
        TestJars.write(file, whole);
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
    }

    @Test
    void jarWithDamagedEntryWaits() {
        byte[] bytes = TestJars.bytes(TestJars.headers("org.a", "1.0.0"), FolderWatcherTest.class);
        bytes[bytes.length / 2] ^= 1;
        TestJars.write(folder.resolve("a.jar"), bytes);
        twoLooks();
        assertEquals(State.WAITING, only().state());
        assertEquals(List.of(), hand.news());
    }

    @Test
    void onlyChangedContentIsDeployedAgain() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.setLastModifiedTime(folder.resolve("a.jar"), java.nio.file.attribute.FileTime.fromMillis(5_000));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        drop("a.jar", "org.a", "2.0.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 2.0.0"), hand.news());
    }

    @Test
    void unchangedFolderIsNotScanned() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        lookUntilAtRest();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        drop("a.jar", "org.a", "2.0.0");
        assertTrue(watch.step(), "a file has changed");
        lookUntilAtRest();
        assertEquals(List.of("deploy org.a 2.0.0"), hand.news());
        drop("b.jar", "org.b", "1.0.0");
        assertTrue(watch.step(), "a file has come");
        lookUntilAtRest();
        assertEquals(List.of("deploy org.b 1.0.0"), hand.news());
        Files.delete(folder.resolve("a.jar"));
        assertTrue(watch.step(), "a file has gone");
        lookUntilAtRest();
        assertEquals(List.of("withdraw org.a"), hand.news());
    }

    private void lookUntilAtRest() {
        long until = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (watch.step()) {
            assertTrue(System.nanoTime() - until < 0, "the folder does not come to rest");
        }
    }

    @Test
    void removedJarIsWithdrawnAtSecondScan() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        hand.news();
        Files.delete(folder.resolve("a.jar"));
        watch.step();
        assertEquals(List.of(), hand.news());
        watch.step();
        assertEquals(List.of("withdraw org.a"), hand.news());
        assertEquals(List.of(), watch.files());
    }

    @Test
    void renamedJarKeepsRunning() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        hand.news();
        Files.move(folder.resolve("a.jar"), folder.resolve("b.jar"));
        for (int look = 0; look < 4; look++) {
            watch.step();
        }
        assertEquals(List.of(), hand.news());
        assertEquals(new DeployedFile("b.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
    }

    @Test
    void refusedWithdrawalIsRetried() throws IOException {
        hand.answers.put("org.a", new DeployOutcome.Refused("org.a needs a restart"));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.delete(folder.resolve("a.jar"));
        twoLooks();
        watch.step();
        assertEquals(List.of("deploy org.a 1.0.0", "withdraw org.a", "withdraw org.a"), hand.news());
        hand.answers.clear();
        twoLooks();
        assertEquals(List.of("withdraw org.a"), hand.news());
    }

    @Test
    void newestOfTwoJarsWithOneBundleRuns() throws IOException {
        drop("a.jar", "org.a", "1.10.0");
        drop("b.jar", "org.a", "1.9.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 1.10.0"), hand.news());
        assertEquals(new DeployedFile("b.jar", State.REFUSED, "is not deployed: a.jar has org.a 1.10.0"), watch.files().get(1));
        Files.delete(folder.resolve("a.jar"));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.9.0"), hand.news());
    }

    @Test
    void firstFileNameWinsForEqualVersions() {
        Map<String, String> other = TestJars.headers("org.a", "1.0.0");
        other.put("Bundle-Name", "another build");
        TestJars.write(folder.resolve("b.jar"), TestJars.bytes(other));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        assertEquals("is not deployed: a.jar has org.a 1.0.0", watch.files().get(1).text());
    }

    @Test
    void failedVersionIsRetriedOnlyAfterFileChange() throws IOException {
        hand.answers.put("org.a 2.0.0", new DeployOutcome.RolledBack("org.a 2.0.0 failed: it is broken; 1.0.0 runs again", Duration.ZERO));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        drop("b.jar", "org.a", "2.0.0");
        twoLooks();
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0", "deploy org.a 2.0.0"), hand.news());
        assertEquals(List.of(State.DEPLOYED, State.FAILED), watch.files().stream().map(DeployedFile::state).toList());
        Files.setLastModifiedTime(folder.resolve("b.jar"), java.nio.file.attribute.FileTime.fromMillis(5_000));
        twoLooks();
        assertEquals(List.of("deploy org.a 2.0.0"), hand.news());
    }

    @Test
    void failedUpdateKeepsRunningBundle() {
        hand.answers.put("org.a 2.0.0", new DeployOutcome.RolledBack("org.a 2.0.0 failed", Duration.ZERO));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        drop("a.jar", "org.a", "2.0.0");
        twoLooks();
        TestJars.write(folder.resolve("a.jar"), new byte[] {1, 2, 3});
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0", "deploy org.a 2.0.0"), hand.news());
    }

    @Test
    void refusedJarIsRetriedAfterOtherDeployment() {
        hand.answers.put("org.a 1.0.0", new DeployOutcome.Refused("org.a 1.0.0 does not fit"));
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        drop("b.jar", "org.b", "1.0.0");
        twoLooks();
        assertEquals(List.of("deploy org.b 1.0.0", "deploy org.a 1.0.0"), hand.news());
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
    void fileOfOtherOwnerIsRefused() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        String me = Files.getOwner(folder).getName();
        watch = watchTrusting(Set.of(me));
        if (me.equals("root")) {
            // Only root can give files away.
            Files.setOwner(folder.resolve("a.jar"), folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            twoLooks();
            assertEquals(new DeployedFile("a.jar", State.REFUSED,
                    "is not trusted: it belongs to nobody, and conf/deploy.conf trusts files of root"), only());
        }
        watch = watchTrusting(Set.of("somebody-else"));
        twoLooks();
        assertEquals(List.of(), hand.news());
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
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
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
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        drop("a.jar", "org.a", "1.0.0");
        Files.setPosixFilePermissions(folder.resolve("a.jar"), PosixFilePermissions.fromString("rw-r--r--"));
        twoLooks();
        assertEquals(new DeployedFile("a.jar", State.DEPLOYED, "org.a 1.0.0 runs"), only());
        assertEquals(List.of(), hand.news());
    }

    @Test
    void symbolicLinkIsRefused() throws IOException {
        Path target = TestJars.write(elsewhere.resolve("a.jar"), TestJars.bytes(TestJars.headers("org.a", "1.0.0")));
        Files.createSymbolicLink(folder.resolve("a.jar"), target);
        Files.createDirectory(folder.resolve("b.jar"));
        twoLooks();
        assertEquals(List.of("is a symbolic link; copy the jar itself", "is not a file"), watch.files().stream().map(DeployedFile::text).toList());
        assertEquals(List.of(), hand.news());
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
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        twoLooks();
        assertEquals(List.of("withdraw org.a", "deploy org.b 1.0.0"), hand.news().stream().sorted(java.util.Comparator.reverseOrder()).toList());
    }

    @Test
    void missingFolderRemovesNoBundle() throws IOException {
        drop("a.jar", "org.a", "1.0.0");
        twoLooks();
        Files.move(folder, temp.resolve("away"));
        twoLooks();
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        Files.move(temp.resolve("away"), folder);
        twoLooks();
        assertEquals(List.of(), hand.news());
    }

    @Test
    void bundlePreloadedAtStartMayFailLater() {
        drop("a.jar", "org.a", "1.0.0");
        watch.firstStep();
        watch.started("org.a", new DeployOutcome.RolledBack("org.a 1.0.0 failed: broken; it is removed again", Duration.ZERO));
        twoLooks();
        assertEquals(List.of("deploy org.a 1.0.0"), hand.news());
        assertEquals(State.FAILED, only().state());
    }
}
