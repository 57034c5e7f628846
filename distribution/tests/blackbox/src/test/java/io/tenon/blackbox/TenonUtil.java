package io.tenon.blackbox;

import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.util.ArrayList;
import java.util.List;

/** {@code bin/tenon util}. */
public final class TenonUtil {

    private TenonUtil() {
    }

    public static CommandResult run(Object... arguments) {
        List<String> command = new ArrayList<>(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util"));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return CommandResult.of(command);
    }

    /** The output of a command that must succeed without warnings; a restore reports on the standard error. */
    public static String ok(Object... arguments) {
        CommandResult result = run(arguments);
        if (!result.err().lines().allMatch(line -> line.isBlank() || line.matches("(added member|restored snapshot|choices) .*"))) {
            throw new AssertionError("the exit code is " + result.exitCode() + ": " + result.output());
        }
        return result.ok();
    }
}
