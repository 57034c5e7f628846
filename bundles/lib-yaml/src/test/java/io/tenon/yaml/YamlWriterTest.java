package io.tenon.yaml;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

class YamlWriterTest {
    private static final List<String> PIECES = List.of("a", "1", " ", "\n", "\n", "\t", ":", "#", "-", "\"", "'", "\\", "|", "{", ",", "\r", "\u001b", "\u00e9",
            "null", "---", Character.toString(0x1f600), "\u2028", "\u2029", "\u0085", "\u00a0", "\u202e", "\ufeff", Character.toString(0xe0001));

    @ParameterizedTest
    @EnumSource
    void randomTextsKeepTheirMeaningAndAreVisible(YamlWriter writer) {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            String text = Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size()))).limit(random.nextInt(6)).collect(Collectors.joining());
            Map<String, Object> tree = Map.of(round % 500 == 0 ? text.repeat(600) : text, List.of(Map.of("x", text), List.of(text), List.of(), true, text));
            String yaml = writer.text(tree);
            assertEquals(tree, new Load(LoadSettings.builder().setSchema(new CoreSchema()).setBufferSize(yaml.length() + 1).build())
                    .loadFromString(yaml.stripTrailing() + "\n"), yaml);
            assertTrue(yaml.matches(writer == YamlWriter.ASCII ? "[ -~\\n]*" : "[ -~\\n\u00e9\\x{1f600}]*"), yaml);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "on", "No", "y", "010", "0x1F", "0o7", "-0b1", "1_000", "1:30", "1e3", ".5", "-.INF", "2026-01-01", "2026-01-01T10:00:00Z",
        "2026-1-1 10:00:00", "~", "", "<<", "="})
    void textsThatAreOtherTypesInYamlOneOneAreQuoted(String text) {
        assertEquals("a: \"" + text + "\"\n", YamlWriter.UNICODE.text(Map.of("a", text)));
    }

    @Test
    void ordinaryValuesHaveNoQuotes() {
        assertEquals("a:\n- 500m\n- zürich\n- 7\n- null\n- |\n  one\n  two\n",
                YamlWriter.UNICODE.text(Map.of("a", Arrays.asList("500m", "zürich", 7, null, "one\ntwo\n"))));
    }
}
