package io.tenon.chaos.member;

import io.tenon.harness.ServerKind;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A change in a patch release of etcd of what a logged request does. Tenon has all of them (ADR 21), and Debian's etcd has none. */
public enum EtcdFix {
    /** A learner is still listed as one after an update of its URLs. */
    LEARNERS_STAY(Map.of(5, 31, 6, 12)),
    /** Permissions are checked for nested transactions, and for the previous value and the lease of a put in a transaction. */
    WHOLE_TRANSACTIONS_CHECKED(Map.of(5, 30, 6, 11));

    /** By minor version; later minor versions have had the fix from the start. */
    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<Integer, Integer> firstPatch;

    EtcdFix(Map<Integer, Integer> firstPatch) {
        this.firstPatch = firstPatch;
    }

    /** The fixes that a running member lacks. Authentication has to be off. */
    public static Set<EtcdFix> missingIn(ProcessCluster cluster, MemberProcess member) {
        return member.kind() == ServerKind.TENON ? Set.of() : missingIn(cluster.status(member)
                .orElseThrow(() -> new ProcessCluster.StuckException(member.name() + " does not answer with its version")).getVersion());
    }

    /** @param version such as {@code 3.8.0-alpha.0} */
    public static Set<EtcdFix> missingIn(String version) {
        String[] numbers = version.split("[.-]");
        return Stream.of(values()).filter(fix -> Integer.parseInt(numbers[2]) < fix.firstPatch.getOrDefault(Integer.parseInt(numbers[1]), 0))
                .collect(Collectors.toUnmodifiableSet());
    }
}
