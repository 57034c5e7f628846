package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetentionWaitTest {
    private static final Instant NOON = Instant.parse("2026-01-02T12:00:00Z");
    private static final String DECLARATION = """
            retentions = notes-every, notes-keep
            [notes-every]
            type = duration
            help = x
            starts = true
            [notes-keep]
            type = count
            help = x
            """;

    @TempDir
    private Path data;
    private final List<BundleFlags> declaredBefore = List.copyOf(DeclaredFlags.bundles());
    private Instant now = NOON;

    @BeforeEach
    void declare() throws IOException {
        DeclaredFlags.replace(List.of(BundleFlags.parse("notes", DECLARATION)));
        Files.createDirectories(data.resolve(RetentionWait.FILE).getParent());
    }

    @AfterEach
    void withdraw() {
        DeclaredFlags.replace(declaredBefore);
    }

    private NodeConfig config(String every, int keep) {
        return Flags.parse(Map.of("data-dir", data.toString(), "notes-every", every, "notes-keep", Integer.toString(keep)));
    }

    private RetentionWait startWith(String every, int keep) {
        return new RetentionWait(config(every, keep), () -> now);
    }

    private static List<String> values(RetentionWait retentions) {
        return retentions.configs().map(config -> config.text("notes-every") + " " + config.text("notes-keep")).toList();
    }

    private void shortenTwice() throws IOException {
        RetentionWait.record(config("1 h", 24), config("1s", 24), NOON);
        now = NOON.plus(Duration.ofHours(20));
        RetentionWait.record(config("1s", 24), config("1s", 2), now);
    }

    @Test
    void eachFormerConfigurationAppliesForItsOwnDay() throws IOException {
        shortenTwice();
        RetentionWait retentions = startWith("1s", 2);
        assertEquals(List.of("1s 2", "1s 24", "1 h 24"), values(retentions));
        now = NOON.plus(RetentionWait.LENGTH);
        assertEquals(List.of("1s 2", "1s 24"), values(retentions));
        now = now.plus(Duration.ofHours(20));
        assertEquals(List.of("1s 2"), values(retentions));
    }

    @Test
    void deletingTheFileEndsTheWaitWithoutARestart() throws IOException {
        shortenTwice();
        RetentionWait retentions = startWith("1s", 2);
        assertEquals(24, retentions.highest(config -> config.number("notes-keep")));
        Files.delete(data.resolve(RetentionWait.FILE));
        assertEquals(2, retentions.highest(config -> config.number("notes-keep")));
    }

    @Test
    void longerRetentionDoesNotWait() throws IOException {
        RetentionWait.record(config("1h", 24), config("2h", 48), NOON);
        assertEquals(List.of(), startWith("2h", 48).former());
        assertEquals(List.of(), RetentionWait.notes(config("1h", 24), config("2h", 48)));
    }

    @Test
    void zeroMayMeanAnyLength() {
        assertEquals(List.of("for a day, --notes-keep removes nothing that its former value 0 keeps; deleting member/tenon/RETENTION ends that wait"),
                RetentionWait.notes(config("0s", 0), config("1h", 5)));
    }

    @Test
    void damagedFileIsReplacedByTheNextChange() throws IOException {
        Files.writeString(data.resolve(RetentionWait.FILE), "tenon retention 1\n1 notes-keep\n");
        RetentionWait.record(config("1h", 24), config("1h", 2), NOON);
        assertEquals(List.of("1h 2", "1h 24"), values(startWith("1h", 2)));
    }

    @Test
    void fileEqualsTheGoldenOneOfFormat1() throws IOException {
        shortenTwice();
        try (InputStream golden = RetentionWaitTest.class.getResourceAsStream("/retention-format-1")) {
            assertEquals(new String(golden.readAllBytes(), StandardCharsets.UTF_8), Files.readString(data.resolve(RetentionWait.FILE)));
        }
    }
}
