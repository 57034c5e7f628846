package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.servers.CommandResult;
import org.junit.jupiter.api.Tag;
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
}
