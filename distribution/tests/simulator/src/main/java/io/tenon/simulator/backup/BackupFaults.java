package io.tenon.simulator.backup;

import static io.tenon.simulator.backup.BackupWorld.SECOND;

import io.tenon.simulator.world.RandomStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Injects the faults that a seed has selected. Only one member of a run ever has a wrong clock. */
final class BackupFaults {
    static final String WRONG_CLOCK = "fault: " + Fault.WRONG_CLOCK;
    private static final List<Duration> CLOCK_ERRORS = List.of(Duration.ofSeconds(20), Duration.ofMinutes(5), Duration.ofHours(2), Duration.ofDays(30));

    private final BackupSite site;
    private final BackupWorld world;
    private final BackupOperator operator;
    private final RecoveriesAreTrue recoveries;
    private final RandomStream random;
    /** The actions that end the faults in force. */
    private final List<Runnable> endings = new ArrayList<>();
    private Optional<ModelMember> wrongClock = Optional.empty();

    enum Fault {
        /** For all members, the target is slow or down in one of the ways of {@link TargetRoute.Condition}. */
        TARGET,
        /** The same for one member. */
        ROUTE,
        /** The target is down for minutes, and a compaction passes the changes that wait. */
        OUTAGE,
        /** Another writer takes all space for a while. */
        FULL,
        DELETIONS_REFUSED, DAMAGE, WRONG_CLOCK, KILL, POWER_FAILURE, LOST_DISK, RESTART, PAUSE, PARTITION, RESTORE, SECOND_CLUSTER,
        /** A key is added or changed, or the encryption is turned off on purpose. */
        NEW_KEY,
        FORGOTTEN_KEY, NEW_KEEP,
        /** No fault: {@code backup save} or {@code backup verify}. */
        COMMAND
    }

    BackupFaults(BackupSite site, BackupOperator operator, RecoveriesAreTrue recoveries, RandomStream random) {
        this.site = site;
        this.operator = operator;
        this.recoveries = recoveries;
        this.random = random;
        world = site.world();
    }

    void inject(Fault fault) {
        ModelCluster cluster = random.of(operator.running());
        ModelMember member = site.retention().lastUploader().filter(last -> last.cluster().equals(cluster) && random.happens(0.4))
                .orElseGet(() -> random.of(cluster.members()));
        long nanos = random.exponentialNanos(8 * SECOND);
        world.count("fault: " + fault);
        world.note("FAULT " + fault);
        switch (fault) {
            case TARGET -> impair(operator.members(), anyCondition(), nanos);
            case ROUTE -> impair(List.of(member), anyCondition(), nanos);
            case OUTAGE -> outage(cluster, random.between(30 * SECOND, 150 * SECOND));
            case FULL -> during(nanos, () -> site.target().limit(random.below(600), random.below(4_000)), site.target()::unlimit);
            case DELETIONS_REFUSED -> during(4 * nanos, site.target()::refuseDeletions, site.target()::allowDeletions);
            case DAMAGE -> damage();
            case WRONG_CLOCK -> setClock(member, 3 * nanos);
            case KILL -> during(nanos, member::kill, () -> operator.start(member));
            case POWER_FAILURE -> during(nanos, member::losePower, () -> operator.start(member));
            case LOST_DISK -> during(nanos, member::loseDisk, () -> operator.start(member));
            case RESTART -> operator.restart(member, operator::flags);
            case PAUSE -> pause(member, nanos);
            case PARTITION -> during(nanos, member::cutOff, member::reconnect);
            case RESTORE -> operator.restore(cluster);
            case SECOND_CLUSTER -> operator.addTwin();
            case NEW_KEY -> operator.changeKey();
            case FORGOTTEN_KEY -> operator.restart(member, () -> operator.flags().withKey(Optional.empty()));
            case NEW_KEEP -> operator.rollOut(operator.flags().withOtherKeep(random));
            case COMMAND -> member.process().ifPresent(random.happens(0.5) ? BackupProcess::save : BackupProcess::verify);
        }
    }

    private void during(long nanos, Runnable begin, Runnable end) {
        begin.run();
        endings.add(end);
        world.disturbBegins();
        world.schedule().after(nanos, () -> finish(end));
    }

    private void finish(Runnable end) {
        if (endings.remove(end)) {
            end.run();
            world.disturbEnds();
        }
    }

    private TargetRoute.Condition anyCondition() {
        return random.of(List.copyOf(EnumSet.complementOf(EnumSet.of(TargetRoute.Condition.HEALTHY))));
    }

    private void impair(List<ModelMember> members, TargetRoute.Condition condition, long nanos) {
        during(nanos, () -> members.forEach(member -> member.condition(condition)),
                () -> members.forEach(member -> member.condition(TargetRoute.Condition.HEALTHY)));
    }

    private void outage(ModelCluster cluster, long nanos) {
        impair(operator.members(), TargetRoute.Condition.DOWN, nanos);
        world.schedule().after(random.between(0, 25 * SECOND), () -> cluster.commit(clients -> clients.compact(cluster.history().revision())));
    }

    private void pause(ModelMember member, long nanos) {
        member.process().ifPresent(process -> process.pause(nanos));
        world.disturbFor(nanos);
    }

    /** The clock jumps at once, and in half of the cases back again later. Otherwise it stays wrong, also after the faults have ended. */
    private void setClock(ModelMember chosen, long nanos) {
        ModelMember member = wrongClock.orElse(chosen);
        wrongClock = Optional.of(member);
        LongConsumer set = offsetMillis -> {
            member.setClock(offsetMillis);
            site.target().followClock(offsetMillis);
        };
        long errorMillis = random.of(CLOCK_ERRORS).toMillis() * (random.happens(0.6) ? 1 : -1);
        if (random.happens(0.5)) {
            during(nanos, () -> set.accept(errorMillis), () -> set.accept(0));
        } else {
            set.accept(errorMillis);
        }
        if (random.happens(0.3)) {
            member.process().ifPresent(BackupProcess::save);
        }
    }

    private void damage() {
        List<String> names = site.target().objects().keySet().stream().filter(name -> !site.target().damaged().containsKey(name)
                && (name.contains("/parts/") || site.target().objects().get(name).file().isPresent())).toList();
        if (names.isEmpty()) {
            return;
        }
        List<String> bases = names.stream().filter(name -> name.contains("/bases/")).toList();
        String name = random.of(!bases.isEmpty() && random.happens(0.25) ? bases : names);
        Optional<StoredFile> file = site.target().objects().values().stream().flatMap(stored -> stored.file().stream())
                .filter(owner -> owner.name().equals(name) || owner.parts().contains(name)).findFirst();
        SimulatedTarget.Damage damage = random.of(List.of(SimulatedTarget.Damage.values()));
        world.note(name + " is " + damage);
        world.count("damage: " + damage + " " + file.map(StoredFile::kind).orElse("orphan"));
        site.target().damage(name, damage, random);
        file.ifPresent(recoveries::checkAround);
    }

    /** Ends all faults in force, except for damage and for a clock that stays wrong. */
    void endAll() {
        List.copyOf(endings).forEach(this::finish);
    }
}
