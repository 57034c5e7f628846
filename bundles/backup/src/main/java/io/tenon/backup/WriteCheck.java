package io.tenon.backup;

import io.tenon.backup.archive.FailureText;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.rules.BackupMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds out whether this member can write to the target. A standby, or a member of an idle cluster, would otherwise learn that only when the backup depends on
 * it. One thread calls {@link #step}, which blocks; any thread may ask for the result.
 */
final class WriteCheck {
    private static final Duration JOIN_INTERVAL = Duration.ofMillis(200);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    private static final Duration IDLE_INTERVAL = Duration.ofDays(1);

    private final BackupDriver driver;
    private final BackupMember member;
    private final Surroundings.StoreSource store;
    private volatile boolean hasPassed;
    private volatile Optional<String> failure = Optional.empty();

    WriteCheck(BackupDriver driver, BackupMember member, Surroundings.StoreSource store) {
        this.driver = driver;
        this.member = member;
        this.store = store;
    }

    /** Writes only when the member is on a timeline, so not while the keys forbid that. Returns the time until the next call. */
    Duration step() {
        if (canWrite()) {
            return IDLE_INTERVAL;
        }
        Optional<Timeline.Name> timeline = driver.ask(BackupMachine::timeline);
        if (timeline.isEmpty()) {
            return JOIN_INTERVAL;
        }
        try {
            store.get().open(timeline.get()).checkWrite(member.feed().backlog().orElseThrow().node().memberId());
            hasPassed = true;
        } catch (IOException unwritable) {
            failure = Optional.of(FailureText.of(unwritable));
        }
        return RETRY_PAUSE;
    }

    /** True once this member has written to the target. */
    boolean canWrite() {
        return hasPassed || driver.hasWritten();
    }

    Optional<String> failure() {
        return failure.filter(_ -> !canWrite());
    }
}
