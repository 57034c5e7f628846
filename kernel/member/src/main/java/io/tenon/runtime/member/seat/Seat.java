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
public interface Seat<P> {

    Class<P> contract();

    /** Starts to use a provider. If something that it needs is missing, it waits for {@link #settle}. */
    void arrive(P provider) throws IOException, StartRefusedException;

    /** The provider is not called any more when this returns. Also called for a provider that was never in use. */
    void leave(P provider) throws IOException;

    /** An earlier seat has changed: starts to use providers that waited for it. */
    default void settle() throws IOException, StartRefusedException {
        // Most providers need nothing of other seats.
    }

    /** What is missing while no provider is in use. Thread-safe. */
    default List<Lack> lacks() {
        return List.of();
    }

    /** A seat that only passes its providers on. */
    static <P> Seat<P> of(Class<P> contract, Consumer<P> arrive, Consumer<P> leave) {
        return new Seat<>() {

            @Override
            public Class<P> contract() {
                return contract;
            }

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
