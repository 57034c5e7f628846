package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Operators and {@code take-over-etcd} edit these files. If a new package changes one of them, even in a comment, dpkg asks which version to keep: an
 * unattended upgrade fails, and the wrong answer discards the member's settings.
 */
@Tag("full")
class DebianSettingsTest {

    @ParameterizedTest
    @CsvSource({
        "etc/default/tenon,   69cc0bdc1bc113fd1175dd950a91354c06284107aeb0a7b0473fbe86b5f33c43",
        "etc/tenon/tenon.yml, 419343a8150ddb7db28dd787f8536c135915e6ff156d8c55bd3fc36b0eae2021"})
    void editedFileIsThatOfTheFirstRelease(String file, String sha256) {
        assertEquals(sha256, CommandResult.of("sha256sum", "deb/root/" + file).ok().split(" ")[0]);
    }

    /** Runs that step of postinst on another file. Functions replace the commands that need root, or the installed package. */
    @Test
    void serviceGetsNoRightToWriteItsVariables(@TempDir Path folder) throws IOException {
        String script = Files.readString(Path.of("deb/control/postinst"));
        String step = script.substring(script.indexOf("if [ -f $variables ]"), script.indexOf("\nfi\n") + "\nfi\n".length());
        assertEquals("640", CommandResult.of("bash", "-ec", """
                variables=$0; touch $variables; chmod 664 $variables
                dpkg-statoverride() { false; }
                stat() { echo 0; }
                id() { echo 999; }
                chgrp() { command stat --format %a $variables >$variables.given; }
                """ + step + "grep -qx '64.' $variables.given; command stat --format %a $variables",
                folder.resolve("tenon").toString()).ok().strip());
    }
}
