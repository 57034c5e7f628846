package io.tenon.simulator.member;

import io.tenon.api.config.NodeConfig;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.simulator.check.EngineMatchesLog;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.disk.SimulatedMachine;
import io.tenon.simulator.world.RandomStream;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.wal.WalStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A member: one machine and one identity, with one process after the other. */
public final class SimulatedMember {
    /** Seconds of its clock in a second, at least. */
    public static final double SLOWEST_CLOCK = 0.95;

    private final int number;
    private final long id;
    private final SimulatedSettings settings;
    private final EngineMatchesLog engines;
    private final SimulationContext context;
    private final RandomStream random;
    private final SimulatedMachine machine;
    private final MachineSpeed machineSpeed = new MachineSpeed();
    private NodeConfig config;
    private Optional<ServerRelease> release = Optional.empty();
    private Set<ElectionRule> rules = EnumSet.allOf(ElectionRule.class);
    private Optional<SimulatedProcess> process = Optional.empty();
    private boolean gone;
    /** More than any run writes. */
    private long maxUnsavedBytes = 256L << 20;

    /** A machine, and the id of the member whose data it has. */
    public record Data(long id, SimulatedMachine machine) {
    }

    /** The parts that the members of one cluster share. */
    record Shared(SimulatedSettings settings, SimulationContext context, EngineMatchesLog engines) {
    }

    /** A member with an empty machine. */
    SimulatedMember(int number, long id, Shared shared, RandomStream random) {
        this(number, new Data(id, new SimulatedMachine(shared.settings().engine(), random.split())), shared, random);
    }

    SimulatedMember(int number, Data data, Shared shared, RandomStream random) {
        this.number = number;
        this.random = random;
        id = data.id();
        machine = data.machine();
        engines = shared.engines();
        settings = shared.settings();
        context = shared.context();
        config = settings.config(number, Map.of());
    }

    public String name() {
        return SimulatedSettings.name(number);
    }

    public long id() {
        return id;
    }

    public List<String> peerUrls() {
        return SimulatedSettings.peerUrls(number);
    }

    NodeConfig config() {
        return config;
    }

    /** Gives it a program and a version, before its first start. */
    public void release(ServerRelease given) {
        release = Optional.of(given);
    }

    Optional<ServerRelease> release() {
        return release;
    }

    long segmentBytes() {
        return settings.segmentBytes();
    }

    long maxUnsavedBytes() {
        return maxUnsavedBytes;
    }

    /** Sets how many rows may wait for the engine in the processes that start from now on. */
    public void maxUnsavedBytes(long bytes) {
        maxUnsavedBytes = bytes;
    }

    public Data data() {
        return new Data(id, machine);
    }

    SimulatedMachine machine() {
        return machine;
    }

    public MachineSpeed pace() {
        return machineSpeed;
    }

    public Optional<SimulatedProcess> process() {
        return process;
    }

    public boolean isUp() {
        return process.isPresent();
    }

    /** True if it has a transport and a consensus that runs, and no fault delays it. */
    public boolean isAwake() {
        return process.filter(up -> !up.isPaused() && up.consensus().isPresent() && up.hasTransport()).isPresent()
                && machineSpeed.isRecovered(context.schedule().nowNanos());
    }

    /** True if it was removed from the cluster, for good. */
    public boolean isGone() {
        return gone;
    }

    void dispose() {
        process.ifPresent(SimulatedProcess::end);
        machine.dispose();
    }

    /** Creates the log, instead of that of a first start with the initial cluster. */
    void createLog(LogBeginning beginning) {
        try {
            LogLocation location = new LogLocation(Path.of("/data/member/wal"), Path.of("/data/member/snap"), settings.segmentBytes(), true,
                    LogLocation.Retention.DEFAULT, machine.engines().keys());
            SimulatedHost nobody = new SimulatedHost(context.schedule(), random.split(), machineSpeed, work -> { });
            new WalStore(machine.disk(), DirectBackground::new).create(location, beginning, nobody).close();
            machine.processDied();
        } catch (LogException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Starts a process. The disk may fail meanwhile. */
    public void start() {
        if (isUp() || gone) {
            return;
        }
        release.ifPresent(now -> config = settings.config(number, now.flags()));
        SimulatedProcess started = new SimulatedProcess(this, context, random);
        process = Optional.of(started);
        note("starts");
        try {
            started.start(rules, random);
            engines.restored(id, started.parts().applyLoop().applied().index(), started.parts().machines().keyspace().revision());
        } catch (Violation violation) {
            throw violation;
        } catch (IOException | StartRefusedException | RuntimeException failure) {
            if (!machine.isOff()) {
                throw new Violation("NodesStart", "member %s does not start: %s".formatted(name(), failure.getMessage()), failure);
            }
            powerFailed();
        }
    }

    /** Starts a process with {@code --force-new-cluster}. */
    public void startAlone() {
        NodeConfig usual = config;
        config = settings.config(number, Map.of("force-new-cluster", "true"));
        start();
        config = usual;
    }

    /** The disk takes this many more operations; at the next one the power fails. */
    public void failPowerAfter(int operations) {
        machine.failPowerAfter(operations);
    }

    /** Ends all faults of its machine. */
    public void recover() {
        machineSpeed.recover();
        if (!machine.isOff()) {
            machine.keepPower();
        }
    }

    /** The machine loses power, and data that was not synced. */
    public void powerFailed() {
        end("loses power");
        machine.loseWhatWasNotSynced();
    }

    /** The process is killed; the machine is not. */
    public void killed() {
        end("is killed");
        machine.processDied();
    }

    /** Stops the process orderly. */
    public void stopped() {
        process.ifPresent(SimulatedProcess::stopInOrder);
        // The disk may have failed in its last write.
        if (isUp()) {
            end("is stopped");
            machine.processDied();
        }
    }

    private void end(String how) {
        if (process.isPresent()) {
            note(how);
            process.get().end();
            process = Optional.empty();
            context.cluster().tell(each -> each.ended(id));
        }
    }

    /** It was removed from the cluster: its process ends for good. */
    public void leave() {
        if (isUp()) {
            killed();
        }
        gone = true;
        note("is gone");
    }

    /** Puts other election rules in force, now and for later starts. */
    public void rules(Set<ElectionRule> next) {
        rules = next;
        process.ifPresent(up -> up.call(() -> up.goBy(next)));
        note("uses the rules " + next);
    }

    public Set<ElectionRule> rules() {
        return rules;
    }

    private void note(String what) {
        context.trace().note(id ^ what.hashCode(), () -> name() + " (" + Long.toHexString(id) + ") " + what);
    }
}
