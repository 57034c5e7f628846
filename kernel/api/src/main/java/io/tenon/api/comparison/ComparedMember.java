package io.tenon.api.comparison;

import io.tenon.api.cluster.ClusterMember;
import java.time.Instant;
import java.util.Optional;

/**
 * One member in a comparison.
 *
 * @param member     as this member knows it
 * @param program    name and version, such as {@code etcd 3.5.16}; empty if the member did not tell
 * @param data       empty if the member did not answer with a hash
 * @param difference since when its data has differed, or since when it has been behind; empty if neither is so
 */
public record ComparedMember(ClusterMember member, String program, Optional<Data> data, Verdict verdict, Optional<Difference> difference) {

    /** What the comparison says about a member. */
    public enum Verdict {
        /** It has the same data as the majority. */
        AGREES,
        /** A majority of the members has other data. */
        DIFFERS,
        /** Its keyspace was empty at a revision at which another member had keys, and has differed since. */
        LOST_KEYS,
        /** Members differ, and it is not known which of them is wrong. */
        UNDECIDED,
        /** It has the same keys, and a list of members that differs from that of the majority, or of others if there is none. */
        LISTS_OTHER_MEMBERS,
        /** It has the same keys, and other users or roles than the majority, or than others if there is none. Only members of Tenon are compared in this. */
        HAS_OTHER_USERS,
        /** It has not applied the compared revision yet. */
        BEHIND,
        /** It has no hash that fits, because it had applied another compaction. */
        NOT_COMPARED,
        /** It answers, and serves no hashes, as a member of Tenon without the bundle {@code corruption}. */
        NO_HASH,
        /** It could not be reached. */
        NO_ANSWER;

        /** True if the data of such a member differs from that of another one. */
        public boolean isDifference() {
            return this == DIFFERS || this == LOST_KEYS || this == UNDECIDED || this == LISTS_OTHER_MEMBERS || this == HAS_OTHER_USERS;
        }
    }

    /**
     * The data of a member.
     *
     * @param revision the newest of that member when it answered
     * @param hash     HashKV at the revision that was compared, 32 bits
     */
    public record Data(long revision, long hash) {
    }

    /**
     * When a difference was found.
     *
     * @param revision       of the first comparison that found it
     * @param time           of that comparison
     * @param agreedRevision the last revision at which the member was known to agree; empty if it never did since this member's start
     */
    public record Difference(long revision, Instant time, Optional<Long> agreedRevision) {
    }
}
