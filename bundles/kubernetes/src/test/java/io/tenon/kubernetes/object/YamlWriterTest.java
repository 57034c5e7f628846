package io.tenon.kubernetes.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class YamlWriterTest {
    private static final List<String> PIECES = List.of("a", "1", " ", "\n", "\n", "\t", ":", "#", "-", "\"", "'", "\\", "|", "{", ",", "\r", "\u001b", "\u00e9",
            "null", "---", Character.toString(0x1f600), Character.toString(0x2028));

    @Test
    void randomTextsKeepTheirMeaning() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            String text = Stream.generate(() -> PIECES.get(random.nextInt(PIECES.size()))).limit(random.nextInt(6)).collect(Collectors.joining());
            Map<String, Object> tree = Map.of(round % 500 == 0 ? text.repeat(600) : text, List.of(text, Map.of("x", text), List.of(text), List.of(), true));
            String yaml = YamlWriter.of(new Gson().toJsonTree(tree)) + "\n";
            assertEquals(tree, new Load(LoadSettings.builder().build()).loadFromString(yaml), yaml);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "No", "y", "0755", "1_000", "12:30", "1e3", "2026-01-01", "~"})
    void textsThatAreOtherTypesInYamlOneOneAreQuoted(String text) {
        assertEquals('"' + text + '"', YamlWriter.of(new JsonPrimitive(text)));
    }
}
