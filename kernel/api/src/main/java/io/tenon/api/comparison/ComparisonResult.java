package io.tenon.api.comparison;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.comparison.ComparedMember.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a comparison of all members has found.
 *
 * @param revision at which the keys were compared
 * @param time     when they were
 * @param self     id of the member that compared
 * @param members  sorted by id
 */
public record ComparisonResult(long revision, Instant time, long self, Finding finding, List<ComparedMember> members) {

    /** The reason for the verdicts. */
    public enum Finding {
        /** No member that could be compared differs. */
        AGREEMENT,
        /** Most members agree, so the others are wrong. */
        MAJORITY,
        /** No group of equal members is a majority, such as two of two. */
        NO_MAJORITY,
        /** Some members have no keys, and others have. */
        LOST_KEYS,
        /** The members of the majority all run one program, and a member with another program or version disagrees. A defect would look the same. */
        PROGRAMS_DIFFER
    }

    public ComparisonResult {
        members = List.copyOf(members);
    }

    /** True if a member differs. */
    public boolean hasDifference() {
        return members.stream().anyMatch(member -> member.verdict().isDifference());
    }

    /**
     * The command that an operator types next: it removes a member that is known to be wrong. Where that is not known, or most members have lost keys,
     * it saves the keys of a member that has them. Empty without a difference.
     */
    public Optional<String> nextCommand() {
        if (!hasDifference()) {
            return Optional.empty();
        }
        List<ComparedMember> wrongKeys = with(Verdict.DIFFERS, Verdict.LOST_KEYS);
        List<ComparedMember> wrong = wrongKeys.isEmpty() && finding == Finding.MAJORITY
                ? with(Verdict.LISTS_OTHER_MEMBERS, Verdict.HAS_OTHER_USERS) : wrongKeys;
        boolean quorumIsWrong = 2 * wrong.stream().filter(member -> !member.member().learner()).count()
                >= members.stream().filter(member -> !member.member().learner()).count();
        if (!wrong.isEmpty() && !quorumIsWrong) {
            return Optional.of("etcdctl member remove " + MemberIds.hex(wrong.getFirst().member().id()));
        }
        Predicate<ComparedMember> isSelf = member -> member.member().id() == self;
        return members.stream().filter(member -> !wrong.contains(member) && member.data().isPresent() && !member.member().clientUrls().isEmpty())
                .min((left, right) -> Boolean.compare(isSelf.test(right), isSelf.test(left)))
                .map(member -> "ETCDCTL_ENDPOINTS=" + member.member().clientUrls().getFirst() + " etcdctl snapshot save keys.db");
    }

    private List<ComparedMember> with(Verdict... verdicts) {
        return members.stream().filter(member -> List.of(verdicts).contains(member.verdict())).toList();
    }
}
