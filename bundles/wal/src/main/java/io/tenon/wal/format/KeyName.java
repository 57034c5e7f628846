package io.tenon.wal.format;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text with which a segment or a snapshot file names its format of encryption and its key. Format: {@code docs/formats/wal.md}. */
public final class KeyName {
    private static final String FORMAT_1 = "TENONEK1";
    private static final Pattern TEXT = Pattern.compile(FORMAT_1 + "([0-9a-f]{8})");
    private static final int TEXT_BYTES = 16;

    private KeyName() {
    }

    static ByteString of(String keyId) {
        return ByteString.copyFrom(FORMAT_1 + keyId, StandardCharsets.US_ASCII);
    }

    /** The key's id; empty if the bytes are no such text. */
    static Optional<String> idIn(ByteString bytes) {
        if (bytes.size() != TEXT_BYTES) {
            return Optional.empty();
        }
        Matcher text = TEXT.matcher(bytes.toString(StandardCharsets.US_ASCII));
        return text.matches() ? Optional.of(text.group(1)) : Optional.empty();
    }

    /** The key's id in the reader's current record, which must be a key record. */
    public static String idIn(RecordReader reader) throws MalformedRecordException {
        return idIn(ByteString.copyFrom(reader.buffer().slice(reader.dataStart(), reader.dataEnd() - reader.dataStart())))
                .orElseThrow(() -> new MalformedRecordException("a key record that does not parse"));
    }
}
