package io.tenon.backup.archive;

import io.tenon.api.status.BundleFaults;
import io.tenon.spi.backup.BackupTarget;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.backup.TargetFullException;
import io.tenon.spi.encryption.MasterKey;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The timelines in a target. Calls of the target run on threads of this object: a client library may interrupt its thread at a timeout, and an interrupt of a
 * thread that reads the storage engine would close the engine's file. Thread-safe; methods block.
 */
public final class BackupStore implements Closeable {
    static final String TIMELINES = "timelines/";
    private static final String FORMAT_LINE = "2\n";
    /** For a target without timeouts of its own, such as a network file system that hangs. */
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(3);
    private static final int MAX_THREADS = 64;
    private static final int MAX_TIMELINES = 10_000;

    private final TargetSource source;
    private final Optional<MasterKey> key;
    private final Executor threads;
    private final int partBytes;
    private volatile boolean isClosed;
    private final Set<FutureTask<?>> running = ConcurrentHashMap.newKeySet();

    /** Returns the target at the moment; its bundle may be updated. */
    @FunctionalInterface
    public interface TargetSource {
        BackupTarget get() throws IOException;
    }

    /** A call of the target. */
    @FunctionalInterface
    interface Call<T> {
        T on(BackupTarget target) throws IOException;
    }

    /** Receives objects until it returns false. */
    @FunctionalInterface
    public interface Visitor<T> {
        boolean visit(T item) throws IOException;
    }

    /** @param key encrypts new timelines, and decrypts those that have its id */
    public BackupStore(TargetSource source, Optional<MasterKey> key) {
        this(source, key, new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS, new SynchronousQueue<>(),
                Thread.ofPlatform().daemon().name("tenon-backup-io-", 1).factory()), FileUpload.PART_BYTES);
    }

    /**
     * @param threads   runs the calls of the target, and is shut down with this object. A simulation runs them on the caller's thread
     * @param partBytes the size of the records in one object, at most {@link FileUpload#PART_BYTES}
     */
    public BackupStore(TargetSource source, Optional<MasterKey> key, Executor threads, int partBytes) {
        this.source = source;
        this.key = key;
        this.threads = threads;
        this.partBytes = partBytes;
    }

    int partBytes() {
        return partBytes;
    }

    /** Empty if the target does not know it. */
    public Optional<BackupTarget.Space> space() throws IOException {
        return await(begin(BackupTarget::space));
    }

    /** Those of all clusters, by their cluster and then from the oldest to the newest. */
    public List<Timeline.Name> timelines() throws IOException {
        List<Timeline.Name> names = new ArrayList<>();
        list(TIMELINES, TIMELINES, object -> {
            Timeline.Name.parse(object.name().substring(TIMELINES.length())).ifPresent(names::add);
            return names.size() < MAX_TIMELINES;
        });
        return names.stream().sorted(Comparator.comparingLong(Timeline.Name::clusterId).thenComparingInt(Timeline.Name::number)).toList();
    }

    /** The name of the timeline that follows all those of a cluster. */
    public Timeline.Name nextName(long clusterId, List<Timeline.Name> existing) {
        int last = existing.stream().filter(name -> name.clusterId() == clusterId).mapToInt(Timeline.Name::number).max().orElse(0);
        return new Timeline.Name(clusterId, last + 1, keyId());
    }

    /** Empty without a key. */
    public String keyId() {
        return key.map(MasterKey::id).orElse("");
    }

    /** Its objects can be listed with any key, and read only with the right one. */
    public Timeline open(Timeline.Name name) {
        return new Timeline(this, name);
    }

    /** @throws IOException the key is not that of the timeline */
    ObjectCodec codec(Timeline.Name name) throws IOException {
        if (name.keyId().equals(keyId())) {
            return new ObjectCodec(key);
        }
        throw new IOException("the timeline " + name + (name.keyId().isEmpty() ? " is not encrypted; to read this one, leave out the key file"
                : key.isEmpty() ? " is encrypted; give its key with --key-file" : " is encrypted with another key than that of the key file, " + keyId()));
    }

    /** Lists a timeline among {@link #timelines} with the current format, unless it is there. */
    public void announce(Timeline.Name name) throws IOException {
        if (!hasCurrentFormat(name)) {
            await(put(TIMELINES + name, FORMAT_LINE.getBytes(StandardCharsets.US_ASCII), Timeline.Space.RESERVE));
        }
    }

    /** False also if the timeline is not listed. */
    boolean hasCurrentFormat(Timeline.Name name) throws IOException {
        return await(begin(target -> {
            try {
                return new String(target.get(TIMELINES + name, FileUpload.PART_BYTES), StandardCharsets.US_ASCII).equals(FORMAT_LINE);
            } catch (NoSuchFileException unlisted) {
                return false;
            }
        }));
    }

    /** Fails with a {@link NoSpaceException} if the target is full. */
    Future<Boolean> put(String name, byte[] content, Timeline.Space space) throws IOException {
        return begin(target -> {
            try {
                switch (space) {
                    case USUAL -> target.put(name, content);
                    case RESERVE -> target.putUsingReserve(name, content);
                }
                return true;
            } catch (TargetFullException full) {
                throw new NoSpaceException(full, content.length);
            }
        });
    }

    /** The target is too full for an object. */
    public static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int sizeBytes;

        NoSpaceException(TargetFullException cause, int sizeBytes) {
            super(cause.getMessage(), cause);
            this.sizeBytes = sizeBytes;
        }

        /** Of the refused object. */
        public int sizeBytes() {
            return sizeBytes;
        }
    }

    void list(String folder, String after, Visitor<StoredObject> visitor) throws IOException {
        String cursor = after;
        while (true) {
            String from = cursor;
            List<StoredObject> page = await(begin(target -> target.list(folder, from)));
            for (StoredObject object : page) {
                if (object.name().compareTo(cursor) <= 0 || !object.name().startsWith(folder)) {
                    throw new IOException("the target has listed " + object.name() + " after " + cursor + ", but it must list a folder in order");
                }
                cursor = object.name();
                if (!visitor.visit(object)) {
                    return;
                }
            }
            if (page.size() < BackupTarget.MAX_LISTED) {
                return;
            }
        }
    }

    <T> Future<T> begin(Call<T> call) throws IOException {
        FutureTask<T> task = new FutureTask<>(() -> call.on(source.get())) {
            @Override
            protected void done() {
                running.remove(this);
            }
        };
        running.add(task);
        if (isClosed) {
            task.cancel(false);
        }
        try {
            threads.execute(task);
            return task;
        } catch (RejectedExecutionException refused) {
            running.remove(task);
            throw isClosed ? cancelled() : new IOException(MAX_THREADS + " calls of the target have not ended", refused);
        }
    }

    static <T> T await(Future<T> call) throws IOException {
        try {
            return call.get(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause
                    : new IOException("the target has failed: " + failed.getCause() + BundleFaults.report(failed.getCause()), failed.getCause());
        } catch (TimeoutException late) {
            call.cancel(true);
            throw new IOException("the target has not answered within " + CALL_TIMEOUT.toSeconds() + " s", late);
        } catch (CancellationException closed) {
            throw cancelled();
        } catch (InterruptedException interrupted) {
            call.cancel(true);
            Thread.currentThread().interrupt();
            throw cancelled();
        }
    }

    private static InterruptedIOException cancelled() {
        return new InterruptedIOException("the access to the backup was cancelled");
    }

    /** Cancels all calls. The target stays open. */
    @Override
    public void close() {
        isClosed = true;
        if (threads instanceof ExecutorService pool) {
            pool.shutdown();
        }
        running.forEach(call -> call.cancel(true));
    }
}
