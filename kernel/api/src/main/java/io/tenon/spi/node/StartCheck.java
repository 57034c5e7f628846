package io.tenon.spi.node;

import java.util.Optional;

/**
 * A check that must pass before the node serves clients. The bundle that makes the check registers it without a slot. It must not wait for the service
 * {@code NodeIdentity}, which comes after the checks. If the check fails, the bundle calls {@link io.tenon.api.NodeControl#fail} and the check never passes.
 *
 * <p>A provider that goes away is waited for only while bundles are updated or start; its replacement starts over. If a set flag starts the bundle and its
 * flags declare {@code holds-start}, the node stops without its check, ten seconds after its bundles have started. Such a bundle registers its check when
 * it starts, and it is asked last.
 *
 * <p>A check that no flag requires is dropped if it goes away, such as after an update of its bundle that hangs.
 */
public interface StartCheck {

    /**
     * Whether the node may serve. The first call starts the check. The kernel polls from one thread, once this member has caught up with the
     * cluster; returns at once. Each bundle documents how long its check may take.
     */
    boolean passed();

    /**
     * Why a serving member must not restart by itself (ADR 53): at a start now, this check would fail or would change something. Called on any thread;
     * returns at once.
     */
    default Optional<String> restartRefusal() {
        return Optional.empty();
    }
}
