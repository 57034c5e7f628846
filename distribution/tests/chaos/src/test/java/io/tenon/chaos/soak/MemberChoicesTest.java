package io.tenon.chaos.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.chaos.soak.MemberChoices.Choice;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberChoicesTest {
    private static final Choice FLAG = new Choice("max-txn-ops", "set 1001");
    private static final Choice JAR = new Choice("lease", "update 99.0.2");
    private static final Set<Choice> ALL = Set.of(FLAG, JAR, new Choice("console", "stop"), new Choice("transport-zstd", "start"));
    private static final Map<String, String> VERSIONS = Map.of("lease", "99.0.2", "transport-zstd", "1.0.0");
    private static final Map<String, String> LINKS = Map.of("m1", "zstd", "m2", "http");

    private static MemberChoices member(Set<Choice> kept, String maxTxnOps) {
        return new MemberChoices(kept, Map.of("max-txn-ops", maxTxnOps), VERSIONS, LINKS);
    }

    @Test
    void memberWithAllEffectsHasNoDifference() {
        assertEquals(List.of(), member(ALL, "1001").differences(ALL, ALL, LINKS));
    }

    @Test
    void keptChoiceWithoutItsEffectIsFound() {
        assertEquals(List.of("max-txn-ops (set 1001) has no effect"), member(ALL, "128").differences(ALL, ALL, LINKS));
    }

    @Test
    void effectOfAChoiceThatWasTakenBackIsFound() {
        assertEquals(List.of("lease (update 99.0.2) is in effect"), member(Set.of(), "128").differences(Set.of(), Set.of(FLAG, JAR), LINKS));
    }

    @Test
    void lostChoiceAndWrongTransportAreFound() {
        assertEquals(2, member(Set.of(FLAG), "1001").differences(ALL, ALL, Map.of("m1", "zstd", "m2", "zstd")).size());
    }
}
