package io.tenon.runtime.member.storage;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import io.tenon.spi.log.LogIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties a store to its log: the ids of the log, and the checksum of one committed entry. Ids alone do not tell logs apart, because they are computed from
 * flags, but each request has a unique id. A committed entry never changes, so a log without this entry is another log, or an older copy. Format:
 * {@code docs/formats/manifest.md}.
 *
 * @param entry    the entry's place; {@link LogMark#ZERO} before an entry was applied
 * @param checksum CRC-32C of the entry's data
 */
public record LogFingerprint(LogIdentity identity, LogMark entry, int checksum) {
    public static final String FILE = "FINGERPRINT";
    private static final Logger LOG = LoggerFactory.getLogger(LogFingerprint.class);
    private static final int MAX_FILE_BYTES = 1024;
    private static final Pattern FORM = Pattern.compile("""
            tenon fingerprint 1
            member=([0-9a-f]{16})
            cluster=([0-9a-f]{16})
            term=([0-9]{1,18})
            index=([0-9]{1,18})
            data=([0-9a-f]{8})
            """);

    /** The fingerprint of a log from which no entry was applied yet. */
    public static LogFingerprint of(LogIdentity identity) {
        return new LogFingerprint(identity, LogMark.ZERO, 0);
    }

    /** @param committed an entry that is committed, and durable in this log */
    public static LogFingerprint of(LogIdentity identity, Entry committed) {
        return new LogFingerprint(identity, new LogMark(committed.term(), committed.index()), crc(committed.data()));
    }

    /** True if this is the entry that the fingerprint was taken of. */
    public boolean matches(Entry found) {
        return equals(of(identity, found));
    }

    /** The file in a folder. A damaged one counts as absent: it only serves for a check, and is written again. */
    public static Optional<LogFingerprint> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Matcher text;
        try (InputStream bytes = Files.newInputStream(file)) {
            text = FORM.matcher(SealedText.ISO_8859_1.unseal(new String(bytes.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1)).orElse(""));
        }
        if (!text.matches()) {
            LOG.warn("the fingerprint of the log is damaged and is ignored file={}", file);
            return Optional.empty();
        }
        return Optional.of(new LogFingerprint(new LogIdentity(HexFormat.fromHexDigitsToLong(text.group(1)), HexFormat.fromHexDigitsToLong(text.group(2))),
                new LogMark(Long.parseLong(text.group(3)), Long.parseLong(text.group(4))), HexFormat.fromHexDigits(text.group(5))));
    }

    /** Replaces the file in one step; durable on return. */
    public void write(Path directory) throws IOException {
        String body = String.format(Locale.ROOT, "tenon fingerprint 1\nmember=%016x\ncluster=%016x\nterm=%d\nindex=%d\ndata=%08x\n", identity.memberId(),
                identity.clusterId(), entry.term(), entry.index(), checksum);
        byte[] bytes = SealedText.ISO_8859_1.seal(body).getBytes(StandardCharsets.ISO_8859_1);
        DurableFiles.replace(directory.resolve(FILE), bytes, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private static int crc(ByteString data) {
        CRC32C crc = new CRC32C();
        data.asReadOnlyByteBufferList().forEach(crc::update);
        return (int) crc.getValue();
    }
}
