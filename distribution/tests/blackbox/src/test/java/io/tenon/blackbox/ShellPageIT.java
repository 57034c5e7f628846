package io.tenon.blackbox;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code docs/reference/shell.md} with the help of a member's shell, and with the fields of its answers to {@code --json}. The resource
 * {@code shell-fields.txt} has the commands to run, and the meanings of the fields. With {@code -Dtenon.docs.rewrite=true} the test writes the page.
 */
class ShellPageIT {
    private static final Path PAGE = Path.of("../../../docs/reference/shell.md");
    /** Some objects have a field for each member, so the member's name is the placeholder that the page shows. */
    private static final String MEMBER = "MEMBER";
    private static final long LEASE = 0xabc;
    private static final Pattern FIELD = Pattern.compile("(\\S+) +(?:\\((string|number|object)\\) *)?(.*)");
    private static final String HEAD = """
            # Commands of the shell

            This page has the forms of each command of [the shell](../shell.md), and the fields that it prints with `--json`.
            It is generated from the help and the answers of a running member, and compared by a test
            (`distribution/tests/run ShellPageIT -Dtenon.docs.rewrite=true` updates it).

            * `a[].b` is the field `b` of each object in the array `a`. `MEMBER` stands for the name of each member.
            * A field without a value is `null`. An array has strings, unless fields of its objects are given.
            * Times are in ISO 8601, and the ids of members and leases are hexadecimal strings.
            * Keys are [written as text](../shell.md#how-keys-are-written).
            * A command that changes the member adds the array `warnings` if it has any.
            * A command that is refused prints its message as text, except `rollout`.
            """;

    @TempDir
    private Path directory;
    private OperatorShell shell;

    /** The fields that the answers of some commands have together. */
    private static final class FieldTable {
        private final String caption;
        /** The names of these commands. The page has the table below the first one. */
        private final List<String> commands = new ArrayList<>();
        /** By path, with the fields of an array's objects directly after the array. A field that was always null has no type. */
        private final Map<String, Set<String>> types = new TreeMap<>(Comparator.comparing((String path) -> path.replace("[]", " ")));
        private final Map<String, String> meanings = new HashMap<>();
        private final List<String> notes = new ArrayList<>();

        FieldTable(String caption) {
            this.caption = caption;
        }

        void addFields(String prefix, JsonObject object) {
            object.asMap().forEach((name, value) -> addField(prefix + name, value));
        }

        private void addField(String path, JsonElement value) {
            Set<String> seen = types.computeIfAbsent(path, _ -> new TreeSet<>());
            if (value instanceof JsonPrimitive primitive) {
                seen.add(primitive.isString() ? "string" : primitive.isNumber() ? "number" : "boolean");
            } else if (value instanceof JsonObject object) {
                seen.add("object");
                addFields(path + ".", object);
            } else if (value.isJsonArray()) {
                seen.add("array");
                for (JsonElement element : value.getAsJsonArray()) {
                    if (element instanceof JsonObject object) {
                        addFields(path + "[].", object);
                    } else {
                        assertTrue(element instanceof JsonPrimitive text && text.isString(), path + " has " + element);
                    }
                }
            }
        }

        void explain(String line) {
            Matcher field = FIELD.matcher(line);
            assertTrue(field.matches(), line);
            meanings.put(field.group(1), field.group(3));
            if (field.group(2) != null && types.containsKey(field.group(1))) {
                types.get(field.group(1)).add(field.group(2));
            }
        }

        List<String> faults() {
            var faults = new ArrayList<String>();
            meanings.keySet().stream().sorted().filter(path -> !types.containsKey(path)).forEach(path -> faults.add(caption + ": no answer has " + path));
            types.forEach((path, seen) -> {
                if (seen.isEmpty()) {
                    faults.add(caption + ": " + path + " was always null, so its line needs a type");
                }
            });
            return faults;
        }

        String markdown() {
            return "\nFields of " + caption + ":\n\n| field | type | meaning |\n|---|---|---|\n" + types.entrySet().stream()
                    .map(field -> "| `" + field.getKey() + "` | " + String.join(" or ", field.getValue()) + " | " + meanings.getOrDefault(field.getKey(), "")
                            + " |\n")
                    .collect(Collectors.joining()) + (notes.isEmpty() ? "" : "\n" + String.join("\n", notes) + "\n");
        }
    }

    @Test
    void shellPageMatchesServer() throws Exception {
        String[] flags = InitialCluster.of(MEMBER).flags(MEMBER, "--tenon-audit", "--tenon-delete-limit=1000", "--tenon-snapshot-every=1h",
                "--tenon-backup-url=" + directory.resolve("backup"), "--tenon-rate-limits=batch=100/s,batch=1MiB/s", "--tenon-quotas=/app/=100keys,/app/=1MiB");
        List<FieldTable> tables;
        String text;
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), flags); EtcdClient client = new EtcdClient(server)) {
            shell = server.shell();
            prepare(client);
            tables = runCommands();
            text = page(tables);
        }
        if (Boolean.getBoolean("tenon.docs.rewrite")) {
            Files.writeString(PAGE, text);
        }
        assertEquals("", tables.stream().flatMap(table -> table.faults().stream()).collect(Collectors.joining("\n")), "faults of shell-fields.txt");
        assertEquals(text, Files.readString(PAGE), "docs/reference/shell.md is not up to date; -Dtenon.docs.rewrite=true writes it");
    }

    /** Gives the commands something to list. The deletions are the lines 1 and 2 of {@code deleted}, and begin at revision 7. */
    private void prepare(EtcdClient client) throws Exception {
        // These bundles start after the member serves, and have to see the writes.
        List.of("top", "deleted", "backup | grep 'revision 1'", "rollout status").forEach(this::awaitSuccess);
        client.putOk("/app/api", bytes("v1"));
        client.putOk("/app/db", bytes("v1"));
        client.putOk("/registry/namespaces/shop", bytes("{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":\"shop\",\"uid\":\"1\"}}"));
        client.putOk("/registry/configmaps/shop/settings",
                bytes("{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"settings\",\"namespace\":\"shop\",\"uid\":\"2\"}}"));
        client.ok("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
        client.ok("KV/Put", EtcdClient.putOf("/lock", bytes("")).toBuilder().setLease(LEASE).build());
        client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("/app/")).setRangeEnd(bytes("/app0")).build());
        client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(bytes("/registry/configmaps/shop/settings")).build());
        client.putOk("/app/api", bytes("v2"));
        RawCalls.Stream watch = client.calls().stream("Watch/Watch");
        watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("/app/")).setRangeEnd(bytes("/app0"))).build()
                .toByteArray());
        watch.next();
    }

    /** Follows {@code shell-fields.txt}, whose first lines describe its format. */
    private List<FieldTable> runCommands() throws IOException {
        var tables = new ArrayList<FieldTable>();
        for (String line : script()) {
            String rest = line.substring(2);
            switch (line.charAt(0)) {
                case '=' -> tables.add(new FieldTable(rest));
                case '!' -> awaitSuccess(rest);
                case '$' -> {
                    tables.getLast().commands.add(rest.replaceFirst(" .*", ""));
                    tables.getLast().addFields("", json(rest.replace("FOLDER", directory.resolve("export").toString())));
                }
                case '+' -> tables.getLast().notes.add(rest);
                default -> tables.getLast().explain(line);
            }
        }
        return tables;
    }

    private static List<String> script() throws IOException {
        try (var in = ShellPageIT.class.getResourceAsStream("/shell-fields.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        }
    }

    private String page(List<FieldTable> tables) {
        var page = new StringBuilder(HEAD);
        for (JsonElement listed : json("help").getAsJsonArray("commands")) {
            String name = listed.getAsJsonObject().get("command").getAsString();
            String summary = listed.getAsJsonObject().get("whatItDoes").getAsString();
            page.append("\n## ").append(name).append("\n\n").append(Character.toUpperCase(summary.charAt(0))).append(summary.substring(1))
                    .append(".\n\n```text\n");
            json("help " + name).getAsJsonArray("usage").forEach(line -> page.append(line.getAsString()).append('\n'));
            page.append("```\n");
            List<FieldTable> own = tables.stream().filter(table -> table.commands.contains(name)).toList();
            assertFalse(own.isEmpty(), "shell-fields.txt does not run the command " + name);
            for (FieldTable table : own) {
                String first = table.commands.getFirst();
                page.append(first.equals(name) ? table.markdown() : "\nThe fields are those of [`" + first + "`](#" + first + ").\n");
            }
        }
        return page.toString();
    }

    private void awaitSuccess(String command) {
        Await.value("the success of " + command, () -> shell.run(command), result -> result.exitCode() == 0);
    }

    /** The command may fail, as an incomplete restore does, but it has to answer with an object. */
    private JsonObject json(String command) {
        String answer = shell.run(command, "--json").output().strip();
        assertTrue(answer.startsWith("{"), command + " prints " + answer);
        return JsonParser.parseString(answer).getAsJsonObject();
    }
}
