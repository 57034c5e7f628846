package io.tenon.shell.command;

import io.tenon.api.encryption.EncryptionStatus;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.util.List;
import java.util.stream.Collectors;

/** The lines of {@code storage} about encryption at rest. */
final class EncryptionFacts {
    private EncryptionFacts() {
    }

    static void add(Report report, EncryptionStatus status) {
        KeyRecord keys = status.keys();
        List<KeyRecord.RecordedKey> former = keys.former().stream().filter(KeyRecord.RecordedKey::isKey).toList();
        report.fact("encryption", "encryptionKey", keys.current().isKey() ? Cell.of(keys.current().id()).reads("with " + keys.current().describe())
                : Cell.none().reads("off"));
        if (!keys.equals(KeyRecord.PLAIN)) {
            report.fact("files", "encryptionProgress", status.progress().map(Cell::of).orElse(Cell.none()
                    .reads(keys.current().isKey() ? "no plain or old-key byte is left" : "no encrypted byte is left")));
            report.fact("old keys", "formerKeys", Cell.list(former.stream().map(KeyRecord.RecordedKey::id).toList()).reads(former.isEmpty() ? "none is needed"
                    : "keep " + former.stream().map(KeyRecord.RecordedKey::describe).collect(Collectors.joining(" and "))));
        }
        if (keys.isTemporary()) {
            report.fact("next start", "encryptionIsTemporary", Cell.yes().reads("takes this change back, until it is kept or its rollout is done"));
        }
    }
}
