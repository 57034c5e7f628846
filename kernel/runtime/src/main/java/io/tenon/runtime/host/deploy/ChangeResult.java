package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.DeployOutcome;
import java.time.Duration;

/** The outcome of one change of a bundle, which the operator gets, and its cause, which stays in the kernel. */
record ChangeResult(DeployOutcome outcome, Cause cause) {

    static ChangeResult done(String text, Duration took) {
        return new ChangeResult(new DeployOutcome.Done(text, took), Cause.Kind.OTHER);
    }

    static ChangeResult refused(String text) {
        return refused(Cause.Kind.OTHER, text);
    }

    static ChangeResult refused(Cause cause, String text) {
        return new ChangeResult(new DeployOutcome.Refused(text), cause);
    }

    static ChangeResult rolledBack(Cause cause, String text, Duration took) {
        return new ChangeResult(new DeployOutcome.RolledBack(text, took), cause);
    }

    boolean isDone() {
        return outcome.isDone();
    }

    boolean isRefused() {
        return outcome instanceof DeployOutcome.Refused;
    }

    String text() {
        return outcome.text();
    }
}
