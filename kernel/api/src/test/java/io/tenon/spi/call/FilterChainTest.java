package io.tenon.spi.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.spi.call.CallFilter.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterChainTest {
    private static final CallOutcome ANSWERED = CallOutcome.answered(5, 10);

    private final AtomicLong nowNanos = new AtomicLong();
    private final FilterChain chain = new FilterChain(1_000, nowNanos::get);
    private final List<String> steps = new ArrayList<>();
    private final List<AdmittedCall> admitted = new ArrayList<>();
    private final List<Refusal> refusals = new ArrayList<>();

    /** Leaves each question open until the test answers it. */
    private class ManualFilter implements CallFilter {
        final Queue<Reply<CallPermit>> asked = new ArrayDeque<>();
        final Queue<Runnable> resuming = new ArrayDeque<>();
        final List<EndedCall> ends = new ArrayList<>();
        long missed;
        private final String name;
        private final Stage stage;

        ManualFilter(String name, Stage stage) {
            this.name = name;
            this.stage = stage;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Stage stage() {
            return stage;
        }

        @Override
        public void admit(ClientCall call, Reply<CallPermit> reply) {
            asked.add(reply);
        }

        void admitNext() {
            asked.remove().accept(new CallPermit() {
                @Override
                public void pause(long pieceBytes) {
                    steps.add(name + " pause " + pieceBytes);
                }

                @Override
                public void resume(Runnable next) {
                    resuming.add(next);
                }

                @Override
                public void release(CallOutcome outcome) {
                    steps.add(name + " release");
                }
            });
        }

        @Override
        public void onEnd(EndedCall ended) {
            ends.add(ended);
        }

        @Override
        public void onMissed(long calls) {
            missed += calls;
        }
    }

    private ManualFilter add(String name, Stage stage) {
        ManualFilter filter = new ManualFilter(name, stage);
        chain.add(filter);
        return filter;
    }

    private static ClientCall call(String operation) {
        return new ClientCall(new Client(Client.Edge.GRPC, "", "", "10.0.0.1", 1), ClientCall.Kind.GET, operation, List.of(), "", 1, 0, OptionalLong.empty());
    }

    private void begin() {
        chain.admit(call("Range"), Reply.of(admitted::add, refusals::add));
    }

    @Test
    void limitsAreAskedBeforeSchedulersAndObserversNever() {
        ManualFilter scheduler = add("a", Stage.SCHEDULE);
        ManualFilter limit = add("b", Stage.LIMIT);
        ManualFilter observer = add("c", Stage.NONE);
        begin();
        assertTrue(scheduler.asked.isEmpty());
        nowNanos.addAndGet(3);
        limit.admitNext();
        nowNanos.addAndGet(4);
        scheduler.admitNext();
        nowNanos.addAndGet(100);
        admitted.getFirst().end(ANSWERED);
        admitted.getFirst().end(ANSWERED);
        assertEquals(List.of("a release", "b release"), steps);
        assertEquals(List.of(new EndedCall(call("Range"), ANSWERED, 7, 107)), observer.ends);
        assertTrue(observer.asked.isEmpty());
    }

    @Test
    void refusalReleasesEarlierPermitsAndIsObserved() {
        ManualFilter limit = add("limit", Stage.LIMIT);
        ManualFilter scheduler = add("scheduler", Stage.SCHEDULE);
        begin();
        limit.admitNext();
        scheduler.asked.remove().refuse(Refusals.TOO_MANY_REQUESTS);
        assertEquals(List.of(Refusals.TOO_MANY_REQUESTS), refusals);
        assertEquals(List.of("limit release"), steps);
        assertEquals(CallOutcome.refused(Refusals.TOO_MANY_REQUESTS), limit.ends.getFirst().outcome());
    }

    @Test
    void exceptionOfSchedulerDoesNotReachTheCall() {
        chain.add(new ManualFilter("broken", Stage.SCHEDULE) {
            @Override
            public void admit(ClientCall call, Reply<CallPermit> reply) {
                throw new IllegalStateException("planted");
            }

            @Override
            public void onEnd(EndedCall ended) {
                throw new NoClassDefFoundError("planted");
            }
        });
        ManualFilter observer = add("observer", Stage.NONE);
        begin();
        admitted.getFirst().end(ANSWERED);
        assertEquals(1, observer.ends.size());
    }

    @Test
    void removalLetsWaitingCallsGoOnAndDropsPermits() {
        ManualFilter filter = add("filter", Stage.SCHEDULE);
        begin();
        filter.admitNext();
        admitted.getFirst().resume(() -> steps.add("resumed"));
        begin();
        chain.remove(filter);
        filter.asked.remove().refuse(Refusals.TOO_MANY_REQUESTS);
        filter.resuming.remove().run();
        admitted.forEach(call -> call.end(ANSWERED));
        assertEquals(2, admitted.size());
        assertEquals(List.of(), refusals);
        assertEquals(List.of("resumed"), steps);
        assertEquals(List.of(), filter.ends);
    }

    @Test
    void callThatEndsWhileItWaitsToResumeDoesNotResume() {
        ManualFilter filter = add("filter", Stage.SCHEDULE);
        begin();
        filter.admitNext();
        admitted.getFirst().pause(9);
        admitted.getFirst().resume(() -> steps.add("resumed"));
        nowNanos.addAndGet(6);
        admitted.getFirst().end(ANSWERED);
        filter.resuming.remove().run();
        assertEquals(List.of("filter pause 9", "filter release"), steps);
        assertEquals(6, filter.ends.getFirst().queuedNanos());
    }

    @Test
    void successorGetsKeptEndsInOrderAndCountOfTheRest() {
        chain.remove(add("audit", Stage.NONE));
        assertTrue(chain.hasFilters());
        List.of("1", "2", "3", "4", "5").forEach(operation -> chain.report(call(operation), ANSWERED));
        assertEquals(List.of(), add("other", Stage.NONE).ends);
        ManualFilter successor = add("audit", Stage.NONE);
        chain.report(call("6"), ANSWERED);
        assertEquals(List.of("1", "2", "6"), successor.ends.stream().map(ended -> ended.call().operation()).toList());
        assertEquals(3, successor.missed);
    }

    @Test
    void endsAreNotKeptBeyondTheTimeout() {
        chain.remove(add("audit", Stage.NONE));
        chain.report(call("1"), ANSWERED);
        nowNanos.addAndGet(FilterChain.SUCCESSOR_TIMEOUT.toNanos() + 1);
        chain.report(call("2"), ANSWERED);
        assertFalse(chain.hasFilters());
        ManualFilter late = add("audit", Stage.NONE);
        assertEquals(List.of(), late.ends);
        assertEquals(2, late.missed);
    }

    private ManualFilter addMandatory() {
        ManualFilter filter = new ManualFilter("audit", Stage.LIMIT) {
            @Override
            public boolean isMandatory() {
                return true;
            }
        };
        chain.add(filter);
        return filter;
    }

    @Test
    void callWaitsForAMandatoryFilterAcrossARollback() {
        chain.removeForUpdate(addMandatory());
        begin();
        chain.removeForUpdate(addMandatory());
        assertEquals(List.of(), admitted);
        addMandatory().admitNext();
        admitted.getFirst().end(ANSWERED);
        assertEquals(List.of("audit release"), steps);
    }

    @Test
    void callsAreRefusedWhileAMandatoryFilterIsOverdue() {
        chain.removeForUpdate(addMandatory());
        begin();
        nowNanos.addAndGet(FilterChain.SUCCESSOR_TIMEOUT.toNanos() + 1);
        chain.expire();
        assertTrue(chain.hasFilters());
        begin();
        assertEquals(2, refusals.size());
        chain.remove(addMandatory());
        begin();
        assertEquals(1, admitted.size(), "a stop is no update");
    }

    private CallFilter addStrict(Consumer<Reply<CallPermit>> decision) {
        ManualFilter filter = new ManualFilter("rules", Stage.LIMIT) {
            @Override
            public boolean isStrict() {
                return true;
            }

            @Override
            public void admit(ClientCall call, Reply<CallPermit> reply) {
                decision.accept(reply);
            }
        };
        chain.add(filter);
        return filter;
    }

    private void passSeconds(int seconds) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            nowNanos.addAndGet(100_000_000);
            chain.expire();
        }
    }

    @Test
    void errorOfStrictFilterRefusesAllButRenewalsAndProbes() {
        addStrict(_ -> {
            throw new StackOverflowError("planted");
        });
        for (ClientCall.Kind kind : List.of(ClientCall.Kind.WRITE, ClientCall.Kind.RENEWAL, ClientCall.Kind.PROBE)) {
            chain.admit(new ClientCall(call("").client(), kind, "", List.of(), "", 1, 0, OptionalLong.empty()), Reply.of(admitted::add, refusals::add));
        }
        assertEquals(List.of("etcdserver: the call filter rules has failed"), refusals.stream().map(Refusal::text).toList());
        assertEquals(2, admitted.size());
    }

    @ParameterizedTest
    @CsvSource({"LIMIT, false", "SCHEDULE, true"})
    void exceptionOfProtectionRefusesTheCall(Stage stage, boolean mandatory) {
        chain.add(new ManualFilter("rules", stage) {
            @Override
            public boolean isMandatory() {
                return mandatory;
            }

            @Override
            public void admit(ClientCall call, Reply<CallPermit> reply) {
                throw new NoClassDefFoundError("planted");
            }
        });
        begin();
        assertEquals(List.of("etcdserver: the call filter rules has failed"), refusals.stream().map(Refusal::text).toList());
        assertEquals(List.of(), admitted);
    }

    @Test
    void strictFilterIsNotBypassedDuringItsUpdate() {
        chain.removeForUpdate(addStrict(_ -> { }));
        begin();
        assertEquals(List.of(), admitted);
    }

    @Test
    void silentStrictFilterRefusesButNotBecauseOfAPause() {
        addStrict(_ -> { });
        begin();
        passSeconds(9);
        nowNanos.addAndGet(100 * FilterChain.ANSWER_TIMEOUT.toNanos());
        chain.expire();
        assertEquals(List.of(), refusals);
        passSeconds(2);
        assertEquals(1, refusals.size());
    }

    @Test
    void forgottenCallEndsAfterItsClientAndReleasesPermits() {
        ManualFilter first = add("first", Stage.LIMIT);
        ManualFilter silent = add("silent", Stage.SCHEDULE);
        AtomicBoolean waits = new AtomicBoolean(true);
        chain.admit(call("Range"), Reply.<AdmittedCall>of(admitted::add, refusals::add).wantedWhile(waits::get));
        first.admitNext();
        passSeconds(60);
        assertEquals(List.of(), refusals);
        waits.set(false);
        passSeconds(2);
        silent.admitNext();
        assertEquals(List.of(Refusals.REQUEST_CANCELED), refusals);
        assertEquals(List.of("first release", "silent release"), steps);
    }

    /** Counts ends as a bundle does: it loses those that come after its stop. */
    private record CountingFilter(AtomicLong ends, AtomicBoolean stopped) implements CallFilter {
        @Override
        public String name() {
            return "counting";
        }

        @Override
        public Stage stage() {
            return Stage.SCHEDULE;
        }

        @Override
        public void admit(ClientCall call, Reply<CallPermit> reply) {
            // The answer races with the return of this method, and with the removal of the filter.
            CompletableFuture.runAsync(() -> reply.accept(CallPermit.NONE));
        }

        @Override
        public void onEnd(EndedCall ended) {
            LockSupport.parkNanos(1_000);
            ends.addAndGet(stopped.get() ? 0 : 1);
        }

        @Override
        public void onMissed(long calls) {
            ends.addAndGet(calls);
        }
    }

    @Test
    @Timeout(120)
    void everyEndIsCountedOnceAcrossConcurrentUpdates() {
        int calls = 2_000;
        FilterChain real = new FilterChain(1 << 20, nowNanos::get);
        AtomicLong ends = new AtomicLong();
        CountingFilter filter = new CountingFilter(ends, new AtomicBoolean());
        real.add(filter);
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            for (int count = 0; count < calls; count++) {
                CompletableFuture<AdmittedCall> answer = new CompletableFuture<>();
                real.admit(call("Put"), Reply.of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())));
                answer.join().end(ANSWERED);
            }
        }, work -> new Thread(work).start());
        while (!load.isDone()) {
            real.remove(filter);
            filter.stopped.set(true);
            filter = new CountingFilter(ends, new AtomicBoolean());
            real.add(filter);
            LockSupport.parkNanos(1_000);
        }
        load.join();
        assertEquals(calls, ends.get());
    }
}
