package io.tenon.simulator.managed;

import static io.tenon.simulator.managed.ManagedWorld.SECOND;

import io.tenon.membership.rules.Notice;
import io.tenon.membership.rules.Notice.Advice;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.world.RandomStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A person who reads the logs of all pods now and then, and follows every advice that they print, word for word. */
final class Operator {
    /** After an action the operator waits until the logs can show its effect. */
    private static final long MIN_PAUSE_NANOS = 2 * QuorumChecks.MAX_ROUND_NANOS;
    private static final String UNRESOLVED = "unresolved";

    private final Platform platform;
    private final ManagedWorld world;
    private final RandomStream random;

    Operator(Platform platform, RandomStream random) {
        this.platform = platform;
        this.random = random;
        world = platform.world();
    }

    void begin() {
        List<Advice> printed = platform.pods().stream().flatMap(pod -> pod.notices().stream()).map(Notice::advice).flatMap(Optional::stream).distinct()
                .filter(advice -> !(advice instanceof Advice.Manual)).toList();
        printed.forEach(this::follow);
        world.after((printed.isEmpty() ? 0 : MIN_PAUSE_NANOS) + random.exponentialNanos(3 * SECOND), this::begin);
    }

    private void follow(Advice advice) {
        world.note("the operator follows " + advice);
        world.count("advice followed: " + advice.getClass().getSimpleName());
        switch (advice) {
            case Advice.Force(String name) -> named(name).forEach(this::force);
            case Advice.Start(List<String> peers) -> peers.stream().flatMap(this::named).forEach(this::bringBack);
            case Advice.StartOrExclude(List<String> peers, String at) -> peers.forEach(peer -> startOrExclude(peer, at));
            case Advice.EmptyDisks(List<String> names) -> names.stream().flatMap(this::named).forEach(this::empty);
            case Advice.DeleteRecord(List<String> names, String file) -> names.stream().flatMap(this::named).forEach(pod -> delete(pod, file));
            case Advice.FoundAgain again -> foundAgain(again);
            case Advice.SeparateCopies copies -> throw new Violation("OriginalsAreNoCopies", copies.copy().name() + " takes its volume for a copy");
            case Advice.Manual _ -> throw new IllegalArgumentException("only a person can follow " + advice);
        }
    }

    /** Answers the message about two clusters: it keeps any one of them, and empties the data directories of the others. */
    void keepOneCluster() {
        Volume.Log kept = random.of(platform.pods().stream().filter(Pod::isUp).flatMap(pod -> pod.log().stream()).toList());
        world.count("advice followed: one of two clusters is kept");
        platform.pods().stream().filter(pod -> pod.log().map(log -> !log.history().equals(kept.history()))
                .orElse(pod.volume().formerClusterId != 0 && pod.volume().formerClusterId != kept.clusterId())).forEach(Pod::loseDisk);
    }

    /** The pods that a word of an advice stands for. */
    private Stream<Pod> named(String word) {
        return word.equals(UNRESOLVED) ? platform.wanted().stream().filter(pod -> !pod.isUp())
                : platform.pods().stream().filter(pod -> pod.name().equals(word) || pod.url().equals(word));
    }

    private void force(Pod pod) {
        pod.volume().forceRequest = Optional.of(platform.histories().knownBeside(pod));
        pod.terminate();
        bringBack(pod);
    }

    /** Repairs the pod or replaces its machine, and scales up if that is needed to run it. */
    private void bringBack(Pod pod) {
        if (pod.condition() == Pod.Condition.GONE) {
            pod.loseDisk();
        }
        pod.condition(Pod.Condition.SOUND);
        if (pod.number() > platform.replicas() && platform.settings().byDns()) {
            platform.resize(pod.number());
        } else if (pod.number() > platform.replicas()) {
            platform.scale(pod.number());
        }
        platform.startNow(pod);
    }

    private void startOrExclude(String peer, String at) {
        List<Pod> pods = named(peer).toList();
        if (pods.stream().allMatch(pod -> pod.condition() == Pod.Condition.GONE)) {
            world.count("peer excluded");
            pods.forEach(pod -> pod.volume().givenUp = true);
            named(at).forEach(pod -> pod.volume().excluded.add(peer));
        } else {
            pods.stream().filter(pod -> pod.condition() != Pod.Condition.GONE).forEach(this::bringBack);
        }
    }

    private void empty(Pod pod) {
        pod.kill();
        pod.log().ifPresent(_ -> platform.histories().onEmptied(pod));
        pod.volume().removeMemberFolder();
    }

    private void delete(Pod pod, String file) {
        if (!file.startsWith("member.removed-")) {
            throw new IllegalArgumentException("no simulated volume has the file " + file);
        }
        if (!startRemainingMembers(log -> log.clusterId() == pod.volume().formerClusterId)) {
            pod.kill();
            pod.volume().formerClusterId = 0;
        }
    }

    private void foundAgain(Advice.FoundAgain advice) {
        if (startRemainingMembers(_ -> true)) {
            return;
        }
        advice.witnesses().stream().flatMap(this::named).map(Pod::volume).forEach(volume -> {
            volume.sighting = Optional.empty();
            volume.sawMemberNanos = Optional.empty();
        });
        if (!advice.foundedFile().isEmpty()) {
            platform.foundedFile().delete();
        }
        if (!advice.backupUrl().isEmpty()) {
            platform.backup().delete();
            platform.pods().forEach(Pod::terminate);
        }
    }

    /** Lists and starts the pods that still have such a log. False if there are none. */
    private boolean startRemainingMembers(Predicate<Volume.Log> counts) {
        List<Pod> remaining = platform.pods().stream().filter(pod -> pod.log().filter(counts).isPresent()).toList();
        if (!remaining.isEmpty() && remaining.getLast().number() > platform.wanted().size()) {
            platform.resize(remaining.getLast().number());
        }
        remaining.forEach(this::bringBack);
        return !remaining.isEmpty();
    }
}
