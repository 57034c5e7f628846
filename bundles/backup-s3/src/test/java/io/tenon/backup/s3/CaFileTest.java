package io.tenon.backup.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.profiles.ProfileFile;

class CaFileTest {
    private static final ProfileFile PROFILES = ProfileFile.builder().type(ProfileFile.Type.CONFIGURATION).content("""
            [default]
            ca_bundle = "/etc/my ca.pem"
            [profile home]
            ca_bundle = ~/ca.pem
            [profile plain]
            region = eu-west-1
            """).build();

    private static Optional<String> name(String variable, String profile) {
        return CaFile.of(Map.of("AWS_CA_BUNDLE", variable), () -> PROFILES, profile).map(CaFile::name);
    }

    @Test
    void variableComesBeforeTheProfileUnlessItIsEmpty() {
        assertEquals(Optional.of("/ca.pem"), name("/ca.pem", "default"));
        assertEquals(Optional.of("/etc/my ca.pem"), name("", "default"));
        assertEquals(Optional.empty(), name("", "plain"));
    }

    @Test
    void tildeIsTheHomeDirectory() {
        Path file = Path.of(name("", "home").orElseThrow());
        assertTrue(file.isAbsolute() && file.endsWith("ca.pem"), file.toString());
    }
}
