package io.tenon.offline.recover;

import io.tenon.offline.recover.Source.Reach;
import io.tenon.offline.recover.Source.Status;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The state that a recovery takes, or the reason why the operator has to decide. No I/O and no clock. */
sealed interface Decision {
    /** A member writes an entry to its log shortly before the backup gives it a time, and the clocks of two members differ. */
    Duration MAX_CLOCK_DIFFERENCE = Duration.ofSeconds(10);

    /**
     * @param history the other states of the same history, the best one first
     * @param losses  sentences on what the state lacks
     */
    record Chosen(Source source, List<Source> history, List<String> losses) implements Decision {
    }

    /** @param reason names the option that overcomes it */
    record Refused(String reason) implements Decision {
    }

    /** The sources are of several histories, so the operator has to choose one of the candidates. */
    record Ambiguous(int historyCount, List<Source> candidates) implements Decision {
    }

    /** The options {@code --from}, {@code --timeline} and {@code --skip-unreadable}. */
    record Wishes(Optional<String> from, Optional<String> timeline, boolean skipsUnreadable) {
    }

    static Decision of(List<Source> sources, List<List<Source>> histories, Wishes wishes) {
        Optional<String> named = wishes.from.or(wishes::timeline);
        List<List<Source>> possible = histories.stream()
                .filter(history -> named.isEmpty() || history.stream().anyMatch(source -> source.name().equals(named.get()))).toList();
        if (possible.isEmpty()) {
            return new Refused(named.map(name -> name + " is not among the usable sources above").orElse("none of the sources above has a usable state"));
        }
        // Members that have lost their disks start an empty cluster, whose backup and snapshots are then the most recent ones.
        List<List<Source>> written = possible.stream().filter(history -> history.getFirst().revision() > 1).toList();
        if (written.size() > 1) {
            return new Ambiguous(written.size(), written.stream().flatMap(history -> candidates(history).stream()).toList());
        }
        List<Source> history = (written.isEmpty() ? possible : written).getFirst();
        Source best = history.stream().filter(source -> wishes.from.isEmpty() || source.name().equals(wishes.from.get())).findFirst().orElseThrow();
        List<String> unreadable = sources.stream().filter(source -> source.status() == Status.UNREADABLE && mayBeNewer(source.reach(), best)).map(Source::name)
                .toList();
        if (!unreadable.isEmpty() && wishes.from.isEmpty() && !wishes.skipsUnreadable) {
            return new Refused(String.join(" and ", unreadable) + " cannot be read, and may have a newer state. Correct that, or add --skip-unreadable to take "
                    + best.name() + " with revision " + best.revision());
        }
        return new Chosen(best, history.stream().filter(source -> !source.equals(best)).toList(), losses(best, history, sources));
    }

    /**
     * The best state of each cluster in a history, and every timeline. A cluster that was recovered from too early a state has the highest revision, but
     * lacks the last writes of its predecessor. Its rows cannot show that, because the recovery has marked those revisions as compacted.
     */
    private static List<Source> candidates(List<Source> history) {
        List<Source> candidates = new ArrayList<>();
        for (Source source : history) {
            if (source.kind() == Source.Kind.BACKUP || candidates.stream().noneMatch(source::hasIdsOf)) {
                candidates.add(source);
            }
        }
        return candidates;
    }

    /** The option that takes a source, and what it has. */
    static String offer(Source source) {
        return "--from " + Report.word(source.name()) + "   (revision " + source.revision() + ", " + Report.time(source.usable().time()) + ")";
    }

    private static boolean mayBeNewer(Reach reach, Source best) {
        return reach.revision() > best.revision() || reach.time().filter(time -> !time.isAfter(best.usable().time().plus(MAX_CLOCK_DIFFERENCE))).isEmpty();
    }

    private static List<String> losses(Source best, List<Source> history, List<Source> sources) {
        List<String> losses = new ArrayList<>();
        long index = best.usable().contents().place().index();
        for (Source source : sources) {
            Reach reach = source.reach();
            boolean hasSameLog = source.equals(best) || history.stream().anyMatch(own -> own.hasIdsOf(best) && own.hasIdsOf(source));
            if (source.state().isPresent() && !history.contains(source)) {
                continue;
            }
            if (reach.revision() > best.revision() && (hasSameLog || history.contains(source) || reach.clusterId().isEmpty())) {
                losses.add("the changes after revision " + best.revision() + ": " + source.name() + " shows that revision " + reach.revision() + " existed");
            } else if (hasSameLog && index > 0 && reach.index() > index && source.kind() == Source.Kind.DIRECTORY) {
                losses.add("the writes among the log entries " + (index + 1) + " to " + reach.index() + ", which " + source.name() + " has had");
            } else if (source.status() == Status.EXCLUDED && source.kind() == Source.Kind.BACKUP) {
                // A timeline of a recovered cluster has another cluster id, and its revisions cannot be compared.
                reach.time().filter(best.usable().time()::isBefore)
                        .ifPresent(time -> losses.add("the changes in the excluded timeline " + source.name() + ", which goes on until " + Report.time(time)));
            }
        }
        if (best.usable().integrity() != Integrity.INTACT) {
            losses.add("keys in the damaged parts of " + best.name() + " may be missing or older, and deleted ones may be back" + history.stream()
                    .filter(other -> other.usable().integrity() == Integrity.INTACT).findFirst().map(other -> ". An undamaged state is " + offer(other)).orElse(""));
        }
        return losses;
    }
}
