package com.example.storage;

import io.tenon.api.Slot;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.status.StatusBoard;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code example:engine} in the shell. The two properties make any method a command; a slot gives it access to the node. */
@Component(service = ExampleCommand.class, immediate = true, property = {"osgi.command.scope=example", "osgi.command.function=engine"})
public final class ExampleCommand {
    private final StatusBoard board;
    private final String label;

    @Activate
    public ExampleCommand(@Reference(target = Slot.TARGET) StatusBoard board, @Reference NodeConfig config) {
        this.board = board;
        // Declared in src/main/resources/META-INF/tenon/flags.conf.
        label = config.text("example-label");
    }

    /** Called by the shell; what it returns is printed. */
    public String engine() {
        return board.read().running().map(node -> label + " keeps " + node.storage().inUseBytes() + " bytes in the engine " + node.storage().engine())
                .orElse("the node has not started yet");
    }
}
