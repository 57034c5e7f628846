package io.tenon.runtime.member.storage;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Names the engine and the folder that hold this node's data. Only this file decides that; its atomic replacement is the commit point of a
 * change. Format: {@code docs/formats/manifest.md}.
 *
 * @param generation grows with each engine the node had
 * @param previous   the store that is kept during the trial of this engine
 */
public record Manifest(String engine, int formatVersion, long generation, Optional<Previous> previous) {
    public static final String FILE = "MANIFEST";
    private static final String FIRST_LINE = "tenon manifest 1";

    /** @param maxLogBytes the size of the log's folder at which the trial ends */
    public record Previous(Manifest store, long maxLogBytes) {
    }

    public Manifest(String engine, int formatVersion, long generation) {
        this(engine, formatVersion, generation, Optional.empty());
    }

    public Manifest withPrevious(Optional<Previous> kept) {
        return new Manifest(engine, formatVersion, generation, kept);
    }

    /** True for the folder of this store, and for that of the previous one. */
    boolean keeps(Manifest other) {
        return (generation == other.generation && engine.equals(other.engine)) || previous.filter(kept -> kept.store.keeps(other)).isPresent();
    }

    /** The folder of the engine's files below the manifest's. */
    public Path folder(Path directory) {
        return directory.resolve(generation + "-" + engine);
    }

    /** @throws IOException the file is damaged; the message says what to do */
    public static Optional<Manifest> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        // An operator may write this file by hand, so blank space at its end does not count.
        String text = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).stripTrailing() + "\n";
        Optional<String> body = SealedText.ISO_8859_1.unseal(text).filter(intact -> intact.startsWith(FIRST_LINE + "\n"));
        if (body.isEmpty()) {
            throw new IOException(file + " is damaged: its checksum does not match. It names the storage engine and its folder; "
                    + "restore it from a backup, write a new one if the folders beside it leave only one choice, or run \"tenon util recover\" (docs/recovery.md)");
        }
        return Optional.of(parse(file, body.get()));
    }

    private static Manifest parse(Path file, String text) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        text.lines().skip(1).forEach(line -> fields.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1)));
        try {
            return store(fields, "").withPrevious(Optional.ofNullable(fields.get("max-log-bytes"))
                    .map(limit -> new Previous(store(fields, "previous-"), Long.parseLong(limit))));
        } catch (NumberFormatException bad) {
            throw new IOException(file + " has a number that cannot be read: " + bad.getMessage(), bad);
        }
    }

    private static Manifest store(Map<String, String> fields, String prefix) {
        return new Manifest(fields.get(prefix + "engine"), Integer.parseInt(fields.get(prefix + "format")), Long.parseLong(fields.get(prefix + "generation")));
    }

    private String lines(String prefix) {
        return prefix + "engine=" + engine + "\n" + prefix + "format=" + formatVersion + "\n" + prefix + "generation=" + generation + "\n";
    }

    /**
     * Replaces the manifest; durable on return.
     *
     * @throws ManifestUndecidedException the disk may show this one or the one before; any other failure leaves the one before
     */
    public void write(Path directory) throws IOException {
        String body = FIRST_LINE + "\n" + lines("") + previous.map(kept -> kept.store.lines("previous-") + "max-log-bytes=" + kept.maxLogBytes + "\n").orElse("");
        byte[] bytes = SealedText.ISO_8859_1.seal(body).getBytes(StandardCharsets.ISO_8859_1);
        Path next = DurableFiles.writeReplacement(directory.resolve(FILE), bytes);
        try {
            DurableFiles.rename(next, directory.resolve(FILE));
        } catch (IOException failure) {
            throw new ManifestUndecidedException(directory.resolve(FILE), failure);
        }
    }
}
