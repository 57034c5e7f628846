package io.tenon.corruption;

import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult.Finding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides by their hashes which members are wrong.
 *
 * @param verdicts of each member that has a vote
 */
record Judgement(Finding finding, Map<Long, Verdict> verdicts) {
    /** HashKV of a keyspace without rows: the CRC-32C of {@code key}, the name of its bucket. */
    static final long NO_KEYS = 1_084_519_789L;

    /**
     * What a member says about its data.
     *
     * @param program name and version, separated by a space; empty if unknown. All versions of a program can have the same defect
     * @param hash    at the revision that is compared
     */
    record Vote(long member, String program, long hash) {

        private String programName() {
            return program.substring(0, Math.max(0, program.indexOf(' ')));
        }
    }

    /** @param lost members that had lost their keys before: new keys do not make them right */
    static Judgement of(List<Vote> votes, Set<Long> lost) {
        Set<Long> others = votes.stream().filter(vote -> !lost.contains(vote.member)).map(Vote::hash).collect(Collectors.toSet());
        Map<Boolean, List<Vote>> byKeys = votes.stream().collect(Collectors.partitioningBy(vote ->
                vote.hash == NO_KEYS || lost.contains(vote.member) && !others.contains(vote.hash)));
        List<Vote> withKeys = byKeys.get(false);
        if (byKeys.get(true).isEmpty() || withKeys.isEmpty()) {
            return byMajority(votes);
        }
        // A member cannot have invented keys, so these are lost even if a majority has none.
        Map<Long, Verdict> verdicts = new HashMap<>(byMajority(withKeys).verdicts);
        byKeys.get(true).forEach(vote -> verdicts.put(vote.member, Verdict.LOST_KEYS));
        return new Judgement(Finding.LOST_KEYS, verdicts);
    }

    private static Judgement byMajority(List<Vote> votes) {
        Map<Long, List<Vote>> groups = votes.stream().collect(Collectors.groupingBy(Vote::hash, TreeMap::new, Collectors.toList()));
        if (groups.size() <= 1) {
            return new Judgement(Finding.AGREEMENT, all(votes, vote -> Verdict.AGREES));
        }
        List<Vote> majority = groups.values().stream().filter(group -> 2 * group.size() > votes.size()).findFirst().orElse(List.of());
        if (majority.isEmpty()) {
            return new Judgement(Finding.NO_MAJORITY, all(votes, vote -> Verdict.UNDECIDED));
        }
        if (!isProof(majority, votes.stream().filter(vote -> !majority.contains(vote)).toList())) {
            return new Judgement(Finding.PROGRAMS_DIFFER, all(votes, vote -> Verdict.UNDECIDED));
        }
        return new Judgement(Finding.MAJORITY, all(votes, vote -> majority.contains(vote) ? Verdict.AGREES : Verdict.DIFFERS));
    }

    /**
     * True if the majority is right: it contains two different programs, which do not share a defect, or all other members run what members of the majority
     * run. A member whose program is unknown proves nothing.
     */
    private static boolean isProof(List<Vote> majority, List<Vote> others) {
        Set<String> programs = majority.stream().map(Vote::program).filter(program -> !program.isEmpty()).collect(Collectors.toSet());
        long names = majority.stream().map(Vote::programName).filter(name -> !name.isEmpty()).distinct().count();
        return names > 1 || others.stream().allMatch(vote -> programs.contains(vote.program));
    }

    private static Map<Long, Verdict> all(List<Vote> votes, Function<Vote, Verdict> verdict) {
        return votes.stream().collect(Collectors.toMap(Vote::member, verdict));
    }
}
