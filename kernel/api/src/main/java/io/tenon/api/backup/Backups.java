package io.tenon.api.backup;

import io.tenon.api.contract.Contract;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The backups of this member. A service of the bundle {@code backup}, which a node may lack; its slot comes from {@link io.tenon.api.contract.Contracts}.
 * Callers act as the node's owner. Thread-safe; only the slot blocks, while the bundle is replaced.
 */
@ProviderType
@Contract(absent = "the bundle backup does not run; start it")
public interface Backups {

    /** What is known without a request to the target. It lists the folder of the scheduled snapshots, so no loop calls it. */
    BackupStatus status();

    /**
     * Saves a base to the target and a snapshot to the folder of the schedule, as far as each is configured. Calls that wait together share one run.
     *
     * @return a sentence for the operator; fails with the cause
     */
    CompletionStage<String> save();

    /**
     * Recovers the current state from the target without writing it, and compares its hash with that of this member.
     *
     * @return a sentence for the operator; fails with the cause, also if the hashes differ
     */
    CompletionStage<String> verify();
}
