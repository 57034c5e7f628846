package io.tenon.embedded;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Causes one fault after the other on a thread of its own, and repairs each before the next, so a cluster of three never loses its majority for long. */
final class SeededFaults {
    private static final int MOST_QUIET_MILLIS = 300;
    /** Some faults last longer than an election timeout. */
    private static final int MOST_FAULT_MILLIS = 2_500;
    private static final int MOST_DISK_MILLIS = 200;
    private static final int MOST_REPORTED = 50;

    private final Tenon etcd;
    private final long seed;
    private final SplittableRandom random;
    private final List<String> caused = new CopyOnWriteArrayList<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch over = new CountDownLatch(1);

    private enum Kind { KILL, ISOLATE, CUT, SLOW_DISK }

    SeededFaults(Tenon etcd, long seed) {
        this.etcd = etcd;
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    /** The test begins after the first fault, so that even a short one meets it. */
    void during(Tenon.Scenario test, Optional<Tenon.Scenario> check) {
        FutureTask<Void> faults = new FutureTask<>(() -> {
            try {
                causeAll();
                return null;
            } finally {
                begun.countDown();
            }
        });
        Thread thread = new Thread(faults, "tenon-faults");
        thread.setDaemon(true);
        thread.start();
        try {
            run(test, faults);
            if (check.isPresent()) {
                etcd.call("repair");
                check.get().run(etcd);
            }
        } catch (Exception | Error failure) {
            if (failure instanceof RuntimeException aborted && isAbort(aborted.getClass())) {
                throw aborted;
            }
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new AssertionError(report(failure), failure);
        }
    }

    private void run(Tenon.Scenario test, FutureTask<Void> faults) throws Exception {
        try {
            begun.await();
            test.run(etcd);
        } catch (Exception | Error failure) {
            if (faults.isDone()) {
                try {
                    faults.get();
                } catch (ExecutionException ofFaults) {
                    failure.addSuppressed(ofFaults.getCause());
                }
            }
            throw failure;
        } finally {
            over.countDown();
        }
        faults.get();
    }

    /** By its name, since the application need not have JUnit. */
    private static boolean isAbort(Class<?> kind) {
        return kind != Object.class && (kind.getName().equals("org.opentest4j.TestAbortedException") || isAbort(kind.getSuperclass()));
    }

    private String report(Throwable failure) {
        List<String> all = List.copyOf(caused);
        return "failed with seed " + seed + " (-Dtenon.seed=" + seed + "): " + failure + "\nThe faults until then, " + all.size() + " in all:\n  "
                + String.join("\n  ", all.subList(Math.max(0, all.size() - MOST_REPORTED), all.size()));
    }

    /** Each round draws the same numbers, whatever the cluster does, so the faults depend on the seed alone. */
    private void causeAll() throws InterruptedException {
        int count = etcd.members().size();
        do {
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            int number = random.nextInt(count) + 1;
            boolean hitsLeader = random.nextBoolean();
            int diskMillis = random.nextInt(MOST_DISK_MILLIS) + 1;
            int faultMillis = random.nextInt(MOST_FAULT_MILLIS);
            TenonMember member = hitsLeader ? etcd.leader() : etcd.member(number);
            String victim = hitsLeader ? "the leader" : member.toString();
            // A single member has no links.
            Kind possible = count == 1 && kind != Kind.SLOW_DISK ? Kind.KILL : kind;
            caused.add(describe(possible, victim, diskMillis) + " for " + faultMillis + " ms");
            cause(possible, member, diskMillis);
            begun.countDown();
            if (over.await(faultMillis, TimeUnit.MILLISECONDS)) {
                return;
            }
            etcd.call("repair");
        } while (!over.await(random.nextInt(MOST_QUIET_MILLIS), TimeUnit.MILLISECONDS));
    }

    private static String describe(Kind kind, String victim, int diskMillis) {
        return switch (kind) {
            case KILL -> "kill " + victim;
            case ISOLATE -> "isolate " + victim;
            case CUT -> "disconnect " + victim + " from the next member";
            case SLOW_DISK -> "delay each write of " + victim + " by " + diskMillis + " ms";
        };
    }

    private void cause(Kind kind, TenonMember member, int diskMillis) {
        switch (kind) {
            case KILL -> member.kill();
            case ISOLATE -> member.isolate();
            case CUT -> etcd.disconnect(member.number(), member.number() % etcd.members().size() + 1);
            case SLOW_DISK -> member.slowDisk(Duration.ofMillis(diskMillis));
        }
    }
}
