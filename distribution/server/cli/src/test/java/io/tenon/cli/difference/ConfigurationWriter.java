package io.tenon.cli.difference;

import io.tenon.api.config.FileKey;
import io.tenon.cli.difference.ConfigurationCase.Given;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes settings into a configuration file, as etcd's documentation does or as editors and programs do. */
final class ConfigurationWriter {
    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

    /** Keys without a value have their defaults. */
    private static final List<String> NOTHING = List.of("discovery:\n", "discovery-srv: ~\n", "discovery-proxy: null\nexperimental-enable-v2v3: ''\n",
            "discovery: ''\n");
    private static final Pattern SHARED = Pattern.compile("(?im)^(\"?initial-cluster\"? ?: )([^>\n].*)$");

    private ConfigurationWriter() {
    }

    /** One key a line, each value of the type that etcd wants. */
    static Given plainly(List<Setting> settings) {
        return Given.file(text(settings, Spelling::natural, "  ", Function.identity()).getBytes(StandardCharsets.UTF_8));
    }

    static Given somehow(List<Setting> settings, Random random) {
        if (random.nextInt(12) == 0) {
            return Given.file(json(settings).getBytes(StandardCharsets.UTF_8));
        }
        var spelling = new Spelling(random);
        Function<String, String> keys = switch (random.nextInt(6)) {
            case 0 -> key -> key.toUpperCase(Locale.ROOT);
            case 1 -> key -> '"' + key + '"';
            case 2 -> key -> key + " ";
            default -> Function.identity();
        };
        String text = text(settings, spelling::inFile, " ".repeat(random.nextInt(1, 5)), keys);
        text = switch (random.nextInt(10)) {
            case 0 -> "---\n" + text;
            case 1 -> "# etcd\n\n" + text.replaceAll("(?m)([\"'])$", "$1 # said");
            case 2 -> text + "...\n---\nname: other\n";
            case 3 -> text.replace("\n", "\r\n");
            case 4 -> "%YAML 1.1\n---\n" + text;
            case 5 -> SHARED.matcher(text).replaceFirst("x-shared: &shared $2\n$1*shared");
            case 6 -> text + NOTHING.get(random.nextInt(NOTHING.size()));
            default -> text;
        };
        return Given.file(encoded(text, random));
    }

    private static String json(List<Setting> settings) {
        Map<String, List<String>> sections = new LinkedHashMap<>();
        settings.forEach(setting -> sections.computeIfAbsent(setting.key().section(), _ -> new ArrayList<>())
                .add("\t\"" + setting.key().name() + "\": " + Spelling.natural(setting)));
        return sections.entrySet().stream().map(section -> section.getKey().isEmpty() ? String.join(",\n", section.getValue())
                : "\t\"" + section.getKey() + "\": {\n" + String.join(",\n", section.getValue()) + "\n\t}").collect(Collectors.joining(",\n", "{\n", "\n}\n"));
    }

    private static byte[] encoded(String text, Random random) {
        Charset charset = random.nextInt(20) > 0 ? StandardCharsets.UTF_8 : random.nextBoolean() ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
        boolean marked = charset != StandardCharsets.UTF_8 || random.nextInt(10) == 0;
        return (marked ? new String(BYTE_ORDER_MARK, StandardCharsets.UTF_8) + text : text).getBytes(charset);
    }

    private static String text(List<Setting> settings, Function<Setting, String> value, String indentation, Function<String, String> keys) {
        Map<String, List<String>> sections = new LinkedHashMap<>();
        for (Setting setting : settings) {
            FileKey key = setting.key();
            sections.computeIfAbsent(key.section(), _ -> new ArrayList<>()).add(keys.apply(key.name()) + ": " + value.apply(setting));
        }
        var text = new StringBuilder();
        sections.forEach((section, lines) -> {
            if (!section.isEmpty()) {
                text.append(section).append(":\n");
            }
            lines.forEach(line -> text.append(section.isEmpty() ? line : indentation + line.replace("\n", "\n" + indentation)).append('\n'));
        });
        return text.toString();
    }
}
