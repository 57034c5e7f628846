package io.tenon.api.history;

import java.util.List;
import java.util.Optional;

/**
 * How the keys compare with the state that was asked for after a restore, or would after a dry run. Callers report success only by {@link #isComplete}.
 *
 * @param differences the keys that do not end as asked, up to {@link #MAX_DIFFERENCES}
 * @param unknown     sentences on the parts of that state that no source has shown
 * @param revisions   those of a span; empty for other targets
 */
public record RestoreResult(List<RestoreItem> differences, List<String> unknown, RestoreCounts counts, Optional<RestoreRequest.Revisions> revisions) {
    /** The listener gets further ones too. */
    public static final int MAX_DIFFERENCES = 10_000;

    /** Whether the keys are known to equal the state that was asked for. */
    public boolean isComplete() {
        return differences.isEmpty() && unknown.isEmpty();
    }
}
