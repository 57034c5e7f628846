package io.tenon.runtime.member.seat;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The place of one contract in a member. Its providers come and go while the member runs. Called on the lifecycle thread, which may block,
 * except for {@link #lacks}.
 *
 * @param <P> the contract
 */
public abstract class Seat<P> {
    private final Class<P> contract;

    protected Seat(Class<P> contract) {
        this.contract = contract;
    }

    public final Class<P> contract() {
        return contract;
    }

    /** Starts to use a provider. If something that it needs is missing, it waits for {@link #settle}. */
    public abstract void arrive(P provider) throws IOException, StartRefusedException;

    /** The provider is not called any more when this returns. Also called for a provider that was never in use. */
    public abstract void leave(P provider) throws IOException;

    /** An earlier seat has changed: starts to use providers that waited for it. */
    public void settle() throws IOException, StartRefusedException {
        // Most providers need nothing of other seats.
    }

    /** What is missing while no provider is in use. Thread-safe. */
    public List<Lack> lacks() {
        return List.of();
    }

    /** A seat that only passes its providers on. */
    public static <P> Seat<P> of(Class<P> contract, Consumer<P> arrive, Consumer<P> leave) {
        return new Seat<>(contract) {
            @Override
            public void arrive(P provider) {
                arrive.accept(provider);
            }

            @Override
            public void leave(P provider) {
                leave.accept(provider);
            }
        };
    }
}
