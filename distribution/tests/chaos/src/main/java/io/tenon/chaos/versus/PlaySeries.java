package io.tenon.chaos.versus;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how often a schedule is played, and what the plays prove. It is a sequential test: a play without a difference never cancels one with a difference.
 * ADR 84 has the rates of error. One thread.
 */
final class PlaySeries {
    /** The most plays after the first one with a difference. */
    private static final int REPLAYS = 3;

    private final List<List<Harm.Difference>> differing = new ArrayList<>();
    private int planned;
    private int played;

    enum Verdict {
        NOT_WORSE,
        /** A difference that timing can cause has shown in only one play. */
        UNCONFIRMED,
        WORSE,
        /** The cluster of etcd got stuck, so there is nothing to compare with. */
        NOT_JUDGED
    }

    /** @param plays the number of plays if none has a difference */
    PlaySeries(int plays) {
        planned = plays;
    }

    void add(List<Harm.Difference> differences) {
        played++;
        if (!differences.isEmpty()) {
            differing.add(differences);
            planned = Math.max(planned, played + REPLAYS);
        }
    }

    boolean isDecided() {
        return played >= planned || verdict() == Verdict.WORSE;
    }

    /** The two plays need not differ in the same measure: one stall can show as an outage, and then as an election. */
    Verdict verdict() {
        if (differing.isEmpty()) {
            return Verdict.NOT_WORSE;
        }
        boolean certain = differing.getFirst().stream().anyMatch(difference -> !difference.measure().dependsOnTiming());
        return certain || differing.size() > 1 ? Verdict.WORSE : Verdict.UNCONFIRMED;
    }

    /** The differences of all plays; empty if there is none. */
    String text() {
        List<String> texts = differing.stream().flatMap(List::stream).map(Harm.Difference::text).distinct().toList();
        return texts.isEmpty() ? "" : " | in %d of %d plays: %s".formatted(differing.size(), played, String.join("; ", texts));
    }
}
