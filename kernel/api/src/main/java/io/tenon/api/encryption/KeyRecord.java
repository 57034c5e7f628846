package io.tenon.api.encryption;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file {@code member/tenon/KEYS}, which names the keys that a data directory needs, and has no secret. A key is recorded before its first use, and until
 * its last byte is gone. Format: {@code docs/formats/encryption.md}.
 *
 * @param former      without the current key, and without repetitions
 * @param isTemporary the current key was set while the member ran, and the next start may be given a former one
 */
public record KeyRecord(RecordedKey current, List<RecordedKey> former, boolean isTemporary) {
    /** The name of the file. */
    public static final String FILE = "KEYS";
    /** A directory without the file. */
    public static final KeyRecord PLAIN = new KeyRecord(RecordedKey.NONE, List.of());
    private static final String FIRST_LINE = "tenon keys 1";
    private static final String TEMPORARY = "temporary";

    /** @param source the file, or {@code SCHEME:NAME}, from which the key was last read */
    public record RecordedKey(String id, String source) {
        /** Stands for plain data. */
        public static final RecordedKey NONE = new RecordedKey("none", "");

        /** For a message, such as "the key 1a2b3c4d (/etc/key)". */
        public String describe() {
            return isKey() ? "the key " + id + " (" + source + ")" : "no key";
        }

        /** False for {@link #NONE}. */
        public boolean isKey() {
            return !id.equals(NONE.id);
        }
    }

    /** Copies the list. */
    public KeyRecord {
        former = List.copyOf(former);
    }

    /** A record whose current key is that of the next start. */
    public KeyRecord(RecordedKey current, List<RecordedKey> former) {
        this(current, former, false);
    }

    /** The current key, and then the former ones. */
    public Stream<RecordedKey> all() {
        return Stream.concat(Stream.of(current), former.stream());
    }

    /** The record of a member that writes with this key from now on. */
    public KeyRecord changedTo(RecordedKey next) {
        return new KeyRecord(next, all().filter(key -> !key.id.equals(next.id)).toList());
    }

    /** This record for a change that the next start may take back. */
    public KeyRecord temporarily() {
        return new KeyRecord(current, former, true);
    }

    /** True if this key, or the lack of one, entitles a start to the directory. A lost flag must not decrypt it, and a wrong key must not replace its key. */
    public boolean admits(RecordedKey given) {
        return all().anyMatch(key -> key.id.equals(given.id)) && (given.isKey() || !current.isKey() || isTemporary);
    }

    /**
     * Reads the file in a folder. Blocks on the disk.
     *
     * @throws IOException also if it is damaged or of a later format; the message says what to do
     */
    public static KeyRecord read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) {
            return PLAIN;
        }
        List<String> lines = SealedText.ISO_8859_1.unseal(Files.readString(file, StandardCharsets.ISO_8859_1)).orElseThrow(() -> new IOException(file
                + " is damaged: its checksum does not match. It only names the keys of this directory; remove it, and start with these keys")).lines().toList();
        if (lines.size() < 2 || !lines.getFirst().equals(FIRST_LINE) || !lines.get(1).contains("=")) {
            throw new IOException(file + " has a format that needs a later version of Tenon");
        }
        List<RecordedKey> keys = new ArrayList<>();
        for (String line : lines.stream().filter(one -> one.contains("=")).toList()) {
            String[] fields = line.split("=", 2);
            keys.add(new RecordedKey(fields[0], URLDecoder.decode(fields[1], StandardCharsets.UTF_8)));
        }
        return new KeyRecord(keys.getFirst(), keys.subList(1, keys.size()), lines.contains(TEMPORARY));
    }

    /** Replaces the file, or removes it if the directory is plain. Durable on return. */
    public void write(Path folder) throws IOException {
        if (equals(PLAIN)) {
            Files.deleteIfExists(folder.resolve(FILE));
            DurableFiles.sync(folder);
            return;
        }
        String lines = all().map(key -> key.id + "=" + URLEncoder.encode(key.source, StandardCharsets.UTF_8).replace("%2F", "/") + "\n")
                .collect(Collectors.joining()) + (isTemporary ? TEMPORARY + "\n" : "");
        DurableFiles.replace(folder.resolve(FILE), SealedText.ISO_8859_1.seal(FIRST_LINE + "\n" + lines).getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The keys for a message, such as "the key 1a2b3c4d (last read from /etc/key)"; empty for a plain directory. */
    public Optional<String> describe() {
        return all().filter(RecordedKey::isKey).map(key -> "the key " + key.id + " (last read from " + key.source + ")").reduce((one, other) -> one + " and " + other);
    }
}
