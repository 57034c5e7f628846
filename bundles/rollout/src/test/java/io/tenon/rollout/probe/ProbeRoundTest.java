package io.tenon.rollout.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.rollout.probe.OwnCalls.Call;
import io.tenon.rollout.rules.ProbeResult;
import io.tenon.rollout.rules.ProbeResult.Kind;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import io.tenon.spi.call.FilterChain;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member with the kernel's chain of filters, whose own calls and whose clients' calls end as each test says. */
class ProbeRoundTest {
    private static final Client CLIENT = new Client(Client.Edge.GRPC, "", "", "10.0.0.1", 40312);
    private static final Refusal BUG = Refusal.of(StatusCode.INTERNAL, "a check has failed");

    /** The observer's clock stays behind the real one, by which a round begins. */
    private long nowNanos = System.nanoTime() - Duration.ofHours(1).toNanos();
    private final FilterChain chain = new FilterChain(1 << 20, () -> nowNanos);
    private final ClientObserver clients = new ClientObserver(() -> nowNanos);
    /** The calls of the next attempts. Later attempts are answered. */
    private final Queue<Call> ownCalls = new ArrayDeque<>();
    private Optional<String> obstacle = Optional.empty();
    private ProbeResult written = ProbeResult.HEALTHY;
    private ProbeResult compared = ProbeResult.HEALTHY;

    @BeforeEach
    void addFilters() {
        clients.filters().forEach(chain::add);
        clients.beginJudging();
    }

    private ProbeResult probe(Duration timeout) throws InterruptedException {
        return new ProbeRound(new ProbeRound.Subject() {
            @Override
            public Optional<String> fault() {
                return Optional.empty();
            }

            @Override
            public Optional<String> obstacle() {
                return obstacle;
            }

            @Override
            public List<Call> beginCalls() {
                return Optional.ofNullable(ownCalls.poll()).stream().toList();
            }

            @Override
            public ProbeResult write(Duration writeTimeout) {
                return written;
            }

            @Override
            public ProbeResult compare() {
                return compared;
            }
        }, clients, System.nanoTime() + timeout.toNanos()).run();
    }

    private ProbeResult probe() throws InterruptedException {
        return probe(Duration.ZERO);
    }

    private static CompletableFuture<?> refused(Refusal refusal) {
        return CompletableFuture.failedFuture(refusal.asException());
    }

    /** Empty if a filter has refused or delayed the call. */
    private Optional<AdmittedCall> arrive(ClientCall.Kind kind, OptionalLong deadlineNanos) {
        List<AdmittedCall> admitted = new ArrayList<>();
        chain.admit(new ClientCall(CLIENT, kind, "Put", List.of(), "", 0, ++nowNanos, deadlineNanos), Reply.of(admitted::add, _ -> { }));
        return admitted.stream().findFirst();
    }

    private AdmittedCall write() {
        return arrive(ClientCall.Kind.WRITE, OptionalLong.empty()).orElseThrow();
    }

    /** Unlike {@link #write}, it has a key to put. */
    private AdmittedCall put() {
        List<AdmittedCall> admitted = new ArrayList<>();
        var key = new KeyAccess(KeyAccess.Use.PUT, OwnCalls.KEY, ByteString.EMPTY, 0, KeyAccess.Branch.ALWAYS);
        chain.admit(new ClientCall(CLIENT, ClientCall.Kind.WRITE, "Put", List.of(key), "", 0, ++nowNanos, OptionalLong.empty()),
                Reply.of(admitted::add, _ -> { }));
        return admitted.getFirst();
    }

    private void endWrites(int count, CallOutcome outcome) {
        for (int call = 0; call < count; call++) {
            write().end(outcome);
        }
    }

    private void addFilter(Consumer<Reply<CallPermit>> decision) {
        chain.add(new CallFilter() {
            @Override
            public String name() {
                return "fairness";
            }

            @Override
            public Stage stage() {
                return Stage.LIMIT;
            }

            @Override
            public void admit(ClientCall call, Reply<CallPermit> reply) {
                decision.accept(reply);
            }
        });
    }

    @Test
    void obstacleLeavesTheProbeUnanswered() throws InterruptedException {
        obstacle = Optional.of("it lacks a leader");
        assertEquals(new ProbeResult(Kind.UNANSWERED, "it lacks a leader"), probe());
    }

    @Test
    void ownCallWithoutAnswerIsCancelled() throws InterruptedException {
        var answer = new CompletableFuture<>();
        ownCalls.add(new Call("a watch", answer));
        assertEquals(new ProbeResult(Kind.UNANSWERED, "a watch had no answer"), probe());
        assertTrue(answer.isCancelled());
    }

    @Test
    void ownCallWithInternalErrorFails() throws InterruptedException {
        ownCalls.add(new Call("a watch", refused(BUG)));
        assertEquals(new ProbeResult(Kind.FAILED, "a watch has failed with \"a check has failed\""), probe());
    }

    @Test
    void denialIsAnAnswerOnlyOfTheEdge() throws InterruptedException {
        ownCalls.add(new Call("a read", refused(Refusals.USER_NAME_IS_EMPTY), true));
        assertEquals(ProbeResult.HEALTHY, probe());
        ownCalls.add(new Call("a read", refused(Refusals.USER_NAME_IS_EMPTY)));
        assertEquals(Kind.REFUSED, probe(Duration.ofMinutes(5)).kind());
        ownCalls.add(new Call("a read", refused(Refusals.TOO_MANY_REQUESTS)));
        assertEquals(Kind.UNANSWERED, probe().kind());
    }

    @Test
    void refusedWriteCountsUnlessAClientsPutHasPassed() throws InterruptedException {
        written = new ProbeResult(Kind.REFUSED, "never");
        endWrites(1, CallOutcome.answered(1, 1));
        assertEquals(written, probe(Duration.ofMinutes(5)));
        put().end(CallOutcome.answered(1, 1));
        assertEquals(ProbeResult.HEALTHY, probe());
        assertEquals(written, probe());
    }

    @Test
    void newProblemCountsAlthoughAllCallsPass() throws InterruptedException {
        compared = new ProbeResult(Kind.PROBLEM, "no upload");
        assertEquals(compared, probe());
    }

    @Test
    void noSpaceCountsOnlyIfPutsSucceededBefore() {
        List<Boolean> hasFailures = new ArrayList<>();
        clients.filters().forEach(chain::remove);
        for (Supplier<AdmittedCall> before : List.<Supplier<AdmittedCall>>of(this::write, this::put)) {
            var fresh = new ClientObserver(() -> nowNanos);
            List<CallFilter> filters = fresh.filters();
            filters.forEach(chain::add);
            before.get().end(CallOutcome.answered(0, 0));
            fresh.beginJudging();
            for (int call = 0; call < ClientObserver.MIN_REFUSALS; call++) {
                put().end(CallOutcome.refused(Refusals.NO_SPACE));
            }
            hasFailures.add(fresh.takeFailures().isPresent());
            filters.forEach(chain::remove);
        }
        assertEquals(List.of(false, true), hasFailures);
    }

    @Test
    void electionIsAwaitedAndExcusesFailedCalls() throws InterruptedException {
        endWrites(10, CallOutcome.refused(Refusals.NO_LEADER));
        ownCalls.add(new Call("a log entry", refused(Refusals.LEADER_CHANGED)));
        assertEquals(ProbeResult.HEALTHY, probe(Duration.ofMinutes(5)));
    }

    @Test
    void mistakesAndLimitsOfClientsDoNotCount() throws InterruptedException {
        for (Refusal refusal : List.of(Refusals.EMPTY_KEY, Refusals.NO_SPACE, Refusals.REQUEST_CANCELED, Refusals.TOO_MANY_REQUESTS, Refusals.COMPACTED,
                Refusals.PERMISSION_DENIED, Refusals.RPC_NOT_SUPPORTED_FOR_LEARNER, Refusal.unknown("auth: user name is empty"))) {
            endWrites(10, CallOutcome.refused(refusal));
            assertEquals(ProbeResult.HEALTHY, probe(), refusal.text());
        }
    }

    @Test
    void refusalOfAllCallsCountsIfTheySucceededBefore() {
        var fresh = new ClientObserver(() -> nowNanos);
        clients.filters().forEach(chain::remove);
        fresh.filters().forEach(chain::add);
        endWrites(1, CallOutcome.answered(0, 0));
        fresh.beginJudging();
        endWrites(ClientObserver.MIN_REFUSALS, CallOutcome.refused(Refusal.of(StatusCode.INVALID_ARGUMENT, "never")));
        assertTrue(fresh.takeFailures().orElseThrow().contains("are all refused"));
        endWrites(1, CallOutcome.answered(0, 0));
        assertEquals(Optional.empty(), fresh.takeFailures());
    }

    @Test
    void oneInternalErrorOfAClientFails() throws InterruptedException {
        endWrites(100, CallOutcome.answered(1, 1));
        endWrites(1, CallOutcome.refused(BUG));
        assertEquals(new ProbeResult(Kind.FAILED, "a call of a client has failed: Put with \"a check has failed\""), probe());
    }

    @Test
    void errorWithoutCodeFailsUnlessAFilterGaveIt() throws InterruptedException {
        AdmittedCall admitted = write();
        addFilter(reply -> reply.refuse(Refusal.unknown("not on Sundays")));
        assertEquals(Optional.empty(), arrive(ClientCall.Kind.WRITE, OptionalLong.empty()));
        assertEquals(Optional.empty(), clients.fault());
        admitted.end(CallOutcome.refused(Refusal.unknown("etcdserver: read failed")));
        assertEquals(Kind.FAILED, probe().kind());
    }

    @Test
    void callsFromBeforeTheChangeDoNotCount() {
        var fresh = new ClientObserver(() -> nowNanos);
        fresh.filters().forEach(chain::add);
        AdmittedCall early = write();
        nowNanos++;
        fresh.beginJudging();
        early.end(CallOutcome.refused(BUG));
        assertEquals(Optional.empty(), fresh.fault());
    }

    @Test
    void timeoutsCountOnlyIfMostCallsOfAKindHaveThem() throws InterruptedException {
        endWrites(10, CallOutcome.refused(Refusals.REQUEST_TIMED_OUT));
        endWrites(10, CallOutcome.answered(1, 1));
        assertEquals(ProbeResult.HEALTHY, probe());
        endWrites(ClientObserver.MIN_FAILURES - 1, CallOutcome.refused(Refusals.REQUEST_TIMED_OUT));
        assertEquals(ProbeResult.HEALTHY, probe());
        endWrites(1, CallOutcome.refused(Refusals.REQUEST_TIMED_OUT));
        assertEquals(new ProbeResult(Kind.UNANSWERED, "3 of 3 calls of clients have failed, such as Put with \"etcdserver: request timed out\""), probe());
        assertEquals(ProbeResult.HEALTHY, probe());
    }

    @Test
    void hangingWriteCountsAlthoughReadsAreAnswered() throws InterruptedException {
        AdmittedCall hanging = write();
        nowNanos += Duration.ofSeconds(2).toNanos();
        arrive(ClientCall.Kind.GET, OptionalLong.empty()).orElseThrow().end(CallOutcome.answered(1, 1));
        assertEquals(new ProbeResult(Kind.UNANSWERED, "a client's Put has had no answer for 2 s"), probe());
        hanging.end(CallOutcome.answered(1, 1));
        assertEquals(ProbeResult.HEALTHY, probe());
    }

    @Test
    void slowWriteAmongAnsweredOnesCountsOnlyLate() throws InterruptedException {
        write();
        endWrites(1, CallOutcome.answered(1, 1));
        assertEquals(ProbeResult.HEALTHY, probe());
        nowNanos += ClientObserver.HANG_TIMEOUT.toNanos();
        assertEquals(Kind.UNANSWERED, probe().kind());
    }

    @Test
    void answerThatItsClientReadsSlowlyDoesNotCount() throws InterruptedException {
        arrive(ClientCall.Kind.LIST, OptionalLong.empty()).orElseThrow().pause(1);
        nowNanos += ClientObserver.HANG_TIMEOUT.toNanos();
        assertEquals(ProbeResult.HEALTHY, probe());
    }

    @Test
    void filterMayDelayACallUntilItsDeadline() throws InterruptedException {
        addFilter(_ -> { });
        arrive(ClientCall.Kind.WRITE, OptionalLong.empty());
        arrive(ClientCall.Kind.WRITE, OptionalLong.of(nowNanos + Duration.ofDays(1).toNanos()));
        nowNanos += ClientObserver.HANG_TIMEOUT.toNanos();
        assertEquals(ProbeResult.HEALTHY, probe());
        arrive(ClientCall.Kind.WRITE, OptionalLong.of(nowNanos + 1));
        assertEquals(Kind.UNANSWERED, probe().kind());
    }
}
