package io.tenon.fairness.limit;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientLimits;
import io.tenon.api.call.ClientLimits.Mode;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.spi.call.CallPermit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Token buckets of calls and bytes for each client, which hold the amount of one second. A call beyond them waits behind the client's earlier calls. It is
 * refused only near its deadline or at a limit of memory, because etcd's clients do not repeat a refused write. Thread-safe; no reply runs under the lock.
 */
final class RateLimiter {
    /** The name of the limit for each client that has none of its own. */
    static final String EACH_CLIENT = "*";
    /** The client that has not called for the longest time is forgotten, and so has full buckets again. */
    static final int MAX_CLIENTS = 10_000;
    static final long MAX_WAITING_BYTES = 32 << 20;
    /** The waiting calls of one client get the memory of all divided by this. */
    private static final int CLIENT_PARTS = 4;
    /** An estimate of the objects of a waiting call. */
    static final int CALL_OVERHEAD_BYTES = 1 << 10;
    /** The size of an answer is known only afterwards, so a bucket of bytes may be overdrawn, by at most the amount of this time. */
    static final int MAX_DEBT_SECONDS = 60;
    static final Duration MAX_DELAY = Duration.ofMinutes(2);
    private static final Duration TICK = Duration.ofMillis(10);
    private static final int TICKS_PER_SWEEP = 10;
    private static final double SECOND_NANOS = 1e9;

    private final LimitTimer timer;
    private final Supplier<Mode> mode;
    private final long maxWaitingBytes;
    /** Other users read the count without the lock. A stale one only shifts their limit for a moment. */
    private final HeapAccount heap = HeapAccount.open(HeapBudget.CALL_QUEUES, () -> this.waitingBytes);
    private final Rule noRule = new Rule("");
    /** Replaced as a whole, so that a client without a limit takes no lock. */
    private volatile Map<String, Rule> rules = Map.of();
    /** The rules whose names are addresses or networks, the smallest network first. Replaced as a whole. */
    private volatile List<NetworkRule> networks = List.of();
    /** In the order of their last use. */
    private final SequencedMap<String, Account> accounts = new LinkedHashMap<>();
    /** The accounts with waiting calls. They stay here if {@link #accounts} forgets them. */
    private final Map<String, Account> queued = new LinkedHashMap<>();
    private long waitingBytes;
    private boolean ticking;
    private long ticks;

    /** A limit and its counters, which outlast a change of its amounts. */
    private static final class Rule {
        volatile Limit limit;
        long delayed;
        long refused;

        Rule(String name) {
            limit = Limit.none(name);
        }
    }

    private record NetworkRule(Network network, Rule rule) {
    }

    private record Waiting(ClientCall call, Reply<CallPermit> reply, long untilNanos) {
    }

    /** @param maxHeapBytes of waiting calls. They hold memory of their edge too, so this has to be below the limit at which the edge refuses all clients */
    RateLimiter(LimitTimer timer, Supplier<Mode> mode, long maxHeapBytes) {
        this.timer = timer;
        this.mode = mode;
        maxWaitingBytes = Math.min(MAX_WAITING_BYTES, maxHeapBytes);
    }

    /** Replaces the limits, also for the calls that wait. */
    synchronized void configure(List<Limit> limits) {
        Map<String, Rule> next = new LinkedHashMap<>();
        for (Limit limit : limits) {
            Rule rule = rules.getOrDefault(limit.name(), new Rule(limit.name()));
            rule.limit = limit;
            next.put(limit.name(), rule);
        }
        networks = next.values().stream().flatMap(rule -> Network.named(rule.limit.name()).stream().map(network -> new NetworkRule(network, rule)))
                .sorted(Comparator.comparingInt(each -> each.network.hostBits())).toList();
        rules = next;
        // Debts were made under the old limits, and would delay a client whose limit was raised for it.
        accounts.clear();
        queued.values().forEach(account -> account.bytes = Math.max(0, account.bytes));
    }

    void admit(ClientCall call, Reply<CallPermit> reply) {
        if (rules.isEmpty() || !isLimited(call.kind())) {
            reply.accept(CallPermit.NONE);
            return;
        }
        String client = shorten(call.client().name());
        if (ruleOf(client).limit.isNone()) {
            reply.accept(CallPermit.NONE);
        } else {
            decide(client, call, reply).run();
        }
    }

    /** A limit must not end a client's leases, and must not keep an operator from repairing the cluster or from saving it. */
    private static boolean isLimited(ClientCall.Kind kind) {
        return switch (kind) {
            case GET, LIST, WRITE, WATCH, LEASE, LOGIN -> true;
            case RENEWAL, PROBE, ADMINISTRATION, SNAPSHOT, COMMAND -> false;
        };
    }

    private static String shorten(String name) {
        return name.length() <= LimitFlags.MAX_NAME_LENGTH ? name : name.substring(0, LimitFlags.MAX_NAME_LENGTH) + "#" + name.hashCode();
    }

    private Rule ruleOf(String client) {
        Map<String, Rule> now = rules;
        return Optional.ofNullable(now.get(client)).or(() -> ruleOfNetwork(client)).orElseGet(() -> now.getOrDefault(EACH_CLIENT, noRule));
    }

    private Optional<Rule> ruleOfNetwork(String client) {
        List<NetworkRule> now = networks;
        return now.isEmpty() ? Optional.empty()
                : Network.parse(client).flatMap(address -> now.stream().filter(each -> each.network.contains(address)).findFirst()).map(NetworkRule::rule);
    }

    /** Returns the answer to give now. */
    private synchronized Runnable decide(String client, ClientCall call, Reply<CallPermit> reply) {
        long nowNanos = timer.nowNanos();
        Rule rule = ruleOf(client);
        Account account = account(client, rule.limit, nowNanos);
        account.refill(rule.limit, nowNanos);
        if (account.queue.isEmpty() && account.hasTokens()) {
            return account.pass(call, reply);
        }
        if (mode.get() == Mode.REPORT) {
            rule.delayed++;
            return () -> reply.accept(CallPermit.NONE);
        }
        long heapBytes = heapBytes(call);
        if (waitingBytes + heapBytes > maxWaitingBytes || !heap.admits(waitingBytes + heapBytes) || account.queuedBytes >= maxWaitingBytes / CLIENT_PARTS) {
            rule.refused++;
            return () -> reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
        rule.delayed++;
        account.queue.add(new Waiting(call, reply, untilNanos(call)));
        account.queuedBytes += heapBytes;
        waitingBytes += heapBytes;
        queued.put(client, account);
        ticking = ticking || timer.schedule(TICK, this::tick);
        return () -> { };
    }

    private Account account(String client, Limit limit, long nowNanos) {
        Account account = queued.getOrDefault(client, accounts.get(client));
        if (account == null) {
            account = new Account(client, limit, nowNanos);
        }
        accounts.putLast(client, account);
        if (accounts.size() > MAX_CLIENTS) {
            accounts.pollFirstEntry();
        }
        return account;
    }

    private static long heapBytes(ClientCall call) {
        return (long) call.requestBytes() + CALL_OVERHEAD_BYTES;
    }

    /** The last quarter of a client's time is left for the node: a write that times out there may or may not be applied, and a refused one is not. */
    private static long untilNanos(ClientCall call) {
        long maxNanos = MAX_DELAY.toNanos();
        if (call.deadlineNanos().isPresent()) {
            maxNanos = Math.min(maxNanos, (call.deadlineNanos().getAsLong() - call.arrivedNanos()) / 4 * 3);
        }
        return call.arrivedNanos() + maxNanos;
    }

    private void tick() {
        List<Runnable> answers = new ArrayList<>();
        synchronized (this) {
            long nowNanos = timer.nowNanos();
            boolean sweeps = ++ticks % TICKS_PER_SWEEP == 0;
            for (Account account : queued.values()) {
                release(account, nowNanos, answers);
                if (sweeps) {
                    account.queue.removeIf(waiting -> endIfLate(account, waiting, nowNanos, answers));
                }
            }
            queued.values().removeIf(account -> account.queue.isEmpty());
            ticking = !queued.isEmpty() && timer.schedule(TICK, this::tick);
        }
        answers.forEach(Runnable::run);
    }

    private void release(Account account, long nowNanos, List<Runnable> answers) {
        account.refill(ruleOf(account.client).limit, nowNanos);
        while (!account.queue.isEmpty() && (account.hasTokens() || mode.get() == Mode.REPORT)) {
            Waiting next = account.queue.remove();
            if (!endIfLate(account, next, nowNanos, answers)) {
                free(account, next);
                answers.add(account.pass(next.call, next.reply));
            }
        }
    }

    private boolean endIfLate(Account account, Waiting waiting, long nowNanos, List<Runnable> answers) {
        boolean wanted = waiting.reply.isWanted();
        if (wanted && nowNanos - waiting.untilNanos < 0) {
            return false;
        }
        ruleOf(account.client).refused += wanted ? 1 : 0;
        free(account, waiting);
        Refusal refusal = wanted ? Refusals.TOO_MANY_REQUESTS : Refusals.REQUEST_CANCELED;
        answers.add(() -> waiting.reply.refuse(refusal));
        return true;
    }

    private void free(Account account, Waiting waiting) {
        account.queuedBytes -= heapBytes(waiting.call);
        waitingBytes -= heapBytes(waiting.call);
    }

    synchronized List<ClientLimits.Rate> state() {
        Map<Rule, Integer> waiting = new LinkedHashMap<>();
        queued.values().forEach(account -> waiting.merge(ruleOf(account.client), account.queue.size(), Integer::sum));
        return rules.values().stream().map(rule -> new ClientLimits.Rate(rule.limit.name(), Limit.ifLimited(rule.limit.count()),
                Limit.ifLimited(rule.limit.bytes()), rule.delayed, rule.refused, waiting.getOrDefault(rule, 0))).toList();
    }

    synchronized int clients() {
        return accounts.size();
    }

    synchronized long waitingBytes() {
        return waitingBytes;
    }

    /** The buckets and the waiting calls of one client. Guarded by the limiter's lock. */
    private final class Account {
        final String client;
        final ArrayDeque<Waiting> queue = new ArrayDeque<>(0);
        long queuedBytes;
        double bytes;
        private double calls;
        private Limit limit;
        private long refilledNanos;
        /** Charged in advance for the next list. Otherwise all waiting lists would pass at once, because their requests are small. */
        private long lastListBytes;

        Account(String client, Limit limit, long nowNanos) {
            this.client = client;
            this.limit = limit;
            calls = (double) limit.count();
            bytes = (double) limit.bytes();
            refilledNanos = nowNanos;
        }

        void refill(Limit current, long nowNanos) {
            double seconds = (double) (nowNanos - refilledNanos) / SECOND_NANOS;
            limit = current;
            refilledNanos = nowNanos;
            calls = Math.min((double) limit.count(), calls + seconds * (double) limit.count());
            charge(-seconds * (double) limit.bytes());
        }

        private void charge(double usedBytes) {
            bytes = Math.clamp(bytes - usedBytes, -MAX_DEBT_SECONDS * (double) limit.bytes(), (double) limit.bytes());
        }

        boolean hasTokens() {
            return calls >= 1 && bytes > 0;
        }

        /** Takes the tokens of a call, and returns its answer. */
        Runnable pass(ClientCall call, Reply<CallPermit> reply) {
            calls = Math.max(0, calls - 1);
            if (limit.bytes() == Limit.UNLIMITED) {
                return () -> reply.accept(CallPermit.NONE);
            }
            boolean lists = call.kind() == ClientCall.Kind.LIST;
            long advanceBytes = lists ? lastListBytes : 0;
            charge((double) (call.requestBytes() + advanceBytes));
            return () -> reply.accept(outcome -> {
                synchronized (RateLimiter.this) {
                    refill(limit, timer.nowNanos());
                    charge((double) (outcome.responseBytes() - advanceBytes));
                    lastListBytes = lists && outcome.refusal().isEmpty() ? outcome.responseBytes() : lastListBytes;
                }
            });
        }
    }
}
