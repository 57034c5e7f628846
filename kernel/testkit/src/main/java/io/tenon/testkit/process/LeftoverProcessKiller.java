package io.tenon.testkit.process;

import io.tenon.servers.ChildProcess;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Kills the processes that a test class has left behind, for instance because its set-up failed, before the next class begins. Found by JUnit itself. */
public final class LeftoverProcessKiller implements TestExecutionListener {
    /** The engine and the class; nested classes and methods have more. */
    private static final int SEGMENTS_OF_A_CLASS = 2;

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (UniqueId.parse(test.getUniqueId()).getSegments().size() == SEGMENTS_OF_A_CLASS) {
            ChildProcess.killAll().forEach(left -> System.err.println(test.getDisplayName() + " left a process behind, which is killed now: " + left));
        }
    }
}
