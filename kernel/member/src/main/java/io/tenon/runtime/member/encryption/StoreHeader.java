package io.tenon.runtime.member.encryption;

import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The row that names the key of an encrypted store, and has the facts about its plain rows that the engine cannot know. Each commit writes it.
 *
 * @param tallies     of the plain rows, without the {@linkplain EncryptedRows#POSITION position}
 * @param savedBytes  the sum of what compression has saved in each row
 * @param lastKey     no row of {@link Bucket#KEY} has ever had a greater key, so a put behind it replaces none
 */
record StoreHeader(Map<Bucket, BucketTally> tallies, long savedBytes, byte[] lastKey) {
    static final StoreHeader EMPTY = new StoreHeader(Map.of(), 0, new byte[0]);
    private static final byte FORMAT = 1;

    /** The sealed part of the row. */
    static ByteBuffer sealedPart(byte[] stored) throws EngineException {
        if (stored.length == 0 || stored[0] != FORMAT) {
            throw new EngineException("the store is encrypted in a format that needs a later version of Tenon");
        }
        return ByteBuffer.wrap(stored, 1, stored.length - 1);
    }

    /** The header that a view of the engine has; {@link #EMPTY} before the first commit. */
    static StoreHeader of(EngineView stored, DataKey key) {
        Optional<byte[]> row = stored.get(Bucket.META, EncryptedRows.HEADER);
        if (row.isEmpty()) {
            return EMPTY;
        }
        try (var fields = new DataInputStream(new ByteArrayInputStream(key.open(sealedPart(row.get()), EncryptedRows.HEADER)))) {
            long savedBytes = fields.readLong();
            byte[] lastKey = fields.readNBytes(fields.readInt());
            Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
            while (fields.available() > 0) {
                tallies.put(Bucket.of(fields.readUTF()).orElseThrow(() -> new IOException("it names an unknown bucket")),
                        new BucketTally(fields.readLong(), fields.readLong()));
            }
            return new StoreHeader(tallies, savedBytes, lastKey);
        } catch (IOException changed) {
            throw new EngineCorruptException("the row that names the key of the store is damaged: " + changed.getMessage(), changed);
        }
    }

    byte[] seal(DataKey key) {
        var bytes = new ByteArrayOutputStream();
        try (var fields = new DataOutputStream(bytes)) {
            fields.writeLong(savedBytes);
            fields.writeInt(lastKey.length);
            fields.write(lastKey);
            for (Map.Entry<Bucket, BucketTally> tally : tallies.entrySet()) {
                fields.writeUTF(tally.getKey().bucketName());
                fields.write(tally.getValue().toBytes());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        byte[] sealed = key.seal(ByteBuffer.wrap(bytes.toByteArray()), EncryptedRows.HEADER);
        return ByteBuffer.allocate(1 + sealed.length).put(FORMAT).put(sealed).array();
    }
}
