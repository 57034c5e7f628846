package io.tenon.offline.recover;

import io.tenon.offline.recover.Source.Kind;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Sorts states into histories. Revisions are compared only within one history: another cluster, or the same one after a restore, uses the same numbers for
 * other changes. In doubt two states are of different histories, so that the operator decides. ADR 65 has the rules. No I/O and no clock.
 */
final class Histories {
    /** The order does not depend on that of the command line, so that each member makes the same choice. */
    private static final Comparator<Source> HIGHEST_FIRST = Comparator.comparingLong(Source::revision)
            .thenComparing(source -> source.usable().integrity()).thenComparingLong(source -> source.usable().contents().place().index())
            .thenComparing(Source::kind).reversed().thenComparing(Source::name);

    /** Compares the rows of two states. */
    @FunctionalInterface
    interface Comparison {
        Overlap of(State one, State other) throws IOException;
    }

    /** What the state with the lower revision is to the other one. */
    private enum Relation {
        EARLIER, BETTER, UNRELATED
    }

    private Histories() {
    }

    /** Each history has its best state first, and the others from the highest revision down. */
    static List<List<Source>> of(List<Source> sources, Comparison rows) throws IOException {
        List<List<Source>> histories = new ArrayList<>();
        for (Source source : sources.stream().filter(each -> each.state().isPresent()).sorted(HIGHEST_FIRST).toList()) {
            if (!join(histories, source, rows)) {
                histories.add(new ArrayList<>(List.of(source)));
            }
        }
        return histories;
    }

    private static boolean join(List<List<Source>> histories, Source lower, Comparison rows) throws IOException {
        for (List<Source> history : histories) {
            for (int at = 0; at < history.size(); at++) {
                Source higher = history.get(at);
                Relation relation = relation(higher, lower, rows.of(higher.usable(), lower.usable()));
                if (relation != Relation.UNRELATED) {
                    history.add(relation == Relation.BETTER ? at : history.size(), lower);
                    return true;
                }
            }
        }
        return false;
    }

    private static Relation relation(Source higher, Source lower, Overlap overlap) {
        State high = higher.usable();
        State low = lower.usable();
        if (!higher.hasIdsOf(lower)) {
            // A cluster that was restored from the other one has its rows, and began after its end. A copy for tests runs at the same time.
            boolean isSuccessor = overlap == Overlap.SHARED && high.contents().showsRestore() && !low.time().isAfter(high.since())
                    && high.integrity() != Integrity.HOLES;
            return isSuccessor ? Relation.EARLIER : Relation.UNRELATED;
        }
        if (overlap == Overlap.CONFLICT) {
            return conflictOf(high, low);
        }
        if (beganAgain(higher, lower)) {
            return Relation.UNRELATED;
        }
        if (high.integrity() == Integrity.HOLES && low.integrity() != Integrity.HOLES) {
            // The rows that differ may be in the holes.
            return overlap == Overlap.SHARED ? Relation.BETTER : Relation.UNRELATED;
        }
        return Relation.EARLIER;
    }

    /** Two members of one cluster differ if entries were applied to a store with holes, or if a new leader has replaced the end of a log. */
    private static Relation conflictOf(State high, State low) {
        if (high.integrity() != low.integrity()) {
            return high.integrity().compareTo(low.integrity()) > 0 ? Relation.EARLIER : Relation.UNRELATED;
        }
        long highTerm = high.contents().place().term();
        long lowTerm = low.contents().place().term();
        if (lowTerm < highTerm && low.unconfirmedEntries() > 0) {
            return Relation.EARLIER;
        }
        boolean isReplaced = highTerm < lowTerm && high.contents().revision() - high.unconfirmedEntries() < low.contents().revision()
                && high.unconfirmedEntries() > 0;
        return isReplaced ? Relation.BETTER : Relation.UNRELATED;
    }

    /** True if the lower state is from after a restore or a new start with the same ids, although compactions have removed the rows that differ. */
    private static boolean beganAgain(Source higher, Source lower) {
        Contents high = higher.usable().contents();
        Contents low = lower.usable().contents();
        boolean isLater = lower.usable().since().isAfter(higher.usable().time());
        if (higher.revision() == lower.revision()) {
            return false;
        }
        if (high.showsRestore()) {
            return isLater && lower.kind() == Kind.BACKUP;
        }
        boolean hasLongerLog = high.place().index() > 0 && low.place().index() > high.place().index() && higher.usable().unconfirmedEntries() == 0;
        return hasLongerLog || (isLater && (lower.kind() == Kind.BACKUP || low.showsRestore()));
    }
}
