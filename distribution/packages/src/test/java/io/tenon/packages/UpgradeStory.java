package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The commands of {@code docs/upgrading.md}, and the checks of three members after a change of their version. A subclass provides the platform. */
abstract class UpgradeStory {
    /** The members run only for minutes, so the optimizing compiler would take more processor time than it saves. */
    static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /** Runs etcdctl with all permissions. Thread-safe. */
    abstract CommandResult etcdctl(String... arguments);

    /** Runs the program {@code tenon} that is installed for the first member. */
    abstract CommandResult tenon(String... arguments);

    /** The code blocks of a section of the page. Fails if the section has more or fewer than the test runs. */
    static List<String> blocks(String heading, int count) throws IOException {
        String section = find("(?s)\n### " + heading + "\n(.*?)(?:\n##|\\z)", Files.readString(Path.of("../../docs/upgrading.md")));
        List<String> blocks = BLOCK.matcher(section).results().map(block -> block.group(1)).toList();
        assertEquals(count, blocks.size(), heading);
        return blocks;
    }

    /** The first group of the first match of a regular expression. */
    static String find(String expression, String text) {
        return Pattern.compile(expression).matcher(text).results().findFirst()
                .orElseThrow(() -> new AssertionError(expression + " is missing in\n" + text)).group(1);
    }

    /** Checks the output of {@code etcdctl endpoint hashkv}. */
    static void assertHashesAgree(String output) {
        List<String> hashes = output.lines().map(line -> line.split(", ", -1)[1]).toList();
        assertEquals(3, hashes.size(), output);
        assertEquals(1, hashes.stream().distinct().count(), output);
    }

    static void assertVersion(String version, String metrics) {
        assertEquals(version, find("(?m)^tenon_build_info.*\\bversion=\"([^\"]+)\"", metrics));
    }

    /** Writes and deletes two keys below a prefix. The compaction then moves their values from the store to the recycle bin. */
    final void deleteAndCompact(String prefix) {
        etcdctl("put", prefix + "a", "first").ok();
        etcdctl("put", prefix + "b", "second").ok();
        etcdctl("del", "--prefix", prefix).ok();
        etcdctl("put", "after-deletion", prefix).ok();
        etcdctl("compact", "--physical", revision()).ok();
    }

    /** Undoes the deletion of {@link #deleteAndCompact}. The backup has the values too, so the source is checked. */
    final void assertUndoneFromTheBin(String prefix) {
        String number = find("(?m)^ *(\\d+) .* " + prefix + " .*\\bbin\\b", shell("deleted"));
        shell("undo " + number + " --yes");
        assertEquals("first\nsecond", etcdctl("get", "--prefix", prefix, "--print-value-only").ok());
    }

    /**
     * Fails unless the backup has no gap since its first base, and recovers every key that now exists below a prefix.
     *
     * @param snapshot a new file, which the first member can read
     */
    final void assertBackupRecovers(String url, String prefix, String snapshot) {
        String revision = revision();
        List<String> keys = keys(prefix, revision);
        assertFalse(keys.isEmpty());
        Await.value("the upload of revision " + revision, () -> tenon("util", "backup", "restore", url, "--revision", revision, "--output", snapshot),
                result -> result.exitCode() == 0);
        shell("restore " + prefix + " --from " + snapshot + " --into recovered/ --yes");
        assertEquals(keys, keys("recovered/", revision()));
        String status = shell("backup");
        assertEquals("none", find("(?m)^gaps +(.*)", status), status);
        assertFalse(status.contains("PROBLEM"), status);
        String timelines = tenon("util", "backup", "list", url, "-w", "json").ok();
        assertEquals(1, Pattern.compile("\"timeline\"").matcher(timelines).results().count(), timelines);
    }

    private List<String> keys(String prefix, String revision) {
        return etcdctl("get", "--prefix", "--keys-only", "--rev=" + revision, prefix).ok().lines().filter(line -> !line.isEmpty())
                .map(key -> key.substring(prefix.length())).toList();
    }

    private String revision() {
        return find("\"Revision\" : (\\d+)", etcdctl("get", "none", "--write-out=fields").ok());
    }

    private String shell(String command) {
        return tenon("shell", "-c", command).ok();
    }
}
