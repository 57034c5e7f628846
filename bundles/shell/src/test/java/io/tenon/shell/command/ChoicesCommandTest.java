package io.tenon.shell.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Kind;
import io.tenon.api.deploy.DeployOutcome;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

class ChoicesCommandTest {
    private final List<Object> resets = new ArrayList<>();
    private final BundleChoices kernel = fake(BundleChoices.class, (_, method, arguments) -> switch (method.getName()) {
        case "choices" -> List.of(kept(Kind.JAR, "1.0.1"), kept(Kind.STATE, "start"));
        case "bundles" -> List.of();
        default -> {
            resets.addAll(arguments == null ? List.of() : List.of(arguments));
            yield new DeployOutcome.Done("done", Duration.ZERO);
        }
    });

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static ChoiceStatus kept(Kind kind, String value) {
        return new ChoiceStatus(new ChoiceStatus.Subject(kind, "api-v2"), value, ChoiceStatus.Scope.KEPT, "alice", ChoiceStatus.Standing.COUNTS, "");
    }

    /** The name of the bundle would also remove its kept fix. */
    @Test
    void switchIsResetByItsOwnName() throws BundleException, InterruptedException {
        List<BundleFlags> declared = List.copyOf(DeclaredFlags.bundles());
        DeclaredFlags.replace(List.of(BundleFlags.parse("api-v2", "switch = enable-v2")));
        try {
            var actions = new BundleActions(Flags.parse(Map.of()), kernel, null, null);
            var command = new ChoicesCommand(fake(BundleContext.class, (_, _, _) -> new Bundle[0]), actions);
            command.run(new CommandArguments(command.syntax(), List.of("reset", "enable-v2"), System.out));
            assertEquals(List.of("enable-v2"), resets);
        } finally {
            DeclaredFlags.replace(declared);
        }
    }
}
