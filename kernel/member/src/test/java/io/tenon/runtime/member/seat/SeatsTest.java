package io.tenon.runtime.member.seat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.status.Lack;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeatsTest {
    private final List<String> happened = new ArrayList<>();
    private final Seats seats = new Seats(List.of(seat(Number.class), seat(Comparable.class), seat(CharSequence.class)));

    private <P> Seat<P> seat(Class<P> contract) {
        String name = contract.getSimpleName();
        return new Seat<>(contract) {
            @Override
            public void arrive(P provider) {
                happened.add(name + " gets " + provider);
            }

            @Override
            public void leave(P provider) {
                happened.add(name + " lets go of " + provider);
            }

            @Override
            public void settle() {
                happened.add(name + " settles");
            }

            @Override
            public List<Lack> lacks() {
                return List.of(new Lack(name.substring(0, 1), "this test", "it has none"));
            }
        };
    }

    @Test
    void providerArrivesAtItsSeatsAndLaterSeatsSettle() throws Exception {
        seats.arrive(7);
        assertEquals(List.of("Number gets 7", "Comparable gets 7", "CharSequence settles"), happened);
    }

    @Test
    void earlierSeatsAreNotSettled() throws Exception {
        seats.arrive(new StringBuffer("text"));
        assertEquals(List.of("Comparable gets text", "CharSequence gets text"), happened);
        happened.clear();
        seats.arrive(new Object());
        assertEquals(List.of(), happened);
    }

    @Test
    void providerLeavesLastSeatFirst() throws Exception {
        seats.leave("text");
        assertEquals(List.of("CharSequence lets go of text", "Comparable lets go of text"), happened);
    }

    @Test
    void duplicateLacksAreReportedOnce() {
        assertEquals(List.of("N", "C"), seats.lacks().stream().map(Lack::missing).toList());
    }
}
