package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.tenon.wire.etcdserverpb.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attributes that a client of the v2 API writes, with the effect that they have on a member of release 0.4.0. */
class AttributesJsonTest {

    @Test
    void unknownFieldMayHaveAnyNumber() {
        for (String number : List.of("184467440737095516160", "9".repeat(2_000), "01", "+1", "1.", "-", "e")) {
            assertEquals(named("1e $1"), entry("{\"x\":[true,false," + number + "],\"name\":\"1e $1\"}"), number);
        }
    }

    @Test
    void stringMayHaveControlCharactersAndOddEscapes() {
        assertEquals(named("\t\n\\\tA\uffffB\""), entry("{\"name\":\"\t\n\\\\\t\\u+041\\u-001\\u\uff10\uff1042\\\"\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"name\":1}", "{\"name\":\"\\\t\"}", "{\"name\":\"\\u00g0\"}", "{\"x\":truee}", "{\"x\":1 1}", "{\"name\":\"a}", "\ufeff{}"})
    void otherErrorsLeaveTheEntryWithoutEffect(String json) {
        assertEquals(Optional.empty(), entry(json));
    }

    @Test
    void hugeStringNeedsNeitherStackNorMuchTime() {
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> assertEquals(Optional.empty(), entry("{\"" + "a\\\"".repeat(500_000))));
    }

    private static Optional<ClusterEntry> named(String name) {
        return Optional.of(new ClusterEntry.MemberAttributes(1, name, List.of()));
    }

    private static Optional<ClusterEntry> entry(String json) {
        return ClusterEntry.of(Request.newBuilder().setMethod("PUT").setPath("/1/0/members/1/attributes").setVal(json).build());
    }
}
