package io.tenon.rollout;

import io.tenon.api.status.Problem;
import io.tenon.rollout.code.CodeRefusedException;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChangeRequest;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.JarValue;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.rules.RolloutPlan;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The rollouts of a member, for its command, its page of the console and its metrics. A service within this bundle. Thread-safe.
 *
 * <p>The methods that block throw {@link IllegalStateException} with a sentence for the operator if they cannot do their work.
 */
public interface Rollouts {

    /** The last known state. Never blocks. It has no members until this member knows its cluster. */
    RolloutView view();

    /** The problems of this member, which include the cluster's alarms. */
    List<Problem> problems();

    /** Asks all members, and blocks until each has answered or has had a few seconds. */
    RolloutView refresh() throws InterruptedException;

    /** Has all members check a change, and blocks until they have. No member changes. The jars of the change have to be in this member's store. */
    RolloutPlan plan(ChangeRequest request) throws InterruptedException;

    /** Blocks until the leader has begun a change. The rollout then goes on without the caller, and {@link #view} shows its progress. */
    void begin(ChangeRequest request) throws InterruptedException;

    /** Blocks until the leader has begun to take the running rollout back. */
    void cancel(String author) throws InterruptedException;

    /** Blocks until the leader has ended the pause of this rollout, or has begun to take it back. */
    void endPause(ChangeRequest request) throws InterruptedException;

    /** A chosen jar, which is fetched from a peer if this member lacks it. Blocks. */
    SignedJars.Jar obtain(JarValue value) throws CodeRefusedException, IOException;

    /** Has this member try at once to adopt the choices that it lacks. Never blocks. */
    void adoptAgain();

    /** Lets this member serve without these choices, until its next start. Never blocks. */
    void serveWithout(Set<ChoiceSubject> subjects);
}
