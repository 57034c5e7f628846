package com.example.delayer;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the end of each call, and delays the calls whose key begins with "held" until one names the key "go". Long answers resume on another thread. */
public final class Delayer implements CallFilter {
    private static final Logger LOG = LoggerFactory.getLogger(Delayer.class);

    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

    @Override
    public String name() {
        return "delayer";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    private static String key(ClientCall call) {
        return call.keys().isEmpty() ? "-" : call.keys().getFirst().key().toStringUtf8();
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        if (key(call).startsWith("held")) {
            held.add(() -> reply.accept(new Permit(call)));
            LOG.info("delayer holds {}", key(call));
            return;
        }
        while (key(call).equals("go") && !held.isEmpty()) {
            held.remove().run();
        }
        reply.accept(new Permit(call));
    }

    @Override
    public void onEnd(EndedCall ended) {
        ClientCall call = ended.call();
        Client client = call.client();
        CallOutcome outcome = ended.outcome();
        LOG.info("delayer saw {} {} by {} {} at {} {}: {}", call.operation(), key(call), client.edge(), client.name(), client.host(),
                call.deadlineNanos().isPresent() ? "with deadline" : "without deadline",
                outcome.refusal().map(Refusal::text).orElse((outcome.changedKeys() ? "made " : "read ") + outcome.revision() + "."));
    }

    private static final class Permit implements CallPermit {
        private final ClientCall call;
        private long pausedBytes;

        Permit(ClientCall call) {
            this.call = call;
        }

        @Override
        public void pause(long pieceBytes) {
            pausedBytes += pieceBytes;
        }

        @Override
        public void resume(Runnable next) {
            CompletableFuture.runAsync(next);
        }

        @Override
        public void release(CallOutcome outcome) {
            LOG.info("delayer released {} {} after pieces of {} of {} bytes", call.operation(), key(call), pausedBytes, outcome.responseBytes());
        }
    }
}
