package io.tenon.simulator.check;

import java.util.function.LongUnaryOperator;

/** What an engine holds is what the entries up to its applied index give: index and data go together. Source: the contract of EngineSession. */
public final class EngineMatchesLog {
    private final LongUnaryOperator revisionAt;

    /** @param revisionAt the revision after an entry, by its index */
    public EngineMatchesLog(LongUnaryOperator revisionAt) {
        this.revisionAt = revisionAt;
    }

    /** A process has restored its state from an engine that has applied up to this index. */
    public void restored(long member, long appliedIndex, long revision) {
        long expected = revisionAt.applyAsLong(appliedIndex);
        if (revision != expected) {
            throw new Violation("EngineMatchesLog", "member %x restores revision %d from an engine at index %d, which gives revision %d".formatted(member,
                    revision, appliedIndex, expected));
        }
    }
}
