package io.tenon.shell.text;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.tenon.shell.text.Table.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The answer of a command: facts, then tables. People read a fact as a line of name and value. Programs get everything as one JSON object. Used by
 * one thread.
 */
public final class Report {
    private static final Gson GSON = new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

    private final List<List<Cell>> facts = new ArrayList<>();
    private final Map<String, Shown> tables = new LinkedHashMap<>();
    private final JsonObject json = new JsonObject();
    private final List<String> remarks = new ArrayList<>();

    private record Shown(Table table, String otherwise) {
    }

    /** A fact whose key follows from its name. */
    public Report fact(String name, Cell value) {
        return fact(name, Column.keyOf(name), value);
    }

    /** @param key its name in JSON */
    public Report fact(String name, String key, Cell value) {
        facts.add(List.of(Cell.of(name), value.left()));
        json.add(key, value.json());
        return this;
    }

    /**
     * @param key       its name in JSON, and above it when there is more than this table
     * @param otherwise what people read when the table is empty
     */
    public Report table(String key, Table table, String otherwise) {
        tables.put(key, new Shown(table, otherwise));
        json.add(key, table.json());
        return this;
    }

    /** A value that people read in a remark or a table. */
    public Report forPrograms(String key, Cell value) {
        json.add(key, value.json());
        return this;
    }

    /** Rows that people read in remarks. */
    public Report forPrograms(String key, Table table) {
        json.add(key, table.json());
        return this;
    }

    /** A sentence at the end, for people alone. */
    public Report remark(String sentence) {
        remarks.add(sentence);
        return this;
    }

    /** For people. Without a line feed at the end. */
    public String text() {
        List<String> parts = new ArrayList<>();
        if (!facts.isEmpty()) {
            parts.add(String.join("\n", Table.aligned(facts)));
        }
        tables.values().forEach(shown -> parts.add(shown.table.isEmpty() ? shown.otherwise : String.join("\n", shown.table.lines())));
        if (!remarks.isEmpty()) {
            parts.add(String.join("\n", remarks));
        }
        return TerminalText.lines(parts.stream().filter(part -> !part.isEmpty()).collect(Collectors.joining("\n\n")));
    }

    /** For programs: one line. */
    public String json() {
        return TerminalText.json(GSON.toJson(json));
    }
}
