package io.tenon.chaos.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RequestTimingsTest {
    private final RequestTimings timing = new RequestTimings();

    @Test
    void silenceIsMeasuredForClusterAndEachMember() {
        write(1, 100);
        write(2, 400);
        write(1, 700);
        RequestTimings.Summary summary = timing.between(0, 1_000);
        assertEquals(new RequestTimings.Silence(100, 300), summary.silence());
        assertEquals(new RequestTimings.Silence(100, 600), summary.memberSilence());
    }

    @Test
    void readsDoNotEndSilence() {
        write(1, 500);
        timing.ended(new RequestTimings.Request(2, false, 0, 500));
        assertEquals(new RequestTimings.Silence(0, 1_000), timing.between(0, 1_000).memberSilence());
    }

    @Test
    void silenceIncludesStartAndEnd() {
        write(1, 600);
        assertEquals(new RequestTimings.Silence(0, 600), timing.between(0, 1_000).silence());
        write(1, 650);
        assertEquals(new RequestTimings.Silence(0, 600), timing.between(0, 1_000).silence());
        assertEquals(new RequestTimings.Silence(650, 1_350), timing.between(0, 2_000).silence());
    }

    private void write(int member, long doneNanos) {
        timing.ended(new RequestTimings.Request(member, true, 0, doneNanos));
    }
}
