package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.Fields;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.ObjectUpdate;
import io.tenon.spi.history.RestorePlan.Purpose;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a Job or CronJob that comes back with an older status than its last one from repeating a run. Used once, by one thread. */
final class RepeatedRuns {
    private static final String ADVICE = "; undelete restores its last status, and --raw this one";

    private final PlanContext plan;
    private final Instant now;
    private boolean isNoted;

    RepeatedRuns(PlanContext plan, Instant now) {
        this.plan = plan;
        this.now = now;
    }

    /** The condition of a Job that has completed or failed. */
    static Optional<Fields> end(Fields job) {
        return job.list("status.conditions").stream()
                .filter(condition -> List.of("Complete", "Failed").contains(condition.text("type")) && condition.text("status").equals("True")).findFirst();
    }

    void check(PlannedObject object) {
        boolean isOld = plan.task().purpose() != Purpose.UNDO_DELETION && plan.task().firstRevision() == 0
                || object.span().filter(SpanRules::isCreatedAgain).isPresent();
        if (!object.key().is("jobs") && !object.key().is("cronjobs") || !isOld || object.item().outcome() != Outcome.CREATE) {
            return;
        }
        if (object.facts().isEncrypted()) {
            object.conflict("it is encrypted, and could repeat a run that has finished since" + ADVICE, Detail.NEEDS_RAW);
        } else if (object.key().is("cronjobs")) {
            skipMissedRuns(object);
        } else if (end(Fields.of(object.value().get())).isEmpty()) {
            leaveUnfinished(object);
        }
    }

    private static void leaveUnfinished(PlannedObject job) {
        if (job.facts().owners().stream().anyMatch(owner -> owner.isController() && owner.kind().equals("CronJob"))) {
            job.dismiss("it has probably finished since, and its controller starts the next run");
        } else {
            job.conflict("it may have finished since, and would run again" + ADVICE, Detail.NEEDS_RAW);
        }
    }

    /** The controller starts a run for the newest point of the schedule after {@code lastScheduleTime}. */
    private void skipMissedRuns(PlannedObject cronJob) {
        Supplier<ByteString> old = cronJob.value();
        cronJob.replace(() -> ObjectUpdate.withTime(old.get(), "status.lastScheduleTime", now));
        if (!isNoted) {
            isNoted = true;
            plan.note("The last run of a restored CronJob is not known, so it waits for the next point of its schedule.");
        }
    }

    /** Whether Kubernetes has ended a pod, as when its Node is gone. No kubelet starts a pod with that status. */
    static boolean isDisrupted(ObjectKey key, ByteString value) {
        return key.is(ObjectKey.PODS) && hasFailed(key, value) && hasCondition(Fields.of(value), "DisruptionTarget");
    }

    /** Whether a pod or a Job has failed, which is final. */
    static boolean hasFailed(ObjectKey key, ByteString value) {
        return key.is(ObjectKey.PODS) ? Fields.of(value).text("status.phase").equals("Failed") : key.is("jobs") && hasCondition(Fields.of(value), "Failed");
    }

    private static boolean hasCondition(Fields object, String type) {
        return object.list("status.conditions").stream().anyMatch(condition -> condition.text("type").equals(type) && condition.text("status").equals("True"));
    }
}
