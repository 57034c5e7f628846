package io.tenon.offline.command;

import io.tenon.api.text.JsonStrings;
import io.tenon.spi.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** The output formats of etcd's tools. */
public enum OutputFormat {
    SIMPLE {
        @Override
        public String text(List<Figure> figures) {
            return figures.stream().map(Figure::shown).collect(Collectors.joining(", "));
        }
    },
    JSON {
        @Override
        public String text(List<Figure> figures) {
            return figures.stream().map(figure -> "\"" + figure.jsonName + "\":" + figure.json).collect(Collectors.joining(",", "{", "}"));
        }
    },
    TABLE {
        @Override
        public String text(List<Figure> figures) {
            List<Integer> widths = figures.stream().map(figure -> Math.max(figure.title.length(), figure.shown.length())).toList();
            String line = widths.stream().map(width -> "-".repeat(width + 2)).collect(Collectors.joining("+", "+", "+"));
            List<String> titles = new ArrayList<>();
            List<String> values = new ArrayList<>();
            for (int i = 0; i < figures.size(); i++) {
                Figure figure = figures.get(i);
                int gap = widths.get(i) - figure.title.length();
                titles.add(" ".repeat(gap / 2) + figure.title + " ".repeat(gap - gap / 2));
                values.add(" ".repeat(widths.get(i) - figure.shown.length()) + figure.shown);
            }
            return String.join("\n", line, row(titles), line, row(values), line);
        }
    },
    FIELDS {
        @Override
        public String text(List<Figure> figures) {
            return figures.stream().map(figure -> "\"" + figure.fieldName + "\" : " + figure.value).collect(Collectors.joining("\n"));
        }
    };

    /** The option of the root command that names a format. */
    public static final String OPTION = "--write-out";

    public abstract String text(List<Figure> figures);

    private static String row(List<String> cells) {
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |"));
    }

    /**
     * The chosen format. Commands that need it ask first, so that a wrong one is reported before a large file is read.
     *
     * @throws CommandException there is no such format
     */
    public static OutputFormat chosen(CommandSpec command) throws CommandException {
        return of(command.root().findOption(OPTION).<String>getValue());
    }

    /** @param word the value of {@code --write-out} */
    public static OutputFormat of(String word) throws CommandException {
        for (OutputFormat format : values()) {
            if (format.name().toLowerCase(Locale.ROOT).equals(word)) {
                return format;
            }
        }
        throw CommandException.unsupported(word.equals("protobuf") ? "protobuf not supported as output format" : "unsupported output format");
    }

    /**
     * One number or text with its names.
     *
     * @param value for the format {@code fields}
     * @param shown for people
     */
    public record Figure(String jsonName, String fieldName, String title, String value, String json, String shown) {

        public Figure(String jsonName, String fieldName, String title, long value, String shown) {
            this(jsonName, fieldName, title, Long.toString(value), Long.toString(value), shown);
        }

        public static Figure ofText(String jsonName, String fieldName, String title, String text) {
            return new Figure(jsonName, fieldName, title, text, JsonStrings.GO.quote(text), text);
        }

        public static Figure of(String jsonName, String fieldName, String title, long value) {
            return new Figure(jsonName, fieldName, title, value, Long.toString(value));
        }

        /** A checksum of 32 bits. */
        public static Figure ofHash(String fieldName, int hash) {
            return new Figure("hash", fieldName, "HASH", Integer.toUnsignedLong(hash), Integer.toHexString(hash));
        }
    }
}
