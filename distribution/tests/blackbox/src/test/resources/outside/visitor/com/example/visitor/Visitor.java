package com.example.visitor;

import com.example.greeting.Greeter;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.KeyValues;
import java.util.List;
import java.util.concurrent.Callable;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The caller. It calls both methods of the greeter without a pause, and logs each new answer and each failure. */
public final class Visitor {
    private static final Logger LOG = LoggerFactory.getLogger(Visitor.class);
    private static final int ANSWER_TIMEOUT_SECONDS = 30;
    private static final long IDLE_MILLIS = 20;
    private final Contracts contracts;
    private final Greeter greeter;
    private final List<Thread> threads;
    private volatile boolean stopping;

    /** No slot can be made of this, because the other bundle would have another class {@link Visitor}. */
    public interface Guestbook {
        List<Visitor> visitors();
    }

    public Visitor(BundleContext bundles, Contracts contracts, NodeConfig config) {
        this.contracts = contracts;
        greeter = contracts.slot(Greeter.class);
        String name = "visitor " + bundles.getBundle().getVersion();
        LOG.info("{} starts with a pin of {} characters", name, config.text("visitor-pin").length());
        threads = List.of(Thread.ofPlatform().start(() -> repeat("at once", () -> greeter.greet(name))),
                Thread.ofPlatform().start(() -> repeat("later",
                        () -> ReplyFuture.<String>begin(reply -> greeter.greetLater(name, reply)).await(ANSWER_TIMEOUT_SECONDS))));
    }

    private void repeat(String how, Callable<String> call) {
        String last = "";
        while (!stopping) {
            try {
                if (last.isEmpty() && !contracts.isProvided(Greeter.class)) {
                    Thread.sleep(IDLE_MILLIS);
                    continue;
                }
                String answer = call.call();
                if (!answer.equals(last)) {
                    LOG.info("{} {}", answer, how);
                }
                last = answer;
            } catch (Exception failure) {
                LOG.warn("a greeting failed", failure);
                last = "";
            }
        }
    }

    /** {@code visitor:ask} in the shell: one line for each question to the kernel. */
    public String ask() throws Exception {
        return String.join("\n", "provided: " + contracts.isProvided(Greeter.class), outcome(() -> greeter.greet("the shell")),
                outcome(() -> contracts.slot(Guestbook.class)), outcome(() -> contracts.slot(KeyValues.class)));
    }

    private static String outcome(Callable<?> work) throws Exception {
        try {
            return work.call().toString();
        } catch (RefusedException | IllegalArgumentException refused) {
            return refused.getMessage();
        }
    }

    void deactivate() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
