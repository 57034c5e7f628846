package io.tenon.backup;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.ChoiceObjects;
import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.Timeline;
import io.tenon.spi.backup.ChoiceSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Stores each new document of the cluster's choices in the member's timeline. Every member does that, because the one that uploads the changes may know no
 * choices. One thread takes the steps; any thread may ask for the failure.
 */
final class ChoiceUploads {
    /** A look at an unchanged document needs no I/O. */
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    private final ChangeFeed feed;
    private final Surroundings surroundings;
    private Optional<Seen> seen = Optional.empty();
    /** The timeline that has the seen document. */
    private Optional<Timeline.Name> storedIn = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();

    /** @param since is noted before the member has a timeline, so that the first base has choices too */
    private record Seen(ByteString document, BackupFile.State since, long member) {
    }

    ChoiceUploads(ChangeFeed feed, Surroundings surroundings) {
        this.feed = feed;
        this.surroundings = surroundings;
    }

    /**
     * Returns the time until the next step. Blocks on the target.
     *
     * @param timeline empty while the member may not upload
     */
    Duration step(ChoiceSource source, Optional<Timeline.Name> timeline) {
        source.document().filter(document -> !seen.map(Seen::document).equals(Optional.of(document))).ifPresent(document -> feed.backlog().ifPresent(now -> {
            seen = Optional.of(new Seen(document, new BackupFile.State(now.applied(), surroundings.clocks().wallMillis().getAsLong()), now.node().memberId()));
            storedIn = Optional.empty();
        }));
        if (seen.isPresent() && timeline.isPresent() && !timeline.equals(storedIn)) {
            try {
                new ChoiceObjects(surroundings.store().get().open(timeline.get())).store(seen.get().document, seen.get().since, seen.get().member);
                storedIn = timeline;
                failure = Optional.empty();
            } catch (IOException failed) {
                failure = Optional.of("it lacks the cluster's choices: " + FailureText.of(failed));
                return RETRY_PAUSE;
            }
        }
        return INTERVAL;
    }

    /** Why the last attempt has failed. */
    Optional<String> failure() {
        return failure;
    }
}
