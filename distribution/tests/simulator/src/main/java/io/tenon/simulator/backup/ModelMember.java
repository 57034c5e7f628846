package io.tenon.simulator.backup;

import io.tenon.api.cluster.NodeIdentity;
import io.tenon.backup.Surroundings;
import io.tenon.simulator.disk.EngineKind;
import io.tenon.simulator.disk.SimulatedMachine;
import io.tenon.simulator.world.RandomStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The parts of a member that outlive its process: its disk, its clock, and the faults of its network. */
final class ModelMember implements Surroundings.Memory {
    private final ModelCluster cluster;
    private final int number;
    private final RandomStream random;
    private final Map<String, String> files = new TreeMap<>();
    private SimulatedMachine machine;
    private Optional<BackupProcess> process = Optional.empty();
    private TargetRoute.Condition condition = TargetRoute.Condition.HEALTHY;
    private long clockOffsetMillis;
    private boolean isCutOff;

    ModelMember(ModelCluster cluster, int number, RandomStream random) {
        this.cluster = cluster;
        this.number = number;
        this.random = random;
        machine = new SimulatedMachine(EngineKind.STRICT, random.split());
    }

    String name() {
        return cluster.history().name() + number;
    }

    NodeIdentity identity() {
        return new NodeIdentity(number, ModelCluster.ID);
    }

    ModelCluster cluster() {
        return cluster;
    }

    SimulatedMachine machine() {
        return machine;
    }

    Optional<BackupProcess> process() {
        return process;
    }

    /** Does nothing if it runs. */
    void start(MemberFlags flags) {
        if (process.isEmpty() && !cluster.isLost()) {
            note("starts with " + flags);
            try {
                process = Optional.of(new BackupProcess(this, flags, random.split()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            process.get().start();
        }
    }

    void kill() {
        if (process.isPresent()) {
            note("ends");
            process.get().end();
            process = Optional.empty();
            machine.processDied();
        }
    }

    /** The store goes back to any commit since its last flush. */
    void losePower() {
        kill();
        machine.loseWhatWasNotSynced();
    }

    /** The member comes back with an empty data directory. */
    void loseDisk() {
        kill();
        files.clear();
        machine = new SimulatedMachine(EngineKind.STRICT, random.split());
    }

    TargetRoute.Condition condition() {
        return condition;
    }

    void condition(TargetRoute.Condition next) {
        condition = next;
        note("finds the target " + next);
    }

    long wallMillis() {
        return cluster.site().world().trueMillis() + clockOffsetMillis;
    }

    void setClock(long offsetMillis) {
        clockOffsetMillis = offsetMillis;
        note("has a clock that is ahead by " + Duration.ofMillis(offsetMillis));
    }

    /** True while it reaches neither the leader nor its peers. It still reaches the target. */
    boolean isCutOff() {
        return isCutOff;
    }

    void cutOff() {
        isCutOff = true;
        note("is cut off");
    }

    void reconnect() {
        if (isCutOff) {
            isCutOff = false;
            note("is connected again");
            process.ifPresent(BackupProcess::replicate);
        }
    }

    @Override
    public Optional<String> read(String name) {
        return Optional.ofNullable(files.get(name));
    }

    @Override
    public void write(String name, String text) {
        files.put(name, text);
    }

    void note(String what) {
        cluster.site().world().note(number, () -> name() + " " + what);
    }
}
