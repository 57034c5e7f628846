package io.tenon.spi.node;

import io.tenon.api.config.NodeConfig;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Refuses values of a bundle's flags before the node starts, and before a deployed version of the bundle starts. The bundle's
 * {@link io.tenon.api.config.BundleFlags#RESOURCE} names the class, which is public and has a public constructor without parameters. At a start there is no
 * framework yet, so the class may use only its own jar, the contracts and the JDK.
 */
@ConsumerType
public interface FlagCheck {

    /**
     * Called if a flag of the bundle differs from its default. Changes nothing, and returns quickly.
     *
     * @throws io.tenon.api.config.BadFlagException with one line for the operator that names the flag
     */
    void check(NodeConfig config);

    /** Called in the place of {@link #check} before flags change while the node runs. It may also refuse values that must not end a start. */
    default void checkChange(NodeConfig config) {
        check(config);
    }
}
