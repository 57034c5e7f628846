package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.Place;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file of a {@link RecycleBin} with the values from one place to a revision, and its format ({@code docs/formats/history.md}). */
record BinFile(Path path, Content content, Place first, long lastRevision, Instant time, long sizeBytes, long keys) {
    private static final Logger LOG = LoggerFactory.getLogger(BinFile.class);
    private static final Pattern NAME = Pattern.compile("(\\p{XDigit}{16})-(\\p{XDigit}{16})-(\\p{XDigit}{16})(\\.[a-z]+)");
    /** Place of the last record of a file, which has the number of those before it. */
    private static final long END = -1;
    private static final int PLACE_BYTES = 2 * Long.BYTES;

    /** The kinds of files. */
    enum Content {
        VALUES(".bin", "unfinished"),
        /** Values that the application makes again. These files are removed first. */
        EXPENDABLE(".expendable", "expendable.tmp"),
        /** The keys of those values. They stay as long as other values, so that a restore can tell that it lacks nothing of worth. */
        KEYS(".keys", "keys.tmp");

        private final String suffix;
        private final String unfinished;

        Content(String suffix, String unfinished) {
            this.suffix = suffix;
            this.unfinished = unfinished;
        }

        /** The name of such a file while it is being written. */
        String unfinished() {
            return unfinished;
        }
    }

    /** Empty for a file with another name. */
    static Optional<BinFile> of(Path path) throws IOException {
        Matcher name = NAME.matcher(path.getFileName().toString());
        Optional<Content> content = Stream.of(Content.values()).filter(one -> name.matches() && name.group(4).equals(one.suffix)).findFirst();
        return content.isEmpty() ? Optional.empty() : Optional.of(new BinFile(path, content.get(), new Place(number(name.group(1)), number(name.group(2))),
                number(name.group(3)), Files.getLastModifiedTime(path).toInstant(), Files.size(path), countKeys(path)));
    }

    static String name(Content content, Place first, long lastRevision) {
        return "%016x-%016x-%016x%s".formatted(first.revision(), first.sub(), lastRevision, content.suffix);
    }

    private static long number(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }

    /** As its last record says; 0 if that is damaged, which is reported when the values are read. */
    private static long countKeys(Path path) throws IOException {
        return RecordFile.last(path, PLACE_BYTES).map(ByteBuffer::wrap).filter(end -> end.getLong() == END).map(ByteBuffer::getLong).orElse(0L);
    }

    static byte[] record(DeletedKey key) {
        byte[] record = new byte[PLACE_BYTES + key.kv().size()];
        ByteBuffer.wrap(record).putLong(key.place().revision()).putLong(key.place().sub());
        key.kv().copyTo(record, PLACE_BYTES);
        return record;
    }

    /** Ends a file with so many values. */
    static void end(RecordFile file, long keys) throws IOException {
        file.addPlain(record(new DeletedKey(new Place(END, keys), ByteString.EMPTY)));
    }

    /** Reads one file. Used by one thread. */
    static final class Reader implements Closeable {
        private final Path path;
        private final RecordFile.Reader records;
        private final Runnable onDamage;
        private long keys;
        private boolean damaged;

        Reader(Path path, Keyring keyring, Runnable onDamage) throws IOException {
            this.path = path;
            this.onDamage = onDamage;
            records = new RecordFile.Reader(path, keyring);
        }

        boolean isDamaged() {
            return damaged;
        }

        private void noteDamage() {
            damaged = true;
            onDamage.run();
        }

        Optional<DeletedKey> next() throws IOException {
            Optional<byte[]> record = records.next();
            if (record.isEmpty() || record.get().length < PLACE_BYTES) {
                LOG.warn("a file of deleted values is damaged, the values behind that place are lost file={} at-byte={}", path, records.validBytes());
                noteDamage();
                return Optional.empty();
            }
            ByteBuffer bytes = ByteBuffer.wrap(record.get());
            Place place = new Place(bytes.getLong(), bytes.getLong());
            if (place.revision() == END) {
                if (place.sub() != keys) {
                    LOG.warn("a file of deleted values has lost some of them file={} expected={} found={}", path, place.sub(), keys);
                    noteDamage();
                }
                return Optional.empty();
            }
            keys++;
            return Optional.of(new DeletedKey(place, ByteString.copyFrom(bytes)));
        }

        @Override
        public void close() throws IOException {
            records.close();
        }
    }
}
