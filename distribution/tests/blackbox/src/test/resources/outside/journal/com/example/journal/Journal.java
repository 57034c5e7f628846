package com.example.journal;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Lists the calls that have ended. A call that names the word "refused" is refused, "delayed" waits briefly, and "held" waits until its client leaves. One with
 * "parked" waits for one with "release".
 */
public final class Journal implements CallFilter {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AtomicInteger permits = new AtomicInteger();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Override
    public String name() {
        return "journal";
    }

    @Override
    public Stage stage() {
        return Stage.LIMIT;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        String text = describe(call);
        if (text.contains("refused") || !reply.isWanted()) {
            reply.refuse(reply.isWanted() ? Refusals.TOO_MANY_REQUESTS : Refusals.REQUEST_CANCELED);
        } else if (text.contains("held")) {
            later(() -> admit(call, reply));
        } else if (text.contains("parked")) {
            lines.add(text + " waits");
            released.thenRun(() -> permit(reply));
        } else if (text.contains("release")) {
            released.complete(null);
            permit(reply);
        } else if (text.contains("delayed")) {
            later(() -> permit(reply));
        } else {
            permit(reply);
        }
    }

    private static void later(Runnable task) {
        CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(task);
    }

    private void permit(Reply<CallPermit> reply) {
        permits.incrementAndGet();
        reply.accept(outcome -> permits.decrementAndGet());
    }

    @Override
    public void onEnd(EndedCall ended) {
        CallOutcome outcome = ended.outcome();
        lines.add(describe(ended.call()) + " -> " + outcome.refusal().map(Refusal::code).map(Enum::name).orElse("OK")
                + (outcome.changedKeys() ? " revision=" + outcome.revision() : "") + " " + outcome.branch() + " "
                + outcome.refusal().map(Refusal::text).orElse(""));
    }

    @Override
    public void onEvents(ClientCall watcher, int events, long sizeBytes) {
        lines.add(describe(watcher) + " events=" + events);
    }

    private static String describe(ClientCall call) {
        return call.client().edge() + " " + call.client().name() + " " + call.kind() + " " + call.operation() + " [" + call.subject()
                + call.keys().stream().map(access -> access.use() + " " + access.key().toStringUtf8() + (access.rangeEnd().isEmpty() ? "" : "*"))
                        .collect(Collectors.joining(" ")) + "]";
    }

    /** The command {@code journal:show}. */
    public String show() {
        return String.join("\n", lines) + "\npermits=" + permits + ".";
    }
}
