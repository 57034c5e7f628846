package io.tenon.api.deploy;

import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which files are trusted, by owner and permissions. A bundle is code that runs as the server, so every user who can write or
 * replace a jar must be trusted.
 *
 * @param owners users whose files and folder are accepted
 */
public record TrustPolicy(Set<String> owners) {
    private static final Set<PosixFilePermission> OTHERS = Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

    /** Why this folder is refused; empty if it is accepted. */
    public Optional<String> complaintAboutFolder(FileMetadata folder) {
        if (folder.kind() != FileMetadata.Kind.FOLDER) {
            return Optional.of("is not a folder");
        }
        return complaint(folder);
    }

    /** Why this file is refused; empty if it is accepted. */
    public Optional<String> complaintAboutFile(FileMetadata file) {
        return switch (file.kind()) {
            case LINK -> Optional.of("is a symbolic link; copy the jar itself");
            case FOLDER, OTHER -> Optional.of("is not a file");
            case FILE -> complaint(file);
        };
    }

    private Optional<String> complaint(FileMetadata file) {
        if (!owners.contains(file.owner())) {
            return Optional.of("is not trusted: it belongs to " + file.owner() + ", and conf/deploy.conf trusts files of "
                    + String.join(", ", owners.stream().sorted().toList()));
        }
        if (file.permissions().stream().anyMatch(OTHERS::contains)) {
            return Optional.of("is not trusted: others may write to it; chmod go-w helps");
        }
        return Optional.empty();
    }
}
