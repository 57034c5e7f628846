package io.tenon.rollout.code;

import static io.tenon.rollout.code.SampleBundles.CODE;
import static io.tenon.rollout.code.SampleBundles.assertRefused;
import static io.tenon.rollout.code.SampleBundles.bundle;
import static io.tenon.rollout.code.SampleBundles.editManifest;
import static io.tenon.rollout.code.SampleBundles.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import io.tenon.servers.JarSigning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatchReleaseTest {
    private static final String WATCH = "bundles/3-state/tenon-watch-1.2.4.jar";
    private static final int BUNDLES = 7;

    @TempDir
    Path folder;
    private JarSigning ops;
    private Path home;
    private Path release;
    private SignedJars store;

    @BeforeEach
    void buildTwoVersions() throws IOException {
        ops = JarSigning.newKey("ops");
        home = build("1.2.3");
        release = build("1.2.4");
        store = new SignedJars(folder.resolve("jars"), Optional.of(ops.writeSignersFile(folder.resolve("signers.pem"))), Optional.of(home));
    }

    /** Has the version in each place in which a real build has it. */
    private Path build(String version) throws IOException {
        Path top = folder.resolve("tenon-" + version);
        String suffix = "-" + version + ".jar";
        bundle(top.resolve("bundles/1-libraries/tenon-api" + suffix), "api", version, "Provide-Capability: tenon.release;version:Version=\"" + version + "\"");
        put(bundle(top.resolve("bundles/1-libraries/tenon-wire" + suffix), "wire", version), "tenon-version.properties", "tenon.version=" + version);
        bundle(top.resolve("bundles/2-runtime/tenon-runtime" + suffix), "runtime", version);
        bundle(top.resolve("bundles/3-state/tenon-watch" + suffix), "watch", version, "Import-Package: io.tenon.api;version=\"[0.1,1)\"");
        bundle(top.resolve("bundles/3-state/tenon-lease" + suffix), "lease", version);
        bundle(top.resolve("bundles/1-libraries/tenon-lib-json" + suffix), "lib-json", version);
        bundle(top.resolve("bundles/5-tools/tenon-rollout" + suffix), "rollout", version);
        put(bundle(top.resolve("lib/tenon-cli" + suffix), "cli", version), "io/tenon/cli/build.properties", "version=" + version + "\ngit.sha=" + version);
        write(top.resolve("lib/shared-jars"), "bundles/3-state/tenon-watch" + suffix + "\n");
        write(top.resolve("bin/tenon"), "script");
        write(top.resolve("runtime/release"), "JAVA_VERSION=25");
        for (String ignored : List.of("README.md", "aot/1.aot", "conf/jvm.options", "lib/sdk/tool", "lib/flags/tenon-watch/flags.conf", "runtime/lib/a.jsa")) {
            write(top.resolve(ignored), version);
        }
        return top;
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private List<String> changedBundles(Path path) throws CodeRefusedException {
        return PatchRelease.read(path, store).jars().stream().map(jar -> jar.name().text() + " " + jar.value().version()).toList();
    }

    @Test
    void rebuildWithAnotherVersionChangesNothing() throws Exception {
        ops.sign(release.resolve(WATCH));
        assertEquals(new PatchRelease("1.2.4", List.of(), BUNDLES, List.of()), PatchRelease.read(release, store));
    }

    @Test
    void onlyAChangedBundleNeedsASignature() throws Exception {
        put(release.resolve(WATCH), CODE, "fixed");
        assertRefused(WATCH + " is not signed", () -> PatchRelease.read(release, store));
        ops.sign(release.resolve(WATCH));
        assertEquals(List.of("watch 1.2.4"), changedBundles(release));
        assertEquals(BUNDLES - 1, PatchRelease.read(release, store).unchanged());
    }

    @Test
    void changedHeaderIsADifference() throws Exception {
        ops.sign(editManifest(release.resolve(WATCH), "0\\.1,1", "0.2,1"));
        assertEquals(List.of("watch 1.2.4"), changedBundles(release));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bundles/1-libraries/tenon-api-1.2.4.jar", "bundles/2-runtime/tenon-runtime-1.2.4.jar",
            "bundles/1-libraries/tenon-lib-json-1.2.4.jar", "bundles/5-tools/tenon-rollout-1.2.4.jar", "lib/tenon-cli-1.2.4.jar"})
    void changedKernelOrLibraryNeedsARestart(String path) throws Exception {
        put(release.resolve(path), CODE, "fixed");
        assertEquals(List.of(path), PatchRelease.read(release, store).needsRestart());
    }

    @Test
    void scriptsJavaAndOtherBundlesNeedARestart() throws Exception {
        write(release.resolve("bin/tenon"), "fixed");
        write(release.resolve("runtime/release"), "JAVA_VERSION=25.0.1");
        bundle(release.resolve("bundles/3-state/tenon-new-1.2.4.jar"), "new", "1.2.4");
        Files.delete(release.resolve(WATCH));
        assertEquals(List.of("bin/tenon", "bundles/3-state/tenon-new-1.2.4.jar", "runtime", "bundles/3-state/tenon-watch-1.2.3.jar"),
                PatchRelease.read(release, store).needsRestart());
    }

    @Test
    void ownJavaAndOwnBundlesAreNoDifference() throws Exception {
        Files.delete(home.resolve("runtime/release"));
        bundle(home.resolve("bundles/3-state/limits-1.0.jar"), "limits", "1.0.0");
        assertEquals(List.of(), PatchRelease.read(release, store).needsRestart());
    }

    @Test
    void onlyALaterPatchOfTheSameMinorVersionCounts() {
        assertRefused("is no patch release of the installed 1.2.3", () -> PatchRelease.read(build("1.3.4"), store));
        assertRefused("is no patch release of the installed 1.2.3", () -> PatchRelease.read(build("2.2.4"), store));
        assertRefused("is not newer than the installed 1.2.3", () -> PatchRelease.read(home, store));
        assertRefused("is not a release of Tenon", () -> PatchRelease.read(folder, store));
        assertRefused("has no installation", () -> PatchRelease.read(release, new SignedJars(folder, Optional.empty(), Optional.empty())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=ustar tenon-1.2.4", "--format=gnu ./tenon-1.2.4", "--format=pax -C tenon-1.2.4 ."})
    void archiveIsReadLikeItsFolder(String arguments) throws Exception {
        ops.sign(put(release.resolve(WATCH), CODE, "fixed"));
        write(release.resolve("bundles/3-state/._tenon-watch-1.2.4.jar"), "attributes of macOS");
        write(release.resolve("lib/" + "long".repeat(20) + "/" + "name".repeat(20)), "new");
        Files.createSymbolicLink(release.resolve("runtime/legal"), Path.of("lib"));
        Path archive = pack(arguments);
        assertTrue(PatchRelease.isRelease(archive) && PatchRelease.isRelease(release) && !PatchRelease.isRelease(release.resolve(WATCH)));
        PatchRelease read = PatchRelease.read(archive, store);
        assertEquals(List.of(read.jars().getFirst().file()), InstalledBundles.children(folder.resolve("jars")));
        assertEquals(PatchRelease.read(release, store), read);
        assertEquals(1, read.needsRestart().size());
    }

    private Path pack(String arguments) {
        CommandResult.of("sh", "-c", "cd \"$0\" && tar -czf release.tar.gz " + arguments, folder.toString()).ok();
        return folder.resolve("release.tar.gz");
    }

    private void assertArchiveRefused(String cause, Path archive) throws IOException {
        assertRefused(cause, () -> PatchRelease.read(archive, store));
        assertEquals(List.of(), InstalledBundles.children(folder.resolve("jars")));
    }

    @Test
    void incompleteOrDamagedArchiveIsRefused() throws IOException {
        Path archive = pack("tenon-1.2.4");
        byte[] whole = Files.readAllBytes(archive);
        for (int size : List.of(0, whole.length / 2, whole.length - 1)) {
            assertArchiveRefused("cannot read the release " + archive + " (it is incomplete)", Files.write(archive, Arrays.copyOf(whole, size)));
        }
        whole[whole.length - 6] ^= 1;
        assertArchiveRefused("cannot read the release", Files.write(archive, whole));
    }

    private Path archiveOf(TarArchiveEntry... entries) throws IOException {
        Path archive = folder.resolve("release.tar.gz");
        try (var tar = new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(archive)))) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            for (TarArchiveEntry entry : entries) {
                tar.putArchiveEntry(entry);
                tar.closeArchiveEntry();
            }
        }
        return archive;
    }

    @Test
    void archiveCannotWriteOutsideOfItsFolder() throws IOException {
        assertArchiveRefused("points out of the archive", archiveOf(new TarArchiveEntry("tenon/lib/../../../escaped")));
        assertArchiveRefused("points out of the archive", archiveOf(new TarArchiveEntry(folder + "/escaped", true)));
        TarArchiveEntry link = new TarArchiveEntry("tenon/lib/link", TarConstants.LF_SYMLINK);
        link.setLinkName(folder.toString());
        assertArchiveRefused("is not a regular file", archiveOf(link, new TarArchiveEntry("tenon/lib/link/escaped")));
        assertFalse(Files.exists(folder.resolve("escaped")));
    }

    @Test
    void archiveWithAnAmbiguousOrHugeEntryIsRefused() throws IOException {
        assertArchiveRefused("two entries named", archiveOf(new TarArchiveEntry("tenon/bin/tenon"), new TarArchiveEntry("tenon/bin/tenon")));
        assertArchiveRefused("a header of more than 64 KiB", pack("--format=gnu --transform s/README/" + "n".repeat(70_000) + "/ tenon-1.2.4"));
        assertArchiveRefused("is nested too deeply", archiveOf(new TarArchiveEntry("tenon/lib/" + "a/".repeat(1000) + "a")));
        CommandResult.of("truncate", "--size=2G", release.resolve("lib/holes").toString()).ok();
        assertArchiveRefused("is a sparse file", pack("--sparse tenon-1.2.4"));
    }
}
