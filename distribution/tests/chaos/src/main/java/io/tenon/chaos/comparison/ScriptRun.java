package io.tenon.chaos.comparison;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends the requests of a script, compares the members after each round, removes all effects, and compares them again. */
final class ScriptRun {
    private final ComparisonRun.ScriptedClusters scriptedClusters;
    private final Duration patience;

    /** @param patience how long members may differ */
    ScriptRun(ComparisonRun.ScriptedClusters scriptedClusters, Duration patience) {
        this.scriptedClusters = scriptedClusters;
        this.patience = patience;
    }

    /** The result: a difference after these requests, or none. */
    record Result(List<StepOutcome> sent, Optional<Difference> difference) {
    }

    Result run(Script script) throws InterruptedException {
        ScriptedCluster scriptedCluster = scriptedClusters.clean();
        List<StepOutcome> sent = new ArrayList<>();
        Optional<Difference> difference = difference(scriptedCluster, script, sent);
        if (difference.isPresent() || scriptedCluster.isNearlyFull()) {
            scriptedClusters.drop();
        }
        return new Result(sent, difference);
    }

    /** The first difference. A cluster that does not answer in time counts as one. */
    private Optional<Difference> difference(ScriptedCluster scriptedCluster, Script script, List<StepOutcome> sent) throws InterruptedException {
        List<MemberProcess> first = scriptedCluster.members();
        MemberComparison comparison = new MemberComparison(scriptedCluster, patience);
        try {
            Optional<Difference> difference = rounds(scriptedCluster, script, sent);
            if (difference.isEmpty()) {
                difference = comparison.storedDifference();
            }
            if (difference.isEmpty()) {
                difference = comparison.leaseDifference();
            }
            if (difference.isEmpty()) {
                MemberActions actions = new MemberActions(scriptedCluster);
                actions.reset();
                actions.part(first);
                difference = comparison.difference().map(left -> left.after("all effects were removed"));
            }
            return difference;
        } catch (ProcessCluster.StuckException | StatusRuntimeException stuck) {
            return Optional.of(new Difference("availability", Map.of("cluster", stuck.getMessage())));
        }
    }

    private Optional<Difference> rounds(ScriptedCluster scriptedCluster, Script script, List<StepOutcome> sent) throws InterruptedException {
        MemberComparison comparison = new MemberComparison(scriptedCluster, patience);
        for (List<Script.Step> round : by(Script.Step::round, script.steps().stream().filter(scriptedCluster::has).toList())) {
            for (List<Script.Step> turn : by(Script.Step::turn, round)) {
                sent.addAll(inParallel(turn, scriptedCluster::perform));
                Optional<Difference> ended = comparison.ended();
                if (ended.isPresent()) {
                    return ended;
                }
                Thread.sleep(script.pause());
            }
            Optional<Difference> difference = sent.stream().flatMap(one -> wrong(one).stream()).findFirst();
            if (difference.isEmpty()) {
                difference = comparison.difference();
            }
            if (difference.isPresent()) {
                return difference;
            }
        }
        return Optional.empty();
    }

    /** Returns the results in the order of the items when all are done, and then throws an exception of any. */
    static <T, R> List<R> inParallel(List<T> items, Function<T, R> work) {
        if (items.size() == 1) {
            return List.of(work.apply(items.getFirst()));
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<R>> results = items.stream().map(item -> CompletableFuture.supplyAsync(() -> work.apply(item), threads)).toList();
            return results.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw failed;
        }
    }

    /** A request that Tenon had to refuse because it crashes etcd, or a member that does not serve after a start. */
    private static Optional<Difference> wrong(StepOutcome one) {
        Map<String, String> answer = Map.of(MemberComparison.name(one.member()), one.toString());
        return switch (one.step().act()) {
            case Script.Send send -> one.reply().isOk() && mustBeRefused(send)
                    ? Optional.of(new Difference("a request that members of Tenon have to refuse", answer))
                    : Optional.empty();
            case Script.Restart _, Script.Join _ -> stuck(one, answer);
        };
    }

    private static Optional<Difference> stuck(StepOutcome one, Map<String, String> answer) {
        return one.reply().code() == MemberActions.STUCK ? Optional.of(new Difference("a member that was started", answer)) : Optional.empty();
    }

    private static boolean mustBeRefused(Script.Send send) {
        return send.harms().filter(known -> known.treatment() == KnownDifference.Treatment.TENON_REFUSES).isPresent();
    }

    private static Collection<List<Script.Step>> by(Function<Script.Step, Integer> property, List<Script.Step> steps) {
        return steps.stream().collect(Collectors.groupingBy(property, LinkedHashMap::new, Collectors.toList())).values();
    }
}
