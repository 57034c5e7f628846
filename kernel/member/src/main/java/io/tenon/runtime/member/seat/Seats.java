package io.tenon.runtime.member.seat;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import java.io.IOException;
import java.util.List;

/** Seats in the order in which they need one another. Providers arrive from the first seat to the last, and leave from the last to the first. */
public final class Seats {
    private final List<Seat<?>> inOrder;

    public Seats(List<Seat<?>> inOrder) {
        this.inOrder = List.copyOf(inOrder);
    }

    /** Gives a provider to the seats of its contracts, and lets the later seats settle. */
    public void arrive(Object provider) throws IOException, StartRefusedException {
        boolean changed = false;
        for (Seat<?> seat : inOrder) {
            if (seat.contract().isInstance(provider)) {
                arrive(seat, provider);
                changed = true;
            } else if (changed) {
                seat.settle();
            }
        }
    }

    private static <P> void arrive(Seat<P> seat, Object provider) throws IOException, StartRefusedException {
        seat.arrive(seat.contract().cast(provider));
    }

    /** No seat calls the provider any more when this returns. */
    public void leave(Object provider) throws IOException {
        for (Seat<?> seat : inOrder.reversed()) {
            if (seat.contract().isInstance(provider)) {
                leave(seat, provider);
            }
        }
    }

    private static <P> void leave(Seat<P> seat, Object provider) throws IOException {
        seat.leave(seat.contract().cast(provider));
    }

    /** Starts to use deployed providers that are not in use yet. */
    public void settle() throws IOException, StartRefusedException {
        for (Seat<?> seat : inOrder) {
            seat.settle();
        }
    }

    /** What the seats lack. Thread-safe. */
    public List<Lack> lacks() {
        return inOrder.stream().flatMap(seat -> seat.lacks().stream()).distinct().toList();
    }
}
