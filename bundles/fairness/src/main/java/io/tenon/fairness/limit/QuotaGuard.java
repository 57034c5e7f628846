package io.tenon.fairness.limit;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientLimits;
import io.tenon.api.call.ClientLimits.Mode;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.kv.RangeResult;
import io.tenon.fairness.limit.GrowthAllowance.StoredKey;
import io.tenon.fairness.limit.QuotaLedger.Verdict;
import io.tenon.spi.call.CallPermit;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Refuses writes that would let a prefix grow beyond its quota. A write that would fit even if all its keys were new passes at once. For any other, the keys
 * are looked up on the timer's thread, so that a full prefix still takes updates that do not grow it, or only by their
 * {@link GrowthAllowance}. Thread-safe; no reply runs under the lock.
 *
 * <p>The edge denies a write without the permission as usual, so a quota reveals nothing about the keys to such a client. A revert of one key in the console
 * is checked like a put with a deadline of one second.
 */
final class QuotaGuard {
    static final int MAX_WAITING = 8_192;
    /** How long a write waits for the outcome of other writes. Longer than {@link QuotaLedger#COUNT_TIMEOUT}. */
    static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TICK = Duration.ofMillis(5);

    private final UsageCounter.Store store;
    private final LimitTimer timer;
    private final Supplier<Mode> mode;
    private final GrowthAllowance allowance = new GrowthAllowance();
    private volatile List<Quota> quotas = List.of();
    /** Writes that are being looked up, or are in {@link #undecided}. */
    private final AtomicInteger waiting = new AtomicInteger();
    /** Owned by the timer's thread. A tick is scheduled while it is not empty. */
    private List<Write> undecided = new ArrayList<>();

    private final class Quota {
        final ByteString prefix;
        final QuotaLedger ledger = new QuotaLedger();
        final UsageCounter counter;
        final LongAdder exceeded = new LongAdder();
        final LongAdder fittingWrites = new LongAdder();
        volatile Limit limit;

        Quota(Limit limit) {
            this.limit = limit;
            prefix = ByteString.copyFromUtf8(limit.name());
            counter = new UsageCounter(prefix, ledger, store, timer);
        }
    }

    /** The growth that a write may cause below a prefix. */
    private record Claim(Quota quota, Usage growth) {
    }

    /** The worst verdict about the claims of a write, and the quota that it is about. */
    private record Decision(Verdict verdict, Quota quota) {
    }

    QuotaGuard(UsageCounter.Store store, LimitTimer timer, Supplier<Mode> mode) {
        this.store = store;
        this.timer = timer;
        this.mode = mode;
    }

    /** Replaces the quotas. Only new prefixes are counted. */
    synchronized void configure(List<Limit> limits) {
        Map<String, Quota> old = new HashMap<>();
        quotas.forEach(quota -> old.put(quota.limit.name(), quota));
        List<Quota> next = new ArrayList<>();
        for (Limit limit : limits) {
            Quota quota = old.remove(limit.name());
            if (quota == null) {
                quota = new Quota(limit);
                quota.counter.start();
            }
            quota.limit = limit;
            next.add(quota);
        }
        quotas = List.copyOf(next);
        old.forEach((prefix, removed) -> {
            removed.limit = Limit.none(prefix);
            removed.counter.stop();
        });
    }

    /** False for a call that no quota can concern. The keys of the v2 API are in a tree of their own. */
    boolean concerns(ClientCall call) {
        return !quotas.isEmpty() && call.kind() == ClientCall.Kind.WRITE && call.client().edge() != Client.Edge.V2;
    }

    /** Decides about a call that this {@linkplain #concerns concerns}. */
    void admit(ClientCall call, Reply<CallPermit> reply) {
        List<Claim> claims = claims(call, Map.of());
        if (claims.isEmpty()) {
            reply.accept(CallPermit.NONE);
        } else if (reserveIfFits(claims, 0).verdict == Verdict.FITS) {
            reply.accept(permit(claims));
        } else {
            Write write = new Write(call, reply);
            if (waiting.incrementAndGet() > MAX_WAITING) {
                write.fail(Refusals.TOO_MANY_REQUESTS);
            } else {
                write.later(write::lookUp);
            }
        }
    }

    /**
     * The most that a call can add below each prefix. Its deletes and shrinking puts count as nothing, because they may be in a nested branch that is not
     * taken.
     *
     * @param stored the keys that are known to exist
     */
    private List<Claim> claims(ClientCall call, Map<ByteString, StoredKey> stored) {
        List<Claim> claims = new ArrayList<>(0);
        for (Quota quota : quotas) {
            Usage success = Usage.ZERO;
            Usage failure = Usage.ZERO;
            for (KeyAccess access : call.keys()) {
                if (access.use() == KeyAccess.Use.PUT && access.key().startsWith(quota.prefix)) {
                    Usage written = new Usage(1, (long) access.key().size() + access.valueBytes());
                    Usage growth = stored.isEmpty() || !stored.containsKey(access.key()) ? written
                            : written.minus(stored.get(access.key()).usage()).max(Usage.ZERO);
                    success = access.branch() == KeyAccess.Branch.FAILURE ? success : success.plus(growth);
                    failure = access.branch() == KeyAccess.Branch.SUCCESS ? failure : failure.plus(growth);
                }
            }
            if (!success.equals(Usage.ZERO) || !failure.equals(Usage.ZERO)) {
                claims.add(new Claim(quota, success.max(failure)));
            }
        }
        return claims;
    }

    /** Reserves all claims or none. There is at least one. */
    private synchronized Decision reserveIfFits(List<Claim> claims, long atRevision) {
        long nowNanos = timer.nowNanos();
        Decision worst = new Decision(Verdict.FITS, claims.getFirst().quota);
        for (Claim claim : claims) {
            Verdict verdict = claim.quota.ledger.judge(claim.growth, claim.quota.limit, atRevision, nowNanos);
            if (verdict.compareTo(worst.verdict) > 0) {
                worst = new Decision(verdict, claim.quota);
            }
        }
        if (worst.verdict == Verdict.FITS) {
            for (Claim claim : claims) {
                claim.quota.ledger.reserve(claim.growth);
                claim.quota.fittingWrites.increment();
            }
        }
        return worst;
    }

    private static CallPermit permit(List<Claim> reserved) {
        return outcome -> reserved.forEach(claim -> claim.quota.ledger.release(claim.growth, outcome.changedKeys() ? outcome.revision() : 0));
    }

    private void tick() {
        List<Write> writes = undecided;
        undecided = new ArrayList<>();
        writes.forEach(Write::decide);
    }

    List<ClientLimits.Quota> state() {
        return quotas.stream().map(quota -> {
            Limit limit = quota.limit;
            Optional<Usage> used = quota.ledger.used();
            return new ClientLimits.Quota(limit.name(), used.map(usage -> OptionalLong.of(usage.keys())).orElse(OptionalLong.empty()),
                    Limit.ifLimited(limit.count()), used.map(usage -> OptionalLong.of(usage.bytes())).orElse(OptionalLong.empty()),
                    Limit.ifLimited(limit.bytes()), quota.exceeded.sum());
        }).toList();
    }

    int waiting() {
        return waiting.get();
    }

    /** The text tells no usage, because the permissions of a write are checked later. It differs from etcd's NOSPACE, which calls for other measures. */
    private static Refusal exceeded(Limit quota) {
        return Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: quota of the prefix " + quota.name() + " exceeded (tenon shell: limits)");
    }

    /** A write near a quota. Owned by the timer's thread. */
    private final class Write {
        private final ClientCall call;
        private final Reply<CallPermit> reply;
        private final long untilNanos = timer.nowNanos() + DECISION_TIMEOUT.toNanos();
        private final Map<ByteString, StoredKey> stored = new HashMap<>();
        private List<Claim> claims = List.of();
        /** The revision of the store at the last look-up. */
        private long revision;
        private int lookUps;
        private boolean hasWaited;

        Write(ClientCall call, Reply<CallPermit> reply) {
            this.call = call;
            this.reply = reply;
        }

        /** If the bundle has stopped, the kernel lets the call go on. */
        void later(Runnable step) {
            timer.schedule(Duration.ZERO, step);
        }

        void lookUp() {
            lookUps++;
            stored.clear();
            lookUpNext(call.keys().stream().filter(access -> access.use() == KeyAccess.Use.PUT).map(KeyAccess::key)
                    .filter(key -> quotas.stream().anyMatch(quota -> key.startsWith(quota.prefix))).distinct().toList().iterator());
        }

        private void lookUpNext(Iterator<ByteString> keys) {
            if (keys.hasNext() && reply.isWanted()) {
                ByteString key = keys.next();
                store.keys().range(RangeRequest.newBuilder().setKey(key).setSerializable(true).build(), NodeOwner.READER,
                        Reply.of(found -> onFound(key, found, keys), this::fail));
            } else {
                claims = claims(call, stored);
                decide();
            }
        }

        /** Keeps only the size, because the values of many waiting writes would fill the heap. Called on any thread. */
        private void onFound(ByteString key, RangeResult found, Iterator<ByteString> keys) {
            Optional<StoredKey> usage = found.kvs().stream().findFirst().map(encoded -> StoredKey.of(UsageCounter.parse(KeyValue.parser(), encoded)));
            long foundRevision = found.header().getRevision();
            later(() -> {
                usage.ifPresent(size -> stored.put(key, size));
                revision = foundRevision;
                lookUpNext(keys);
            });
        }

        void decide() {
            if (!reply.isWanted()) {
                refuse(Refusals.REQUEST_CANCELED);
            } else if (claims.isEmpty()) {
                accept(CallPermit.NONE);
            } else {
                carryOut(reserveIfFits(claims, revision));
            }
        }

        private void carryOut(Decision decision) {
            if (decision.verdict == Verdict.FITS) {
                accept(permit(claims));
            } else if (isWithinAllowance(decision.quota)) {
                acceptBeyondQuota();
            } else if (mode.get() == Mode.REPORT) {
                decision.quota.exceeded.add(decision.verdict == Verdict.COUNTING ? 0 : 1);
                acceptBeyondQuota();
            } else if (decision.verdict != Verdict.EXCEEDS) {
                await(decision.quota);
            } else if (hasWaited && lookUps == 1) {
                // The write that has filled the prefix meanwhile may have created this key.
                lookUp();
            } else {
                decision.quota.exceeded.increment();
                refuse(exceeded(decision.quota.limit));
            }
        }

        private boolean isWithinAllowance(Quota full) {
            if (full.ledger.used().filter(used -> GrowthAllowance.isUsedUp(used, full.limit)).isPresent()) {
                return false;
            }
            return claims.stream().allMatch(claim -> claim.growth.keys() == 0) && call.keys().stream()
                    .filter(access -> access.use() == KeyAccess.Use.PUT && stored.containsKey(access.key()))
                    .allMatch(put -> allowance.admit(stored.get(put.key()), (long) put.key().size() + put.valueBytes(), full.fittingWrites.sum()));
        }

        private void acceptBeyondQuota() {
            claims.forEach(claim -> claim.quota.ledger.reserve(claim.growth));
            accept(permit(claims));
        }

        private void await(Quota quota) {
            if (timer.nowNanos() - untilNanos >= 0) {
                refuse(Refusals.TOO_MANY_REQUESTS);
                return;
            }
            hasWaited = true;
            quota.counter.requestProgress();
            if (undecided.isEmpty()) {
                timer.schedule(TICK, QuotaGuard.this::tick);
            }
            undecided.add(this);
        }

        /** The write cannot be checked. Called on any thread. */
        void fail(Refusal refusal) {
            switch (mode.get()) {
                case ENFORCE -> refuse(refusal);
                case REPORT -> accept(CallPermit.NONE);
            }
        }

        private void accept(CallPermit permit) {
            waiting.decrementAndGet();
            reply.accept(permit);
        }

        private void refuse(Refusal refusal) {
            waiting.decrementAndGet();
            reply.refuse(refusal);
        }
    }
}
