package io.tenon.runtime.member.storage;

import com.google.protobuf.ByteString;
import io.tenon.api.disk.SealedText;
import io.tenon.runtime.member.encryption.EncryptedRows;
import io.tenon.spi.storage.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of the files {@value #PROGRESS_FILE} and {@value #DAMAGE_FILE}. Format: {@code docs/formats/check.md}.
 *
 * @param place       where the running pass continues, or where the damage is
 * @param revision    the last one of the running pass; 0 without such a pass
 * @param epochMillis when the last complete pass ended, or when the damage was found
 */
public record CheckRecord(StorePlace place, long revision, long epochMillis) {
    public static final String PROGRESS_FILE = "CHECKED";
    public static final String DAMAGE_FILE = "DAMAGED";
    private static final Logger LOG = LoggerFactory.getLogger(CheckRecord.class);
    /** The beginning of a longer key is a place before that key, which serves as well. */
    private static final int MAX_KEY_BYTES = 256;
    private static final int MAX_FILE_BYTES = 1024;
    private static final Pattern FORM = Pattern.compile("""
            tenon check 1
            bucket=([A-Za-z0-9_]+)
            key=((?:[0-9a-f]{2})*)
            revision=([0-9]{1,19})
            time=([0-9]{1,19})
            """);

    /** Empty if the file is absent, unreadable, damaged or of another format: it only saves work. */
    public static Optional<CheckRecord> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (InputStream bytes = Files.newInputStream(file)) {
            return Optional.of(parse(new String(bytes.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1)));
        } catch (IOException | NumberFormatException unreadable) {
            LOG.warn("the check of the store begins at its first row file={} reason=\"{}\"", file, unreadable.getMessage());
            return Optional.empty();
        }
    }

    private static CheckRecord parse(String content) throws IOException {
        Matcher text = SealedText.ISO_8859_1.unseal(content).map(FORM::matcher).filter(Matcher::matches)
                .orElseThrow(() -> new IOException("the file has an unknown format or a wrong checksum"));
        Bucket bucket = Bucket.of(text.group(1)).orElseThrow(() -> new IOException("the file names an unknown bucket"));
        return new CheckRecord(new StorePlace(bucket, ByteString.fromHex(text.group(2))), Long.parseLong(text.group(3)), Long.parseLong(text.group(4)));
    }

    /**
     * Creates the file, which needs no free block, and then overwrites it in place. Its content is durable on return, but not its name. An interrupt of the
     * thread does not end the write.
     */
    public void write(Path file) throws IOException {
        // The name of a user or of a v2 key must not be readable beside an encrypted store. The check then repeats that bucket.
        ByteString key = place.key().substring(0, EncryptedRows.hasNames(place.bucket()) ? 0 : Math.min(MAX_KEY_BYTES, place.key().size()));
        String body = "tenon check 1\nbucket=" + place.bucket().bucketName() + "\nkey=" + HexFormat.of().formatHex(key.toByteArray())
                + "\nrevision=" + revision + "\ntime=" + Math.max(0, epochMillis) + "\n";
        byte[] bytes = SealedText.ISO_8859_1.seal(body).getBytes(StandardCharsets.ISO_8859_1);
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes);
            out.setLength(bytes.length);
            out.getFD().sync();
        }
    }
}
