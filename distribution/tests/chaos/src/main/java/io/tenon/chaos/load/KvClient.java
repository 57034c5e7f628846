package io.tenon.chaos.load;

import io.tenon.chaos.history.ClientAction;
import io.tenon.chaos.history.KeyState;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.Outcome;
import io.tenon.chaos.member.MemberClient;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Carries out one action after the other and records the outcomes. One thread. */
final class KvClient implements Runnable {
    /** Number among a hundred actions. */
    private static final int PUTS = 30;
    private static final int DELETES = 8;
    private static final int SWAPS = 25;
    private static final int LOCAL_READS = 10;
    private static final int MOVES_PERCENT = 5;

    private final String name;
    private final LoadSettings settings;
    private final Function<SplittableRandom, MemberClient> connections;
    private final OperationLog operationLog;
    private final BooleanSupplier goesOn;
    private final SplittableRandom random;
    private MemberClient member;
    private int written;

    /** @param connections chooses the connection for the next operations */
    KvClient(String name, LoadSettings settings, ClientFactory.Round round, Function<SplittableRandom, MemberClient> connections) {
        this.name = name;
        this.settings = settings;
        this.connections = connections;
        operationLog = round.operationLog();
        goesOn = round.goesOn();
        random = new SplittableRandom(settings.seed() ^ (long) name.hashCode() << 32);
        member = connections.apply(random);
    }

    @Override
    public void run() {
        long meanNanos = TimeUnit.SECONDS.toNanos(1) * settings.clients() / settings.perSecond();
        try {
            while (goesOn.getAsBoolean()) {
                TimeUnit.NANOSECONDS.sleep(meanNanos / 2 + random.nextLong(meanNanos));
                one();
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void one() {
        String key = settings.key(random.nextInt(settings.keys()));
        int dice = random.nextInt(100);
        if (dice < PUTS) {
            act(new ClientAction.Put(key, value()));
        } else if (dice < PUTS + DELETES) {
            act(new ClientAction.Delete(key));
        } else if (dice < PUTS + DELETES + SWAPS) {
            if (act(new ClientAction.Get(key)) instanceof Outcome.Done done) {
                act(new ClientAction.Swap(key, done.seen().map(KeyState::value), value()));
            }
        } else if (dice < PUTS + DELETES + SWAPS + LOCAL_READS) {
            act(new ClientAction.GetLocal(key));
        } else {
            act(new ClientAction.Get(key));
        }
    }

    private String value() {
        return name + "-" + written++;
    }

    private Outcome act(ClientAction action) {
        long from = System.nanoTime();
        Outcome outcome = KvCalls.act(member, action);
        operationLog.add(new Operation(name, from, System.nanoTime(), action, outcome));
        boolean lost = outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown;
        if (lost || random.nextInt(100) < MOVES_PERCENT) {
            member = connections.apply(random);
        }
        return outcome;
    }
}
