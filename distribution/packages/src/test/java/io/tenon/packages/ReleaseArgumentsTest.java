package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.servers.CommandResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that the release script refuses at once. The folder "missing" does not exist, so nothing could be sent even without the checks. */
@Tag("full")
class ReleaseArgumentsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            publish missing                                       | there is no default destination
            publish missing --image team/tenon                    | --image has to be HOST/PATH
            publish missing --image localhost/tenon:1             | without a tag
            publish missing --maven https://me:secret@localhost/m | --maven must have no login
            publish missing --files ftp://localhost/files         | --files has to begin with https://
            publish missing --password=secret                     | unknown option --password
            publish missing --maven=                              | --maven needs a value
            build v1.0.0 missing                                  | --etcdctl has to name
            build v1.0.0 src                                      | exists
            verify missing                                        | there is no default destination
            publish missing --central https://localhost           | need each other
            configure --group io.github.OWNER                     | --group has to be in lower case
            configure --url https://localhost/a&b                 | must be percent-encoded
            configure --url https://localhost/tenon               | configure needs --maintainer
            set-version v1                                        | a version has three numbers
            """)
    void mistakeIsRefusedWithoutShowingAPassword(String arguments, String message) {
        assumeTrue(!arguments.startsWith("build") || CommandResult.of("sh", "-c", "command -v jq").exitCode() == 0, "jq is not installed");
        CommandResult refused = CommandResult.of(("../release/release " + arguments).split(" "));
        assertEquals(1, refused.exitCode(), refused.output());
        assertTrue(refused.err().contains(message), refused.output());
        assertFalse(refused.output().contains("secret"), refused.output());
    }

    @ParameterizedTest
    @CsvSource({"localhost:2, true", "localhost:1, false"})
    void tokenOfGitHubGoesOnlyToItsRegistry(String registry, boolean isRefused) {
        CommandResult result = CommandResult.of("env", "TENON_GITHUB_TOKEN=secret", "TENON_REGISTRY_LOGIN=me:secret", "../release/release", "publish",
                "missing", "--image", "localhost:1/tenon", "--github-registry", registry);
        assertEquals(isRefused, result.err().contains("would get GitHub's token"), result.output());
    }
}
