package io.tenon.rollout.report;

import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.rollout.Rollouts;
import io.tenon.rollout.record.Rollout;
import io.tenon.rollout.record.RolloutView;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** The metrics of rollouts, from the last known state of the cluster. Thread-safe. */
@Component(service = {MetricSource.class, ProblemSource.class})
public final class RolloutMetrics implements MetricSource, ProblemSource {
    private final Rollouts rollouts;

    @Activate
    public RolloutMetrics(@Reference Rollouts rollouts) {
        this.rollouts = rollouts;
    }

    @Override
    public List<Problem> problems() {
        return MemberDifferences.of(rollouts.view()).stream().map(difference -> new Problem(Problem.Kind.CONFIGURATION,
                "difference/" + difference.subject().key(), "members differ in " + difference.text().replaceAll("[\t\r\n]", " "))).toList();
    }

    @Override
    public void report(MetricSink sink) {
        RolloutView view = rollouts.view();
        List<Rollout> history = view.record().history();
        sink.gauge("tenon_rollout_differences", "Settings, bundles and engines in which members differ without a declared exception.",
                MemberDifferences.of(view).size());
        sink.gauge("tenon_rollout_running", "1 while a rollout runs.", view.record().running().isPresent() ? 1 : 0);
        sink.gauge("tenon_rollout_last_number", "The number of the last rollout that has ended.", history.isEmpty() ? 0 : history.getLast().request().number());
        sink.gauge("tenon_rollout_last_failed", "1 if the last rollout that has ended was taken back.",
                !history.isEmpty() && history.getLast().failure().isPresent() ? 1 : 0);
    }
}
