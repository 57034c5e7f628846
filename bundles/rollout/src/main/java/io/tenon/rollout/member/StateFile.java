package io.tenon.rollout.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.disk.SealedText;
import io.tenon.rollout.record.RecordCodec;
import io.tenon.rollout.record.SavedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** The file with a member's {@link SavedState}. Format: {@code docs/formats/rollout.md}. All methods block on the disk. */
public record StateFile(Path file) {
    private static final String FIRST_LINE = "tenon rollout 1\n";
    private static final long MAX_BYTES = 16 << 20;

    public boolean exists() {
        return Files.exists(file);
    }

    /** @throws IOException the file is damaged or has a newer format; the message says what to do */
    public SavedState read() throws IOException {
        if (Files.notExists(file)) {
            return SavedState.NONE;
        }
        try {
            String text = Files.size(file) > MAX_BYTES ? "" : new String(Files.readAllBytes(file), UTF_8);
            String body = SealedText.UTF_8.unseal(text).filter(intact -> intact.startsWith(FIRST_LINE))
                    .orElseThrow(() -> new IOException("it is damaged, or has a newer format"));
            return RecordCodec.decode(body.substring(FIRST_LINE.length()), SavedState.class);
        } catch (IOException failure) {
            throw new IOException(file + " cannot be read: " + failure.getMessage() + ". Without that file, the member fetches the cluster's choices from the "
                    + "other members; after removing it, run \"compare --now\" in the shell", failure);
        }
    }

    /** Durable on return. */
    public void write(SavedState state) throws IOException {
        if (Files.notExists(file)) {
            Files.createDirectories(file.getParent(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            DurableFiles.sync(file.getParent().getParent());
        }
        DurableFiles.replace(file, SealedText.UTF_8.seal(FIRST_LINE + RecordCodec.encode(state) + "\n").getBytes(UTF_8));
    }
}
