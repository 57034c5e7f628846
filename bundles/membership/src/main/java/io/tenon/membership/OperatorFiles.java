package io.tenon.membership;

import io.tenon.membership.rules.MemberRounds;
import io.tenon.membership.rules.Notice;
import io.tenon.membership.rules.PeersChoice;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files by which an operator answers the advice of a member without a quorum. They belong to one outage: a forgotten one would split the cluster, or give
 * up a disk, in a later one. Owned by the thread that may block.
 */
final class OperatorFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorFiles.class);
    private static final int MAX_EXCLUDE_BYTES = 16 << 10;
    private static final Pattern SEPARATOR = Pattern.compile("[\\s,]+");

    private final Path force;
    private final Path exclude;
    private final Consumer<List<String>> onExcluded;
    private Optional<Exclusion> read = Optional.empty();
    private String lastFailure = "";

    /** The time is a part of it, so that the operator can exclude a peer again that has answered in between. */
    private record Exclusion(List<String> peers, FileTime modified) {
    }

    /** @param onExcluded gets the excluded peers after each change of their file */
    OperatorFiles(Path dataDirectory, Consumer<List<String>> onExcluded) {
        force = dataDirectory.resolve(PeersChoice.FORCE_FILE);
        exclude = dataDirectory.resolve(Notice.EXCLUDE_FILE);
        this.onExcluded = onExcluded;
    }

    /** Deletes the files that no longer apply, and reads the excluded peers. */
    void check(MemberRounds.Standing standing) {
        try {
            switch (standing) {
                case HAS_LEADER -> {
                    delete(force, "this cluster has a leader");
                    delete(exclude, "this cluster has a leader");
                }
                case BEHIND -> delete(force, "another member is the one to go on with");
                case UNDECIDED -> { }
            }
            readExcluded();
            lastFailure = "";
        } catch (IOException failure) {
            if (!failure.toString().equals(lastFailure)) {
                lastFailure = failure.toString();
                LOG.error("cannot read or delete a file of the operator; correct or delete it reason=\"{}\"", lastFailure);
            }
        }
    }

    private static void delete(Path file, String reason) throws IOException {
        if (Files.exists(file) && Files.deleteIfExists(file)) {
            LOG.warn("deleted the request of the operator file={} reason=\"{}\"", file, reason);
        }
    }

    private void readExcluded() throws IOException {
        Optional<Exclusion> now = Optional.empty();
        if (Files.isRegularFile(exclude)) {
            try (InputStream in = Files.newInputStream(exclude)) {
                byte[] bytes = in.readNBytes(MAX_EXCLUDE_BYTES + 1);
                if (bytes.length > MAX_EXCLUDE_BYTES) {
                    throw new IOException(exclude + " has more than " + MAX_EXCLUDE_BYTES + " bytes");
                }
                List<String> peers = SEPARATOR.splitAsStream(new String(bytes, StandardCharsets.UTF_8)).filter(word -> !word.isEmpty()).toList();
                now = Optional.of(new Exclusion(peers, Files.getLastModifiedTime(exclude)));
            }
        }
        if (!now.equals(read)) {
            read = now;
            onExcluded.accept(now.map(Exclusion::peers).orElse(List.of()));
        }
    }
}
