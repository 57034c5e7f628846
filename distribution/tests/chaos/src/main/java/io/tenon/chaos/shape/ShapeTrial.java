package io.tenon.chaos.shape;

import io.tenon.chaos.shape.LoadShape.Trait;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One load on new members: the small run, and then the large one. The members are then killed. They have to start with the same keys,
 * and to accept writes again when those are deleted.
 */
final class ShapeTrial {
    /** The small run has enough time whenever the large one can tell anything about growth. */
    private static final int SMALL_STEP_PARTS = 4;

    private final LoadShape shape;
    private final ShapeMembers members;
    private final ShapeOperator operator;
    private final PrintStream out;

    /** The result of a trial. */
    sealed interface Verdict {
        record Passed() implements Verdict {
        }

        /** Only the growth of the work was too large. */
        record Outgrown(String text) implements Verdict {
        }

        record Failed(String text) implements Verdict {
        }
    }

    /** @param step of the large run */
    record Times(Duration probeTimeout, Duration step) {
    }

    private ShapeTrial(LoadShape shape, ShapeMembers members, ShapeOperator operator, PrintStream out) {
        this.shape = shape;
        this.members = members;
        this.operator = operator;
        this.out = out;
    }

    /** @param folder for the members' data and logs */
    static Verdict run(LoadShape shape, Path folder, Times times, PrintStream out) throws IOException, InterruptedException {
        try (ShapeMembers members = new ShapeMembers(shape, folder); ShapeOperator operator = new ShapeOperator(members.addresses().getFirst())) {
            try {
                return new ShapeTrial(shape, members, operator, out).run(times);
            } catch (AssertionError | IOException | RuntimeException failure) {
                // A member closes its connections a moment before its process has ended.
                Thread.sleep(Duration.ofSeconds(1));
                return new Verdict.Failed(members.ended().orElseGet(() -> failure instanceof AssertionError ? failure.getMessage() : failure.toString()));
            }
        }
    }

    private Verdict run(Times times) throws IOException, InterruptedException {
        members.start();
        Work small;
        Work large;
        try (LivenessProbe probe = new LivenessProbe(member(), times.probeTimeout)) {
            if (shape.size(Dimension.PERMISSIONS) > 0) {
                operator.enableAuthentication();
            }
            small = measure("small", new LoadKeys(shape.shrunk(), 0), times.step.dividedBy(SMALL_STEP_PARTS));
            clear();
            if (shape.has(Trait.NEARLY_FULL)) {
                operator.addBallast();
            }
            large = measure("large", new LoadKeys(shape, 1), times.step);
            require(probe.failure());
        }
        restart();
        require(members.ended());
        return large.outgrows(small) ? new Verdict.Outgrown("the work has grown from " + small + " to " + large) : new Verdict.Passed();
    }

    private Work measure(String name, LoadKeys keys, Duration stepTime) throws IOException, InterruptedException {
        LoadCalls calls = shape.protocol() == LoadShape.Protocol.V2 ? new V2Load(keys) : new V3Load(keys, operator.sessionFor(keys.shape()));
        Work before = Work.of(members);
        Optional<ServerProcess> paused = shape.has(Trait.PAUSED_FOLLOWER) ? Optional.of(follower()) : Optional.empty();
        paused.ifPresent(ServerProcess::pause);
        ShapeRun.Result result;
        try (ShapeRun run = new ShapeRun(keys.shape(), calls, member(), stepTime)) {
            result = run.run();
        } finally {
            paused.ifPresent(ServerProcess::resume);
        }
        require(result.failure());
        if (keys.run() == 0 && result.acceptedWrites() == 0) {
            throw new AssertionError("an empty member has accepted no write of the small run: " + result.answers());
        }
        Work work = Work.of(members).since(before);
        out.println("  " + name + ": " + work + "; " + new TreeMap<>(result.answers()));
        return work;
    }

    /** A follower that the clients do not call. */
    private ServerProcess follower() {
        try (ShapeOperator last = new ShapeOperator(members.addresses().getLast())) {
            if (shape.size(Dimension.PERMISSIONS) > 0) {
                last.logIn();
            }
            return members.processes().get(last.isLeader() ? 1 : 2);
        }
    }

    private void restart() {
        RangeResponse before = operator.count(0);
        require(members.ended());
        members.kill();
        members.start();
        if (shape.size(Dimension.PERMISSIONS) > 0) {
            operator.logIn();
        }
        long keys = operator.count(before.getHeader().getRevision()).getCount();
        if (keys != before.getCount()) {
            throw new AssertionError("the store had " + before.getCount() + " keys before the restart, and has " + keys + " at the same revision");
        }
        clear();
    }

    private void clear() {
        if (shape.protocol() == LoadShape.Protocol.V2) {
            try (ClientGroup connections = new Http1Clients(member(), shape, ClientGroup.Reading.ALL)) {
                ClientGroup.Answer answer = connections.start(V2Load.deleteAll()).join();
                require(Optional.of(answer).filter(broken -> broken.kind() == ClientGroup.Answer.Kind.BROKEN).map(ClientGroup.Answer::text));
            }
        }
        operator.clear();
    }

    private ServerAddresses member() {
        return members.addresses().getFirst();
    }

    private static void require(Optional<String> failure) {
        if (failure.isPresent()) {
            throw new AssertionError(failure.get());
        }
    }
}
