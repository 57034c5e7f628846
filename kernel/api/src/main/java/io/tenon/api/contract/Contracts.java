package io.tenon.api.contract;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Makes a slot for any interface, so that two bundles can call one another and be updated separately (ADR 61). A permanent service of the kernel. Thread-safe.
 *
 * <p>Each bundle has its own private copy of the interface, under the same name. The provider registers it as an ordinary service, from an immediate component.
 * The caller gets a proxy of its own copy, which finds the provider's method by name, parameter types and result type. Of several providers, the one with the
 * highest {@code service.ranking} is called, and among equals the oldest.
 *
 * <ul>
 * <li>A method with a {@link io.tenon.api.Reply} parameter never blocks, and every failure is a refusal of the reply. Other methods run on the calling thread,
 *     and throw {@link io.tenon.api.RefusedException} for the refusals below.
 * <li>While the provider is replaced, a call waits for at most five seconds, and is then refused with {@code UNAVAILABLE}. It is refused at once if there has
 *     been no provider, if the provider's bundle is removed, or if the provider has been away for 30 seconds. {@link Contract} changes this.
 * <li>A stopping provider gets two seconds to finish the calls that it has begun. After that their replies are refused with {@code UNAVAILABLE}, and blocking
 *     calls continue in the stopped bundle. Such a call may have had its effect.
 * <li>If the provider's copy lacks a method, the default body in the caller's copy runs. Without one, the call is refused with {@code UNIMPLEMENTED}.
 * <li>The exception of a blocking method reaches the caller unchanged. The caller can catch a private class of the provider only by a shared superclass, so
 *     throw {@code RefusedException} for expected errors.
 * </ul>
 *
 * <p>A caller that keeps a result or an exception of a class of the provider also keeps that version of the provider in memory.
 */
@ProviderType
public interface Contracts {

    /**
     * Returns the slot of a contract, which stays valid while providers come and go. Call it once, in the constructor of a component: the first call for a
     * contract may activate its provider.
     *
     * @param contract a public interface. Its methods name only types that both bundles share: those of the JDK, and of packages that a bundle exports. A
     *                 method has at most one {@code Reply} parameter, and then returns nothing.
     * @throws IllegalArgumentException the interface breaks one of these rules, or the kernel has its own slot for it; the message names the method
     */
    <T> T slot(Class<T> contract);

    /** Whether a provider is in place now. Never blocks after {@link #slot} was called. */
    boolean isProvided(Class<?> contract);

    /** Whether a provider is in place. While it is replaced, this blocks as a call does. */
    boolean awaitProvider(Class<?> contract);
}
