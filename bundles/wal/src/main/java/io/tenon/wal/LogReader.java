package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.log.LogException;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.BrokenRecordException;
import io.tenon.wal.format.EntryFields;
import io.tenon.wal.format.MalformedRecordException;
import io.tenon.wal.format.RecordReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/** One read of entries from the files. Made for one call, on the caller's thread. */
final class LogReader {
    private static final int BUFFER_BYTES = 256 * 1024;

    private final WalDisk disk;
    private final Keyring keys;
    private final OffsetIndex.View view;
    private final EntryFields fields = new EntryFields();
    private final List<Entry> entries = new ArrayList<>();
    private final long mostBytes;
    private long endIndex;
    private long nextIndex;
    private long bytes;
    private boolean full;

    LogReader(WalDisk disk, Keyring keys, OffsetIndex.View view, long mostBytes) {
        this.disk = disk;
        this.keys = keys;
        this.view = view;
        this.mostBytes = mostBytes;
    }

    List<Entry> read(long fromIndex, long toIndexExclusive) throws LogException {
        if (fromIndex < view.firstIndex()) {
            throw new LogException("entry " + fromIndex + " was released; the log begins at " + view.firstIndex());
        }
        endIndex = Math.min(toIndexExclusive, view.lastIndex() + 1);
        nextIndex = fromIndex;
        int place = fromIndex < endIndex ? view.floor(fromIndex) : 0;
        while (nextIndex < endIndex && !full) {
            place = readSegment(place);
        }
        return entries;
    }

    /** Reads the stretches of one segment, and returns the place of the next segment's first point. */
    private int readSegment(int first) throws LogException {
        Segment segment = view.point(first).segment();
        try (DiskFile file = disk.openForReading(segment.path())) {
            RecordReader reader = new RecordReader(file, BUFFER_BYTES);
            int place = first;
            while (nextIndex < endIndex && !full && view.point(place).segment() == segment) {
                readStretch(reader, place++);
            }
            return place;
        } catch (NoSuchFileException gone) {
            throw new LogException("entry " + nextIndex + " was released while it was read", gone);
        } catch (BrokenRecordException broken) {
            throw LogErrors.corrupt(segment.path(), broken);
        } catch (IOException failed) {
            throw LogErrors.io("read", segment.path(), failed);
        }
    }

    private void readStretch(RecordReader reader, int place) throws IOException, BrokenRecordException {
        OffsetIndex.Point point = view.point(place);
        long stop = Math.min(endIndex, view.stretchEnd(place));
        reader.startAt(point.offset(), point.crcBefore());
        long index = point.index();
        while (index < stop && !full) {
            if (!reader.next()) {
                throw LogErrors.at(point.segment().path(), reader.endOffset(), "the data ends before entry " + index);
            }
            try {
                if (reader.type().isEntry()) {
                    take(reader, index++);
                }
            } catch (MalformedRecordException malformed) {
                throw LogErrors.at(point.segment().path(), reader.offset(), malformed.getMessage());
            }
        }
    }

    private void take(RecordReader reader, long index) throws MalformedRecordException, MissingKeyException {
        fields.reset(reader);
        if (fields.index() != index) {
            throw new MalformedRecordException("entry " + fields.index() + " where " + index + " should be");
        }
        if (index < nextIndex) {
            return;
        }
        full = exceedsLimit(fields.minDataBytes());
        if (full) {
            return;
        }
        Entry entry = fields.entry(keys);
        full = exceedsLimit(entry.data().size());
        if (!full) {
            bytes += entry.data().size();
            entries.add(entry);
            nextIndex = index + 1;
        }
    }

    private boolean exceedsLimit(int dataBytes) {
        return !entries.isEmpty() && bytes + dataBytes > mostBytes;
    }
}
