package io.tenon.cli.difference;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.cli.difference.ConfigurationCase.Given;
import io.tenon.servers.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** Starts etcd's binary until it logs its settings, and ends it. */
record EtcdStart(Path program, Path folder) {
    private static final String SETTINGS = "\"starting an etcd server\"";
    /** Fields of the log line that differ from the names of their flags. */
    private static final Map<String, String> NAMES = Map.of("initial-corrupt-check", "experimental-initial-corrupt-check",
            "corrupt-check-time-interval", "corrupt-check-time", "compact-check-time-enabled", "experimental-compact-hash-check-enabled",
            "compact-check-time-interval", "compact-hash-check-time", "downgrade-check-interval", "downgrade-check-time");

    Comparison.ParsedConfiguration of(Given given) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        if (given.file().isPresent()) {
            Files.write(folder.resolve("etcd.yml"), given.file().get());
            command.addAll(List.of("--config-file", "etcd.yml"));
        }
        ProcessBuilder builder = ChildProcess.builder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        builder.environment().putAll(given.variables());
        Process process = builder.start();
        String last = "";
        try (var log = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                if (line.contains(SETTINGS)) {
                    return new Comparison.ParsedConfiguration.Accepted(settings(JsonParser.parseString(line).getAsJsonObject()));
                }
                if (last.isEmpty() || line.contains("error") || line.startsWith("panic:") || line.contains("invalid value")) {
                    last = last.contains("\"error\"") ? last : line;
                }
            }
            return new Comparison.ParsedConfiguration.Refused(message(last));
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    private static String message(String line) {
        return line.startsWith("{") && line.contains("\"error\":") ? JsonParser.parseString(line).getAsJsonObject().get("error").getAsString() : line;
    }

    private static Map<String, String> settings(JsonObject line) {
        var settings = new TreeMap<String, String>();
        for (var field : line.entrySet()) {
            settings.put(NAMES.getOrDefault(field.getKey(), field.getKey()), text(field.getValue()));
        }
        return settings;
    }

    private static String text(JsonElement value) {
        if (value instanceof JsonArray list) {
            return StreamSupport.stream(list.spliterator(), false).map(each -> each.getAsString().strip()).sorted().collect(Collectors.joining(","));
        }
        return value.getAsString();
    }
}
