package com.example.greeter;

import com.example.greeting.Greeter;
import io.tenon.api.Reply;
import io.tenon.api.config.NodeConfig;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.slf4j.LoggerFactory;

/** The provider. It breaks every call that still runs when it stops, so only the slot can keep calls from failing. */
public final class SlowGreeter implements Greeter {
    private static final long CALL_MILLIS = 20;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final String version;
    private final String word;

    public SlowGreeter(BundleContext bundles, NodeConfig config) {
        version = bundles.getBundle().getVersion().toString();
        // Only the versions with the layer greeter-marks declare that flag.
        word = config.text("greeter-word") + "!".repeat(Integer.parseInt(config.flags().getOrDefault("greeter-marks", "0")));
        LoggerFactory.getLogger(SlowGreeter.class).info("greeter {} starts with a pin of {} characters", version, config.text("greeter-pin").length());
    }

    @Override
    public String greet(String name) throws InterruptedException {
        Thread.sleep(CALL_MILLIS);
        if (timer.isShutdown()) {
            throw new IllegalStateException("the greeter has stopped");
        }
        return greeting(name);
    }

    @Override
    public void greetLater(String name, Reply<String> reply) {
        timer.schedule(() -> reply.accept(greeting(name)), CALL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private String greeting(String name) {
        return "greeter " + version + " says " + word + " to " + name;
    }

    void deactivate() {
        timer.shutdownNow();
    }
}
