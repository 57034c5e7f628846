package io.tenon.backup.archive;

import io.tenon.spi.backup.BackupTarget.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;

/** Reads objects in a given order, and downloads the next ones meanwhile. Used by one thread; blocks. */
final class ObjectReader implements AutoCloseable {
    /** Most changes are small, so the latency of the target decides how long a recovery takes. */
    private static final int MAX_AHEAD = 16;
    private static final long MAX_AHEAD_BYTES = 12 << 20;

    private final Timeline timeline;
    private final ObjectCodec codec;
    private final List<StoredObject> objects;
    private final Progress progress;
    private final Deque<Future<byte[]>> ahead = new ArrayDeque<>();
    private long aheadBytes;
    private int next;

    /** @param step names the work in the progress */
    ObjectReader(Timeline timeline, List<StoredObject> objects, Progress progress, String step) throws IOException {
        this.timeline = timeline;
        this.objects = objects;
        this.progress = progress;
        codec = timeline.codec();
        progress.begin(step, objects.stream().mapToLong(StoredObject::sizeBytes).sum());
    }

    /** The records of the first object of a file. */
    static ByteBuffer beginningOf(Timeline timeline, BackupFile file) throws IOException {
        try (ObjectReader reader = new ObjectReader(timeline, file.objects().subList(0, 1), new Progress(_ -> { }), "")) {
            return reader.next();
        }
    }

    boolean hasNext() {
        return next < objects.size();
    }

    /** Returns the records of the next object. After a {@link BadObjectException} the reader continues with the one after it. */
    ByteBuffer next() throws IOException {
        while (next + ahead.size() < objects.size() && ahead.size() < MAX_AHEAD && aheadBytes < MAX_AHEAD_BYTES) {
            StoredObject later = objects.get(next + ahead.size());
            ahead.add(timeline.get(later.name(), (int) Math.min(ObjectCodec.MAX_READ_BYTES, isPart(later) ? Long.MAX_VALUE : later.sizeBytes())));
            aheadBytes += budgetBytes(later);
        }
        StoredObject object = objects.get(next++);
        aheadBytes -= budgetBytes(object);
        byte[] content = BackupStore.await(ahead.remove());
        progress.advance(object.sizeBytes());
        return ByteBuffer.wrap(codec.decode(timeline.fullName(object.name()), content));
    }

    /** The size of a part is not listed, and the name of its file may be wrong. */
    private static boolean isPart(StoredObject object) {
        return object.name().startsWith(BackupFile.PARTS);
    }

    private static long budgetBytes(StoredObject object) {
        return isPart(object) ? FileUpload.PART_BYTES : object.sizeBytes();
    }

    @Override
    public void close() {
        ahead.forEach(call -> call.cancel(true));
    }
}
