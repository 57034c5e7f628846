package io.tenon.backup.s3;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs a call of the SDK on a thread that ends with it. The SDK leaves its XML parser in a thread-local variable. On a thread of another bundle, that would
 * keep all classes of this version after an update.
 */
final class SdkThread {

    private SdkThread() {
    }

    /** Behaves like a direct call: an interrupt reaches the SDK, and the caller waits until the call has ended. */
    static <T> T run(Callable<T> call) throws IOException {
        boolean interrupted = Thread.interrupted();
        boolean beginsInterrupted = interrupted;
        FutureTask<T> task = new FutureTask<>(() -> {
            if (beginsInterrupted) {
                Thread.currentThread().interrupt();
            }
            return call.call();
        });
        Thread thread = Thread.ofPlatform().daemon().name("tenon-backup-s3").unstarted(task);
        // The SDK loads the clients for credentials by the thread's class loader.
        thread.setContextClassLoader(SdkThread.class.getClassLoader());
        thread.start();
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                    thread.interrupt();
                }
            }
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                default -> throw new IOException(failed.getCause());
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
