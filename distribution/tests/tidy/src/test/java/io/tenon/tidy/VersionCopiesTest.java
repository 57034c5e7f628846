package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that are used without Tenon's build cannot read the version from the root POM, so they have a copy. */
class VersionCopiesTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            distribution/packages/helm/Chart.yaml, version: VERSION
            distribution/packages/helm/Chart.yaml, appVersion: VERSION
            distribution/template/pom.xml,         <tenon.version>VERSION</tenon.version>
            distribution/example-app/pom.xml,      <tenon.version>VERSION</tenon.version>
            """)
    void standaloneFileHasTheVersionOfTheBuild(String file, String line) throws IOException {
        String expected = line.replace("VERSION", System.getProperty("tenon.version"));
        assertTrue(Files.readAllLines(SourceTree.here().root().resolve(file)).stream().map(String::strip).anyMatch(expected::equals),
                file + " lacks the line " + expected + "; distribution/release/release set-version writes it");
    }
}
