package io.tenon.mvcc;

import io.tenon.api.memory.HeapBudget;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.Projection;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Reads the keyspace on a thread of its own, a bounded number of bytes ahead of its reader: reading and checking rows takes as long as
 * indexing them, and a node that starts has both cores for it. Large values are left out, since an index has no use for them.
 */
final class ReadAheadScan {
    private static final int ROWS_A_PORTION = 1024;
    private static final int BYTES_A_PORTION = 512 << 10;
    /** A 64th of the heap, which is 8 MiB in one of 512 MiB. */
    private static final int MAX_PORTIONS = Math.clamp(HeapBudget.TASK.bytes() / 16 / BYTES_A_PORTION, 1, 16);
    private static final int LARGE_ROW_BYTES = 4 << 10;

    private final BlockingQueue<Portion> portions = new ArrayBlockingQueue<>(MAX_PORTIONS);

    /** Rows in order; the last portion says how the scan ended. */
    private record Portion(List<byte[]> keys, List<byte[]> values, long[] summaries, End end) {
    }

    /** Receives the rows in order. */
    @FunctionalInterface
    interface User {
        /** @param summary of the complete row, whose value may be left out here */
        void accept(byte[] key, byte[] value, long summary);
    }

    private sealed interface End {
        record Open() implements End {
        }

        record Complete(boolean valuesRead) implements End {
        }

        record Failed(RuntimeException failure) implements End {
        }
    }

    private static final End OPEN = new End.Open();

    private ReadAheadScan() {
    }

    /**
     * Gives every row to the user on the calling thread, in order; returns when the keyspace was read to its end and verified.
     *
     * @return false if the engine has left values unread
     * @throws io.tenon.spi.storage.EngineCorruptException as {@link EngineView#scanKeyspace}
     */
    static boolean scanVerified(EngineView view, User user) {
        if (view.count(Bucket.KEY) <= ROWS_A_PORTION) {
            // A few rows are read before a thread has started. In the simulator no member has more, and none may start a thread.
            return Summarizer.scan(view, (key, value, summary) -> {
                user.accept(key, value, summary);
                return true;
            });
        }
        ReadAheadScan ahead = new ReadAheadScan();
        Thread scanner = Thread.ofPlatform().name("tenon-restore-scan").daemon().start(() -> ahead.scan(view));
        try {
            return ahead.use(user);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the keyspace was restored", stop);
        } finally {
            scanner.interrupt();
        }
    }

    private boolean use(User user) throws InterruptedException {
        while (true) {
            Portion portion = portions.take();
            for (int row = 0; row < portion.keys.size(); row++) {
                user.accept(portion.keys.get(row), portion.values.get(row), portion.summaries[row]);
            }
            switch (portion.end) {
                case End.Open open -> {
                }
                case End.Complete complete -> {
                    return complete.valuesRead;
                }
                case End.Failed failed -> throw failed.failure;
            }
        }
    }

    private void scan(EngineView view) {
        Filling filling = new Filling();
        try {
            filling.hand(new End.Complete(Summarizer.scan(view, filling::row)));
        } catch (RuntimeException failure) {
            filling.hand(new End.Failed(failure));
        }
    }

    /** Passes rows and heads on in one form. */
    private static final class Summarizer implements KeyspaceVisitor {
        private final Receiver receiver;
        private boolean valuesRead = true;

        /** As {@link User}; returns false to stop. */
        interface Receiver {
            boolean row(byte[] key, byte[] value, long summary);
        }

        private Summarizer(Receiver receiver) {
            this.receiver = receiver;
        }

        /** False if the engine has left values unread. */
        static boolean scan(EngineView view, Receiver receiver) {
            Summarizer summarizer = new Summarizer(receiver);
            view.scanKeyspace(summarizer);
            return summarizer.valuesRead;
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            return receiver.row(key, value, RowSummaries.summarize(key, value));
        }

        @Override
        public boolean head(byte[] key, byte[] head, int rowBytes, int checksum) {
            valuesRead = false;
            return receiver.row(key, head, RowSummaries.summary(rowBytes, checksum));
        }
    }

    /** The portion that is being filled. The scanner's alone. */
    private final class Filling {
        private List<byte[]> keys = new ArrayList<>(ROWS_A_PORTION);
        private List<byte[]> values = new ArrayList<>(ROWS_A_PORTION);
        private long[] summaries = new long[ROWS_A_PORTION];
        private int bytes;

        /** False if the reader has stopped. */
        boolean row(byte[] key, byte[] value, long summary) {
            byte[] indexed = value.length < LARGE_ROW_BYTES ? value : Projection.WITHOUT_VALUE.of(value);
            summaries[keys.size()] = summary;
            keys.add(key);
            values.add(indexed);
            bytes += indexed.length;
            return keys.size() < ROWS_A_PORTION && bytes < BYTES_A_PORTION || hand(OPEN);
        }

        boolean hand(End end) {
            try {
                portions.put(new Portion(keys, values, summaries, end));
            } catch (InterruptedException unwanted) {
                Thread.currentThread().interrupt();
                return false;
            }
            keys = new ArrayList<>(ROWS_A_PORTION);
            values = new ArrayList<>(ROWS_A_PORTION);
            summaries = new long[ROWS_A_PORTION];
            bytes = 0;
            return true;
        }
    }
}
