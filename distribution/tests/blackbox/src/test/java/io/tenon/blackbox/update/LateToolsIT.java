package io.tenon.blackbox.update;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;

/** The tools start seconds after the node. A signal at that time stops the member first, and the framework goes on to start them. */
@Isolated
class LateToolsIT {
    @TempDir
    private Path folder;

    private static List<Bundle> installTools(BundleContext context) throws IOException, BundleException {
        List<Bundle> tools = new ArrayList<>();
        for (Path jar : EmbeddedNode.jarsOf(EmbeddedNode.NODE_LEVEL + 1)) {
            if (jar.getFileName().toString().matches("tenon-.*|.*gogo\\.runtime.*")) {
                tools.add(context.installBundle(jar.toUri().toString()));
                tools.getLast().adapt(BundleStartLevel.class).setStartLevel(EmbeddedNode.NODE_LEVEL);
            }
        }
        return tools;
    }

    @Test
    void toolsStartQuietlyAfterTheMemberHasStopped() throws Exception {
        var printed = new ByteArrayOutputStream();
        var started = new CompletableFuture<Boolean>();
        PrintStream before = System.err;
        try (EmbeddedNode node = EmbeddedNode.start(folder.resolve("cache"), folder.resolve("data"))) {
            BundleContext kernel = node.bundle("io.tenon.runtime").getBundleContext();
            List<Bundle> tools = installTools(kernel);
            // The listeners of a bundle are called in the order of their registration, so the kernel's has stopped the member before this one.
            kernel.addBundleListener((SynchronousBundleListener) event -> {
                if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == 0) {
                    System.setErr(new PrintStream(printed, true, UTF_8));
                    try {
                        for (Bundle tool : tools) {
                            tool.start();
                        }
                        started.complete(node.bundle("io.tenon.history").getRegisteredServices() != null);
                    } catch (BundleException | RuntimeException failure) {
                        started.completeExceptionally(failure);
                    }
                }
            });
        } finally {
            System.setErr(before);
        }
        assertFalse(printed.toString(UTF_8).contains("Exception"), () -> printed.toString(UTF_8));
        assertTrue(started.getNow(false));
        assertFalse(Files.exists(folder.resolve("data/member/tenon/history")), "a stopped member's directory gets no new files");
    }
}
