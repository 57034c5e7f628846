package io.tenon.runtime.host.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.command.OperatorCommands;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.contract.Contract;
import io.tenon.api.history.KeyRecovery;
import io.tenon.runtime.host.slot.ProxySlot.ProvidedService;
import io.tenon.testkit.state.RecordedReply;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Slots that are proxies, without a framework. {@code OutsideBundlesIT} has real bundles with their own class loaders. */
class ProxyCallsTest {
    private static final long UNLIMITED_NANOS = TimeUnit.HOURS.toNanos(1);

    private long nowNanos;
    private long serviceId;
    private boolean installed = true;
    private final ProxySlot slot = slotOf(Greeter.class);
    private final Greeter greeter = ProxyCalls.proxy(Greeter.class, slot);
    private final ProxySlot shell = slotOf(OperatorCommands.class);
    private final OperatorCommands commands = ProxyCalls.proxy(OperatorCommands.class, shell);

    public interface Greeter {
        String greet() throws IOException;

        void greetLater(Reply<String> reply);
    }

    /** Stands for the caller's copy of {@link Greeter} in a later version. */
    public interface NewerGreeter {
        String greet();

        void greetLater(Reply<Long> reply);

        String wave();

        default String greetTwice() {
            return greet() + greet();
        }
    }

    public record Private() {
    }

    public interface PrivateTypeInResult {
        Map<String, ? extends List<Private[]>> all();
    }

    public interface ReplyAndResult {
        int count(Reply<String> reply);
    }

    public interface NoEmptyValue {
        @Contract.EmptyIfAbsent
        String name();
    }

    private record TestGreeter(Supplier<String> blocking, Consumer<Reply<String>> later) implements Greeter {
        TestGreeter(String answer) {
            this(() -> answer, reply -> reply.accept(answer));
        }

        @Override
        public String greet() {
            return blocking.get();
        }

        @Override
        public void greetLater(Reply<String> reply) {
            later.accept(reply);
        }
    }

    private ProxySlot slotOf(Class<?> contract) {
        return new ProxySlot(contract.getName(), () -> nowNanos, _ -> installed);
    }

    private ProvidedService add(ProxySlot to, Object service) {
        return to.add(service, new ProxySlot.Origin(1, 0, ++serviceId));
    }

    private static <T> T provider(Class<T> contract, Supplier<Object> answer) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, (_, _, _) -> answer.get()));
    }

    private RecordedReply<String> greetLater() {
        RecordedReply<String> reply = new RecordedReply<>();
        greeter.greetLater(reply);
        return reply;
    }

    /** Returns when the work waits or has ended. */
    private static <T> FutureTask<T> begin(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = Thread.ofPlatform().daemon().start(task);
        while (thread.getState() != Thread.State.TIMED_WAITING && !task.isDone()) {
            Thread.onSpinWait();
        }
        return task;
    }

    private FutureTask<Boolean> beginRemoval(ProvidedService provider) {
        return begin(() -> {
            slot.remove(provider, UNLIMITED_NANOS);
            return true;
        });
    }

    @Test
    void contractWithoutAnyProviderIsRefusedAtOnce() {
        assertTrue(greetLater().refusal().text().startsWith("no running bundle provides " + Greeter.class.getName()));
        assertEquals(StatusCode.UNAVAILABLE, assertThrows(RefusedException.class, greeter::greet).refusal().code());
    }

    @Test
    void callsBetweenTwoVersionsWaitForTheSecond() throws Exception {
        slot.remove(add(slot, new TestGreeter("old")), 0);
        RecordedReply<String> reply = greetLater();
        FutureTask<String> blocked = begin(greeter::greet);
        assertFalse(reply.done());
        add(slot, new TestGreeter("new"));
        assertEquals(List.of("new", "new"), List.of(reply.answer(), blocked.get()));
    }

    @Test
    void waitingCallTimesOutWithTheContractsMessage() {
        ProxySlot comparisons = slotOf(MemberComparison.class);
        comparisons.remove(add(comparisons, provider(MemberComparison.class, () -> null)), 0);
        RecordedReply<ComparisonResult> reply = new RecordedReply<>();
        ProxyCalls.proxy(MemberComparison.class, comparisons).latest(reply);
        assertFalse(reply.done());
        comparisons.queue.expire(System.nanoTime() + UNLIMITED_NANOS);
        assertTrue(reply.refusal().text().contains("the bundle corruption"), reply.refusal().text());
    }

    @Test
    void callsDoNotWaitForARemovedOrLongStoppedBundle() {
        slot.remove(add(slot, new TestGreeter("old")), 0);
        installed = false;
        assertTrue(greetLater().done());
        installed = true;
        assertFalse(greetLater().done());
        nowNanos += ProxySlot.REPLACEMENT_TIMEOUT_NANOS;
        assertTrue(greetLater().done());
    }

    @Test
    void stoppingProviderWaitsForABlockingCall() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        ProvidedService provider = add(slot, new TestGreeter(() -> entered.complete(true) ? answer.join() : "", _ -> { }));
        FutureTask<String> call = new FutureTask<>(greeter::greet);
        Thread.ofPlatform().daemon().start(call);
        entered.get();
        FutureTask<Boolean> removal = beginRemoval(provider);
        assertFalse(removal.isDone());
        answer.complete("old");
        assertTrue(removal.get());
        assertEquals("old", call.get());
    }

    @Test
    void stoppingProviderWaitsForAnOpenReply() throws Exception {
        List<Reply<String>> open = new ArrayList<>();
        ProvidedService provider = add(slot, new TestGreeter(() -> "", open::add));
        RecordedReply<String> reply = greetLater();
        FutureTask<Boolean> removal = beginRemoval(provider);
        assertFalse(removal.isDone() || greetLater().done());
        assertEquals(1, open.size());
        open.getFirst().accept("old");
        assertTrue(removal.get());
        assertEquals("old", reply.answer());
    }

    @Test
    void replyThatAStoppedProviderOwesIsRefusedOnce() {
        List<Reply<String>> open = new ArrayList<>();
        ProvidedService provider = add(slot, new TestGreeter(() -> "", open::add));
        List<Object> answers = new ArrayList<>();
        greeter.greetLater(Reply.of(answers::add, refusal -> answers.add(refusal.code())));
        slot.remove(provider, 1);
        assertFalse(open.getFirst().isWanted());
        open.getFirst().accept("late");
        assertEquals(List.of(StatusCode.UNAVAILABLE), answers);
    }

    @Test
    void unansweredCallsAreLimited() {
        add(slot, new TestGreeter(() -> "", _ -> { }));
        for (int call = 0; call < SlotQueue.MOST_CALLS; call++) {
            assertFalse(greetLater().done());
        }
        assertEquals(StatusCode.RESOURCE_EXHAUSTED, greetLater().refusal().code());
    }

    @Test
    void bugOfTheProviderFailsOnlyItsCall() {
        var bug = new IllegalStateException("a bug") { };
        slot.remove(add(slot, new TestGreeter("old")), 0);
        List<RecordedReply<String>> waiting = List.of(greetLater(), greetLater());
        add(slot, new TestGreeter(() -> {
            throw bug;
        }, _ -> {
            throw bug;
        }));
        waiting.forEach(reply -> assertEquals(StatusCode.INTERNAL, reply.refusal().code()));
        assertSame(bug, assertThrows(IllegalStateException.class, greeter::greet));
    }

    @Test
    void missingMethodRunsItsDefaultOrIsRefused() {
        add(slot, new TestGreeter("hi"));
        NewerGreeter newer = ProxyCalls.proxy(NewerGreeter.class, slot);
        assertEquals("hihi", newer.greetTwice());
        RefusedException refused = assertThrows(RefusedException.class, newer::wave);
        assertTrue(refused.getMessage().contains("lacks the method java.lang.String wave()"), refused::getMessage);
        RecordedReply<Long> otherType = new RecordedReply<>();
        newer.greetLater(otherType);
        assertEquals(StatusCode.UNIMPLEMENTED, otherType.refusal().code());
    }

    @Test
    void highestRankingIsCalledAndThenTheOldest() throws IOException {
        ProvidedService first = add(slot, new TestGreeter("first"));
        add(slot, new TestGreeter("second"));
        assertEquals("first", greeter.greet());
        ProvidedService ranked = slot.add(new TestGreeter("ranked"), new ProxySlot.Origin(2, 1, ++serviceId));
        assertEquals("ranked", greeter.greet());
        slot.remove(first, 0);
        slot.remove(ranked, 0);
        assertEquals("second", greeter.greet());
    }

    @Test
    void unusableInterfaceIsRefusedWithItsMethod() {
        Map.of(PrivateTypeInResult.class, ".all uses " + Private.class.getName(), ReplyAndResult.class, ".count must", NoEmptyValue.class, ".name must",
                String.class, "is not a public interface").forEach((contract, problem) -> {
            var refused = assertThrows(IllegalArgumentException.class, () -> ProxyCalls.check(contract, type -> type != Private.class));
            assertTrue(refused.getMessage().contains(problem), refused::getMessage);
        });
        List.of(OperatorCommands.class, MemberComparison.class, KeyRecovery.class).forEach(contract -> ProxyCalls.check(contract, _ -> true));
    }

    @Test
    void recoveryWithoutHistoryIsEmptyOrNamesTheBundle() {
        ProxySlot history = slotOf(KeyRecovery.class);
        KeyRecovery recovery = ProxyCalls.proxy(KeyRecovery.class, history);
        history.remove(add(history, provider(KeyRecovery.class, List::of)), 0);
        assertEquals(List.of(Optional.empty(), Optional.empty(), Optional.empty(), false),
                List.of(recovery.bin(), recovery.decode(ByteString.EMPTY), recovery.summarize(ByteString.EMPTY), recovery.hasBackup()));
        assertTrue(begin(recovery::deleted).isDone());
        assertTrue(assertThrows(RefusedException.class, recovery::deleted).getMessage().startsWith("the bundle history, which restores keys"));
    }

    @Test
    void nodeWithoutShellRefusesAndNamesTheBundle() {
        RefusedException refused = assertThrows(RefusedException.class, commands::bundles);
        assertEquals(StatusCode.UNAVAILABLE, refused.refusal().code());
        assertTrue(refused.getMessage().contains("the bundle shell"), refused::getMessage);
    }

    /** Adds a shell that is replaced during its first call. */
    private void addBreakingShell(Runnable addNext) {
        add(shell, provider(OperatorCommands.class, () -> {
            shell.remove(shell.queue.provider().orElseThrow(), UNLIMITED_NANOS);
            addNext.run();
            throw new NoClassDefFoundError("a class of the stopped bundle");
        }));
    }

    private void addBreakingShells(AtomicInteger calls) {
        addBreakingShell(() -> {
            calls.incrementAndGet();
            addBreakingShells(calls);
        });
    }

    @Test
    void commandThatAnUpdateBreaksIsRepeated() throws InterruptedException {
        addBreakingShell(() -> add(shell, provider(OperatorCommands.class, () -> "new")));
        assertEquals("new", commands.compareNow());
    }

    @Test
    void repetitionsAreLimited() {
        AtomicInteger calls = new AtomicInteger();
        addBreakingShells(calls);
        assertThrows(RefusedException.class, commands::compareNow);
        assertEquals(ProxyCalls.MAX_ATTEMPTS, calls.get());
    }

    @Test
    void commandIsNotRepeatedInTheRunningProvider() {
        AtomicInteger calls = new AtomicInteger();
        add(shell, provider(OperatorCommands.class, () -> {
            throw new IllegalStateException("call " + calls.incrementAndGet());
        }));
        assertEquals("call 1", assertThrows(IllegalStateException.class, commands::deleted).getMessage());
    }
}
