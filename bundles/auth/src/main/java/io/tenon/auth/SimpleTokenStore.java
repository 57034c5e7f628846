package io.tenon.auth;

import com.google.protobuf.ByteString;
import io.tenon.api.loop.ExpiryClock;
import io.tenon.api.memory.HeapBudget;
import io.tenon.wire.etcdserverpb.RequestHeader;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Simple tokens: the bearer acts as the token's user, until the token has been idle for its TTL. They come with entries, so every member has them, and are
 * only in memory. Only the apply loop adds, removes and sweeps them. Any thread may use one, which only moves its deadline.
 */
final class SimpleTokenStore {
    /** Beyond this limit, a new token replaces others that were not used recently. The alarm NOSPACE does not stop logins. */
    static final long MAX_BYTES = HeapBudget.STATE.bytes() / 16;
    /** The objects of a token, without its text and the name of its user. */
    private static final int ENTRY_BYTES = 176;
    /** Tokens that are searched for one that was not used recently; after that, the next one is dropped. */
    private static final int MOST_LOOKS = 64;

    private final long ttlNanos;
    /** Deadlines are of this clock; callers tell the time of the loops. */
    private final ExpiryClock clock;
    private final Map<String, Entry> held = new ConcurrentHashMap<>();
    /** All tokens, and some that were removed, in the order in which the apply loop checks them next. Owned by the apply loop. */
    private final ArrayDeque<Entry> looks = new ArrayDeque<>();
    /** The heap that the entries of {@link #looks} take. Owned by the apply loop. */
    private long heapBytes;

    private static final class Entry {
        final String token;
        final ByteString user;
        /** Written by any thread that uses the token. Concurrent writes differ by a moment, so the last one may win. */
        volatile long deadlineNanos;
        /** The deadline when the apply loop last checked the token. */
        long lookAtNanos;

        Entry(String token, ByteString user, long deadlineNanos) {
            this.token = token;
            this.user = user;
            this.deadlineNanos = deadlineNanos;
            this.lookAtNanos = deadlineNanos;
        }

        long heapBytes() {
            return (long) ENTRY_BYTES + token.length() + user.size();
        }
    }

    SimpleTokenStore(long ttlNanos, ExpiryClock clock) {
        this.clock = clock;
        this.ttlNanos = ttlNanos;
    }

    void assign(String token, ByteString user, long loopNanos) {
        add(new Entry(token, user, clock.nanos(loopNanos) + ttlNanos));
    }

    private void add(Entry one) {
        makeRoom(one.heapBytes());
        held.put(one.token, one);
        looks.add(one);
        heapBytes += one.heapBytes();
    }

    private void makeRoom(long bytes) {
        int looksLeft = MOST_LOOKS;
        while (heapBytes + bytes > MAX_BYTES && !looks.isEmpty()) {
            Entry oldest = looks.poll();
            boolean used = oldest.deadlineNanos != oldest.lookAtNanos;
            if (used && looksLeft-- > 0) {
                lookAgain(oldest);
            } else {
                drop(oldest);
            }
        }
    }

    /** @param one was taken from {@link #looks} */
    private void drop(Entry one) {
        held.remove(one.token, one);
        heapBytes -= one.heapBytes();
    }

    private void lookAgain(Entry one) {
        one.lookAtNanos = one.deadlineNanos;
        looks.add(one);
    }

    /** The user of a token; restarts its TTL. Thread-safe. */
    Optional<ByteString> use(String token, long loopNanos) {
        long nowNanos = clock.nanos(loopNanos);
        Entry one = held.get(token);
        if (one == null || nowNanos - one.deadlineNanos >= 0) {
            return Optional.empty();
        }
        one.deadlineNanos = nowNanos + ttlNanos;
        return Optional.of(one.user);
    }

    void sweep(long loopNanos) {
        long nowNanos = clock.nanos(loopNanos);
        while (!looks.isEmpty() && nowNanos - looks.peek().lookAtNanos >= 0) {
            Entry one = looks.poll();
            if (nowNanos - one.deadlineNanos >= 0 || held.get(one.token) != one) {
                drop(one);
            } else {
                lookAgain(one);
            }
        }
    }

    void dropOf(ByteString user) {
        held.values().removeIf(one -> one.user.equals(user));
    }

    void clear() {
        held.clear();
        looks.clear();
        heapBytes = 0;
    }

    long heapBytes() {
        return heapBytes;
    }

    int size() {
        return held.size();
    }

    /** Token, user and deadline of each, for a newer version of the bundle. */
    List<List<Object>> toLists() {
        List<List<Object>> lists = new ArrayList<>();
        held.values().stream().sorted(Comparator.comparingLong((Entry one) -> one.deadlineNanos).thenComparing(one -> one.token))
                .forEach(one -> lists.add(List.of(one.token, one.user.toByteArray(), one.deadlineNanos)));
        return lists;
    }

    void load(List<?> lists) {
        for (Object list : lists) {
            List<?> one = (List<?>) list;
            add(new Entry((String) one.get(0), ByteString.copyFrom((byte[]) one.get(1)), (Long) one.get(2)));
        }
    }

    /** Tokens of sixteen letters and the index before the token's entry. The bearer has the user's current permissions. */
    static final class SimpleTokens implements TokenProvider {
        private static final int LETTERS = 16;
        private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

        private final SimpleTokenStore tokens;
        private final LongSupplier nanoClock;
        private final LongSupplier appliedIndex;
        private final SecureRandom random = new SecureRandom();

        /** @param appliedIndex returns a recent applied index */
        SimpleTokens(SimpleTokenStore tokens, LongSupplier nanoClock, LongSupplier appliedIndex) {
            this.tokens = tokens;
            this.nanoClock = nanoClock;
            this.appliedIndex = appliedIndex;
        }

        @Override
        public Optional<RequestHeader> caller(String token, AuthView view) {
            return tokens.use(token, nanoClock.getAsLong())
                    .map(user -> RequestHeader.newBuilder().setUsernameBytes(user).setAuthRevision(view.revision()).build());
        }

        @Override
        public boolean mayCome(String token) {
            int dot = token.indexOf('.');
            try {
                return dot >= 0 && Long.compareUnsigned(Long.parseUnsignedLong(token, dot + 1, token.length(), 10), appliedIndex.getAsLong()) >= 0;
            } catch (NumberFormatException noIndex) {
                return false;
            }
        }

        @Override
        public String fresh() {
            StringBuilder letters = new StringBuilder(LETTERS);
            for (int i = 0; i < LETTERS; i++) {
                letters.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
            }
            return letters.toString();
        }

        @Override
        public String sign(ByteString user, long revision) {
            throw new IllegalStateException("a simple token of " + user.toStringUtf8() + " was not logged");
        }
    }
}
