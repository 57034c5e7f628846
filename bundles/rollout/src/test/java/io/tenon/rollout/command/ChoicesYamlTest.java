package io.tenon.rollout.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChoicesYamlTest {
    @TempDir
    private Path folder;

    private ClusterChoices read(byte[] content) throws IOException {
        return new ClusterChoices(ChoicesYaml.read(Files.write(folder.resolve("c.yaml"), content)).stream()
                .map(line -> new Entry(line.subject(), line.member(), line.value())).toList());
    }

    private ClusterChoices read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private String refusal(byte[] content) {
        return assertThrows(IllegalStateException.class, () -> read(content)).getMessage().replace(folder + "/", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"debug", "", "null", "~", "010", "1.10", "*", "a: b # c", " x ", "\"\\", "two\nlines\t", "ü€😀", "-1", "!x", "{}"})
    void exportIsReadBackUnchanged(String value) throws IOException {
        var choices = new ClusterChoices(List.of(new Entry(ChoiceSubject.setting("log-level"), "", value),
                new Entry(ChoiceSubject.setting("log-level"), "member 1", value), new Entry(ChoiceSubject.ENGINE, "m2", "rocksdb"),
                new Entry(ChoiceSubject.state("api-v2"), "", "running"), new Entry(ChoiceSubject.RELEASE, "", "0.3.1"),
                new Entry(ChoiceSubject.jar("mvcc"), "", "0.3.1 sha256:" + "0".repeat(64))));
        assertEquals(choices, read(ChoicesYaml.write(choices)));
    }

    /** Release 0.4.0 wrote numbers and words such as "on" without quotes, and each other character as an escape sequence of eight digits. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            010                               | 010
            1.10                              | 1.10
            on                                | on
            nULL                              | nULL
            "null"                            | null
            "\\U000000fc\\U0001f600 \\"\\\\" | ü😀 "\\
            """)
    void exportOfAnEarlierReleaseKeepsItsValues(String written, String value) throws IOException {
        assertEquals(new ClusterChoices(List.of(new Entry(ChoiceSubject.setting("a"), "", value), new Entry(ChoiceSubject.ENGINE, "no", "bolt"))),
                read("# The choices of a cluster.\nsettings:\n  a: " + written + "\nmembers:\n  no:\n    storage: bolt\n"));
    }

    @Test
    void exportOfNoChoicesCanBeApplied() throws IOException {
        assertEquals(ClusterChoices.NONE, read(ChoicesYaml.write(ClusterChoices.NONE)));
    }

    @Test
    void listOfASettingIsJoinedByCommas() throws IOException {
        assertEquals(new ClusterChoices(List.of(new Entry(ChoiceSubject.setting("tenon-protect"), "", "/a,/b"))),
                read("settings:\n  tenon-protect:\n    - /a\n    - /b\n".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileOfAWindowsEditorIsRead(String charset) throws IOException {
        assertEquals(new ClusterChoices(List.of(new Entry(ChoiceSubject.setting("tenon-protect"), "", "/ä"))),
                read("\ufeff---\r\nsettings:\r\n  --tenon-protect: /ä  # why\r\nbundles:\r\n---\r\n".getBytes(Charset.forName(charset))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            "# nothing"                          | 1 | is empty
            storage: bolt;setings:;  a: b        | 2 | unknown key setings
            members:;  m1:;    members: {}       | 3 | unknown key members
            settings:;  a: b;  --a: c            | 3 | --a is given twice
            storage: bolt;storage: bolt          | 2 | storage is given twice
            settings:;  a:;    - [b]             | 2 | where one value should be
            storage: [bolt]                      | 1 | where one value should be
            settings:;  a:;  b: c                | 2 | --a has no value
            settings:;  - a                      | 2 | settings has to consist of lines
            settings:;  password=secret          | 2 | settings has to consist of lines
            settings:;  a: b;  [c]: d            | 3 | where the name of a key should be
            settings:;  a: b;  c=d: e            | 3 | a name is expected
            settings:;  a: !secret b             | 2 | has a tag that is not supported
            settings:;    a: b;  c: d            | 3 | is not indented
            storage: bolt;---;storage: memory    | 3 | second document
            storage: bolt;release: 'secret       | 2 | is not YAML
            """)
    void badFileIsRefusedWithItsLine(String lines, int line, String reason) {
        String message = refusal(lines.replace(';', '\n').getBytes(StandardCharsets.UTF_8));
        assertTrue(message.startsWith("c.yaml:" + line + ": ") && message.contains(reason), message);
        assertFalse(message.contains("secret"), message);
    }

    @Test
    void binaryAndHugeFilesAreRefused() {
        assertEquals("c.yaml:2: has a character that is not UTF-8; save the file in UTF-8",
                refusal("settings:\n  a: ä ".getBytes(StandardCharsets.ISO_8859_1)));
        assertTrue(refusal("settings:\n  a: \1".getBytes(StandardCharsets.UTF_8)).startsWith("c.yaml:2: has the control character U+0001"));
        assertEquals("c.yaml:1: the file has more than 1 MiB", refusal(new byte[2 << 20]));
        assertTrue(refusal("[".repeat(100_000).getBytes(StandardCharsets.UTF_8)).startsWith("c.yaml:1: "));
    }
}
