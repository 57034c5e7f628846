package com.example.greeter;

import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import java.util.List;

/** {@code tenon util greet NAME}. */
public final class GreetCommand implements OfflineCommand {
    private static final CommandArgument NAME = CommandArgument.parameter("NAME", "The name to greet.");

    @Override
    public String name() {
        return "greet";
    }

    @Override
    public String summary() {
        return "Prints a greeting.";
    }

    @Override
    public List<CommandArgument> arguments() {
        return List.of(NAME);
    }

    @Override
    public int run(CommandCall call) {
        call.out().println("hello to " + call.value(NAME).orElseThrow());
        return 0;
    }
}
