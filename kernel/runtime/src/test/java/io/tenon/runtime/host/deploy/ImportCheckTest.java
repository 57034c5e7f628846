package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Version;

class ImportCheckTest {
    private static final Version RELEASE = new Version("0.9.1");
    private static final Map<String, SortedSet<Version>> OFFERED = Map.of("io.tenon.spi.storage", versions("0.1.0"), "org.lib", versions("1.0.0", "2.3.0"));

    private static SortedSet<Version> versions(String... versions) {
        return new TreeSet<>(List.of(versions).stream().map(Version::parseVersion).toList());
    }

    private static Optional<String> complaint(String imports, String exports) {
        BundleManifest manifest = BundleManifest.of(Map.of("Import-Package", imports, "Export-Package", exports), "x.jar");
        return ImportCheck.complaint(BundleJar.shipped(manifest, Path.of("x")), RELEASE, OFFERED);
    }

    private static Optional<String> releaseComplaint(String filter, String imports) {
        Map<String, String> headers = Map.of("Import-Package", imports,
                "Require-Capability", "osgi.ee;filter:=\"(version=25)\",tenon.release;filter:=\"" + filter + "\"");
        return ImportCheck.complaint(BundleJar.shipped(BundleManifest.of(headers, "x.jar"), Path.of("x")), RELEASE, OFFERED);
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
        assertEquals(Optional.of("does not fit: it needs the contract io.tenon.spi.storage in version [0.2.0,0.3.0), and this node has 0.1.0"),
                complaint("io.tenon.spi.storage;version=\"[0.2,0.3)\"", ""));
    }

    @Test
    void missingPackageIsNamed() {
        assertEquals(Optional.of("does not fit: it needs the package org.missing, which no bundle of this node has"), complaint("org.missing", ""));
        assertEquals(Optional.of("does not fit: it needs the package org.lib in version [3.0.0,4.0.0), and this node has 2.3.0"),
                complaint("org.lib;version=\"[3,4)\"", ""));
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
