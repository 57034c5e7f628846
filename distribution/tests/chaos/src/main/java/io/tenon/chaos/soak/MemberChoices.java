package io.tenon.chaos.soak;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The choices that one member has kept, and the state that shows their effects. The member's own shell tells them, and not the report of a rollout.
 *
 * @param flags      the values in force
 * @param versions   of the bundles that run
 * @param transports by which this member sends to each other one
 */
record MemberChoices(Set<Choice> kept, Map<String, String> flags, Map<String, String> versions, Map<String, String> transports) {

    /**
     * A row of the command {@code choices}.
     *
     * @param name of a flag or a bundle
     * @param text {@code set VALUE}, {@code update VERSION}, {@code start} or {@code stop}
     */
    record Choice(String name, String text) {
        @Override
        public String toString() {
            return name + " (" + text + ")";
        }
    }

    /** A table is empty if its command fails, as it does while the member starts. */
    static MemberChoices of(MemberProcess member) {
        OperatorShell shell = new OperatorShell(member.data());
        // The narrowest choice of a subject is listed first.
        Map<String, Choice> narrowest = rows(shell, "choices", "choices").map(row -> new Choice(text(row, "name"), text(row, "choice")))
                .collect(Collectors.toMap(Choice::name, choice -> choice, (first, _) -> first));
        return new MemberChoices(Set.copyOf(narrowest.values()),
                rows(shell, "config --all", "flags").collect(Collectors.toMap(row -> text(row, "flag"), row -> text(row, "value"))),
                rows(shell, "bundles", "bundles").filter(row -> text(row, "state").equals("active"))
                        .collect(Collectors.toMap(row -> text(row, "name"), row -> text(row, "version"))),
                rows(shell, "members", "members").filter(row -> !text(row, "transport").isEmpty())
                        .collect(Collectors.toMap(row -> text(row, "name"), row -> text(row, "transport"))));
    }

    private static Stream<JsonObject> rows(OperatorShell shell, String command, String table) {
        CommandResult result = shell.run(command, "--json");
        return result.exitCode() != 0 ? Stream.empty()
                : JsonParser.parseString(result.out()).getAsJsonObject().getAsJsonArray(table).asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static String text(JsonObject row, String column) {
        return row.get(column).isJsonNull() ? "" : row.get(column).getAsString();
    }

    /**
     * Describes each difference from the expected state.
     *
     * @param made all choices that were made on any member. Those that this member should not have must have no effect on it.
     */
    List<String> differences(Set<Choice> expected, Set<Choice> made, Map<String, String> expectedTransports) {
        if (flags.isEmpty() || versions.isEmpty()) {
            return List.of("its shell does not answer");
        }
        List<String> found = new ArrayList<>();
        if (!kept.equals(expected)) {
            found.add("it has kept " + kept + " instead of " + expected);
        }
        made.stream().filter(choice -> hasEffect(choice) != expected.contains(choice))
                .forEach(choice -> found.add(choice + (expected.contains(choice) ? " has no effect" : " is in effect")));
        if (!transports.equals(expectedTransports)) {
            found.add("it sends by " + transports + " instead of " + expectedTransports);
        }
        return List.copyOf(found);
    }

    private boolean hasEffect(Choice choice) {
        return versions.containsKey(choice.name) ? choice.text.equals("start") || choice.text.equals("update " + versions.get(choice.name))
                : choice.text.equals("stop") || choice.text.equals("set " + flags.get(choice.name));
    }
}
