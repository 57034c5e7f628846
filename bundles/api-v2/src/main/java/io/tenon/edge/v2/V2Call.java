package io.tenon.edge.v2;

import io.netty.channel.Channel;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.call.KeyAccess;
import io.tenon.edge.v2.auth.RequestAuthorizer;
import io.tenon.grpc.call.CallOrigin;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;

/** A request of the v2 API as the filters of calls see it. Thread-safe. */
final class V2Call {
    private static final long CHECK_TIMEOUT_SECONDS = 10;

    private final ClientCalls calls;
    private final Request request;
    private final Supplier<Content> content;
    private final long arrivedNanos = System.nanoTime();
    private volatile Optional<AdmittedCall> admitted = Optional.empty();
    /** Made when it is first needed, because it sets a timer. Written under the lock. */
    private volatile Optional<WaitingClient> waiting = Optional.empty();

    /** The parts of a {@link ClientCall} that depend on the path. */
    record Content(ClientCall.Kind kind, String operation, List<KeyAccess> keys, String subject, int requestBytes) {

        static Content ofAdministration(String operation, String subject) {
            return new Content(ClientCall.Kind.ADMINISTRATION, operation, List.of(), subject, 0);
        }
    }

    /**
     * The permission that a request needs.
     *
     * @param check  tells on a thread of the port whether the client has it now
     * @param denial answers a client that lacks it
     */
    record Permission(Consumer<Consumer<Boolean>> check, Runnable denial) {
    }

    V2Call(ClientCalls calls, Request request, Supplier<Content> content) {
        this.calls = calls;
        this.request = request;
        this.content = content;
    }

    /** Must be called after the request was authorized or denied, and before it is answered. */
    private ClientCall describe() {
        Channel channel = (Channel) request.getConnectionMetaData().getConnection().getEndPoint().getTransport();
        CallOrigin origin = CallOrigin.of(channel);
        var client = new Client(Client.Edge.V2, RequestAuthorizer.authenticatedUser(request), origin.certificate(), origin.host().orElse(Client.LOCAL_HOST),
                origin.connection());
        Content asked = content.get();
        return new ClientCall(client, asked.kind, asked.operation, asked.keys, asked.subject, asked.requestBytes, arrivedNanos, OptionalLong.empty());
    }

    /** Reports that the client lacks the permission. */
    void deny() {
        if (calls.hasFilters()) {
            calls.report(describe(), CallOutcome.refused(Refusals.PERMISSION_DENIED));
        }
    }

    /** Checks the permission, and then goes on as {@link #admit}. */
    void authorizeAndAdmit(Permission permission, Runnable then, Consumer<Refusal> refused) {
        permission.check.accept(allowed -> {
            if (allowed) {
                admit(permission, then, refused);
            } else {
                deny();
                permission.denial.run();
            }
        });
    }

    /**
     * Asks the filters about an authorized request. After a delay the permission is checked again, because it may have ended. The caller must end the call if
     * {@code then} runs.
     *
     * @param then    runs on this thread or, after a delay, on another one of the port
     * @param refused runs in the same way
     */
    void admit(Permission permission, Runnable then, Consumer<Refusal> refused) {
        if (!calls.hasFilters()) {
            then.run();
            return;
        }
        var decision = new Decision(request.getComponents().getExecutor(), permission, then, refused);
        calls.admit(describe(), decision);
        decision.runOrWait();
    }

    /** Tells whether the client still waits. */
    synchronized WaitingClient client() {
        if (waiting.isEmpty()) {
            waiting = Optional.of(new WaitingClient(request));
        }
        return waiting.orElseThrow();
    }

    void end(CallOutcome outcome) {
        admitted.ifPresent(call -> call.end(outcome));
    }

    /** The same reply, which ends this call first. It does so on the node's thread, because a closing port drops its tasks. */
    <T> Reply<T> ending(Reply<T> reply, Function<T, CallOutcome> outcome) {
        return admitted.isEmpty() ? reply : reply.step(answer -> {
            end(outcome.apply(answer));
            reply.accept(answer);
        }, refusal -> {
            end(CallOutcome.refused(refusal));
            reply.refuse(refusal);
        });
    }

    /** Returns the action that reports an event of this size. It works for filters that come later, and after the request has ended. */
    IntConsumer eventReporter() {
        ClientCall watcher = describe();
        return sizeBytes -> calls.reportEvents(watcher, 1, sizeBytes);
    }

    /** The answer of the filters, which may come before or after {@link #runOrWait}. */
    private final class Decision implements Reply<AdmittedCall> {
        private final Executor threads;
        private final Permission permission;
        private final Runnable then;
        private final Consumer<Refusal> refused;
        /** Both are guarded by this. */
        private Optional<Runnable> next = Optional.empty();
        private boolean delayed;

        Decision(Executor threads, Permission permission, Runnable then, Consumer<Refusal> refused) {
            this.threads = threads;
            this.permission = permission;
            this.then = then;
            this.refused = refused;
        }

        void runOrWait() {
            Optional<Runnable> decided;
            synchronized (this) {
                decided = next;
                delayed = decided.isEmpty();
                if (delayed) {
                    // Under the lock, the request cannot have been answered yet.
                    client();
                }
            }
            decided.ifPresent(Runnable::run);
        }

        @Override
        public void accept(AdmittedCall call) {
            admitted = Optional.of(call);
            decide(() -> endOnFailure(wasDelayed() ? this::authorizeAgain : then));
        }

        private synchronized boolean wasDelayed() {
            return delayed;
        }

        private void authorizeAgain() {
            // A closing port drops its tasks, so the result of the check may never come. The call must not keep its share of the node then.
            var checked = new CompletableFuture<Void>();
            var _ = checked.orTimeout(CHECK_TIMEOUT_SECONDS, TimeUnit.SECONDS).exceptionally(_ -> {
                end(CallOutcome.refused(Refusals.SERVER_STOPPED));
                return null;
            });
            permission.check.accept(allowed -> {
                if (!checked.complete(null)) {
                    refused.accept(Refusals.TOO_MANY_REQUESTS);
                } else if (allowed) {
                    endOnFailure(then);
                } else {
                    end(CallOutcome.refused(Refusals.PERMISSION_DENIED));
                    permission.denial.run();
                }
            });
        }

        private void endOnFailure(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException bug) {
                end(CallOutcome.refused(Refusal.unknown("internal error")));
                throw bug;
            }
        }

        @Override
        public void refuse(Refusal refusal) {
            decide(() -> refused.accept(refusal));
        }

        @Override
        public boolean isWanted() {
            return waiting.map(WaitingClient::getAsBoolean).orElse(true);
        }

        private void decide(Runnable step) {
            synchronized (this) {
                if (!delayed) {
                    next = Optional.of(step);
                    return;
                }
            }
            try {
                threads.execute(step);
            } catch (RejectedExecutionException closed) {
                end(CallOutcome.refused(Refusals.SERVER_STOPPED));
            }
        }
    }
}
