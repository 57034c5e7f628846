package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded member runs the bundle that a file with root's password asks for. */
class PasswordFileIT {

    @Test
    void passwordFileEnablesAuthentication(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "sesame\n");
        try (Tenon etcd = Tenon.builder().flags("--tenon-root-password-file=" + file).start(); var stranger = new TextClient(etcd.endpoint())) {
            String refusal = TextClient.refusal(stranger::keys);
            assertTrue(refusal.contains("user name is empty"), refusal);
        }
    }
}
