package io.tenon.cli.difference;

import io.tenon.api.config.Compat;
import io.tenon.api.config.FlagTable;
import io.tenon.cli.command.EnvironmentFlags;
import io.tenon.servers.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the settings of a program of etcd. Its help and the JSON tags in its binary give the candidates, and its reaction to an invalid value shows whether
 * it has the setting, and of which type. Each run ends before the program opens a port or a directory.
 */
final class SettingsProbe {
    private static final Pattern HELP_FLAG = Pattern.compile("(?m)^ +--([a-z0-9-]+)(?: '(.*)')?");
    private static final Pattern GATE = Pattern.compile("(\\w+)=true\\|false \\((\\w+) - default=(\\w+)\\)");
    private static final Pattern TAG = Pattern.compile("json:\"([a-z][a-z0-9-]*)[,\"]");
    private static final Pattern WRONG_TYPE = Pattern.compile("cannot unmarshal array into Go struct field \\S*?([\\w-]+) of type ([^\" ]+)");
    private static final int TIMEOUT_SECONDS = 60;

    private final Path program;
    private final Path folder;
    private final String help;
    private final Set<String> tags;

    /** @param folder for the probes' files */
    SettingsProbe(Path program, Path folder) throws IOException, InterruptedException {
        this.program = program;
        this.folder = folder;
        help = run(Map.of(), "--help");
        tags = TAG.matcher(Files.readString(program, StandardCharsets.ISO_8859_1)).results().map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** One line for each setting, in the form that {@link EtcdSettingsTest} describes. */
    List<String> settings() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        flags(lines);
        GATE.matcher(help).results().forEach(gate -> lines.add("gate " + gate.group(1) + " " + gate.group(2) + " " + gate.group(3)));
        keys(List.of(), lines);
        return lines.stream().sorted().distinct().toList();
    }

    /** The help omits some flags, so the tags and the flags of Tenon are tried too. */
    private void flags(List<String> lines) throws IOException, InterruptedException {
        Map<String, String> defaults = new HashMap<>();
        HELP_FLAG.matcher(help).results().forEach(flag -> defaults.put(flag.group(1), flag.group(2) == null ? "" : " '" + flag.group(2) + "'"));
        Set<String> candidates = new TreeSet<>(defaults.keySet());
        tags.stream().filter(tag -> tag.contains("-")).forEach(candidates::add);
        FlagTable.of(Compat.V3_5).keySet().stream().filter(name -> !name.startsWith("tenon-") && !name.equals("help")).forEach(candidates::add);
        for (String name : candidates) {
            Optional<String> type = flagType(name);
            if (type.isPresent()) {
                lines.add("flag " + name + " " + type.get() + defaults.getOrDefault(name, ""));
                if (readsVariable(name)) {
                    lines.add("variable " + EnvironmentFlags.variable(name));
                }
            }
        }
    }

    private Optional<String> flagType(String name) throws IOException, InterruptedException {
        String answer = answer(name, "?");
        if (answer.startsWith("flag provided but not defined")) {
            return Optional.empty();
        }
        if (answer.startsWith("invalid boolean")) {
            return Optional.of("bool");
        }
        if (!answer.endsWith("parse error") && !answer.endsWith("invalid syntax")) {
            return Optional.of("text");
        }
        return Optional.of(!answer(name, "1s").startsWith("invalid") ? "duration" : answer(name, "-1").startsWith("invalid") ? "uint" : "int");
    }

    private String answer(String flag, String value) throws IOException, InterruptedException {
        return run(Map.of(), "--" + flag + "=" + value, "--version").lines().findFirst().orElseThrow();
    }

    private boolean readsVariable(String flag) throws IOException, InterruptedException {
        String answer = run(Map.of(EnvironmentFlags.variable(flag), "?"), flag.equals("election-timeout") ? "--heartbeat-interval=0" : "--election-timeout=0");
        return !answer.contains("unrecognized environment variable");
    }

    /** Gives every tag a value that fits no type. The program names the first key that it knows, which is then left out. */
    private void keys(List<String> section, List<String> lines) throws IOException, InterruptedException {
        Set<String> candidates = new TreeSet<>(tags);
        while (true) {
            String answer = run(Map.of(), "--config-file", Files.writeString(folder.resolve("probe.json"), file(section, candidates)).toString());
            Matcher wrong = WRONG_TYPE.matcher(answer);
            if (!wrong.find()) {
                if (!answer.contains("must be >0")) {
                    throw new IOException("unexpected answer for the section " + section + ": " + answer);
                }
                return;
            }
            // A field without a tag is named as in Go, and its key may have any case.
            String key = candidates.stream().filter(wrong.group(1)::equalsIgnoreCase).findFirst().orElseThrow(() -> new IOException(answer));
            candidates.remove(key);
            List<String> path = new ArrayList<>(section);
            path.add(key);
            int before = lines.size();
            if (wrong.group(2).matches("(embed|clientv3|v3discovery|transport)\\..*")) {
                keys(path, lines);
            }
            if (lines.size() == before) {
                lines.add("key " + String.join("/", path) + " " + wrong.group(2));
            }
        }
    }

    /** The timeout of 0 ends a program that knows none of the keys. */
    private static String file(List<String> section, Set<String> keys) {
        String text = keys.stream().map(key -> '"' + key + "\": [[]]").collect(Collectors.joining(", "));
        for (String name : section.reversed()) {
            text = '"' + name + "\": {" + text + "}";
        }
        return "{" + text + (section.isEmpty() && keys.contains("election-timeout") ? "}" : ", \"election-timeout\": 0}");
    }

    private String run(Map<String, String> variables, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("output");
        ProcessBuilder builder = ChildProcess.builder(command).directory(folder.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(command + " does not end");
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
