package io.tenon.harness;

import io.tenon.servers.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A key for encryption at rest. */
public record KeyFile(Path path) {
    /** The flag that takes the file. */
    public static final String FLAG = "tenon-encryption-key-file";

    /** Writes a random key. */
    public static KeyFile create(Path path) throws IOException {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return new KeyFile(Files.writeString(path, HexFormat.of().formatHex(secret) + "\n"));
    }

    /** Waits until all files of a member have this key, and it needs no other. */
    public void awaitComplete(OperatorShell shell) {
        Await.value("all files with the key of " + path, () -> shell.run("storage").output(),
                report -> OperatorShell.line(report, "encryption").endsWith(path.getFileName() + ")")
                        && OperatorShell.line(report, "files").equals("no plain or old-key byte is left")
                        && OperatorShell.line(report, "old keys").equals("none is needed"));
    }
}
