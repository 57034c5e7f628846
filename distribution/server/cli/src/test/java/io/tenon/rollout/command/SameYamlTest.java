package io.tenon.rollout.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tenon.cli.file.ConfigFile;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.rollout.command.ChoicesYaml.FileChoice;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives the same documents to the configuration file and to {@code rollout apply}. Only the name of their section differs. The test is in this package because
 * the reader of the rollout bundle is not public.
 */
class SameYamlTest {
    private static final String CONFIGURATION = "client-transport-security";
    private static final String ROLLOUT = "settings";
    private static final String CLEAN = "SECTION:\n  cert-file: /zürich\n  key-file: 010\n";

    @TempDir
    private Path folder;

    private Path save(String document, String section, Charset charset) throws IOException {
        return Files.write(folder.resolve("f.yml"), document.replace("SECTION", section).getBytes(charset));
    }

    private void assertBothRead(String document, Charset charset) throws Exception {
        Map<String, String> expected = Map.of("cert-file", "/zürich", "key-file", "010");
        assertEquals(expected, ConfigFile.read(save(document, CONFIGURATION, charset).toString()).flags());
        assertEquals(expected, ChoicesYaml.read(save(document, ROLLOUT, charset)).stream()
                .collect(Collectors.toMap(choice -> choice.subject().name(), FileChoice::value)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void bothReadAByteOrderMarkAndAnyLineEnd(String charset) throws Exception {
        for (String document : List.of(CLEAN, CLEAN.replace("\n", "\r\n"), CLEAN.replace('\n', '\r'), CLEAN.strip())) {
            assertBothRead("\ufeff" + document, Charset.forName(charset));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "%YAML 1.1\n---\n" + CLEAN + "...\n",
        CLEAN + "---\n# nothing\n---\n",
        "SECTION:\t# why\n  cert-file:\t'/zürich' \t\n  key-file: !!str 010",
        "{\n\t\"SECTION\": {\"cert-file\": \"\\/z\\u00fcrich\", \"key-file\": \"010\"}\n}",
        "SECTION:\n  cert-file: [/zürich]\n  key-file:\n    - 010\n",
        "SECTION:\n  cert-file: >-\n    /zürich\n  key-file: |-\n    010\n",
        "SECTION:\n  <<: {cert-file: &number 010, key-file: *number}\n  cert-file: /zürich\n",
        "SECTION:\n  !!merge <<: [{cert-file: /zürich}, {cert-file: /other, key-file: 010}]\n"})
    void bothReadEveryStyle(String document) throws Exception {
        assertBothRead(document, UTF_8);
    }

    static Stream<Arguments> faults() {
        String bomb = IntStream.range(1, 40).mapToObj(at -> ", &a" + at + " [" + ("*a" + (at - 1) + ",").repeat(9) + "]").collect(Collectors.joining());
        return Stream.of(
                arguments(4, "has a character that is not UTF-8", CLEAN.replace('ü', 'u') + "# ü ", ISO_8859_1),
                arguments(1, "U+0000; save the file in UTF-8", CLEAN.replace('ü', 'u'), UTF_16LE),
                arguments(1, "U+0000; save the file in UTF-8", CLEAN.replace('ü', 'u'), UTF_16BE),
                arguments(4, "control character U+0001", CLEAN + "\1", UTF_8),
                arguments(4, "control character U+2028", CLEAN + "# \u2028name: hidden", UTF_8),
                arguments(2, "TAB", CLEAN.replace("  ", "\t"), UTF_8),
                arguments(4, "is not indented", CLEAN + " a: b", UTF_8),
                arguments(4, "begins with * in quotes", CLEAN + "  a: *\n", UTF_8),
                arguments(4, "begins with * in quotes", CLEAN + "  a: *b\n", UTF_8),
                arguments(4, "begins with ! in quotes", CLEAN + "  a: !b\n", UTF_8),
                arguments(4, "begins with @ in quotes", CLEAN + "  a: @shell,top\n", UTF_8),
                arguments(4, "has a tag", CLEAN + "  a: !!binary YQ==\n", UTF_8),
                arguments(4, "is a template", CLEAN + "  a: {{ b }}\n", UTF_8),
                arguments(4, "malformed escape sequence", CLEAN + "  a:\n   \"\\UFFFFFFFF\"", UTF_8),
                arguments(4, "only a section can be merged", CLEAN + "  <<: a\n", UTF_8),
                arguments(4, "move << to the top", CLEAN + "  <<: {key-file: a}\n", UTF_8),
                arguments(5, "second document", CLEAN + "---\na: b\n", UTF_8),
                arguments(3, "second document", "---\n---\n" + CLEAN, UTF_8),
                arguments(1, "more than 1 MiB", CLEAN + " ".repeat(1 << 20), UTF_8),
                arguments(4, "nested deeper than 16", CLEAN + "a: " + "[".repeat(500_000), UTF_8),
                arguments(1, "nested deeper than 16", "- ".repeat(200_000), UTF_8),
                arguments(4, "nested deeper than 16", CLEAN + "a: &a [*a]", UTF_8),
                arguments(4, "nested deeper than 16", CLEAN + "a: &a {<<: *a}", UTF_8),
                arguments(4, "more than 20000 keys and values", CLEAN + "a: [" + "b,".repeat(400_000) + "]", UTF_8),
                arguments(4, "more than 20000 keys and values", CLEAN + "a: [&a0 x" + bomb + "]", UTF_8),
                arguments(4, "1 MiB, with its aliases expanded", CLEAN + "a: [&a " + "x".repeat(500_000) + ", *a".repeat(10_000) + "]", UTF_8));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("faults")
    void bothRefuseWithTheSameLineAndCause(int line, String cause, String document, Charset charset) throws IOException {
        Path file = save(document, CONFIGURATION, charset);
        String ofConfiguration = assertThrows(ConfigFileException.class, () -> ConfigFile.read(file.toString())).getMessage();
        assertTrue(ofConfiguration.startsWith(file + ": line " + line + ": ") && ofConfiguration.contains(cause), ofConfiguration);
        save(document, ROLLOUT, charset);
        assertEquals(ofConfiguration.replace(": line ", ":"), assertThrows(IllegalStateException.class, () -> ChoicesYaml.read(file)).getMessage());
    }
}
