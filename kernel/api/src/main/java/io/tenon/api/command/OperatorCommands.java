package io.tenon.api.command;

import io.tenon.api.contract.Contract;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The commands of the shell that other bundles offer too, such as the web console. Each method returns the JSON object that its command prints with
 * {@code --json}; {@code docs/reference/shell.md} has the fields. Callers have the rights of the node's owner, so they have to check the rights of their
 * own users.
 *
 * <p>The bundle {@code shell} is the provider, and a node may lack it. While it is replaced, a call waits for at most five seconds. The slot repeats a call
 * that fails because its provider was stopped meanwhile, so every method must be idempotent (ADR 40).
 *
 * <p>Thread-safe. Every method blocks, so never call one from a loop. Every method throws {@link io.tenon.api.RefusedException} for an expected error, with the
 * text that the shell prints, and {@link io.tenon.api.NodeTimeoutException} if the node does not answer in time.
 */
@ProviderType
@Contract(duringUpdate = Contract.DuringUpdate.REPEAT,
        absent = "this request needs the bundle shell, which does not run; start it, or add it to the profile")
public interface OperatorCommands {

    /** Lists all recorded deletions, as {@code deleted --all}. */
    String deleted() throws InterruptedException;

    /** Lists the first leases, as {@code leases --limit N}. The leader is asked about each one. */
    String leases(int maxLeases) throws InterruptedException;

    /** Shows one lease with its first keys, as {@code leases ID --limit N}. Refuses an unknown lease. */
    String lease(long id, int maxKeys) throws InterruptedException;

    /** Lists the slowest recent requests, as {@code slow}. */
    String slowRequests() throws InterruptedException;

    /** Shows the last comparison of the members, as {@code compare}. */
    String lastComparison() throws InterruptedException;

    /** Compares the members, as {@code compare --now}. This can take minutes. */
    String compareNow() throws InterruptedException;

    /** Shows the storage engine and its size, as {@code storage}. */
    String storage() throws InterruptedException;

    /** Lists Tenon's bundles and the files in the folder {@code deploy}, as {@code bundles}. */
    String bundles() throws InterruptedException;

    /** Shows what the backups can recover, as {@code backup}. */
    String backups() throws InterruptedException;

    /** Saves a base or a snapshot, as {@code backup save}. This can take minutes. */
    String saveBackup() throws InterruptedException;

    /** Verifies the continuous backup, as {@code backup verify}. This can take minutes. */
    String verifyBackup() throws InterruptedException;

    /** Starts a bundle, as {@code start ID}. Refuses an unknown id. */
    String startBundle(long id) throws InterruptedException;

    /** Stops a bundle until the node's next start, as {@code stop ID}. Refuses an unknown id. */
    String stopBundle(long id) throws InterruptedException;
}
