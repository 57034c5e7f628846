package io.tenon.corruption;

import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Data;
import io.tenon.api.comparison.ComparedMember.Difference;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.ComparisonResult.Finding;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Judges what members say about themselves, and remembers since when one differs. Without clock, thread and I/O; used by one loop. */
final class DifferenceHistory {
    private final Map<Long, Difference> differences = new HashMap<>();
    private final Set<Long> lostKeys = new HashSet<>();
    /** The first of the comparisons in a row that found a member behind. */
    private final Map<Long, Difference> lags = new HashMap<>();
    private final Map<Long, Long> agreedRevisions = new HashMap<>();

    /**
     * What was compared.
     *
     * @param revision        of the keys that were hashed
     * @param compactRevision of the member that compares: hashes after other compactions do not fit
     * @param self            id of that member
     */
    record Subject(long revision, long compactRevision, Instant time, long self) {

        /** A member that was asked for its newest revision may have gone on meanwhile. */
        boolean fits(HashAnswer answer) {
            return answer.compactRevision() == compactRevision && (revision > compactRevision || answer.revision() == revision);
        }
    }

    /** The verdicts about all members. Changes nothing here, so that a comparison can be repeated before it counts. */
    ComparisonResult judge(Subject subject, List<PeerReading> readings) {
        Judgement ofKeys = Judgement.of(readings.stream().filter(reading -> reading.hash().filter(subject::fits).isPresent())
                .map(reading -> new Judgement.Vote(reading.member().id(), reading.program(), reading.vote())).toList(), lostKeys);
        // A member that is still catching up has old users and an old list, too.
        List<PeerReading> equal = readings.stream().filter(reading -> ofKeys.verdicts().get(reading.member().id()) == Verdict.AGREES).toList();
        Texts users = Texts.of(equal, PeerReading::auth);
        Texts lists = Texts.of(equal, PeerReading::memberList);
        List<ComparedMember> members = readings.stream().map(reading -> {
            long id = reading.member().id();
            Verdict ofHash = ofKeys.verdicts().getOrDefault(id, reading.hash().isPresent() ? Verdict.NOT_COMPARED : reading.otherwise());
            Verdict verdict = lists.isOther(id) ? Verdict.LISTS_OTHER_MEMBERS : users.isOther(id) ? Verdict.HAS_OTHER_USERS : ofHash;
            Optional<Difference> difference = verdict.isDifference() || verdict == Verdict.BEHIND ? Optional.of(known(verdict).getOrDefault(id,
                    new Difference(subject.revision, subject.time, Optional.ofNullable(agreedRevisions.get(id))))) : Optional.empty();
            return new ComparedMember(reading.member(), reading.program(), reading.hash().map(hash -> new Data(hash.revision(), hash.hash())), verdict,
                    difference);
        }).sorted(Comparator.comparing(member -> member.member().id(), Long::compareUnsigned)).toList();
        Finding ofTexts = users.isUndecided() || lists.isUndecided() ? Finding.NO_MAJORITY : Finding.MAJORITY;
        Finding finding = ofKeys.finding() == Finding.AGREEMENT && members.stream().anyMatch(member -> member.verdict().isDifference())
                ? ofTexts : ofKeys.finding();
        return new ComparisonResult(subject.revision, subject.time, subject.self, finding, members);
    }

    private Map<Long, Difference> known(Verdict verdict) {
        return verdict == Verdict.BEHIND ? lags : differences;
    }

    /** A result without the members that have left the cluster since. Others agree if their hashes are equal now. */
    static ComparisonResult without(Set<Long> departed, ComparisonResult result) {
        List<ComparedMember> left = result.members().stream().filter(member -> !departed.contains(member.member().id())).toList();
        boolean isDecided = left.stream().filter(member -> member.verdict() == Verdict.UNDECIDED).map(member -> member.data().map(Data::hash)).distinct()
                .count() <= 1;
        List<ComparedMember> members = left.stream().map(member -> isDecided && member.verdict() == Verdict.UNDECIDED
                ? new ComparedMember(member.member(), member.program(), member.data(), Verdict.AGREES, Optional.empty()) : member).toList();
        Finding finding = members.stream().anyMatch(member -> member.verdict().isDifference()) ? result.finding() : Finding.AGREEMENT;
        return new ComparisonResult(result.revision(), result.time(), result.self(), finding, members);
    }

    /**
     * What members have said about one subject.
     *
     * @param right the text of the majority; empty if there is none, and then all members differ
     */
    private record Texts(Map<Long, String> texts, Optional<String> right) {

        /** @param text empty if a member has not said it */
        static Texts of(List<PeerReading> readings, Function<PeerReading, String> text) {
            Map<Long, String> texts = readings.stream().filter(reading -> !text.apply(reading).isEmpty())
                    .collect(Collectors.toMap(reading -> reading.member().id(), text));
            return new Texts(texts, texts.values().stream().filter(one -> 2 * Collections.frequency(texts.values(), one) > texts.size()).findFirst());
        }

        boolean isOther(long member) {
            return texts.containsKey(member) && !Optional.of(texts.get(member)).equals(right);
        }

        boolean isUndecided() {
            return !texts.isEmpty() && right.isEmpty();
        }
    }

    /** True if a member differs that did not before. */
    boolean hasNewDifference(ComparisonResult result) {
        return result.members().stream().anyMatch(member -> member.verdict().isDifference() && !differences.containsKey(member.member().id()));
    }

    /** Remembers a result. A member that could not be compared keeps what was known. */
    void add(ComparisonResult result) {
        for (ComparedMember member : result.members()) {
            long id = member.member().id();
            member.difference().ifPresent(difference -> known(member.verdict()).put(id, difference));
            if (member.data().isPresent()) {
                lags.remove(id);
            }
            if (member.verdict() == Verdict.LOST_KEYS) {
                lostKeys.add(id);
            } else if (member.verdict() == Verdict.AGREES) {
                lostKeys.remove(id);
                differences.remove(id);
                agreed(id, result.revision());
            }
        }
        List<Long> ids = result.members().stream().map(member -> member.member().id()).toList();
        lags.keySet().retainAll(ids);
        lostKeys.retainAll(ids);
        differences.keySet().retainAll(ids);
        agreedRevisions.keySet().retainAll(ids);
    }

    /** The member had the same keys as this one at a revision. */
    void agreed(long member, long revision) {
        agreedRevisions.merge(member, revision, Math::max);
    }
}
