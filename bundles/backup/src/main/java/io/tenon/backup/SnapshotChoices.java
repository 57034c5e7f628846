package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.backup.SnapshotFolder.Saved;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The cluster's choices beside scheduled snapshots, whose own format has no place for them. Each snapshot has those of its time. It also has the last ones
 * before the next snapshot, because a rollout does not wait for that, and that snapshot may be damaged. Used by one thread; blocks on the disk.
 */
final class SnapshotChoices {
    private final SnapshotFolder folder;
    /** The document that the newest snapshot is known to have. */
    private Optional<ByteString> saved = Optional.empty();

    SnapshotChoices(SnapshotFolder folder) {
        this.folder = folder;
    }

    void onSaved(Path snapshot, Optional<ByteString> document) throws IOException {
        saved = Optional.empty();
        ChoiceFiles.write(ChoiceFiles.beside(snapshot), document);
        saved = document;
    }

    /** Needs no I/O while the document stays the same. */
    void follow(Optional<ByteString> document) throws IOException {
        if (document.isPresent() && !document.equals(saved)) {
            for (Saved newest : folder.list().stream().limit(1).toList()) {
                Optional<ByteString> own = ChoiceFiles.read(ChoiceFiles.beside(newest.file()));
                Path later = ChoiceFiles.laterBeside(newest.file());
                // A restored member counts its rollouts from 1 again. The snapshots from before may be needed for another attempt.
                if (number(document) >= Math.max(number(own), number(ChoiceFiles.read(later)))) {
                    ChoiceFiles.write(later, document.filter(_ -> !own.equals(document)));
                }
            }
            saved = document;
        }
    }

    /** That of the last rollout; 0 for a missing or damaged document, which any other may replace. */
    private static long number(Optional<ByteString> document) {
        try {
            return document.isEmpty() ? 0 : SavedChoices.decode(document.get()).number();
        } catch (IOException damaged) {
            return 0;
        }
    }
}
