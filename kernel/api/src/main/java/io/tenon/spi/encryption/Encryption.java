package io.tenon.spi.encryption;

/**
 * The cipher for a member's files (ADR 102). Provided by the bundle {@code encryption}, and used by the kernel alone. A member has one provider.
 *
 * <p>The kernel keeps the keys that it has got, and uses them until the next version of the bundle has replaced them. So they must go on working after the
 * bundle has stopped, and no write waits for an update.
 */
@FunctionalInterface
public interface Encryption {

    /** The key that seals and opens under this master key. Equal master keys give equivalent results, in every version. Any thread; may block briefly. */
    DataKey dataKey(MasterKey master);
}
