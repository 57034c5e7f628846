package io.tenon.simulator.managed;

import io.tenon.simulator.world.RandomStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the pods in any order, and then restarts them, takes their disks, cuts their network and changes their number. */
public final class PlatformFaults {
    private static final long SECOND = Platform.SECOND;

    private final Platform platform;
    private final RandomStream random;
    private final List<Runnable> kinds = new ArrayList<>();
    private final long meanPauseNanos;
    private boolean ended;

    /** Each run has only some kinds of fault, so that frequent ones do not hide the others. */
    public PlatformFaults(Platform platform, RandomStream random) {
        this.platform = platform;
        this.random = random;
        kinds.add(this::restart);
        Stream.<Runnable>of(this::restartAll, this::loseDisk, this::partition, this::scale, this::slowCalls).filter(_ -> random.happens(0.6))
                .forEach(kinds::add);
        meanPauseNanos = random.between(SECOND / 2, 8 * SECOND);
    }

    public void begin() {
        platform.wanted().forEach(this::startSoon);
        if (random.happens(0.3)) {
            slowCalls();
            disturbFounding();
        }
        next();
    }

    /** The first member loses its disk or its process just after it has founded the cluster. */
    private void disturbFounding() {
        Optional<Pod> first = platform.pods().stream().filter(pod -> pod.member().isPresent()).findFirst();
        if (first.isEmpty() && !ended) {
            platform.after(SECOND / 20, this::disturbFounding);
        }
        first.ifPresent(pod -> platform.after(random.exponentialNanos(SECOND / 2), () -> {
            if (!ended) {
                (random.happens(0.7) ? (Runnable) pod::loseDisk : (Runnable) pod::stop).run();
                pod.start();
            }
        }));
    }

    private void next() {
        platform.after(random.exponentialNanos(meanPauseNanos), () -> {
            if (!ended) {
                random.of(kinds).run();
                next();
            }
        });
    }

    private void startSoon(Pod pod) {
        platform.after(random.exponentialNanos(random.happens(0.2) ? 15 * SECOND : SECOND), () -> {
            if (platform.wanted().contains(pod)) {
                pod.start();
            }
        });
    }

    private void restart() {
        restart(random.of(platform.wanted()));
    }

    private void restart(Pod pod) {
        pod.stop();
        startSoon(pod);
    }

    private void restartAll() {
        platform.wanted().forEach(this::restart);
    }

    /** Most runs lose a disk only while the cluster is complete, so that they go on without an operator. */
    private void loseDisk() {
        if (platform.checks().isComplete() && platform.wanted().size() > 2 || random.happens(0.1)) {
            Pod pod = random.of(platform.wanted());
            pod.loseDisk();
            startSoon(pod);
        }
    }

    private void partition() {
        platform.mend();
        List<Pod> side = platform.pods().stream().filter(_ -> random.happens(0.4)).toList();
        boolean bothWays = random.happens(0.7);
        platform.note("the network is cut around " + side.stream().map(Pod::name).toList());
        side.forEach(inside -> platform.pods().stream().filter(pod -> !side.contains(pod)).forEach(outside -> {
            platform.cut(inside, outside);
            if (bothWays) {
                platform.cut(outside, inside);
            }
        }));
        platform.after(random.exponentialNanos(8 * SECOND), platform::mend);
    }

    private void slowCalls() {
        platform.calls(random.happens(0.5) ? 0 : 0.2 * random.fraction(), random.between(SECOND / 1000, SECOND));
    }

    /** With a file, the pods that are no longer wanted may run on. With DNS they must end, and the others restart with the new size. */
    private void scale() {
        List<Pod> before = List.copyOf(platform.wanted());
        platform.resize(1 + random.below(Platform.MAX_PODS));
        boolean leaversEnd = platform.isByDns() || random.happens(0.5);
        for (Pod pod : platform.pods()) {
            if (!platform.wanted().contains(pod)) {
                if (leaversEnd) {
                    pod.stop();
                }
            } else if (platform.isByDns() || !before.contains(pod)) {
                restart(pod);
            }
        }
    }

    /** Ends all faults, and starts the wanted pods. */
    public void end() {
        ended = true;
        platform.note("no faults from now on");
        platform.mend();
        platform.calls(0, SECOND / 1000);
        platform.wanted().forEach(Pod::start);
    }
}
