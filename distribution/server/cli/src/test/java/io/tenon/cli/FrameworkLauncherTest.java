package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.tenon.launcher.framework.NodeFramework;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.slf4j.LoggerFactory;

class FrameworkLauncherTest {

    @Test
    void failureToResolveTheToolsIsLoggedAndTheyStart() throws Exception {
        var startLevel = new CompletableFuture<Object>();
        Framework framework = fake(Framework.class, (_, method, _) -> switch (method.getName()) {
            case "getState" -> Bundle.ACTIVE;
            case "adapt" -> fake(FrameworkStartLevel.class, (_, _, arguments) -> startLevel.complete(arguments[0]));
            default -> throw new IllegalStateException("the bundle is uninstalled");
        });
        var logger = (Logger) LoggerFactory.getLogger(FrameworkLauncher.class);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            new FrameworkLauncher(framework, null, null, null).startToolsAfter(CompletableFuture.completedFuture(null));
            assertEquals(NodeFramework.TOOLS_LEVEL, startLevel.get(1, TimeUnit.MINUTES));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        assertEquals(List.of("the tools were not resolved before their start reason=\"java.lang.IllegalStateException: the bundle is uninstalled\""),
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    private static <T> T fake(Class<T> type, InvocationHandler methods) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, methods));
    }
}
