package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.prefs.Preferences;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Version;

class ImportCheckTest {
    private static final Version RELEASE = new Version("0.9.1");
    private static final Map<String, SortedSet<Version>> OFFERED = Map.of("io.tenon.spi.storage", versions("0.1.0"), "org.lib", versions("1.0.0", "2.3.0"));
    private static final JdkModules SMALL_JDK = new JdkModules(Map.of("java.lang", "java.base", "sun.nio.ch", "java.base"));

    /** Uses Tenon and a module. */
    record OwnClass(BundleJar jar) {
        Object preferences() {
            return Preferences.userRoot();
        }
    }

    private static SortedSet<Version> versions(String... versions) {
        return new TreeSet<>(List.of(versions).stream().map(Version::parseVersion).toList());
    }

    private static Optional<String> complaint(String imports, String exports) {
        BundleManifest manifest = BundleManifest.of(Map.of("Import-Package", imports, "Export-Package", exports), "x.jar");
        return new ImportCheck(BundleJar.shipped(manifest, Path.of("x")), OFFERED, SMALL_JDK).complaint(RELEASE);
    }

    private static Optional<String> releaseComplaint(String filter, String imports) {
        Map<String, String> headers = Map.of("Import-Package", imports,
                "Require-Capability", "osgi.ee;filter:=\"(version=25)\",tenon.release;filter:=\"" + filter + "\"");
        return new ImportCheck(BundleJar.shipped(BundleManifest.of(headers, "x.jar"), Path.of("x")), OFFERED, SMALL_JDK).complaint(RELEASE);
    }

    @Test
    void jarForThisOrAnOlderReleaseIsAccepted() {
        assertEquals(Optional.empty(), releaseComplaint("(version>=0.9.1)", ""));
        assertEquals(Optional.empty(), releaseComplaint("(version>=0.4)", ""));
    }

    @Test
    void newerReleaseIsNamedBeforeItsMissingContract() {
        assertEquals(Optional.of("does not fit: it needs Tenon 0.10.0 or newer, and this node is Tenon 0.9.1"),
                releaseComplaint("(version>=0.10.0)", "io.tenon.spi.future"));
    }

    @Test
    void rangeOfReleasesIsShownAsItsFilter() {
        String range = "(&(version>=0.4)(version<=0.8))";
        assertEquals(Optional.of("does not fit: it needs Tenon " + range + ", and this node is Tenon 0.9.1"), releaseComplaint(range, ""));
    }

    @Test
    void malformedReleaseFilterIsRefused() {
        assertEquals(Optional.of("is no bundle"), releaseComplaint("version>=0.4", "").map(text -> text.split(":", 2)[0]));
    }

    @Test
    void jarWithSatisfiedImportsIsAccepted() {
        assertEquals(Optional.empty(), complaint("io.tenon.spi.storage;version=\"[0.1,0.2)\",org.lib;version=\"[2,3)\"", ""));
        assertEquals(Optional.empty(), complaint("", ""));
    }

    @Test
    void versionMismatchNamesBothVersions() {
        assertEquals(Optional.of("does not fit: it needs the contract io.tenon.spi.storage in version [0.2.0,0.3.0), and this node has 0.1.0"
                        + ": build the jar against this release, or upgrade the node"),
                complaint("io.tenon.spi.storage;version=\"[0.2,0.3)\"", ""));
    }

    @Test
    void missingPackageIsNamed() {
        assertEquals(Optional.of("does not fit: it needs the package org.missing, which no bundle of this node has"
                + ": deploy the library as a bundle, or embed it"), complaint("org.missing", ""));
        assertEquals(Optional.of("does not fit: it needs the package org.lib in version [3.0.0,4.0.0), and this node has 2.3.0"),
                complaint("org.lib;version=\"[3,4)\"", ""));
    }

    @Test
    void allNeedsAreNamedEachWithItsRemedy() {
        assertEquals(Optional.of("does not fit: it needs the package org.lib in version 3.0.0, and this node has 2.3.0"
                        + "; it needs the packages org.a, org.b, which no bundle of this node has: deploy the library as a bundle, or embed it"
                        + "; it needs the package sun.nio.ch, which the JDK does not export: begin Import-Package with !sun.nio.ch, and start the node with "
                        + "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED in TENON_JAVA_OPTS"
                        + "; it needs the modules java.desktop, java.scripting, which this Java lacks: set TENON_JAVA_HOME to a full JDK"),
                complaint("org.a,javax.swing.text,org.lib;version=3,sun.nio.ch,javax.script,org.b", ""));
    }

    @Test
    void moduleOfOwnClassIsNamedWithoutAnImport(@TempDir Path folder) {
        BundleJar jar = TestJars.read(TestJars.write(folder.resolve("a.jar"), TestJars.bytes(TestJars.headers("org.a", "1.0.0"), OwnClass.class)));
        assertEquals(Optional.of("does not fit: it needs the module java.prefs, which this Java lacks: set TENON_JAVA_HOME to a full JDK"),
                new ImportCheck(jar, OFFERED, SMALL_JDK).complaint(RELEASE));
        assertEquals(Optional.empty(), new ImportCheck(jar, OFFERED, JdkModules.ofThisJava()).complaint(RELEASE));
    }

    @Test
    void failureOfMissingClassNamesItsModule() {
        String advice = "; it needs the module java.desktop, which this Java lacks: set TENON_JAVA_HOME to a full JDK";
        for (String failure : List.of("java.lang.NoClassDefFoundError: java/awt/Color", "java.lang.ClassNotFoundException: javax.swing.Icon not found by a")) {
            assertEquals(failure + advice, SMALL_JDK.explained(failure));
            assertEquals(failure, JdkModules.ofThisJava().explained(failure));
        }
    }

    @Test
    void tableAgreesWithTheModulesOfTheJdk() {
        for (String name : JdkModules.OPTIONAL.keySet()) {
            ModuleFinder.ofSystem().find(name).orElseThrow().descriptor().exports().stream().filter(export -> !export.isQualified())
                    .forEach(export -> assertEquals(Optional.of(name), SMALL_JDK.absentModuleOf(export.source()), export.source()));
        }
    }

    @Test
    void malformedVersionRangeIsRefused() {
        assertEquals(Optional.of("is no bundle"), complaint("org.lib;version=\"[one,2\"", "").map(text -> text.split(":", 2)[0]));
    }

    @Test
    void optionalAndOwnPackagesMayBeMissing() {
        assertEquals(Optional.empty(), complaint("org.missing;resolution:=optional,org.own;version=\"[1,2)\"", "org.own;version=1.1"));
    }
}
