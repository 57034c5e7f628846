package io.tenon.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.spi.node.JoinStep;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JoinStepsTest {
    private static final List<URI> PEERS = List.of(URI.create("https://m1:2380"));

    private final List<JoinStep> deployed = new CopyOnWriteArrayList<>();
    private final List<List<URI>> calls = new CopyOnWriteArrayList<>();

    private JoinSteps run(Runnable startAddedJars) throws InterruptedException {
        var done = new CountDownLatch(1);
        var steps = new JoinSteps(new DeployedProviders() {
            @Override
            public <P> List<P> all(Class<P> contract) {
                return deployed.stream().map(contract::cast).toList();
            }
        }, () -> false, startAddedJars, done::countDown);
        steps.begin(PEERS);
        done.await();
        return steps;
    }

    @Test
    void stepOfAnAddedJarRuns() throws InterruptedException {
        assertTrue(run(() -> deployed.add(calls::add)).isDone());
        assertEquals(List.of(PEERS), calls);
    }

    @Test
    void stepWithAnErrorIsNamedAndTriedAgain() throws InterruptedException {
        deployed.add(peers -> {
            calls.add(peers);
            if (calls.size() == 1) {
                throw new AssertionError("a mistake");
            }
        });
        assertTrue(run(() -> { }).lack().reason().contains("a mistake"));
        assertEquals(List.of(PEERS, PEERS), calls);
    }
}
