package io.tenon.chaos.load;

import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.ProcessCluster;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The clients that read and write keys in the rounds of a {@link ClusterLoad}. */
public interface ClientFactory {

    /**
     * The parts that clients work with.
     *
     * @param number  of the round, from 1 on
     * @param operationLog of all operations that ended; checked after the round
     * @param goesOn  false when clients are to end
     */
    record Round(int number, ProcessCluster cluster, OperationLog operationLog, BooleanSupplier goesOn) {
    }

    /** New clients for a round, each of which runs on a thread of its own to its end. */
    List<Runnable> clients(Round round);

    /** Clients that compete for few keys, each with one operation after the other. */
    static ClientFactory fighting(LoadSettings settings) {
        return round -> IntStream.range(0, settings.clients())
                .mapToObj(number -> (Runnable) new KvClient("r" + round.number + "c" + number, settings, round, round.cluster::anyClient)).toList();
    }

    /** As {@link #fighting}, but all clients use this connection. */
    static ClientFactory fightingThrough(MemberClient connection, LoadSettings settings) {
        return round -> IntStream.range(0, settings.clients())
                .mapToObj(number -> (Runnable) new KvClient("r" + round.number + "c" + number, settings, round, _ -> connection)).toList();
    }
}
