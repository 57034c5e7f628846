package io.tenon.simulator.member;

import io.tenon.wal.BackgroundExecutor;

/** Runs the log's background work at once on the caller's thread, the only one. */
final class DirectBackground implements BackgroundExecutor {

    @Override
    public void execute(Runnable work) {
        work.run();
    }

    @Override
    public void close() {
        // Has no thread.
    }
}
